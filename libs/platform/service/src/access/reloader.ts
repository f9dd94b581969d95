import { statSync } from 'node:fs';
import { ACCESS_RELOAD_MS } from '@concordat/api';

/** Some file systems give the same timestamp to all changes within this time. */
const TIMESTAMP_STEP_MS = 2_000;

function stampOf(path: string): string {
  try {
    const { ino, size, ctimeMs } = statSync(path);
    return [ino, size, ctimeMs].join();
  } catch {
    return '';
  }
}

/**
 * Returns a function that calls `load` if a file or directory may have changed. Call it before each use of the content,
 * which is then never older than ACCESS_RELOAD_MS. `load` returns false to be called again even without a change.
 */
export function reloader(path: string, load: () => boolean): () => void {
  let stamp: string | undefined;
  let checkedMs = -Infinity;
  let changedMs = -Infinity;
  let isSettled = false;
  return () => {
    const nowMs = performance.now();
    // Half of the promised time, because a command's timer can fire early.
    if (nowMs - checkedMs < ACCESS_RELOAD_MS / 2) return;
    const current = stampOf(path);
    if (current !== stamp) changedMs = nowMs;
    if (current !== stamp || !isSettled) isSettled = load() && nowMs - changedMs > TIMESTAMP_STEP_MS;
    stamp = current;
    checkedMs = nowMs;
  };
}
