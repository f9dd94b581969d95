import { lstatSync, mkdirSync, readdirSync, readFileSync, rmSync, type Stats } from 'node:fs';
import { join } from 'node:path';
import { isOwnerWritableOnly, userCaches, writableUserCache } from '@concordat/crypto';
import { replaceFile } from '@concordat/files';
import { normalizeText } from '@concordat/protocol';
import type { EpochStore } from './epoch-cache';

const FOLDER = 'epochs';
/** The maximum number of files in the directory. The oldest file is deleted first. */
export const FILE_RECORDS_MAX = 256;
const RECORD_BYTES_MAX = 100;

const statsOf = (path: string): Stats | undefined => lstatSync(path, { throwIfNoEntry: false });

function isPrivateFolder(folder: string): boolean {
  const stats = statsOf(folder);
  return stats?.isDirectory() === true && isOwnerWritableOnly(stats);
}

function isPrivateRecord(file: string): boolean {
  const stats = statsOf(file);
  return stats?.isFile() === true && isOwnerWritableOnly(stats) && stats.size <= RECORD_BYTES_MAX;
}

const newestFirst = (files: readonly string[]): string[] =>
  files
    .map((file) => ({ file, writtenMs: statsOf(file)?.mtimeMs ?? 0 }))
    .sort((a, b) => b.writtenMs - a.writtenMs)
    .map(({ file }) => file);

function writeRecord(folder: string, name: string, record: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  if (!isPrivateFolder(folder)) return;
  // There is no lock and no sync, because every record is valid, and a lost one only costs time.
  replaceFile(join(folder, name), record, { isCache: true });
  const others = readdirSync(folder).flatMap((other) => (other === name ? [] : join(folder, other)));
  for (const file of newestFirst(others).slice(FILE_RECORDS_MAX - 1)) rmSync(file, { force: true });
}

/** Returns the store in the user's cache directory, or undefined if CONCORDAT_NO_EPOCH_CACHE is set. */
export function fileEpochStore(env: Readonly<NodeJS.ProcessEnv> = process.env): EpochStore | undefined {
  if (normalizeText(env['CONCORDAT_NO_EPOCH_CACHE'] ?? '') !== '') return undefined;
  return {
    read(name) {
      const folders = userCaches(env).map((cache) => join(cache, FOLDER));
      const files = folders.filter(isPrivateFolder).map((folder) => join(folder, name));
      // A directory that has become read-only may have an older record than the one that replaces it.
      const [file] = newestFirst(files.filter(isPrivateRecord));
      return file && readFileSync(file, 'utf8');
    },
    write(name, record) {
      const cache = writableUserCache(env);
      if (cache !== undefined) writeRecord(join(cache, FOLDER), name, record);
    },
  };
}
