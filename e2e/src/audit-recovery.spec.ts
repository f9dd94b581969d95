import { join } from 'node:path';
import type { SwarmClient } from '@concordat/client';
import { until } from '@concordat/until';
import { type Agent, PartySwarm } from './restricted/party-swarm';
import { concordatIn } from './testing/command-line';
import type { MemberProcess } from './testing/swarm';

// The tests run in order, and share one log.

let parties: PartySwarm;
let operator: SwarmClient;
let agent: Agent;
let logger: MemberProcess;

const terms = () => ({ name: 'pay', kinds: ['pay'], requesters: [agent.id], executors: [agent.id], rule: 0 });

async function pay(key: string): Promise<number> {
  const { tickets } = agent.client;
  const { id } = await tickets.request({ kind: 'pay', key, arguments: { key } });
  await tickets.start(id, { kind: 'pay', arguments: { key }, store: 'store' });
  return (await tickets.finish(id, { outcome: 'done' })).id;
}

async function discardHistory(): Promise<void> {
  for (const history_bytes of [0, 100_000]) await operator.state.setLimits({ history_bytes });
  await operator.state.put('k', 'v');
}

/** Lists all tickets once the logger has caught up. */
const currentList = () =>
  until('a current list', async () => {
    const trust = ['--genesis', join(parties.swarm.folder, 'genesis.json'), '--server', logger.url];
    const { body } = await concordatIn({ CONCORDAT_TOKEN: parties.token }, 'audit', 'log', 'tickets', ...trust);
    const keys = (body['tickets'] as { key: string }[] | undefined)?.map(({ key }) => key).sort();
    return keys === undefined || body['behind'] === true ? undefined : { ...body, keys };
  });

beforeAll(async () => {
  parties = await PartySwarm.start({ nodes: 1 });
  operator = await parties.connect();
  agent = await parties.admit('node-0', 'payer');
  await operator.tickets.setPolicy({ ...terms(), shrink_early: true });
});
afterAll(() => parties.stop());

it('a logger that starts on an older swarm lists its earlier payments, without a gap', async () => {
  await pay('a');
  await discardHistory();
  logger = await parties.swarm.startGuard('memory-logger', parties.settings);
  expect(await currentList()).toMatchObject({ keys: ['a'], unsigned: 0, gaps: [] });
});

it('a logger lists the payments of its outage after the history is gone, without a gap', async () => {
  await logger.end('SIGKILL');
  await pay('b');
  await discardHistory();
  await pay('c');
  logger.start();
  expect(await currentList()).toMatchObject({ keys: ['a', 'b', 'c'], unsigned: 0, gaps: [] });
});

it('a list reports the gap if the members have deleted a payment of the outage', async () => {
  await logger.end('SIGKILL');
  await operator.tickets.setPolicy({ ...terms(), keep_ms: 500, receipt_ms: 500 });
  const id = await pay('deleted');
  await until('the deletion', async () => {
    await operator.state.put('k', 'v');
    await expect(operator.tickets.get(id)).rejects.toMatchObject({ code: 'UNKNOWN_TICKET' });
    return true;
  });
  await discardHistory();
  logger.start();
  expect(await currentList()).toMatchObject({ keys: ['a', 'b', 'c'], gaps: [{ event: { note: { about: 'gap' } } }] });
});
