import { open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeFolder, syncFolderAsync, unlessMissing } from '@concordat/files';
import { hashOf } from './record-check';
import type { Marker, StoreMarkers } from './ticket-store';

/** The number of hex digits in a file's name. With 4,096 files, each has about a thousand of four million actions. */
const FILE_DIGITS = 3;

/**
 * The markers of a file store, as lines `<name> <text>;` in the files of `markers/`. The Python client writes the same.
 *
 * The files only grow, and the system orders concurrent appends, so the first line with a name is its marker. Each line
 * starts with a line break, so that the remains of an interrupted write, which lack the semicolon, damage no other line.
 */
export class MarkerFiles implements StoreMarkers {
  private readonly folder: string;

  constructor(storeFolder: string) {
    this.folder = join(storeFolder, 'markers');
  }

  async read(name: string): Promise<string | undefined> {
    const lines = (await unlessMissing(readFile(this.fileOf(name)))) ?? Buffer.alloc(0);
    const start = `\n${name} `;
    for (let at = lines.indexOf(start); at >= 0; at = lines.indexOf(start, at + 1)) {
      const end = lines.indexOf('\n', at + 1);
      const text = /^(.*);/.exec(lines.toString('latin1', at + start.length, end < 0 ? undefined : end))?.[1];
      if (text !== undefined) return text;
    }
    return undefined;
  }

  async add(marker: Marker): Promise<string | undefined> {
    await this.append(marker, true);
    return this.read(marker.name);
  }

  async append({ name, text }: Marker, isSynced: boolean): Promise<void> {
    await makeFolder(this.folder);
    const line = Buffer.from(`\n${name} ${text};`);
    const handle = await open(this.fileOf(name), 'a', 0o600);
    try {
      // The directory is synced before the first line, so a process that finds a line need not sync it.
      if ((await handle.stat()).size === 0) await syncFolderAsync(this.folder);
      const { bytesWritten } = await handle.write(line);
      if (bytesWritten < line.length) throw Object.assign(new Error(`${this.folder} is full`), { code: 'ENOSPC' });
      if (isSynced) await handle.sync();
    } finally {
      await handle.close();
    }
  }

  /** All markers of a key share a file. */
  private fileOf(name: string): string {
    return join(this.folder, hashOf(FILE_DIGITS, name.replace(/-\d+(-end)?$/, '')));
  }
}
