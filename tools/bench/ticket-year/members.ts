import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { connect, type ConnectOptions, requireApproval, type SwarmClient } from '@concordat/client';
import { until } from '@concordat/until';
import { concordat } from '../../../e2e/src/testing/command-line';
import { LocalUp } from '../../../e2e/src/testing/local-up';
import { currentProcessesOf } from '../swarm/up-processes';
import { verdict } from '../swarm/verdict';
import { invoiceOf, KIND } from './payer';
import { PARTIES } from './virtual-swarm';

const MIB = 2 ** 20;
const DEADLINE_MS = 600_000;
const PROBE_INTERVAL_MS = 100;
const PAYMENTS = 200;
/** Overwriting these keys leaves unused pages. */
const FILLER = { keys: 32, value: 'x'.repeat(60_000) };

/** The result of the simulation, and the memory that its members may use. */
export interface Opening {
  readonly snapshotFile: string;
  readonly privateKey: Uint8Array;
  readonly perDay: number;
  readonly days: number;
  readonly memoryBytes: number;
}

async function command(up: LocalUp, ...args: readonly string[]): Promise<void> {
  const { exitCode, body } = await concordat(...args, '--swarm', up.folder);
  if (exitCode !== 0) throw new Error(`concordat ${args.join(' ')} failed: ${JSON.stringify(body)}`);
}

function clientOf(up: LocalUp, key: Pick<ConnectOptions, 'privateKey' | 'keyFile'>): Promise<SwarmClient> {
  const genesis: unknown = JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8'));
  return connect({
    servers: [],
    members: PARTIES.map((nodeId) => ({ nodeId, url: up.urlOf(nodeId) })),
    genesis,
    ...key,
  });
}

/** Returns the largest value of a field of `/proc/PID/status` among the members, in bytes. */
function largest(up: LocalUp, field: 'VmHWM' | 'VmRSS'): number {
  const statuses = currentProcessesOf(up)
    .filter(({ name }) => name.startsWith('consensus-node'))
    .map(({ pid }) => readFileSync(`/proc/${pid}/status`, 'utf8'));
  return 1024 * Math.max(...statuses.map((status) => Number(new RegExp(`${field}:\\s*(\\d+)`).exec(status)?.[1])));
}

function pageBytes(up: LocalUp): number {
  const folder = join(up.folder, PARTIES[0], 'data');
  const files = readdirSync(folder).filter((name) => name.startsWith('pages-'));
  return files.reduce((sum, name) => sum + (statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0), 0);
}

/** Runs `work`, and returns the longest time that the first member took to answer a liveness probe meanwhile. */
async function longestPauseMs(up: LocalUp, work: () => Promise<unknown>): Promise<number> {
  const ended = new AbortController();
  const done = work().finally(() => ended.abort());
  let longestMs = 0;
  const probe = async (): Promise<void> => {
    while (!ended.signal.aborted) {
      const startMs = performance.now();
      await (await fetch(`${up.urlOf(PARTIES[0])}/livez`)).text();
      longestMs = Math.max(longestMs, performance.now() - startMs);
      await pause(PROBE_INTERVAL_MS);
    }
  };
  await Promise.all([done, probe()]);
  return Math.round(longestMs);
}

/** Retries the last payment of day 1, and makes new ones with the README's function. */
async function pay(up: LocalUp, { privateKey, perDay, days, snapshotFile }: Opening): Promise<void> {
  const swarm = await clientOf(up, { privateKey });
  let runs = 0;
  const transfer = ({ invoice }: ReturnType<typeof invoiceOf>): string => `paid invoice ${invoice}, run ${++runs}`;
  const store = join(dirname(snapshotFile), 'store');
  const call = requireApproval(transfer, { kind: KIND, key: ({ invoice }) => `invoice-${invoice}`, swarm, store });
  try {
    const old = invoiceOf(perDay - 1);
    const { state } = await swarm.tickets.request({ kind: KIND, key: `invoice-${old.invoice}`, arguments: old });
    console.log(`A key of day 1 at real members: ${verdict(state, state === 'done')}`);
    for (let count = 0; count < PAYMENTS; count++) await call({ ...invoiceOf(days * perDay + count), cents: 1999 });
    console.log(`New payments that ran: ${verdict(runs, runs === PAYMENTS)}`);
  } finally {
    await swarm.close();
  }
}

/** Leaves more unused pages than an idle member tolerates, and waits until it has freed most of them. */
async function compact(up: LocalUp): Promise<void> {
  const client = await clientOf(up, { keyFile: join(up.folder, 'operator.json') });
  const before = pageBytes(up);
  try {
    for (let count = 0; pageBytes(up) < 1.25 * before; count++)
      await client.state.put(`filler/${count % FILLER.keys}`, FILLER.value, { timeoutMs: 60_000 });
  } finally {
    await client.close();
  }
  await until('the page files are compacted', () => pageBytes(up) < 1.15 * before, DEADLINE_MS);
}

/** Starts four members from the snapshot with `concordat up`, and measures each task that depends on the state's size. */
export async function openWithMembers(opening: Opening): Promise<void> {
  const { snapshotFile, memoryBytes } = opening;
  let startMs = performance.now();
  let up = await LocalUp.start('--from-snapshot', snapshotFile, '--no-guards');
  const report = (task: string, pauseMs?: number): void => {
    const peak = largest(up, 'VmHWM');
    const figures = [
      `${((performance.now() - startMs) / 1000).toFixed(0)} s`,
      ...(pauseMs === undefined ? [] : [`longest pause ${pauseMs} ms`]),
      `pages on disk ${Math.round(pageBytes(up) / MIB)} MiB`,
      `resident ${Math.round(largest(up, 'VmRSS') / MIB)} MiB`,
      `peak ${verdict(`${Math.round(peak / MIB)} of ${memoryBytes / MIB} MiB`, peak <= memoryBytes)}`,
    ];
    console.log(`${task}: ${figures.join(', ')}`);
    startMs = performance.now();
  };
  const measure = async (task: string, work: () => Promise<unknown>): Promise<void> =>
    report(task, await longestPauseMs(up, work));
  try {
    report('start from the snapshot');
    await command(up, 'ticket', 'resume', '--all');
    await measure('payments', () => pay(up, opening));
    await measure('compaction', () => compact(up));
    await measure('snapshot save', () => command(up, 'operator', 'snapshot', 'save', `${snapshotFile}.2`));
    up = await up.restart(() => undefined);
    report('restart from the page files');
    await measure('state transfer', () => command(up, 'member', 'add-node', '--detach'));
  } finally {
    await up.stop();
  }
}
