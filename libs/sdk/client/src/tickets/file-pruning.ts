import { link, mkdir, opendir, readdir, rmdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { RecentCache } from '@concordat/crypto';
import { discardFile, hasSystemCode, readTrimmed, unlessMissing } from '@concordat/files';
import { dueName, parseDue } from './due-records';
import type { MarkerFiles } from './marker-files';
import type { DueRecord, Marker, StorePruning } from './ticket-store';

const HOUR_MS = 3_600_000;
/** The most entries that one call reads from an hour's directory. */
const ENTRIES_MAX = 1_000;

/** The sorted tickets of the stores that this process is scanning, so that it lists each directory only once. */
const listings = new RecentCache<readonly string[]>(8);

async function firstNames(folder: string): Promise<string[]> {
  const names: string[] = [];
  for await (const { name } of (await unlessMissing(opendir(folder, { bufferSize: 256 }))) ?? [])
    if (names.push(name) === ENTRIES_MAX) break;
  return names.sort();
}

/**
 * Prunes a file store. The entry `due/<hour>/<name>` schedules a record. It is a hard link, which needs no inode, and
 * is not synced, because its loss only keeps the record. The Python client writes the same files.
 */
export class FilePruning implements StorePruning {
  private readonly due: string;

  constructor(
    private readonly folder: string,
    private readonly markers: MarkerFiles,
  ) {
    this.due = join(folder, 'due');
  }

  async schedule(record: DueRecord, end?: Marker): Promise<void> {
    if (end !== undefined) await this.markers.append(end, false);
    const hour = join(this.due, String(Math.floor(record.dueMs / HOUR_MS)));
    await mkdir(hour, { recursive: true, mode: 0o700 });
    await link(join(this.folder, `${record.ticket}.begun`), join(hour, dueName(record))).catch((thrown: unknown) => {
      if (!hasSystemCode(thrown, 'EEXIST', 'ENOENT')) throw thrown;
    });
  }

  async prune(nowMs: number, limit: number): Promise<void> {
    const hours = ((await unlessMissing(readdir(this.due))) ?? []).filter((name) => Number(name) * HOUR_MS <= nowMs);
    let left = limit;
    for (const hour of hours.sort((a, b) => Number(a) - Number(b)).slice(0, limit)) {
      const folder = join(this.due, hour);
      for (const name of await firstNames(folder)) {
        const record = parseDue(name);
        if (record === undefined || record.dueMs > nowMs) continue;
        if (left-- === 0) return;
        await discardFile(join(this.folder, `${record.ticket}.json`));
        if (!record.keepsBegun) await discardFile(join(this.folder, `${record.ticket}.begun`));
        // The entry goes last, so that the next call finishes the work after a crash.
        await discardFile(join(folder, name));
      }
      // This fails while the directory has entries.
      if ((Number(hour) + 1) * HOUR_MS <= nowMs) await rmdir(folder).catch(() => undefined);
    }
  }

  async tickets(prefix: string, after: string, limit: number): Promise<readonly string[]> {
    const key = join(this.folder, prefix);
    const all =
      listings.get(key) ??
      (await readdir(this.folder))
        .filter((name) => name.startsWith(prefix) && name.endsWith('.begun'))
        .map((name) => name.slice(0, -'.begun'.length))
        .sort();
    listings.set(key, all);
    const start = all.findLastIndex((ticket) => ticket <= after) + 1;
    return all.slice(start, start + limit);
  }

  note(name: string): Promise<string | undefined> {
    return readTrimmed(join(this.folder, name));
  }

  setNote(name: string, text: string): Promise<void> {
    return writeFile(join(this.folder, name), text, { mode: 0o600 });
  }
}
