import { join } from 'node:path';
import { type Genesis } from '@concordat/protocol';
import { initParty } from '../party/init-party';
import { type PartyFolder } from '../party/party-folder';
import { type PublicFile, readPublicFile } from '../party/public-file';

const PORTS = { route_port: 6222, nats_port: 4222, http_port: 8002, guards_port: 8100 };

/** Creates the files of a party with one guard. It starts no process. */
export const newParty = (root: string, name: string, genesis?: Genesis): Promise<PartyFolder> =>
  initParty(join(root, name), {
    ...PORTS,
    name,
    genesis,
    host: `${name}.example`,
    listen: '127.0.0.1',
    guards: ['orchestrator'],
  });

export const fileOf = (folder: PartyFolder): PublicFile => readPublicFile(folder.publicFile);
