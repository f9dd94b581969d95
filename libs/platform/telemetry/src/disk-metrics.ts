import { statfsSync } from 'node:fs';
import { unlessThrown } from '@concordat/protocol';
import { type Meters } from './meters';

/** The space on one file system. */
export interface DiskSpace {
  /** Excludes the blocks that are reserved for the superuser. */
  readonly freeBytes: number;
  readonly sizeBytes: number;
}

/** Returns the space on the file system that contains `folder`, or undefined if the file system does not report it. */
export function readDiskSpace(folder: string): DiskSpace | undefined {
  return unlessThrown(() => {
    const { bavail, blocks, bsize } = statfsSync(folder);
    return blocks === 0 ? undefined : { freeBytes: bavail * bsize, sizeBytes: blocks * bsize };
  });
}

/** Creates the metrics of the space for a data directory. After a call of `follow`, they are read before each scrape. */
export function createDiskMetrics({ gauge, sampleBeforeScrape }: Pick<Meters, 'gauge' | 'sampleBeforeScrape'>) {
  const free = gauge('storage_free_bytes', 'Free space on the file system of the data directory; NaN if unknown.');
  const size = gauge('storage_size_bytes', 'Size of the file system of the data directory; NaN if unknown.');
  return {
    follow(folder: string): void {
      sampleBeforeScrape(() => {
        const space = readDiskSpace(folder);
        free.set(space?.freeBytes ?? NaN);
        size.set(space?.sizeBytes ?? NaN);
      });
    },
  };
}
