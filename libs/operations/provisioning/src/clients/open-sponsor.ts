import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { ACCESS_RELOAD_MS } from '@concordat/api';
import { GUARDS, isUp, readAddresses } from '@concordat/local-swarm';
import { type Genesis } from '@concordat/protocol';
import { CONTEXT_FILE, keyFileOf, readGenesisFile, readText, usageError } from '@concordat/tooling';
import { memberUrlsIn } from '../contexts';
import { Files } from '../files';
import { ignoreIdentities } from '../found-swarm';
import { foldersIn } from '../found-swarm';
import { membersAt } from '../party/party-context';
import { type PartyFolder, SETTINGS_FILE } from '../party/party-folder';
import { changeParty, confirmMember } from '../party/running-party';
import { withLock } from '../presence';
import { ClientStore } from './client-store';
import { type MemberAddress } from './member-addresses';
import { type Sponsor } from './sponsor';
import { type ContextRoute, isAnyListening, MemberKeyAccess } from './swarm-access';

/** The options that select the admitting member. */
export interface SponsorOptions {
  /** The directory of a party, of a swarm that `concordat up` runs, or of `concordat setup provision`. */
  readonly dir: string;
  /** The member's node id. Defaults to the first member whose key is in the directory. */
  readonly party?: string | undefined;
  /** URLs by node id, which replace the default addresses of one organisation's members. */
  readonly member?: Readonly<Record<string, string>> | undefined;
  /** Returns other addresses of a provisioned swarm, for a machine that cannot reach those of its clients. */
  readonly routeTo?: (genesis: Genesis) => ContextRoute | undefined;
  readonly timeoutMs: number;
}

type Work<T> = (sponsor: Sponsor) => Promise<T>;

export const isPartyDir = (dir: string): boolean => existsSync(join(dir, SETTINGS_FILE));
export const isProvisionedDir = (dir: string): boolean => existsSync(join(dir, 'operator', 'nats-system.nk'));

/** Returns a party's access to its swarm. */
export const accessOf = (folder: PartyFolder, timeoutMs: number): MemberKeyAccess =>
  new MemberKeyAccess({
    party: folder.name,
    genesis: folder.genesis(),
    members: membersAt(folder, folder.localHost),
    memberDir: folder.path('member'),
    token: folder.adminToken(),
    timeoutMs,
  });

async function run<T>(sponsor: Sponsor & { readonly swarm: MemberKeyAccess }, work: Work<T>): Promise<T> {
  const result = await work(sponsor).finally(() => sponsor.swarm.close());
  // After this time, a running service reads the changed files before it accepts another call.
  await pause(ACCESS_RELOAD_MS);
  return result;
}

async function asParty<T>(folder: PartyFolder, options: SponsorOptions, work: Work<T>): Promise<T> {
  const { name: party, clients: store } = folder;
  if ((options.party ?? party) !== party)
    throw usageError(`${folder.dir} is the directory of ${party}, which manages only its own clients.`);
  if (options.member !== undefined)
    throw usageError("a party takes the members' addresses from their public files: remove --member.");
  const members = membersAt(folder, folder.own().host);
  const swarm = accessOf(folder, options.timeoutMs);
  const memberDir = folder.path('member');
  const result = await run({ party, genesis: folder.genesis(), members, memberDir, swarm, store, folder }, work);
  await confirmMember(folder);
  return result;
}

async function defaultAddresses(dir: string, nodes: readonly string[]): Promise<Record<string, string>> {
  if (isProvisionedDir(dir)) return memberUrlsIn(dir, nodes);
  const running = (await isUp(dir)) ? readAddresses(dir) : undefined;
  return Object.fromEntries(running?.nodes.map(({ node_id, url }) => [node_id, url]) ?? []);
}

/** Returns the members whose keys are in a swarm's directory, founders first. */
function nodesIn(dir: string, { table }: Genesis): string[] {
  const names = new Set([...table.members.map(({ nodeId }) => nodeId), ...foldersIn(dir)]);
  const isOther = (name: string): boolean =>
    GUARDS.some((guard) => guard === name) || existsSync(join(dir, name, CONTEXT_FILE));
  return [...names].filter((name) => existsSync(keyFileOf(dir, name)) && !isOther(name));
}

async function asMember<T>(files: Files, genesis: Genesis, options: SponsorOptions, work: Work<T>): Promise<T> {
  const { dir, timeoutMs } = options;
  const nodes = nodesIn(dir, genesis);
  const party = options.party ?? nodes[0];
  if (party === undefined || !nodes.includes(party))
    throw usageError(`${dir} does not contain the key of ${party ?? 'a member'}: pass another --dir or member name.`);
  const known = [...new Set([party, ...genesis.table.members.map(({ nodeId }) => nodeId), ...nodes])];
  const urls = { ...(await defaultAddresses(dir, known)), ...options.member };
  const unknown = Object.keys(options.member ?? {}).find((node) => !known.includes(node));
  if (unknown !== undefined) throw usageError(`--member names ${unknown}: choose from ${known.join(', ')}.`);
  const isProvisioned = isProvisionedDir(dir);
  const ca = isProvisioned ? readText(join(dir, 'operator', 'ca.pem'), 'CA file') : undefined;
  const members = known.flatMap((nodeId): MemberAddress[] => {
    const url = urls[nodeId];
    return url === undefined ? [] : [{ nodeId, url, ca }];
  });
  const memberDir = join(dir, party);
  const needsRoute = isProvisioned && !(await isAnyListening(members.map(({ url }) => url)));
  const route = needsRoute ? options.routeTo?.(genesis) : undefined;
  const swarm = new MemberKeyAccess({ party, genesis, members, route, memberDir, token: undefined, timeoutMs });
  const store = isProvisioned ? undefined : new ClientStore(files, memberDir);
  return run({ party, genesis, members, route, memberDir, swarm, store }, work);
}

/**
 * Runs `work` while the directory is locked, and resolves when the services that run from it have applied the changes.
 * Rejects with a CliError, or with the client library's error.
 */
export async function withSponsor<T>(options: SponsorOptions, work: Work<T>): Promise<T> {
  const { dir } = options;
  const genesisFile = join(dir, isProvisionedDir(dir) ? 'operator' : '', 'genesis.json');
  if (isPartyDir(dir) || !existsSync(genesisFile)) return changeParty(dir, (folder) => asParty(folder, options, work));
  if (isProvisionedDir(dir)) ignoreIdentities(dir);
  const files = Files.ownedLike(dir);
  return withLock(files, dir, () => asMember(files, readGenesisFile(genesisFile), options, work));
}
