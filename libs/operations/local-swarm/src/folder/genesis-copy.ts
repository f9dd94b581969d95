import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { renameFile } from '@concordat/files';
import { swarmId, unlessThrown } from '@concordat/protocol';
import { CliError, keyFileOf, readGenesisFile, replaceFile, usageError } from '@concordat/tooling';

/**
 * Returns the path of the genesis backup. All members of a local swarm read the same genesis file, and none can start
 * without it.
 */
const copyOf = (genesisFile: string): string => join(dirname(genesisFile), 'genesis-copy.json');

/**
 * Restores a missing or damaged genesis from its backup, and returns a message if it did. The backup is used only if it
 * belongs to the swarm in which the members have voted, so that an outdated backup never starts a different swarm.
 * Throws a CliError if neither the genesis nor the backup belongs to that swarm.
 */
export function restoreGenesis(folder: string, genesisFile: string): string[] {
  const votedFor = swarmOfMembers(folder);
  const problem = problemWith(genesisFile, votedFor);
  // Before the first vote there is no state to protect. The caller reports an invalid genesis, and creates a missing
  // one.
  if (problem === undefined || votedFor === undefined) return [];
  const copy = copyOf(genesisFile);
  if (problemWith(copy, votedFor) === undefined) {
    const text = readFileSync(copy);
    keepDamaged(genesisFile);
    replaceFile(genesisFile, text, { mode: 0o644 });
    return [`${genesisFile} was damaged or missing, and was restored from its copy`];
  }
  const way = 'restore it from a backup, or choose another --data to create a new swarm';
  throw usageError(`${problem.replace(/\.$/, '')}; its members cannot start without it: ${way}.`);
}

/** Writes or updates the backup of a genesis that was read successfully. */
export function keepCopy(genesisFile: string): void {
  const copy = copyOf(genesisFile);
  const text = readFileSync(genesisFile, 'utf8');
  if (textIn(copy) === text) return;
  keepDamaged(copy);
  replaceFile(copy, text, { mode: 0o644 });
}

/** Renames a file or directory to `<file>.damaged`. */
function keepDamaged(file: string): void {
  if (!existsSync(file)) return;
  rmSync(`${file}.damaged`, { recursive: true, force: true });
  renameFile(file, `${file}.damaged`);
}

/** Returns a file's text, or undefined if the file is missing or unreadable. */
const textIn = (file: string): string | undefined => unlessThrown(() => readFileSync(file, 'utf8'));

/**
 * Returns the problem with a genesis file, or undefined if the file is valid and belongs to the swarm that the members
 * have voted in.
 */
function problemWith(file: string, votedFor: string | undefined): string | undefined {
  try {
    const id = swarmId(nativeHash, readGenesisFile(file));
    return votedFor === undefined || id === votedFor
      ? undefined
      : `the genesis ${file} does not belong to the swarm in which its members have voted.`;
  } catch (thrown) {
    if (thrown instanceof CliError) return thrown.message;
    throw thrown;
  }
}

/**
 * Returns the id of the swarm in which the members have voted, or undefined if no member has voted. Each member records
 * the id in two label files: `<key file>.voting-state` and `data/member.json`. If the files disagree, returns the most
 * frequent id.
 */
function swarmOfMembers(folder: string): string | undefined {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) return undefined;
  const counts = new Map<string, number>();
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (!entry.isDirectory()) continue;
    for (const label of [
      `${keyFileOf(folder, entry.name)}.voting-state`,
      join(folder, entry.name, 'data/member.json'),
    ]) {
      const id = swarmIn(label);
      if (id !== undefined) counts.set(id, (counts.get(id) ?? 0) + 1);
    }
  }
  const [most] = [...counts].sort(([, a], [, b]) => b - a);
  return most?.[0];
}

function swarmIn(label: string): string | undefined {
  const text = textIn(label);
  if (text === undefined) return undefined;
  try {
    const { swarm_id: id } = JSON.parse(text) as { readonly swarm_id?: unknown };
    return typeof id === 'string' ? id : undefined;
  } catch {
    // Ignore a damaged label file, because the other label files also contain the swarm id.
    return undefined;
  }
}
