import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { Family, type Kinship, machineMs } from './family';

// The warden ends a command before its lock can be another's. It is a process of its own, so that it does this also when the holder is killed
// or stopped: the holder only ever puts the time off.

/** What the holder tells the warden: a line of JSON each. The kinship is sent before the command starts. Times are of `machineMs`. */
export interface Order extends Partial<Kinship> {
  readonly pid?: number;
  readonly termAtMs?: number;
  readonly killAtMs?: number;
  /** The longest time between the two signals. */
  readonly graceMs?: number;
  /** The command has ended by itself. */
  readonly isDone?: boolean;
}

/** The warden's exit code when it has ended processes. */
export const WARDEN_ACTED = 10;

/** The warden's process: resolves with whether it ended any. The end of `input` is the holder's death, unless it said that it is done. */
export async function runWarden(input: NodeJS.ReadableStream, onReady: () => void): Promise<boolean> {
  const lines = createInterface({ input });
  let orders: Order = {};
  let timer: NodeJS.Timeout | undefined;
  await new Promise<void>((isTime) => {
    lines.on('close', isTime).on('line', (line) => {
      orders = { ...orders, ...(JSON.parse(line) as Order) };
      clearTimeout(timer);
      if (orders.isDone === true) isTime();
      else if (orders.termAtMs !== undefined) timer = setTimeout(isTime, Math.max(0, orders.termAtMs - machineMs()));
    });
    onReady();
  });
  const { mark, pid, graceMs = 0, isDone = false } = orders;
  const latestMs = machineMs() + graceMs;
  const killAtMs = (): number => Math.min(latestMs, orders.killAtMs ?? 0);
  const hasActed = mark !== undefined && !isDone && (await new Family({ ...orders, mark }, pid).end(killAtMs));
  lines.close();
  clearTimeout(timer);
  return hasActed;
}

/** A warden, as the holder sees it. */
export interface Warden {
  /** False for one that did not start. */
  readonly ready: Promise<boolean>;
  /** `gone`: somebody ended the warden itself. */
  readonly outcome: Promise<'acted' | 'idle' | 'gone'>;
  readonly tell: (order: Order) => void;
  readonly close: () => void;
}

/** Starts the warden's process, out of reach of the terminal's keys. `cliMain` is this CLI's own bundle. */
export function startWarden(cliMain: string): Warden {
  const child = spawn(process.execPath, [cliMain, 'warden'], { stdio: ['pipe', 'pipe', 'ignore'], detached: true });
  // One that has acted reads no more.
  child.stdin.on('error', () => undefined);
  const outcome: Warden['outcome'] = new Promise((resolve) => {
    child.once('error', () => resolve('gone'));
    child.once('exit', (code) => resolve(code === WARDEN_ACTED ? 'acted' : code === 0 ? 'idle' : 'gone'));
  });
  const said = new Promise<boolean>((resolve) => child.stdout.once('data', () => resolve(true)));
  return {
    ready: Promise.race([said, outcome.then(() => false)]),
    outcome,
    tell: (order) => void child.stdin.write(`${JSON.stringify(order)}\n`),
    close: () => void child.stdin.end(),
  };
}
