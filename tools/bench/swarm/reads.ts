import type { SwarmClient } from '@concordat/client';
import { metric } from '../../../e2e/src/testing/metrics';
import type { MemberProcess, Swarm } from '../../../e2e/src/testing/swarm';
import { agreed, type ConnectClient, enginesOf, VALUE, withSwarm } from './measured-swarm';
import { quantile } from './quantile';
import { type Figures, rounded, timeOf } from './timing';

const WARM_UP_MS = 3_000;
const LOAD_MS = 4_000;
const CALLS_PER_WRITE = 10;
const KEYS = 1_000;
const CLIENTS = 4;
/** The numbers of concurrent callers. The callers are divided among the clients. */
const CALLERS = [1, 16, 256];

interface Load {
  readonly writes: number;
  readonly readTimes: readonly number[];
  readonly durationMs: number;
}

async function read({ state }: SwarmClient, key: string): Promise<void> {
  const { entry } = await state.get(key);
  if (entry?.value !== VALUE) throw new Error(`the key ${key} has the wrong value: ${JSON.stringify(entry)}`);
}

/** Reads keys for `loadMs`. Every tenth call writes a key that is never read. */
async function load(clients: readonly SwarmClient[], callers: number, loadMs: number): Promise<Load> {
  const untilMs = performance.now() + loadMs;
  const readTimes: number[] = [];
  let calls = 0;
  const caller = async (index: number): Promise<void> => {
    const client = clients[index % clients.length] as SwarmClient;
    while (performance.now() < untilMs) {
      const count = ++calls;
      if (count % CALLS_PER_WRITE === 0) await client.state.put(`written/${count % KEYS}`, VALUE);
      else readTimes.push(await timeOf(() => read(client, `read/${count % KEYS}`)));
    }
  };
  const durationMs = await timeOf(() => Promise.all(Array.from({ length: callers }, (_, index) => caller(index))));
  return { writes: calls - readTimes.length, readTimes, durationMs };
}

/** Runs a load. Every request that the members execute besides the load's writes counts as an ordered read. */
async function figuresOf(members: readonly MemberProcess[], run: () => Promise<Load>): Promise<Figures> {
  const executed = async (): Promise<number[]> => {
    await agreed(members, (member) => metric(member, 'consensus_executed_sequence'));
    return Promise.all(members.map((member) => metric(member, 'state_requests_total{result="ok"}')));
  };
  const before = await executed();
  const { writes, readTimes, durationMs } = await run();
  // A member that catches up by state transfer executes fewer requests than the others.
  const ordered = Math.max(...(await executed()).map((count, index) => count - (before[index] ?? NaN))) - writes;
  if (ordered < 0) throw new Error(`the members counted only ${writes + ordered} requests for ${writes} writes`);
  return {
    reads: readTimes.length,
    ordered,
    'not ordered, %': Math.floor(1000 * (1 - ordered / readTimes.length)) / 10,
    'reads/s': rounded((1000 * readTimes.length) / durationMs),
    'p50 ms': rounded(quantile(readTimes, 0.5)),
    'p99 ms': rounded(quantile(readTimes, 0.99)),
  };
}

async function measure(swarm: Swarm, connectClient: ConnectClient): Promise<object[]> {
  const clients = await Promise.all(Array.from({ length: CLIENTS }, () => connectClient()));
  const { state } = clients[0] as SwarmClient;
  await Promise.all(Array.from({ length: KEYS }, (_, index) => state.put(`read/${index}`, VALUE)));
  const rows: object[] = [];
  const addRows = async (members: readonly MemberProcess[]): Promise<void> => {
    await load(clients, CLIENTS, WARM_UP_MS);
    for (const callers of CALLERS)
      rows.push({
        alive: members.length,
        callers,
        ...(await figuresOf(members, () => load(clients, callers, LOAD_MS))),
      });
  };
  await addRows(swarm.members);
  await swarm.member(3).end('SIGKILL');
  await addRows(swarm.members.slice(0, 3));
  return rows;
}

/**
 * Measures the rate of reads and the share that is not ordered, with all four members and with one of them dead. The
 * callers share four signing clients over NATS. Every tenth call writes a key that is never read.
 */
export async function main(engines?: string): Promise<void> {
  for (const engine of enginesOf(engines)) {
    console.log(engine);
    console.table(await withSwarm({ engine }, measure));
  }
}
