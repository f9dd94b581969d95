import { readFileSync } from 'node:fs';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { unlessThrown } from '@concordat/protocol';

/** The work that a process has done since it was started. */
export interface ProcessUsage {
  readonly cpuMs: number;
  /** The number of read and write calls, or 0 if the system does not report it. */
  readonly ioCalls: number;
}

/** Returns the usage by process id. A process whose usage cannot be read has no entry. Never rejects. */
export type ReadUsage = (pids: readonly number[]) => Promise<ReadonlyMap<number, ProcessUsage>>;

type Entry = readonly [pid: number, usage: ProcessUsage];

const PROGRAM_TIMEOUT_MS = 30_000;
/** The unit of the times in `/proc` (USER_HZ), which does not depend on the kernel's tick rate. */
const PROC_TICK_MS = 10;
const WINDOWS_TICKS_PER_MS = 10_000;

/** Parses the files `stat` and `io` of a process in `/proc`. */
export function parseProc(stat: string, io: string): ProcessUsage {
  // Fields 14 and 15 of proc_pid_stat(5). The second field is the name, which may contain spaces and parentheses.
  const ticks = stat.slice(stat.lastIndexOf(')') + 2).split(' ', 13);
  const calls = (name: string): number => Number(new RegExp(`^${name}: (\\d+)`, 'm').exec(io)?.[1] ?? 0);
  return { cpuMs: (Number(ticks[11]) + Number(ticks[12])) * PROC_TICK_MS, ioCalls: calls('syscr') + calls('syscw') };
}

/** Parses lines of `ps` with a process id and a CPU time in the form `[[days-]hours:]minutes:seconds`. */
export const parsePs = (text: string): Entry[] =>
  [...text.matchAll(/^ *(\d+) +(?:(?:(\d+)-)?(\d+):)?(\d+):([\d.]+)/gm)].map(([, pid, ...time]) => {
    const [days = 0, hours = 0, minutes = 0, seconds = 0] = time.map((part: string | undefined) => Number(part ?? 0));
    const cpuMs = Math.round((((days * 24 + hours) * 60 + minutes) * 60 + seconds) * 1_000);
    return [Number(pid), { cpuMs, ioCalls: 0 }];
  });

/** Parses lines with a process id, a CPU time in units of 100 ns, and a number of read and write calls. */
export const parseWindows = (text: string): Entry[] =>
  [...text.matchAll(/^(\d+) (\d+) (\d+)/gm)].map(([, pid, ticks, calls]) => [
    Number(pid),
    { cpuMs: Number(ticks) / WINDOWS_TICKS_PER_MS, ioCalls: Number(calls) },
  ]);

const textOrEmpty = (file: string): string => unlessThrown(() => readFileSync(file, 'latin1')) ?? '';

/** Reads `/proc`, because small container images do not include `ps`. Some kernels have no `io` file. */
function fromProc(pid: number): Entry[] {
  const stat = textOrEmpty(`/proc/${pid}/stat`);
  return stat === '' ? [] : [[pid, parseProc(stat, textOrEmpty(`/proc/${pid}/io`))]];
}

async function outputOf(program: string, args: readonly string[]): Promise<string> {
  // In other locales, `ps` may print a decimal comma.
  const options = { env: { ...process.env, LC_ALL: 'C' }, timeout: PROGRAM_TIMEOUT_MS, windowsHide: true };
  return (await promisify(execFile)(program, args, options)).stdout;
}

/** Uses PowerShell, because current versions of Windows have no `wmic`. */
function windowsQuery(pids: readonly number[]): string[] {
  const filter = pids.map((pid) => `ProcessId=${pid}`).join(' OR ');
  const fields =
    '$_.ProcessId, ($_.KernelModeTime + $_.UserModeTime), ($_.ReadOperationCount + $_.WriteOperationCount)';
  const script = `Get-CimInstance Win32_Process -Filter '${filter}' | ForEach-Object { '{0} {1} {2}' -f ${fields} }`;
  return ['-NoProfile', '-NonInteractive', '-Command', script];
}

async function entriesOf(pids: readonly number[], platform: NodeJS.Platform): Promise<Entry[]> {
  if (platform === 'linux') return pids.flatMap(fromProc);
  if (platform === 'win32') return parseWindows(await outputOf('powershell.exe', windowsQuery(pids)));
  return parsePs(await outputOf('ps', ['-o', 'pid=', '-o', 'time=', '-p', pids.join()]));
}

/** Asks the operating system for the usage of processes; see ReadUsage. */
export const readUsage = async (pids: readonly number[], platform = process.platform): ReturnType<ReadUsage> =>
  new Map(await entriesOf(pids, platform).catch(() => []));
