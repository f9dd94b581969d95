import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { SwarmClient } from '@concordat/client';
import { startNatsServer } from '@concordat/nats';
import type { EngineName } from '@concordat/protocol';
import { Link } from '../../../e2e/src/testing/link';
import { natsServerBinary, type Swarm } from '../../../e2e/src/testing/swarm';
import { agreed, type ConnectClient, enginesOf, totalOf, VALUE, withSwarm } from './measured-swarm';
import { requestUntilGranted, startApprovers } from './quick-tickets';
import { type Figures, mediansOf, timeOf } from './timing';
import { verdict } from './verdict';

const DELAY_MS = 20;
const ROUNDS = 9;
const WARM_UP_CALLS = 60;

/**
 * The member that the client asks, as a distance from the current leader in the member table. HotStuff changes its
 * leader during every decision, and the number of delays depends on this distance.
 */
const ASKED = { leader: 0, 'follower 1': 1, 'follower 2': 2, 'follower 3': 3 };

/** Makes one call, and returns its durations in milliseconds. */
type Call = (client: SwarmClient) => Promise<Figures>;

const CALLS: Readonly<Record<string, Call>> = {
  decision: async (client) => ({ decision: await timeOf(() => client.decide(VALUE)) }),
  put: async ({ state }) => ({ put: await timeOf(() => state.put('key', VALUE)) }),
  get: async ({ state }) => ({ get: await timeOf(() => state.get('key')) }),
  async lock({ state }) {
    const startMs = performance.now();
    const held = await state.lock(randomUUID());
    const lock = performance.now() - startMs;
    await held.release();
    return { lock, 'lock and release': performance.now() - startMs };
  },
  ticket: async (client) => ({ ticket: await timeOf(() => requestUntilGranted(client)) }),
};

/** A swarm whose members send through `link`, and one client for each member. */
interface DelayedSwarm {
  readonly swarm: Swarm;
  readonly link: Link;
  readonly clients: readonly SwarmClient[];
}

async function callAtRest({ swarm, link, clients }: DelayedSwarm, call: Call, distance: number): Promise<Figures> {
  // The last messages of the previous call are still in the link.
  await pause(link.delayMs);
  const leader = await agreed(swarm.members, (member) => swarm.leader(swarm.members.indexOf(member)));
  return call(clients[(leader + distance) % clients.length] as SwarmClient);
}

/**
 * Times a call with the delay and with twice the delay, alternately. Processing takes equally long in both cases, so
 * the difference between the two times gives the number of message delays.
 */
async function rowsOf(delayed: DelayedSwarm, call: Call, distance: number): Promise<object[]> {
  const single: Figures[] = [];
  const double: Figures[] = [];
  while (single.length < ROUNDS) {
    delayed.link.delayMs = DELAY_MS;
    single.push(await callAtRest(delayed, call, distance));
    delayed.link.delayMs = 2 * DELAY_MS;
    double.push(await callAtRest(delayed, call, distance));
  }
  return Object.entries(mediansOf(single)).map(([name, ms]) => {
    const doubleMs = mediansOf(double)[name] ?? NaN;
    return {
      call: name,
      [`ms at ${DELAY_MS} ms`]: ms,
      [`ms at ${2 * DELAY_MS} ms`]: doubleMs,
      'message delays': Number(((doubleMs - ms) / DELAY_MS).toFixed(1)),
      'other ms': Math.round(2 * ms - doubleMs),
    };
  });
}

async function measure(swarm: Swarm, connectClient: ConnectClient, link: Link, calls: Call[]): Promise<object[]> {
  // Clients use HTTP, so their traffic does not pass through the link.
  const clientAt = (index: number): Promise<SwarmClient> => connectClient({ servers: swarm.member(index).url });
  const clients = await Promise.all(swarm.members.map((_, index) => clientAt(index)));
  const operator = await connectClient({ privateKey: swarm.operator.privateKey });
  const stopApprovers = await startApprovers(operator, [await clientAt(1), await clientAt(3)]);
  await operator.state.put('key', VALUE);
  const viewChanges = (): Promise<number> => totalOf(swarm.members, 'byzantine_view_changes');
  const changesBefore = await viewChanges();
  const rows: object[] = [];
  for (const call of calls) {
    link.delayMs = 0;
    for (let count = 0; count < WARM_UP_CALLS; count += clients.length) for (const each of clients) await call(each);
    for (const [asked, distance] of Object.entries(ASKED))
      for (const row of await rowsOf({ swarm, link, clients }, call, distance)) rows.push({ asked, ...row });
  }
  await stopApprovers();
  const changes = (await viewChanges()) - changesBefore;
  const slow = await totalOf(swarm.members, 'consensus_views_left_total{reason="slow-leader"}');
  console.log(
    `view changes of all members: ${changes}; views left because of a slow leader: ${verdict(slow, slow === 0)}`,
  );
  return rows;
}

async function measureEngine(engine: EngineName, calls: Call[]): Promise<object[]> {
  const broker = await startNatsServer({ binary: natsServerBinary() });
  const link = await Link.open(broker.port);
  const natsUrls = [link.url, link.url, link.url, link.url];
  return withSwarm({ engine, broker, natsUrls }, (swarm, connectClient) =>
    measure(swarm, connectClient, link, calls),
  ).finally(() => link.close());
}

/**
 * Measures calls while everything that a member sends to the broker is delayed. `only` lists the calls to measure. Each
 * call runs alternately with 20 and 40 ms. Processing takes equally long in both cases, so the difference of the
 * medians, divided by 20 ms, is the number of message delays. It needs an idle machine, and varies by half a delay per
 * request.
 */
export async function main(engines?: string, only?: string): Promise<void> {
  const names = Object.keys(CALLS);
  const calls = (only?.split(',') ?? names).map((name) => {
    if (!names.includes(name)) throw new Error(`there is no call "${name}". Choose from ${names.join(', ')}.`);
    return CALLS[name] as Call;
  });
  for (const engine of enginesOf(engines)) {
    console.log(engine);
    console.table(await measureEngine(engine, calls));
  }
}
