import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';

/** A running process. */
export interface Process {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** The foreground process group of the process's terminal. Less than 1 if the process has no terminal. */
  readonly foreground: number;
}

/**
 * Reads a file under `/proc/<pid>`. Returns an empty string if the process has exited or belongs to another user, and
 * on systems other than Linux: under Wine, `/proc` exists, but its ids are those of other processes.
 */
export function procFile(pid: number, name: string): string {
  if (process.platform !== 'linux') return '';
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'latin1');
  } catch {
    return '';
  }
}

const isAlive = (state: string): boolean => /^[^ZX]/.test(state);

/**
 * Returns the fields of proc_pid_stat(5), starting with the third. The second field is the process name, which may
 * contain spaces and parentheses.
 */
function statFields(pid: number): string[] {
  const stat = procFile(pid, 'stat');
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

/** The index in `statFields` of field 52 (`exit_code`) of proc_pid_stat(5). */
const WAIT_STATUS_FIELD = 49;

/**
 * Returns the wait(2) status of a child that has not been reaped. Returns undefined while the child runs, and 0 if the
 * system does not show the status.
 */
export function waitStatusOf(pid: number): number | undefined {
  const fields = statFields(pid);
  return isAlive(fields[0] ?? '') ? undefined : Number(fields[WAIT_STATUS_FIELD] ?? 0);
}

/** The index in `statFields` of field 22 (`starttime`) of proc_pid_stat(5). */
const START_TIME_FIELD = 19;

/**
 * Returns the start time of a process, which distinguishes it from a later process with the same id. Returns undefined
 * if the process has exited, and on systems other than Linux.
 */
export const startTimeOf = (pid: number): string | undefined => statFields(pid)[START_TIME_FIELD];

/** Lists processes from `/proc`, because small container images do not include `ps`. */
function fromProc(): Process[] {
  const pids = readdirSync('/proc').map(Number).filter(Number.isInteger);
  return pids.flatMap((pid) => {
    const [state = '', parent, group, , , foreground] = statFields(pid);
    return isAlive(state) ? { pid, parent: Number(parent), group: Number(group), foreground: Number(foreground) } : [];
  });
}

/** Lists processes with `ps`, for systems without `/proc`. */
export function fromPs(): Process[] {
  const columns = ['pid', 'ppid', 'pgid', 'tpgid', 'stat'].flatMap((column) => ['-o', `${column}=`]);
  const lines = execFileSync('ps', ['-A', ...columns], { encoding: 'utf8' }).split('\n');
  return lines.flatMap((line) => {
    const [pid, parent, group, foreground, state = ''] = line.trim().split(/\s+/);
    const numbers = { pid: Number(pid), parent: Number(parent), group: Number(group), foreground: Number(foreground) };
    return isAlive(state) ? numbers : [];
  });
}

/** Returns all processes on this machine, or undefined if they cannot be listed. */
export function processTable(): Process[] | undefined {
  try {
    return process.platform === 'linux' ? fromProc() : fromPs();
  } catch {
    return undefined;
  }
}

/**
 * Returns true if a process was started with the named environment variable. Always false on systems other than Linux.
 */
export const hasVariable = (pid: number, name: string): boolean =>
  `\0${procFile(pid, 'environ')}`.includes(`\0${name}=`);

/** Returns whether this process runs in its terminal's foreground, in the background, or without a terminal. */
export function terminalStatus(): 'none' | 'foreground' | 'background' {
  const own = processTable()?.find(({ pid }) => pid === process.pid);
  if (own === undefined) return 'foreground';
  if (own.foreground < 1) return 'none';
  return own.foreground === own.group ? 'foreground' : 'background';
}
