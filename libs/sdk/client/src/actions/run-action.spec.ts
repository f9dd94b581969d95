import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Ticket } from '@concordat/shared-state';
import type { StateError } from '../state/state-error';
import { LATEST_MAX } from '../old-keys/old-tickets';
import { OPTIONS } from '../options/option-table';
import { ApprovalScene } from '../testing/approval-scene';
import { PAYMENT } from '../testing/ticket-scene';
import { fileStore } from '../tickets/file-store';
import type { TicketRequest } from '../tickets/types';
import type { ActionCall, ActionOptions } from './action-call';
import { runAction } from './run-action';
import { storeExecutor } from './store-executor';

let folder: string;
let scene: ApprovalScene;
let effect: jest.Mock<unknown, [Ticket]>;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-action-'));
  scene = new ApprovalScene();
  effect = jest.fn<unknown, [Ticket]>(() => 'paid');
});
afterEach(() => rmSync(folder, { recursive: true }));

type Fields = Partial<TicketRequest & ActionCall & ActionOptions & { disk: string; client: ApprovalScene['payer'] }>;

async function pay(fields: Fields = {}) {
  const { disk = 'disk', client: { tickets } = scene.payer } = fields;
  const terms = Object.entries(fields).filter(([name]) =>
    OPTIONS['the request for a ticket'].some((own) => own === name),
  );
  const request = { kind: 'pay', key: 'first', arguments: PAYMENT, costMax: 90, ...Object.fromEntries(terms) };
  const executor = storeExecutor(tickets, request, await fileStore(join(folder, disk)), effect);
  const options = { command: (words: readonly string[]) => words.join(' '), onWaiting: scene.approve };
  return runAction(tickets, { request, keyedBy: 'default', ...fields }, executor, { ...options, ...fields });
}

const ticketOf = (call: Promise<unknown>) =>
  call.catch((error: unknown) => (error as StateError).ticket) as Promise<Ticket>;
const NO_VOTE = { waitMs: 0, onWaiting: undefined };
const asked = (fields: Fields = {}) => ticketOf(pay({ ...NO_VOTE, ...fields }));
const granted = async (fields: Fields = {}) => scene.approve(await asked(fields));
const caller = (digit: string) => ({ caller: { label: 'handler', id: digit.repeat(16), others: 'blocked' as const } });

function unsure(fields: Fields = {}) {
  effect.mockRejectedValueOnce(new Error('timeout') as never);
  return ticketOf(pay(fields));
}

describe('a call whose key has the ticket of another caller', () => {
  it('gets neither the approval nor the result of another function', async () => {
    await granted(caller('a'));
    await expect(pay(caller('b'))).rejects.toMatchObject({ code: 'KEY_REUSED' });
    await pay({ ...caller('a'), ...NO_VOTE });
    await expect(pay(caller('b'))).rejects.toThrow("set the option `kind` to 'pay'");
    expect(await pay()).toMatchObject({ result: 'paid', repeated: true });
  });

  it('replaces the waiting ticket of an earlier version, whose call then fails', async () => {
    const old = pay({ ...caller('a'), onWaiting: () => asked(caller('b')) });
    await expect(old).rejects.toMatchObject({ code: 'KEY_REUSED' });
    expect(await pay(caller('b'))).toMatchObject({ repeated: false });
  });

  it('uses an approval that names no caller only for the same purpose', async () => {
    await granted({ purpose: 'archive' });
    await expect(pay({ ...caller('a'), purpose: 'erase' })).rejects.toMatchObject({ code: 'KEY_REUSED' });
    expect(await pay({ ...caller('a'), purpose: 'archive', ...NO_VOTE })).toMatchObject({ result: 'paid' });
  });

  it('recognises the other caller behind a purpose of the greatest length', async () => {
    const { purpose } = await granted({ ...caller('a'), purpose: '😀'.repeat(128) });
    expect(purpose).toMatch(/^😀+… \[handler #a{16}\]$/u);
  });

  it('gets neither the approval nor the result of another client under a default key', async () => {
    const client = scene.link.client();
    scene.policy({ executors: [scene.payer, client].map(({ tickets }) => tickets.id ?? '') });
    await granted();
    await expect(pay({ client })).rejects.toThrow('ticket revoke');
    await pay();
    expect(await pay({ client })).toMatchObject({ result: null, repeated: true });
    expect(await pay({ client, keyedBy: 'user' })).toMatchObject({ result: 'paid' });
  });
});

describe('an equal action under another key', () => {
  it('blocks a call while it is unsure, however many tickets have followed', async () => {
    const { id } = await unsure();
    for (let index = 0; index < LATEST_MAX; index++)
      await scene.payer.tickets.request({ kind: 'pay', key: `k${index}`, arguments: { index }, costMax: 0 });
    for (const args of [PAYMENT, { ...PAYMENT, currency: 'EUR' }])
      await expect(pay({ key: 'second', disk: 'empty', arguments: args })).rejects.toMatchObject({
        code: 'UNSURE',
        ticket: { id },
      });
    await scene.payer.tickets.finish(id, { outcome: 'no_effect' });
    expect(await pay({ key: 'second' })).toMatchObject({ repeated: false });
  });

  it('blocks a call that was approved before the equal action started', async () => {
    await granted({ key: 'second' });
    const { id } = await granted();
    await scene.payer.tickets.start(id, { kind: 'pay', arguments: PAYMENT, store: 'lost' });
    await expect(pay({ key: 'second', ...NO_VOTE })).rejects.toMatchObject({ code: 'STILL_RUNNING', ticket: { id } });
  });

  it.each<Fields>([{ arguments: { ...PAYMENT, invoice: 18 } }, { resource: 'other' }, { keyedBy: 'user' }])(
    'does not block a call with %j',
    async (fields) => {
      await unsure();
      expect(await pay({ key: 'second', ...fields })).toMatchObject({ repeated: false });
    },
  );

  it('blocks a call whose large arguments differ in more generated values than members accept', async () => {
    const withIds = (id: string) => ({ items: Array.from({ length: 300 }, () => ({ id: id.repeat(60) })) });
    const tolerance = { ignored: withIds('').items.map((_, index) => ['items', String(index), 'id']) };
    const { id } = await unsure({ arguments: withIds('a') });
    const retry = pay({ key: 'second', arguments: withIds('b'), tolerance });
    await expect(retry).rejects.toMatchObject({ code: 'UNSURE', ticket: { id } });
  });

  it('is shown to the approvers after it has run', async () => {
    const { ticket } = await pay();
    expect((await asked({ key: 'second' })).purpose).toBe(`[equal action: ticket ${ticket.id}, done]`);
  });
});

describe('a retry', () => {
  it('does not run the action again if the members drop the ticket for which it waits', async () => {
    const { tickets, state } = scene.payer;
    scene.policy({ keep_ms: 500, remember_ms: 0 });
    const { id } = await granted();
    await tickets.start(id, { kind: 'pay', arguments: PAYMENT, store: 'other' });
    const onBlocked = async () => {
      await tickets.finish(id, { outcome: 'done' });
      scene.link.aheadMs += 500;
      await state.put('any', 'write');
    };
    await expect(pay({ onBlocked })).rejects.toMatchObject({ code: 'UNKNOWN_TICKET' });
    expect(effect).not.toHaveBeenCalled();
  });

  it('needs a new vote for a higher cost, unless the action has run', async () => {
    await granted();
    await expect(pay({ costMax: 91, ...NO_VOTE })).rejects.toMatchObject({ code: 'STILL_WAITING' });
    expect((await pay({ costMax: 80 })).ticket).toMatchObject({ cost_max: 91, cost: 80 });
    expect(await pay({ costMax: 500 })).toMatchObject({ repeated: true });
  });

  it('does not get the result of a ticket for other arguments', async () => {
    await pay();
    await expect(pay({ arguments: { invoice: 18 } })).rejects.toThrow('choose a new ticket key');
  });

  it('waits for a run that was wrongly settled as no_effect, and runs again only with `reuse` and a vote', async () => {
    let during: unknown;
    effect.mockImplementationOnce(async ({ id }) => {
      await scene.payer.tickets.finish(id, { outcome: 'no_effect' });
      during = await pay(NO_VOTE).catch((error: unknown) => (error as StateError).code);
    });
    const { id } = await ticketOf(pay());
    expect(during).toBe('STILL_RUNNING');
    expect(await pay(NO_VOTE)).toMatchObject({ result: null, repeated: true, ticket: { id, state: 'done' } });
    expect((await asked({ reuse: true })).purpose).toBe(`[equal action: ticket ${id}, done]`);
  });
});

describe('a waiting call', () => {
  it('keeps a ticket with votes while the remaining approvers can grant it', async () => {
    const approvers = [scene.agent, ...[1, 2, 3].map(() => scene.link.client())].map((each) => ({
      id: each.tickets.id ?? '',
    }));
    const approveWith = (...indexes: number[]) =>
      scene.policy({ rule: 2, approvers: approvers.filter((_, index) => indexes.includes(index)) });
    approveWith(0, 1, 2);
    const { id } = await granted();
    approveWith(0, 1, 3);
    expect((await asked()).id).toBe(id);
    approveWith(0, 3);
    expect((await asked()).id).toBeGreaterThan(id);
  });

  it('asks again when another ticket releases the budget', async () => {
    const other = await asked({ key: 'other', arguments: {}, costMax: 1000 });
    const onWaiting = jest.fn(scene.approve).mockImplementationOnce(async (ticket) => {
      await scene.approve(other);
      return scene.approve(ticket);
    });
    await pay({ onWaiting, onBlocked: () => scene.payer.tickets.revoke(other.id) });
    expect([onWaiting.mock.calls.length, effect.mock.calls.length]).toEqual([2, 1]);
  });

  it('withdraws a ticket with a random key when it gives up', async () => {
    expect(scene.now(await asked({ keyedBy: 'call' }))?.state).toBe('revoked');
  });
});

describe('a call under a policy that takes the cost from the arguments', () => {
  beforeEach(() => scene.policy({ cost_from: '/amount' }));

  it('keeps its approval with a higher declared cost', async () => {
    const { id } = await granted();
    await expect(pay({ ...NO_VOTE, costMax: 500 })).resolves.toMatchObject({ ticket: { id, cost: 90 } });
  });

  it('stays rejected with a lower declared cost', async () => {
    await scene.reject(await asked());
    await expect(pay({ ...NO_VOTE, costMax: 1 })).rejects.toMatchObject({ code: 'REJECTED' });
  });

  it("keeps its ticket while the remaining approvers satisfy its tier's rule", async () => {
    const approvers = [scene.agent, scene.link.client()].map(({ tickets }) => ({ id: tickets.id! }));
    scene.policy({ cost_from: '/amount', tiers: [{ up_to: 90, rule: 1 }], rule: 2, approvers });
    const { id } = await asked();
    scene.policy();
    await expect(pay()).resolves.toMatchObject({ ticket: { id } });
  });
});
