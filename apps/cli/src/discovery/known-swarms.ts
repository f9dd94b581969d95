import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { isUp, readAddresses, type Addresses } from '@concordat/local-swarm';
import { swarmId, unlessThrown } from '@concordat/protocol';
import {
  isInputStream,
  isSamePath,
  readGenesisFile,
  realPath,
  replaceFile,
  sha256,
  userCaches,
  writableUserCache,
} from '@concordat/tooling';
import { type Surroundings } from '../output/output';
import { SWARMS_FOLDER } from './parts';

/** A swarm that `up` has run on this machine. */
export interface KnownSwarm {
  readonly name: string;
  readonly id: string;
  /** The real path of the swarm's directory. */
  readonly folder: string;
  /** True if the swarm is in the working directory's `.concordat`, or was last started from the working directory. */
  readonly isHere: boolean;
  /** `killed` means that the swarm's `up` process exited without removing the address file. */
  readonly state: 'running' | 'stopped' | 'killed';
  readonly addresses: Addresses | undefined;
}

/**
 * A record in the user's cache. There is one for each swarm directory, so that commands can find a swarm from any
 * working directory.
 */
interface Entry {
  readonly file: string;
  readonly folder: string;
  readonly started_in: string;
}

const ENTRIES = 'swarms';

// Errors are ignored below, because one unreadable swarm must not hide the other swarms.
const pathsIn = (folder: string): string[] =>
  (unlessThrown(() => readdirSync(folder)) ?? []).map((name) => join(folder, name));

function readEntry(file: string): Entry | undefined {
  const { folder, started_in: from } = JSON.parse(readFileSync(file, 'utf8')) as Readonly<Record<string, unknown>>;
  return typeof folder === 'string' && typeof from === 'string' ? { file, folder, started_in: from } : undefined;
}

const entriesIn = (cache: string): Entry[] =>
  pathsIn(join(cache, ENTRIES)).flatMap((file) => unlessThrown(() => readEntry(file)) ?? []);

/**
 * Records a swarm's directory in the user's cache, and removes the records of deleted directories. Without a cache, a
 * swarm can still be found in `.concordat` or by its path.
 */
export function rememberSwarm(path: string, env: Surroundings['env']): void {
  const cache = writableUserCache(env);
  if (cache === undefined) return;
  unlessThrown(() => {
    for (const old of entriesIn(cache)) if (!existsSync(old.folder)) rmSync(old.file, { force: true });
    const folder = realPath(path);
    mkdirSync(join(cache, ENTRIES), { recursive: true, mode: 0o700 });
    const file = join(cache, ENTRIES, `${sha256(folder)}.json`);
    replaceFile(file, JSON.stringify({ folder, started_in: process.cwd() }));
  });
}

/** Returns the swarm's name and id from a genesis file, or undefined if it is unreadable. */
export const identityIn = (file: string): Pick<KnownSwarm, 'name' | 'id'> | undefined =>
  unlessThrown(() => {
    const genesis = readGenesisFile(file);
    return { name: genesis.swarm, id: swarmId(nativeHash, genesis) };
  });

/** Returns the swarm in a directory, or undefined if the directory contains none. */
export async function swarmIn(path: string, isHere = true): Promise<KnownSwarm | undefined> {
  const folder = realPath(path);
  const addresses = readAddresses(folder);
  const genesis = join(folder, 'genesis.json');
  // A pipe that the user has not named could block forever.
  if (addresses === undefined && isInputStream(genesis)) return undefined;
  const identity = addresses ? { name: addresses.swarm, id: addresses.swarm_id } : identityIn(genesis);
  if (identity === undefined) return undefined;
  const swarm = { ...identity, folder, isHere };
  if (await isUp(folder)) return { ...swarm, state: 'running', addresses };
  // An address file without a running `up` process means that the process was killed. A copied directory also contains
  // an address file, so check that the file was written in this directory.
  if (addresses !== undefined && isSamePath(addresses.folder, folder)) return { ...swarm, state: 'killed', addresses };
  return { ...swarm, state: 'stopped', addresses: undefined };
}

/**
 * Returns true if the directory is owned by this user or root, and its path has no symbolic links. Without this check,
 * another user could recreate a deleted swarm's directory in /tmp, and this user would trust the genesis in it.
 */
function isOwn(folder: string): boolean {
  const owner = unlessThrown(() => statSync(folder).uid);
  return owner !== undefined && realPath(folder) === folder && [0, process.getuid?.()].includes(owner);
}

/** Returns the swarms in the working directory's `.concordat`, and all swarms that this user has started elsewhere. */
export async function knownSwarms(env: Surroundings['env']): Promise<KnownSwarm[]> {
  const remembered = userCaches(env)
    .flatMap(entriesIn)
    .filter(({ folder }) => isOwn(folder));
  const folders = new Map<string, boolean>();
  const add = (path: string, isHere: boolean): void =>
    void folders.set([...folders.keys()].find((known) => isSamePath(known, path)) ?? path, isHere);
  for (const { folder, started_in: from } of remembered) add(folder, isSamePath(from, '.') || isSamePath(folder, '.'));
  for (const path of pathsIn(SWARMS_FOLDER)) add(realPath(path), true);
  const swarms = await Promise.all([...folders].map(([folder, isHere]) => swarmIn(folder, isHere)));
  return swarms.filter((swarm) => swarm !== undefined).sort((a, b) => a.folder.localeCompare(b.folder));
}
