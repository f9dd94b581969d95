import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Sample } from '../../../e2e/src/testing/endurance/levels';

const MIB = 1024 * 1024;

interface NamedProcess {
  readonly name: string;
  readonly pid: number | undefined;
}

/** Returns undefined if the file or process has disappeared, as it may at any time. */
function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}

/** Returns the paths in a directory by name, or none if the directory does not exist. */
export const pathsIn = (folder: string): [name: string, path: string][] =>
  (unlessGone(() => readdirSync(folder)) ?? []).map((name) => [name, join(folder, name)]);

function bytesIn(path: string): number {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory() !== true) return stats?.size ?? 0;
  return pathsIn(path).reduce((sum, [, child]) => sum + bytesIn(child), 0);
}

/** Measures processes and directories. `heapDir` contains the files of live-heap.cjs. */
export function measureResources(
  processes: readonly NamedProcess[],
  folders: readonly (readonly [name: string, path: string])[],
  heapDir: string,
): Omit<Sample, 'atMs' | 'latency'> {
  const memory: Record<string, number> = {};
  const heap: Record<string, number> = {};
  const files: Record<string, number> = {};
  for (const { name, pid } of processes) {
    const status = unlessGone(() => readFileSync(`/proc/${String(pid)}/status`, 'utf8'));
    const kibibytes = /^VmRSS:\s+(\d+)/m.exec(status ?? '')?.[1];
    if (kibibytes === undefined) continue;
    // The resident memory of this process would mostly show the bundler that loaded the benchmark.
    if (pid !== process.pid) memory[name] = Number(kibibytes) / 1024;
    files[name] = pathsIn(`/proc/${String(pid)}/fd`).length;
    const heapBytes = unlessGone(() => readFileSync(join(heapDir, String(pid)), 'utf8'));
    if (heapBytes !== undefined) heap[name] = Number(heapBytes) / MIB;
  }
  const disk = Object.fromEntries(folders.map(([name, path]) => [name, bytesIn(path) / MIB]));
  return { 'live heap': heap, 'resident memory': memory, disk, 'open files': files };
}
