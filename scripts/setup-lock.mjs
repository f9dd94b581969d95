import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { TOOLS } from './ensure.mjs';

const RETRY_MS = 100;

/** Returns true if the lock names a process that has exited. @param {string} lock */
function isStale(lock) {
  try {
    // The file is empty for a moment after its creation.
    const pid = Number(readFileSync(lock, 'utf8'));
    return pid > 0 && !process.kill(pid, 0);
  } catch (error) {
    return error.code === 'ESRCH';
  }
}

/** Creates a lock file, and returns false if a running process has it. @param {string} lock */
export function tryLock(lock) {
  mkdirSync(dirname(lock), { recursive: true });
  if (isStale(lock)) rmSync(lock, { force: true });
  try {
    writeFileSync(lock, String(process.pid), { flag: 'wx' });
    return true;
  } catch (error) {
    if (error.code === 'EEXIST') return false;
    throw error;
  }
}

/**
 * Calls `install` while no other process of this checkout does so. Two test runs would otherwise unpack a program into
 * the same directory.
 *
 * @template T
 * @param {() => T} install
 * @returns {T}
 */
export function exclusively(install, folder = TOOLS) {
  const lock = join(folder, 'setup.lock');
  while (!tryLock(lock)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
  try {
    return install();
  } finally {
    rmSync(lock, { force: true });
  }
}
