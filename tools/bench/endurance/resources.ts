import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Sample } from '../../../e2e/src/testing/endurance/levels';

const MIB = 1024 * 1024;

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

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

/** Measures processes, directories, and the clients, which run in this process. */
export function measureResources(
  processes: readonly NamedProcess[],
  folders: readonly (readonly [name: string, path: string])[],
): Omit<Sample, 'atMs' | 'latency'> {
  const memory: Record<string, number> = {};
  const files: Record<string, number> = {};
  for (const { name, pid } of processes) {
    const status = unlessGone(() => readFileSync(`/proc/${String(pid)}/status`, 'utf8'));
    const kibibytes = /^VmRSS:\s+(\d+)/m.exec(status ?? '')?.[1];
    if (kibibytes === undefined) continue;
    memory[name] = Number(kibibytes) / 1024;
    files[name] = pathsIn(`/proc/${String(pid)}/fd`).length;
  }
  // The resident memory of this process would mostly show the bundler that loaded the benchmark.
  collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  memory['clients (live heap)'] = (heapUsed + external) / MIB;
  files['clients'] = pathsIn('/proc/self/fd').length;
  const disk = Object.fromEntries(folders.map(([name, path]) => [name, bytesIn(path) / MIB]));
  return { memory, disk, 'open files': files };
}
