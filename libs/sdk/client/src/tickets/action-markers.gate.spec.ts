import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DAY_MS } from '@concordat/protocol';
import type { Ticket } from '@concordat/shared-state';
import { deferred, ReadCommitted, timed } from '../testing/locking-table';
import { StateLink } from '../testing/state-link';
import { MemoryTable, PAYMENT, TicketScene, unavailable } from '../testing/ticket-scene';
import { ActionMarkers } from './action-markers';
import { fileStore } from './file-store';
import { heartbeatStore } from './heartbeat-store';
import { MarkerFiles } from './marker-files';
import { actionOf, markerName, markerText } from './marker-format';
import { EffectError, type TicketStore } from './ticket-store';
import { transactionStore } from './transaction-store';
import { withTicket } from './with-ticket';

let folder: string;
let scene: TicketScene;
let effect: jest.Mock<unknown, []>;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-markers-'));
  // Members of protocol 4 forget a key with its ticket.
  scene = new TicketScene(new StateLink(4));
  effect = jest.fn<unknown, []>(() => 'paid');
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

/** Returns a store as a user wrote it for version 0.4.0. */
function ownStore(inner: TicketStore<unknown>, hasInspect: boolean): TicketStore<unknown> {
  const { id, rollsBack } = inner;
  const once: TicketStore<unknown>['once'] = ({ ticket }, work) => inner.once({ ticket }, work);
  return { id, rollsBack, once, ...(hasInspect && { inspect: async (grant) => inner.inspect?.(grant) }) };
}

const STORES: [string, () => TicketStore<unknown> | Promise<TicketStore<unknown>>][] = [
  ['files', () => fileStore(folder)],
  ['a transaction', () => transactionStore(new MemoryTable())],
  ['a table without a transaction', () => heartbeatStore(timed(new MemoryTable()))],
  ["a user's store with inspect", async () => ownStore(await fileStore(folder), true)],
  ["a user's store with only once", async () => ownStore(await fileStore(folder), false)],
  ["a user's store that rolls back", () => ownStore(transactionStore(new MemoryTable()), false)],
];

describe.each(STORES)('a new ticket for a key that the swarm has forgotten, in %s', (_, open) => {
  let store: TicketStore<unknown>;
  beforeEach(async () => {
    store = await open();
  });
  const run = (ticket: Ticket, args: unknown = PAYMENT, reuse = false) =>
    withTicket(scene.payer, { kind: 'pay', store, reuse }, () => effect())(ticket, args);
  const pay = async (args: unknown = PAYMENT, reuse = false) => run(await scene.ask({ arguments: args }), args, reuse);

  it('returns the earlier result, ends without a charge, and does so again for a retry', async () => {
    const { ticket: first } = await pay();
    scene.shrink();
    const second = await scene.ask();
    const expected = { result: 'paid', repeated: true, ticket: { id: first.id, state: 'done' } };
    expect([await run(second), await run(second)]).toMatchObject([expected, expected]);
    expect(effect).toHaveBeenCalledTimes(1);
    expect(scene.now(second)).toMatchObject({ state: 'no_effect', cost: 0 });
    expect(await scene.payer.tickets.budgets()).toMatchObject([{ spent: 100, reserved: 0 }]);
  });

  it('fails with KEY_REUSED for other arguments', async () => {
    await pay();
    scene.shrink();
    await expect(pay({ invoice: 18 })).rejects.toMatchObject({ code: 'KEY_REUSED' });
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('fails with FAILED if the earlier run has failed', async () => {
    effect.mockRejectedValueOnce(new EffectError('failed', 'declined') as never);
    await expect(pay()).rejects.toThrow('declined');
    scene.shrink();
    await expect(pay()).rejects.toThrow(/is failed: declined/);
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('runs after any number of tickets without an effect, and is then remembered', async () => {
    for (let count = 0; count < 6; count++) {
      effect.mockRejectedValueOnce(new EffectError('no_effect', 'closed') as never);
      await expect(pay()).rejects.toThrow('closed');
      scene.shrink();
    }
    expect(await pay()).toMatchObject({ repeated: false });
    scene.shrink();
    expect(await pay()).toMatchObject({ repeated: true });
  });

  it.each([
    ['the caller sets `reuse`', {}, true],
    ['the policy has a short `keep_ms`', { keep_ms: DAY_MS }, false],
  ])('runs if %s', async (_why, terms, reuse) => {
    scene.policy(terms);
    for (const amount of [1, 2, 2]) {
      expect(await pay({ amount }, reuse)).toMatchObject({ repeated: false });
      scene.shrink();
    }
  });
});

describe('the marker of a key', () => {
  const pay = async (fields = {}, store?: TicketStore<unknown>) =>
    withTicket(scene.payer, { kind: 'pay', store: store ?? (await fileStore(folder)) }, () => effect())(
      await scene.ask(fields),
      PAYMENT,
    );

  async function settled(outcome: 'done' | 'no_effect'): Promise<Ticket> {
    effect.mockRejectedValueOnce(new Error('timeout') as never);
    await expect(pay()).rejects.toMatchObject({ code: 'UNSURE' });
    return scene.payer.tickets.finish((await scene.ask()).id, { outcome });
  }

  it('lets a new ticket run after an interrupted run was settled as no_effect', async () => {
    expect(await pay({ again: (await settled('no_effect')).id })).toMatchObject({ repeated: false });
  });

  it('reports an interrupted run as unsure if the swarm has forgotten its settlement', async () => {
    await settled('done');
    scene.shrink();
    await expect(pay()).rejects.toMatchObject({
      code: 'UNSURE',
      message: expect.stringContaining('`reuse`') as unknown,
    });
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('keeps a settlement that a call has seen', async () => {
    await settled('done');
    await expect(pay()).rejects.toMatchObject(unavailable());
    scene.shrink();
    await expect(pay()).rejects.toMatchObject(unavailable());
  });

  it('is written by a repeated call for a record of version 0.4.0', async () => {
    await pay();
    rmSync(join(folder, 'markers'), { recursive: true });
    await pay();
    scene.shrink();
    expect(await pay()).toMatchObject({ result: 'paid', repeated: true });
  });

  it('ends with an explicit `remember_ms` only if the log time and the local clock have both passed it', async () => {
    const policies = await scene.payer.tickets.policies();
    const remembering = policies.map((policy) => ({ ...policy, remember_ms: 40 * DAY_MS }));
    jest.spyOn(scene.payer.tickets, 'policies').mockResolvedValue(remembering);
    await pay();
    const now = Date.now();
    const repeats = [];
    for (const [local, log] of [
      [41, 0],
      [0, 41],
      [41, 41],
    ] as const) {
      scene.shrink();
      jest.spyOn(Date, 'now').mockReturnValue(now + local * DAY_MS);
      scene.link.aheadMs = (log - local) * DAY_MS;
      repeats.push((await pay()).repeated);
    }
    expect(repeats).toEqual([true, true, false]);
  });

  it.each<[string, () => Promise<TicketStore<unknown>>]>([
    ['files', () => fileStore(folder)],
    ['a database', () => Promise.resolve(transactionStore(new ReadCommitted().table('bank')))],
  ])('in %s lets only one of two tickets run that both found none', async (_, open) => {
    const store = await open();
    const tickets = [await scene.ask(), await scene.ask({ key: 'other' })];
    // A swarm and its successor have each granted the key.
    const arrived = [deferred(), deferred()];
    const { claim } = ActionMarkers.prototype;
    jest.spyOn(ActionMarkers.prototype, 'claim').mockImplementation(async function (this: never, ticket) {
      const claimed = await claim.call(this, { ...ticket, key: 'invoice-17' });
      arrived[Number(ticket.key === 'other')]?.resolve();
      await Promise.all(arrived.map(({ promise }) => promise));
      return claimed;
    });
    const call = withTicket(scene.payer, { kind: 'pay', store }, () => effect());
    await Promise.allSettled(tickets.map((ticket) => call(ticket, PAYMENT)));
    expect(tickets.map((ticket) => scene.now(ticket)?.state).sort()).toEqual(['done', 'no_effect']);
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('forbids the run if it is damaged', async () => {
    await pay();
    const [file = ''] = readdirSync(join(folder, 'markers')).map((name) => join(folder, 'markers', name));
    writeFileSync(file, readFileSync(file, 'utf8').replace(/ \d+;/, ' ?;'));
    scene.shrink();
    await expect(pay()).rejects.toThrow('is damaged');
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('is the first complete line with its name, also after an interrupted write', async () => {
    const markers = new MarkerFiles(folder);
    await markers.add({ name: 'key-a-0', text: 'lost' });
    const [file = ''] = readdirSync(join(folder, 'markers')).map((name) => join(folder, 'markers', name));
    writeFileSync(file, '\nkey-a-0 lo\0\0');
    const texts = await Promise.all(['1', '2', '3'].map((text) => markers.add({ name: 'key-a-0', text })));
    expect(new Set(texts)).toEqual(new Set([expect.stringMatching(/^\d$/)]));
  });

  it('has the same name and text as in Python', () => {
    const ticket = { id: 5, kind: 'pay', key: 'Müller', digest: 'ab'.repeat(32), executor: 'e', started_at: 1500 };
    const bound = { ...ticket, purpose: '[function pay #0123456789abcdef]' } as Ticket;
    const tool = { ...bound, key: `tool/${'c'.repeat(64)}` };
    expect([bound, tool].map((each) => `${markerName('cd', actionOf(each), 0)} ${markerText(each)}`)).toEqual([
      'key-c52679131cd45f488f3ff05e-0 5 abababababababab 69a183a0 2 01234567',
      'key-1ec64807b1d314c04ad1d06d-0 5 abababababababab 69a183a0 2',
    ]);
  });
});
