import { statfsSync } from 'node:fs';

/** One pruning needs about this much, and members may share the disk. */
const RESERVE_BYTES = 64 << 20;
/** A small disk keeps at most this part free. */
const RESERVE_SHARE_MAX = 0.1;

/** Returns the bytes by which the log may still grow on a directory's disk. Returns Infinity if that is unknown. */
export function diskRoom(folder: string): number {
  try {
    const { blocks, bavail, bsize } = statfsSync(folder);
    const reserve = Math.min(RESERVE_BYTES, Math.floor(blocks * bsize * RESERVE_SHARE_MAX));
    return blocks > 0 ? Math.max(0, bavail * bsize - reserve) : Infinity;
  } catch {
    // Some file systems have no statistics. A write that fails still ends the process.
    return Infinity;
  }
}
