import { type Ticket } from '@concordat/client';
import { signatureSuite } from '@concordat/crypto';
import { LoneMember } from '@concordat/tooling/testing';
import { until } from '@concordat/until';
import { queueForResource } from './resource-queue';

// Stop the clock, so that no lease or request expires.
beforeEach(() => jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask'] }));
afterEach(() => jest.useRealTimers());

it('processes whose tickets need the same exclusive resource take turns, and a process stops waiting if its ticket is revoked', async () => {
  const member = new LoneMember();
  const { privateKey } = signatureSuite('ed25519').generate();
  const swarms = [1, 2, 3].map(() => member.client(privateKey));
  const id = swarms[0]?.state.id ?? '';
  await member.operator.tickets.setPolicy({
    name: 'deploy',
    kinds: ['deploy'],
    rule: 0,
    exclusive: true,
    requesters: [id],
    executors: [id],
  });
  const options = { signal: new AbortController().signal, timeoutMs: 60_000 };
  const passed: number[] = [];
  const tickets: Ticket[] = [];
  const turns: Promise<unknown>[] = [];
  for (const [at, swarm] of swarms.entries()) {
    const ticket = await swarm.tickets.request({ kind: 'deploy', key: `k${at}`, resource: 'prod', arguments: {} });
    tickets.push(ticket);
    turns.push(queueForResource(swarm, ticket, options).then(() => passed.push(at)));
    await until('the process has joined the queue', () =>
      [...member.state.lockNames('')].some((name) => member.state.lock(name).waiting === at),
    );
  }
  await turns[0];
  await member.operator.tickets.revoke(tickets[2]?.id ?? 0);
  await turns[2];
  expect(passed).toEqual([0, 2]);
  await swarms[0]?.close();
  await turns[1];
  expect(passed).toEqual([0, 2, 1]);
  await Promise.all(swarms.map((swarm) => swarm.close()));
});
