import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { connect } from '@concordat/client';
import { connect as connectNats } from 'nats';
import { freePort } from '../../../e2e/src/testing/free-port';
import { LocalUp } from '../../../e2e/src/testing/local-up';
import { ROOT } from '../../../e2e/src/testing/swarm';
import { quantile } from './quantile';
import { cpuMsOf, processesOf } from './up-processes';

const IDLE_AFTER_MS = 15_000;
/** Long enough to include the orchestrator's status report. */
const WINDOW_S = 30;
/** The first window includes the full garbage collections with which V8 shrinks the heap of an idle process, once. */
const WINDOWS = 2;
const WARM_UP_REQUESTS = 200;
const SAMPLES = 15;
/** A pause after which the processes wait for input, but the swarm is not quiet. */
const SHORT_PAUSE_MS = 250;

type Totals = Map<string, number>;

function add(totals: Totals, name: string, amount: number): void {
  totals.set(name, (totals.get(name) ?? 0) + amount);
}

function printPerSecond(title: string, totals: Totals): void {
  const all = [...totals.values()].reduce((sum, amount) => sum + amount, 0);
  console.log(`${title}: ${(all / WINDOW_S).toFixed(1)}`);
  for (const [name, amount] of [...totals].sort(([, a], [, b]) => b - a))
    console.log(`  ${name.padEnd(44)}${(amount / WINDOW_S).toFixed(2).padStart(8)}`);
}

async function printIdleCost(up: LocalUp, servers: string): Promise<void> {
  const processes = await processesOf(up);
  const messages: Totals = new Map();
  const cpuMs: Totals = new Map();
  const listener = await connectNats({ servers });
  listener.subscribe('>', {
    callback: (_, { subject }) => add(messages, subject.replace(/^_INBOX.*/, 'responses').replace(/node-\d+/g, '*'), 1),
  });
  for (const { name, pid } of processes) add(cpuMs, name, -cpuMsOf(pid));
  await pause(1_000 * WINDOW_S);
  for (const { name, pid } of processes) add(cpuMs, name, cpuMsOf(pid));
  await listener.close();
  printPerSecond('Messages per second', messages);
  printPerSecond('Milliseconds of CPU time per second', cpuMs);
}

async function measure(up: LocalUp, servers: string, pauses: number): Promise<void> {
  const genesis: unknown = JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8'));
  const client = await connect({ servers, genesis });
  const time = async (count: number, pauseMs: number): Promise<number[]> => {
    const times: number[] = [];
    while (times.length < count) {
      if (pauseMs > 0) await pause(pauseMs);
      const startMs = performance.now();
      await client.decide(times.length);
      times.push(performance.now() - startMs);
    }
    return times;
  };
  try {
    await time(WARM_UP_REQUESTS, 0);
    const busy = await time(SAMPLES, 0);
    const spaced = await time(SAMPLES, SHORT_PAUSE_MS);
    await pause(IDLE_AFTER_MS);
    for (let window = 0; window < WINDOWS; window++) {
      console.log(`From ${IDLE_AFTER_MS / 1_000 + window * WINDOW_S} s after the last request, for ${WINDOW_S} s:`);
      await printIdleCost(up, servers);
    }
    const first = [...(await time(1, 0)), ...(await time(pauses - 1, IDLE_AFTER_MS))];
    const median = (times: readonly number[]): string => quantile(times, 0.5).toFixed(1);
    console.log('Median milliseconds per decision:');
    console.log(`  without a pause: ${median(busy)}`);
    console.log(`  after ${SHORT_PAUSE_MS} ms: ${median(spaced)}`);
    console.log(`  from idle: ${median(first)} (${first.map((ms) => ms.toFixed(1)).join(', ')})`);
  } finally {
    await client.close();
  }
}

/** Measures this repository, or another built checkout. `pauses` is the number of first requests to time. */
export async function main(checkout = ROOT, pauses = '3'): Promise<void> {
  const args = [join(resolve(checkout), 'dist/apps/cli/main.cjs')];
  const cwd = mkdtempSync(join(tmpdir(), 'concordat-idle-'));
  const launch = { command: process.execPath, args, cwd, env: { HOME: cwd, PATH: process.env['PATH'] } };
  const port = String(await freePort());
  const up = await LocalUp.launch(launch, join(cwd, 'swarm'), ['--nats-port', port]);
  try {
    await measure(up, `nats://127.0.0.1:${port}`, Number(pauses));
  } finally {
    await up.stop();
    rmSync(cwd, { recursive: true, force: true });
  }
}
