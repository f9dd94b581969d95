import { once } from 'node:events';
import { constants } from 'node:os';
import { Worker } from 'node:worker_threads';
import { type Surroundings } from '../output/output';
import { waitStatusOf } from './process-table';

// Node.js reports exit code 0 for a child that is killed by a signal without a name, such as SIGRTMIN, so a killed
// command would count as a success. Linux shows the real status in /proc until the parent reaps the child. A worker
// thread therefore spawns the command and then blocks, so that the child is not reaped before the main thread has read
// its status.

const WORKER = `
const { parentPort } = require('node:worker_threads');
const { spawn } = require('node:child_process');
parentPort.once('message', ({ file, args, options, gate }) => {
  const child = spawn(file, args, options);
  child.once('exit', (code, signal) => parentPort.postMessage({ code, signal }));
  if (child.pid !== undefined) {
    parentPort.postMessage(child.pid);
    Atomics.wait(gate, 0, 0);
  }
});`;
const SIGNAL_BITS = 0x7f;
/**
 * Interval for polling the child's status. Polling is needed because a sandbox such as Jest's does not deliver SIGCHLD
 * to listeners.
 */
const POLL_MS = 250;

/** The exit status of a process. */
export interface ProcessEnd {
  /** The exit code. After signal n it is 128 + n, as in a shell. */
  readonly exitCode: number;
  readonly isBySignal: boolean;
}

/** A process that has started. */
export interface CommandProcess {
  readonly pid: number;
  readonly ended: Promise<ProcessEnd>;
}

/** The options of `spawn` that a command needs. */
export interface CommandOptions {
  readonly stdio: readonly (number | 'ignore')[];
  readonly env: Surroundings['env'];
  readonly detached: boolean;
}

const startWorker = (): Worker => new Worker(WORKER, { eval: true });

/** A worker thread that has no command yet. */
let idle: Worker | undefined;

/**
 * Starts the worker thread for the next `spawnProcess`, which takes as long as starting Node.js. Call it before waiting
 * for the swarm. An unused thread does not keep this process alive.
 */
export function prepareSpawn(): void {
  if (idle !== undefined || process.platform === 'win32') return;
  // If the thread fails, `spawnProcess` starts another one and reports its error.
  idle = startWorker().once('error', () => (idle = undefined));
  idle.unref();
}

function endOf(code: number | null, signal: NodeJS.Signals | null, waitStatus = 0): ProcessEnd {
  const number = signal === null ? waitStatus & SIGNAL_BITS : constants.signals[signal];
  return number === 0 ? { exitCode: code ?? 1, isBySignal: false } : { exitCode: 128 + number, isBySignal: true };
}

/** On Windows, `npx` and all programs that npm installs are batch files, which cross-spawn runs with cmd.exe. */
async function spawnOnWindows(file: string, args: readonly string[], options: CommandOptions): Promise<CommandProcess> {
  const { spawn } = await import('cross-spawn');
  const child = spawn(file, args, { ...options, stdio: [...options.stdio] });
  const ended = new Promise<ProcessEnd>((resolve) =>
    child.once('exit', (code, signal) => resolve(endOf(code, signal))),
  );
  const { pid } = child;
  if (pid === undefined) throw (await once(child, 'error'))[0];
  return { pid, ended };
}

/** Spawns a process. Rejects with the system error if the process cannot start. */
export async function spawnProcess(argv: readonly string[], options: CommandOptions): Promise<CommandProcess> {
  const [file = '', ...args] = argv;
  if (process.platform === 'win32') return spawnOnWindows(file, args, options);
  const gate = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const worker = idle ?? startWorker();
  idle = undefined;
  worker.ref();
  worker.postMessage({ file, args, options, gate });
  const [pid] = (await once(worker, 'message')) as [number];
  let status: number | undefined;
  const readStatus = (): void => {
    status = waitStatusOf(pid);
    if (status === undefined) return;
    process.removeListener('SIGCHLD', readStatus);
    clearInterval(poll);
    Atomics.store(gate, 0, 1);
    Atomics.notify(gate, 0);
  };
  const ended = once(worker, 'message').then(([message]): ProcessEnd => {
    const { code, signal } = message as { readonly code: number | null; readonly signal: NodeJS.Signals | null };
    return endOf(code, signal, status);
  });
  const poll = setInterval(readStatus, POLL_MS);
  process.on('SIGCHLD', readStatus);
  readStatus();
  return { pid, ended };
}
