import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { until } from '@concordat/until';
import { type LocalUp } from '../../../e2e/src/testing/local-up';

const GUARDS = ['validator', 'security-monitor', 'memory-logger', 'orchestrator'];

interface UpProcess {
  readonly pid: number;
  readonly name: string;
  /** The resident memory. */
  readonly megabytes: number;
}

/** Returns a short name for a process: its app and first argument, or its program. */
function nameOf([program = '', ...args]: readonly string[]): string {
  const at = args.findIndex((argument) => argument.endsWith('main.cjs'));
  return at < 0 ? basename(program) : `${basename(dirname(args[at] ?? ''))} ${args[at + 1] ?? ''}`;
}

/** Lists `concordat up` and its children, once its guards listen. */
export async function processesOf(up: LocalUp): Promise<UpProcess[]> {
  for (const guard of GUARDS) await until(`the ${guard} listens`, () => fetch(`${up.urlOf(guard)}/livez`));
  return currentProcessesOf(up);
}

/** Lists `concordat up` and its children as they run now. */
export function currentProcessesOf(up: LocalUp): UpProcess[] {
  const supervisor = JSON.parse(readFileSync(join(up.folder, 'addresses.json'), 'utf8')) as { pid: number };
  return execFileSync('ps', ['-A', '-ww', '-o', 'pid=,ppid=,rss=,args='], { encoding: 'utf8' })
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter(([pid, parent]) => [pid, parent].includes(String(supervisor.pid)))
    .map(([pid, , kilobytes, ...commandLine]) => ({
      pid: Number(pid),
      name: nameOf(commandLine),
      megabytes: Number(kilobytes) / 1024,
    }));
}

/** Returns the CPU time of all threads of a process, on Linux. The clock ticks that `ps` reports are too coarse. */
export const cpuMsOf = (pid: number): number =>
  readdirSync(`/proc/${pid}/task`)
    .map((thread) => Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8')))
    .reduce((sum, nanoseconds) => sum + nanoseconds / 1e6, 0);
