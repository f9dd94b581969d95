import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { type GuardName } from '@concordat/local-swarm';
import { swarmId } from '@concordat/protocol';
import { CONTEXT_FILE, contextText, OPERATOR_KEY, readContextFile, type SwarmContext } from '@concordat/tooling';
import { type MemberAddress, writeMembers } from '../clients/member-addresses';
import { addressOf, ADMIN, LOOPBACK, type PartyFolder } from './party-folder';
import { type Party } from './public-file';

/** Returns where clients reach a party's member. A public file of release 0.3.0 does not say so. */
export const memberAddressOf = ({ name, host, http_port, ca }: Party): MemberAddress | undefined =>
  http_port === undefined ? undefined : { nodeId: name, url: `https://${addressOf(host, http_port)}`, ca };

/** Returns the party's own member at `host`, followed by the members of the parties that it trusts. */
export function membersAt(folder: PartyFolder, host: string): MemberAddress[] {
  const own = { nodeId: folder.name, url: folder.memberUrl(host), ca: folder.own().ca };
  const all = [own, ...folder.peers().flatMap((peer) => memberAddressOf(peer) ?? [])];
  // Another party's file must not make the context invalid, or add an authority for this party's address.
  const origins = all.map(({ url }) => (URL.canParse(url) ? new URL(url).origin : undefined));
  return all.filter((_, index) => origins[index] !== undefined && origins.indexOf(origins[index]) === index);
}

/** Returns the part of a context that names the party's member and NATS server at `host`. */
export const addressesAt = (folder: PartyFolder, host: string): Pick<SwarmContext, 'swarmId' | 'servers' | 'nats'> => ({
  swarmId: swarmId(nativeHash, folder.genesis()),
  servers: [folder.memberUrl(host)],
  nats: `tls://${addressOf(host, folder.settings.nats_port)}`,
});

function contextOf(folder: PartyFolder): SwarmContext {
  const { guards } = folder.settings;
  const urlOf = (guard: GuardName): string => `https://${addressOf(LOOPBACK, folder.httpPortOf(guard))}`;
  return {
    ...addressesAt(folder, folder.localHost),
    ...(guards.includes('orchestrator') ? { orchestrator: urlOf('orchestrator') } : {}),
    ...(guards.includes('memory-logger') ? { memoryLogger: urlOf('memory-logger') } : {}),
    genesis: folder.path('genesis.json'),
    // Only the party's own authority: another party's authority could issue a certificate for this party's host.
    ca: folder.path('ca.pem'),
    natsCa: folder.path('ca.pem'),
    tokenFile: folder.path(ADMIN, 'token'),
    nkey: folder.path(ADMIN, 'nats.nk'),
    operatorKey: folder.path(OPERATOR_KEY),
  };
}

/** An existing context keeps its signing key, because policies and namespaces may name that key. */
function keysOf(folder: PartyFolder): Pick<SwarmContext, 'key' | 'accessKey'> {
  const admin = folder.path(ADMIN, 'key.json');
  if (!existsSync(folder.path(CONTEXT_FILE))) return { key: admin };
  const { key } = readContextFile(folder.path(CONTEXT_FILE));
  return key === join(realpathSync(folder.dir), ADMIN, 'key.json') ? { key: admin } : { key, accessKey: admin };
}

/** Writes the context with which the party's administrator uses the swarm. */
export function writeOwnContext(folder: PartyFolder): void {
  const file = folder.path(CONTEXT_FILE);
  const members = writeMembers(folder.files, folder.path(ADMIN), membersAt(folder, folder.localHost));
  folder.files.keep(file, contextText(file, { ...contextOf(folder), ...keysOf(folder), members }));
}
