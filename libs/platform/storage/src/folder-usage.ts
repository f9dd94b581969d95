import { readdir, stat, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { sumOf } from '@concordat/protocol';

/** One file of decisions. */
interface DecisionFile {
  readonly firstSequence: number;
  readonly bytes: number;
}

/** The disk space that a member's data directory uses. */
export interface FolderUsage {
  readonly totalBytes: number;
  /** Oldest first. */
  readonly decisionFiles: readonly DecisionFile[];
  readonly decisionBytes: number;
  readonly indexBytes: number;
  readonly pageBytes: number;
}

interface SizedFile {
  readonly name: string;
  readonly bytes: number;
}

const DIAGNOSTIC_LOG = 'LOG';
const DIAGNOSTIC_BYTES_MAX = 128 * 1024;
const BLOCK_BYTES = 512;

/** The stores delete files at any time, and a new directory has no databases yet. */
function ignoreMissing(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  return undefined;
}

async function sizeOf(folder: string, name: string): Promise<number> {
  const stats = await stat(join(folder, name)).catch(ignoreMissing);
  if (stats?.isFile() !== true) return 0;
  // LevelDB continues at its old offset in a truncated log, so that file is sparse.
  return name.startsWith(DIAGNOSTIC_LOG) ? stats.blocks * BLOCK_BYTES : stats.size;
}

async function filesIn(folder: string): Promise<SizedFile[]> {
  const files: SizedFile[] = [];
  // One call at a time, because the vote log's syncs use the same thread pool.
  for (const name of (await readdir(folder).catch(ignoreMissing)) ?? [])
    files.push({ name, bytes: await sizeOf(folder, name) });
  return files;
}

const bytesOf = (files: readonly { readonly bytes: number }[]): number => sumOf(files.map(({ bytes }) => bytes));

/** Measures a data directory, which may be in use. Rejects with the platform's error. */
export async function measureFolder(folder: string): Promise<FolderUsage> {
  const indexBytes = bytesOf(await filesIn(join(folder, 'index')));
  const counterBytes = bytesOf(await filesIn(join(folder, 'state')));
  const files = await filesIn(folder);
  const decisionFiles = files
    .map(({ name, bytes }) => ({ firstSequence: Number(/^decisions-(\d+)\.log$/.exec(name)?.[1]), bytes }))
    .filter(({ firstSequence }) => firstSequence > 0)
    .sort((a, b) => a.firstSequence - b.firstSequence);
  return {
    totalBytes: bytesOf(files) + indexBytes + counterBytes,
    decisionFiles,
    decisionBytes: bytesOf(decisionFiles),
    indexBytes,
    pageBytes: bytesOf(files.filter(({ name }) => name.startsWith('pages-'))),
  };
}

/** Empties LevelDB's diagnostic logs if they are large. LevelDB adds lines for each compaction, and never reads them. */
export async function trimDiagnosticLogs(folder: string): Promise<void> {
  for (const database of [join(folder, 'index'), join(folder, 'state')])
    if ((await sizeOf(database, DIAGNOSTIC_LOG)) > DIAGNOSTIC_BYTES_MAX) await truncate(join(database, DIAGNOSTIC_LOG));
}
