import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { ageMs, RESUME_CHECK_MS } from '@concordat/client/internal';
import { offlineEnvironment } from '@concordat/tooling';
import { ProcessTree, type ProcessMarks, machineMs } from './process-tree';

// The supervisor stops a command before its lock expires and another client can acquire the lock. It runs as a separate
// process, so it also works if the process that holds the lock is killed or suspended. While the lease is renewed, the
// lock holder keeps sending the supervisor later deadlines.

/**
 * A message from the lock holder to the supervisor, sent as one line of JSON. The process marks are sent before the
 * command starts. Times use the `machineMs` clock.
 */
export interface SupervisorUpdate extends Partial<ProcessMarks> {
  readonly pid?: number;
  readonly termAtMs?: number;
  readonly killAtMs?: number;
  /** Both clocks just before the deadlines were computed. A later suspension of the machine advances the deadlines. */
  readonly computedAt?: { readonly machineMs: number; readonly wallMs: number };
  /** The maximum time between SIGTERM and SIGKILL. */
  readonly graceMs?: number;
  /** True if the command has exited, so that the supervisor has nothing to stop. */
  readonly isDone?: boolean;
}

/** The supervisor's exit code when it had to stop processes. */
export const SUPERVISOR_ACTED = 10;

/** Returns a function that measures for how long the machine has been suspended since `start`. */
function suspensionSince(start: NonNullable<SupervisorUpdate['computedAt']>): () => number {
  const awakeMs = (): number => machineMs() - start.machineMs;
  const moment = { monotonicMs: performance.now() - awakeMs(), wallMs: start.wallMs };
  return () => ageMs(moment) - awakeMs();
}

/**
 * Runs the supervisor, and resolves with true if it stopped any process. If `input` ends before an `isDone` message,
 * the lock holder has died, and the command is stopped.
 */
export async function runSupervisor(input: NodeJS.ReadableStream, onReady: () => void): Promise<boolean> {
  const lines = createInterface({ input });
  let orders: SupervisorUpdate = {};
  let timer: NodeJS.Timeout | undefined;
  let suspendedMs = (): number => 0;
  await new Promise<void>((isTime) => {
    const untilTermMs = (): number => (orders.termAtMs ?? Infinity) - suspendedMs() - machineMs();
    const wait = (): void => {
      const waitMs = Math.max(0, Math.min(untilTermMs(), RESUME_CHECK_MS));
      timer = setTimeout(() => (untilTermMs() > 0 ? wait() : isTime()), waitMs);
    };
    lines.on('close', isTime).on('line', (line) => {
      const update = JSON.parse(line) as SupervisorUpdate;
      orders = { ...orders, ...update };
      if (update.computedAt !== undefined) suspendedMs = suspensionSince(update.computedAt);
      clearTimeout(timer);
      if (orders.isDone === true) isTime();
      else if (orders.termAtMs !== undefined) wait();
    });
    onReady();
  });
  const { mark, pid, graceMs = 0, isDone = false } = orders;
  const latestMs = machineMs() + graceMs;
  const killAtMs = (): number => Math.min(latestMs, (orders.killAtMs ?? 0) - suspendedMs());
  const hasActed = mark !== undefined && !isDone && (await new ProcessTree({ ...orders, mark }, pid).end(killAtMs));
  lines.close();
  clearTimeout(timer);
  return hasActed;
}

/** The lock holder's handle to its supervisor process. */
export interface Supervisor {
  /** Resolves with false if the supervisor failed to start. */
  readonly ready: Promise<boolean>;
  /** `acted`: the supervisor stopped processes. `idle`: it had nothing to stop. `gone`: it failed or was killed. */
  readonly outcome: Promise<'acted' | 'idle' | 'gone'>;
  readonly update: (order: SupervisorUpdate) => void;
  readonly close: () => void;
}

/**
 * Starts the supervisor in a separate session, so that Ctrl-C and Ctrl-Z do not reach it. `cliMain` is the path of this
 * CLI's bundle.
 */
export function startSupervisor(cliMain: string): Supervisor {
  const child = spawn(process.execPath, [cliMain, 'warden'], {
    stdio: ['pipe', 'pipe', 'ignore'],
    env: offlineEnvironment(),
    detached: true,
  });
  // Writes fail after the supervisor has stopped the command and exited.
  child.stdin.on('error', () => undefined);
  const outcome: Supervisor['outcome'] = new Promise((resolve) => {
    child.once('error', () => resolve('gone'));
    child.once('exit', (code) => resolve(code === SUPERVISOR_ACTED ? 'acted' : code === 0 ? 'idle' : 'gone'));
  });
  const started = new Promise<boolean>((resolve) => child.stdout.once('data', () => resolve(true)));
  return {
    ready: Promise.race([started, outcome.then(() => false)]),
    outcome,
    update: (order) => void child.stdin.write(`${JSON.stringify(order)}\n`),
    close: () => void child.stdin.end(),
  };
}
