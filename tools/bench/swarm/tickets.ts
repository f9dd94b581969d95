import { connect, type SwarmClient } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { Swarm } from '../../../e2e/src/testing/swarm';
import { VALUE } from './measured-swarm';
import { requestUntilGranted, startApprovers } from './quick-tickets';
import { medianMs, mediansOf, spreadOf, timeOf } from './timing';

const WARM_UP_ROUNDS = 3;
const ROUNDS = 9;
const CALLS = 60;
const CALLERS = 256;
const LOAD_MS = 1_500;
const OPEN_TICKETS = 1_000;
const BUDGETS = 100;

const clients: SwarmClient[] = [];

async function clientOf(swarm: Swarm, privateKey?: Uint8Array): Promise<SwarmClient> {
  const genesis = genesisToJson(swarm.genesis);
  const client = await connect({ servers: swarm.nats.url, genesis, ...(privateKey && { privateKey }) });
  clients.push(client);
  return client;
}

/**
 * Runs two measurements repeatedly, alternating which one goes first. Returns the median of each measurement, and the
 * median and range of the ratio between the two.
 */
async function compare(name: string, ...sides: [() => Promise<number>, () => Promise<number>]): Promise<object> {
  const rounds: (readonly [number, number])[] = [];
  for (let round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
    const second = round % 2 === 0 ? undefined : await sides[1]();
    const pair = [await sides[0](), second ?? (await sides[1]())] as const;
    if (round >= WARM_UP_ROUNDS) rounds.push(pair);
  }
  const ratios = rounds.map(([base, own]) => own / base);
  return { name, ...mediansOf(rounds.map(([base, own]) => ({ base, own }))), ...spreadOf(ratios) };
}

async function askToGrant(swarm: Swarm): Promise<object> {
  const operator = await clientOf(swarm, swarm.operator.privateKey);
  const [agent, ...approvers] = [await clientOf(swarm), await clientOf(swarm), await clientOf(swarm)];
  const stopApprovers = await startApprovers(operator, approvers);
  const figures = await compare(
    'ms: one decision, ticket request to grant',
    () => medianMs(CALLS, () => agent.decide(VALUE)),
    () => medianMs(CALLS, () => requestUntilGranted(agent)),
  );
  await stopApprovers();
  return figures;
}

/** Creates open tickets across many budgets. Their approver never votes. */
async function fill(swarm: Swarm): Promise<void> {
  const { tickets } = await clientOf(swarm, swarm.operator.privateKey);
  const approvers = [{ id: (await clientOf(swarm)).tickets.id ?? '' }];
  for (let at = 0; at < BUDGETS; at++) {
    const name = `kind-${at}`;
    await tickets.setBudget(name, 1_000_000);
    await tickets.setPolicy({
      name,
      kinds: [name],
      requesters: 'anybody',
      approvers,
      rule: 1,
      executors: [],
      budget: name,
    });
  }
  const ask = (at: number) =>
    tickets.request({ kind: `kind-${at % BUDGETS}`, key: String(at), arguments: VALUE, costMax: 1 });
  await Promise.all(Array.from({ length: OPEN_TICKETS }, (_, at) => ask(at)));
}

const rateOf =
  (client: SwarmClient, call: (client: SwarmClient, count: number) => Promise<unknown>) =>
  async (): Promise<number> => {
    const untilMs = performance.now() + LOAD_MS;
    let count = 0;
    const caller = async (): Promise<void> => {
      while (performance.now() < untilMs) await call(client, count++);
    };
    const ms = await timeOf(() => Promise.all(Array.from({ length: CALLERS }, caller)));
    return (1000 * count) / ms;
  };

async function withSwarms(count: number, measure: (swarms: readonly Swarm[]) => Promise<object[]>): Promise<object[]> {
  const swarms: Swarm[] = [];
  try {
    while (swarms.length < count) swarms.push(await Swarm.start({ timeouts: 'production' }));
    return await measure(swarms);
  } finally {
    await Promise.all(clients.splice(0).map((client) => client.close()));
    for (const swarm of swarms) await swarm.stop();
  }
}

/**
 * Measures the latency of a ticket relative to one decision, and how open tickets reduce a swarm's throughput. Two
 * scripted approvers vote on each ticket immediately. Two swarms run side by side, one of them with the open tickets.
 */
export async function main(): Promise<void> {
  const times = await withSwarms(1, (swarms) => Promise.all(swarms.map(askToGrant)));
  const rates = await withSwarms(2, async (swarms) => {
    const [empty, full] = swarms as [Swarm, Swarm];
    await fill(full);
    const [without, within] = [await clientOf(empty), await clientOf(full)];
    const both = (name: string, call: Parameters<typeof rateOf>[1]) =>
      compare(name, rateOf(without, call), rateOf(within, call));
    return [
      await both('decisions/s: without, with open tickets', (client) => client.decide(VALUE)),
      await both('puts/s: without, with open tickets', ({ state }, count) => state.put(`key${count % 10_000}`, VALUE)),
    ];
  });
  console.table([...times, ...rates]);
}
