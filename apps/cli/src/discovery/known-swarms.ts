import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { swarmId } from '@concordat/protocol';
import { z } from 'zod';
import { readGenesisFile } from '../genesis-file';
import { type Surroundings } from '../output';
import { isUp } from '../swarm/control-socket';
import { userCaches, writableUserCache } from '../user-cache';
import { replaceFile } from '../whole-file';
import { type Addresses, readAddresses } from './address-file';
import { SWARMS_FOLDER } from './parts';

/** A swarm that `up` has run on this machine. */
export interface KnownSwarm {
  readonly name: string;
  readonly id: string;
  /** Its real path. */
  readonly folder: string;
  /** It lies in the working directory's `.concordat`, or was last started from the working directory. */
  readonly isHere: boolean;
  /** Killed: its `up` is gone, and did not take the addresses away. */
  readonly state: 'running' | 'stopped' | 'killed';
  readonly addresses: Addresses | undefined;
}

/** The user's cache has one for each folder, so that a swarm is found from anywhere. */
const entry = z.object({ folder: z.string(), started_in: z.string() });
const ENTRIES = 'swarms';

/** What cannot be read of one swarm must not keep commands from the others. */
function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}

/** Without links, as far as it exists. */
export const realPath = (path: string): string => attempt(() => realpathSync(path)) ?? resolve(path);

const pathsIn = (folder: string): string[] =>
  (attempt(() => readdirSync(folder)) ?? []).map((name) => join(folder, name));

const entriesIn = (cache: string): (z.output<typeof entry> & { readonly file: string })[] =>
  pathsIn(join(cache, ENTRIES)).flatMap(
    (file) => attempt(() => ({ file, ...entry.parse(JSON.parse(readFileSync(file, 'utf8'))) })) ?? [],
  );

/** Notes a swarm's folder, and forgets those that are gone. Without a cache a swarm is still found in `.concordat`, or by its folder. */
export function rememberSwarm(path: string, env: Surroundings['env']): void {
  const cache = writableUserCache(env);
  if (cache === undefined) return;
  attempt(() => {
    for (const old of entriesIn(cache)) if (!existsSync(old.folder)) rmSync(old.file, { force: true });
    const folder = realPath(path);
    mkdirSync(join(cache, ENTRIES), { recursive: true, mode: 0o700 });
    const file = join(cache, ENTRIES, `${createHash('sha256').update(folder).digest('hex')}.json`);
    replaceFile(file, JSON.stringify({ folder, started_in: process.cwd() }));
  });
}

/** Name and id of the swarm of a genesis file. A pipe is left for the command, which can read it only once. */
export const identityIn = (file: string): Pick<KnownSwarm, 'name' | 'id'> | undefined =>
  attempt(() => {
    if (!statSync(file).isFile()) return undefined;
    const genesis = readGenesisFile(file);
    return { name: genesis.swarm, id: swarmId(nativeHash, genesis) };
  });

/** The swarm in a folder; undefined where there is none. */
export async function swarmIn(path: string, isHere = true): Promise<KnownSwarm | undefined> {
  const folder = realPath(path);
  const addresses = readAddresses(folder);
  const identity = addresses
    ? { name: addresses.swarm, id: addresses.swarm_id }
    : identityIn(join(folder, 'genesis.json'));
  if (identity === undefined) return undefined;
  const swarm = { ...identity, folder, isHere };
  if (await isUp(folder)) return { ...swarm, state: 'running', addresses };
  // In a copy of the folder the addresses are those of the original.
  if (addresses?.folder === folder) return { ...swarm, state: 'killed', addresses };
  return { ...swarm, state: 'stopped', addresses: undefined };
}

/** Another user can make a folder of the name that a deleted one had in /tmp, with a genesis of their own. */
function isOwn(folder: string): boolean {
  const owner = attempt(() => statSync(folder).uid);
  return owner !== undefined && realPath(folder) === folder && [0, process.getuid?.()].includes(owner);
}

/** Those in the working directory's `.concordat`, and those that this user has started anywhere. */
export async function knownSwarms(env: Surroundings['env']): Promise<KnownSwarm[]> {
  const remembered = userCaches(env)
    .flatMap(entriesIn)
    .filter(({ folder }) => isOwn(folder));
  const folders = new Map(
    remembered.map(({ folder, started_in: from }) => [folder, [from, folder].includes(process.cwd())]),
  );
  for (const path of pathsIn(SWARMS_FOLDER)) folders.set(realPath(path), true);
  const swarms = await Promise.all([...folders].map(([folder, isHere]) => swarmIn(folder, isHere)));
  return swarms.filter((swarm) => swarm !== undefined).sort((a, b) => a.folder.localeCompare(b.folder));
}
