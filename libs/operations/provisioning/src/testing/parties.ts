import { join } from 'node:path';
import { freePorts } from '@concordat/local-swarm';
import { type Genesis } from '@concordat/protocol';
import { initParty } from '../party/init-party';
import { type PartyFolder } from '../party/party-folder';
import { type PublicFile, readPublicFile } from '../party/public-file';

/** Creates the files of a party with one guard. It starts no process. Its ports are free, because commands probe them. */
export async function newParty(root: string, name: string, genesis?: Genesis): Promise<PartyFolder> {
  const [nats_port = 0, http_port = 0] = await freePorts(2, '127.0.0.1');
  return initParty(join(root, name), {
    ...{ route_port: 6222, nats_port, http_port, guards_port: 8100 },
    name,
    genesis,
    host: `${name}.example`,
    listen: '127.0.0.1',
    guards: ['orchestrator'],
  });
}

export const fileOf = (folder: PartyFolder): PublicFile => readPublicFile(folder.publicFile);
