import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';

/** A process that has not ended. */
export interface Process {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** The group that its terminal's keys reach; below 1 without a terminal. */
  readonly foreground: number;
}

/** Empty for a process that has ended meanwhile, or is another user's. */
export function procFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'latin1');
  } catch {
    return '';
  }
}

const isAlive = (state: string): boolean => /^[^ZX]/.test(state);

/** The fields of proc_pid_stat(5), from the third one on. The name before them may hold anything. */
function statFields(pid: number): string[] {
  const stat = procFile(pid, 'stat');
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

/** Field 52. */
const WAIT_STATUS_FIELD = 49;

/** The wait(2) status of a child that has not been reaped. Undefined while it runs, and 0 where the system does not show it. */
export function waitStatusOf(pid: number): number | undefined {
  const fields = statFields(pid);
  return isAlive(fields[0] ?? '') ? undefined : Number(fields[WAIT_STATUS_FIELD] ?? 0);
}

/** Field 22. */
const START_TIME_FIELD = 19;

/** When a process started, which tells it from a later one with the same id. Undefined if it has ended, and on systems other than Linux. */
export const startTimeOf = (pid: number): string | undefined => statFields(pid)[START_TIME_FIELD];

/** Small images have no `ps`. */
function fromProc(): Process[] {
  const pids = readdirSync('/proc').map(Number).filter(Number.isInteger);
  return pids.flatMap((pid) => {
    const [state = '', parent, group, , , foreground] = statFields(pid);
    return isAlive(state) ? { pid, parent: Number(parent), group: Number(group), foreground: Number(foreground) } : [];
  });
}

/** As `ps` tells them, on systems without `/proc`. */
export function fromPs(): Process[] {
  const columns = ['pid', 'ppid', 'pgid', 'tpgid', 'stat'].flatMap((column) => ['-o', `${column}=`]);
  const lines = execFileSync('ps', ['-A', ...columns], { encoding: 'utf8' }).split('\n');
  return lines.flatMap((line) => {
    const [pid, parent, group, foreground, state = ''] = line.trim().split(/\s+/);
    const numbers = { pid: Number(pid), parent: Number(parent), group: Number(group), foreground: Number(foreground) };
    return isAlive(state) ? numbers : [];
  });
}

/** All processes of this machine; undefined where the system does not tell. */
export function processTable(): Process[] | undefined {
  try {
    return process.platform === 'linux' ? fromProc() : fromPs();
  } catch {
    return undefined;
  }
}

/** Whether a process began with a variable of that name. Only Linux tells. */
export const hasVariable = (pid: number, name: string): boolean =>
  `\0${procFile(pid, 'environ')}`.includes(`\0${name}=`);

/** How this process stands to its terminal. */
export function terminalPlace(): 'none' | 'foreground' | 'background' {
  const own = processTable()?.find(({ pid }) => pid === process.pid);
  if (own === undefined) return 'foreground';
  if (own.foreground < 1) return 'none';
  return own.foreground === own.group ? 'foreground' : 'background';
}
