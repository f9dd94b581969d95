import { join } from 'node:path';
import { connect, type ConnectOptions, fileStore, withTicket, type SwarmClient } from '@concordat/client';
import { verifyReceipt } from '@concordat/client/verify';
import { verifierPrimitives } from '@concordat/crypto';
import { genesisToJson } from '@concordat/protocol';
import { sharedSwarm, type SwarmAccess } from './testing/shared-swarm';

interface Payment {
  readonly invoice: number;
  readonly amount: number;
}

const MIB = 1024 * 1024;
/** Exactly 1 MiB as JSON, with many escapes, and with multi-byte characters that cross the ends of parts. */
const LARGEST = Array.from({ length: 45_590 }, (_, line) => `${10_000 + line}"\\😀€\u0001.`).join('') + 'last';

describe('tickets of a running swarm', () => {
  let swarm: SwarmAccess;
  const clients: SwarmClient[] = [];

  beforeAll(async () => {
    swarm = await sharedSwarm();
  });
  afterEach(() => Promise.all(clients.splice(0).map((client) => client.close())));

  async function clientOf(options: Partial<ConnectOptions> = {}): Promise<SwarmClient> {
    const servers = swarm.members.map(({ url }) => url);
    const client = await connect({ servers, genesis: genesisToJson(swarm.genesis), ...options });
    clients.push(client);
    return client;
  }

  const WAYS: [string, () => Partial<ConnectOptions>][] = [
    ['http', () => ({})],
    ['nats', () => ({ servers: swarm.nats.url })],
    ['http-keyless', () => ({ genesis: undefined, unverified: true })],
    [
      'nats-keyless',
      () => ({ servers: swarm.nats.url, swarm: swarm.genesis.swarm, genesis: undefined, unverified: true }),
    ],
  ];

  it.each(WAYS)(
    'let an approved payment run exactly once, and expire if no approver votes, for a client connected over %s',
    async (kind, options) => {
      const operator = await clientOf({ keyFile: join(swarm.folder, 'operator.json') });
      const [agent, approver, payer] = [await clientOf(options()), await clientOf(), await clientOf()];
      await operator.tickets.setBudget(kind, 1000);
      await operator.tickets.setPolicy({
        ...{ name: kind, kinds: [kind], requesters: 'anybody', budget: kind, rule: 1 },
        ...{ approvers: [{ id: approver.tickets.id ?? '' }], executors: [payer.tickets.id ?? ''] },
      });
      const paid: Payment[] = [];
      const store = await fileStore(join(swarm.folder, kind));
      const pay = withTicket(payer, { kind, store, cost: ({ amount }: Payment) => amount }, (payment) =>
        paid.push(payment),
      );
      const payment = { invoice: 17, amount: 90 };
      const ask = { kind, key: 'invoice-17', arguments: payment, costMax: 100 };

      const asked = await agent.tickets.request(ask);
      await expect(pay(asked, payment)).rejects.toMatchObject({ code: 'WRONG_STATE' });
      const granted = agent.tickets.wait(asked);
      await approver.tickets.vote(asked, true, { reason: 'it is due' });
      expect((await granted).state).toBe('granted');
      await expect(pay(asked, { invoice: 18, amount: 90 })).rejects.toMatchObject({ code: 'ARGUMENTS_DIFFER' });
      expect(await pay(asked, payment)).toMatchObject({ result: 1, repeated: false });
      expect(await pay(await agent.tickets.request(ask), payment)).toMatchObject({ result: 1, repeated: true });
      expect(paid).toEqual([payment]);
      expect(await agent.tickets.budgets()).toContainEqual(
        expect.objectContaining({ name: kind, spent: 90, reserved: 0 }),
      );

      const receipt = await agent.tickets.receipt(asked.id);
      const verify = (given: unknown) => verifyReceipt(given, swarm.genesis, verifierPrimitives('ed25519'));
      expect(verify(receipt)).toMatchObject({ holds: true, ticket: { state: 'done', cost: 90 } });
      expect(verify({ ...receipt, ticket: { ...receipt.ticket, cost: 91 } }).holds).toBe(false);

      const unheard = await agent.tickets.request({ ...ask, key: 'invoice-18', lifeMs: 500 });
      expect((await agent.tickets.wait(unheard.id)).state).toBe('lapsed');
      expect((await agent.tickets.list({ kind })).tickets.map(({ state }) => state)).toEqual(['lapsed', 'done']);
    },
  );

  it.each(WAYS)(
    'store arguments of 1 MiB, and refuse one more byte, for a client connected over %s',
    async (key, options) => {
      const operator = await clientOf({ keyFile: join(swarm.folder, 'operator.json') });
      const { tickets } = await clientOf(options());
      const kind = 'write';
      await operator.tickets.setPolicy({
        name: kind,
        kinds: [kind],
        requesters: 'anybody',
        rule: 0,
        executors: [operator.tickets.id ?? ''],
      });
      const ticket = await tickets.request({ kind, key, arguments: LARGEST });
      expect(ticket).toMatchObject({ arguments: null, arguments_bytes: MIB });
      const write = withTicket(
        operator,
        { kind, store: await fileStore(join(swarm.folder, kind)) },
        (text: string) => text.length,
      );
      await expect(write(ticket, LARGEST.replace('last', 'lost'))).rejects.toMatchObject({ code: 'ARGUMENTS_DIFFER' });
      expect((await write(ticket, LARGEST)).result).toBe(LARGEST.length);
      expect((await tickets.argumentsOf(ticket)) === JSON.stringify(LARGEST)).toBe(true);
      await expect(tickets.request({ kind, key, arguments: `${LARGEST}.` })).rejects.toMatchObject({
        code: 'INVALID_FIELD',
        max: MIB,
      });
    },
  );
});
