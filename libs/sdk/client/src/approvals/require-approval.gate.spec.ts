import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Ticket } from '@concordat/shared-state';
import { StateError } from '../state/state-error';
import { ApprovalScene } from '../testing/approval-scene';
import { linkOfProtocol } from '../testing/state-link';
import { MemoryTable, type Payment, PAYMENT } from '../testing/ticket-scene';
import { fileStore } from '../tickets/file-store';
import { EffectError } from '../tickets/ticket-store';
import { transactionStore } from '../tickets/transaction-store';
import type { RequireApprovalOptions } from './approval-options';
import { requireApproval } from './require-approval';

let folder: string;
let scene: ApprovalScene;
let effect: jest.Mock<unknown, [Payment]>;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-approval-'));
  scene = new ApprovalScene();
  effect = jest.fn<unknown, [Payment]>(() => 'paid');
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

const base = () => ({
  kind: 'pay',
  swarm: scene.payer,
  store: folder,
  repeat: false,
  cost: 0,
  onWaiting: scene.approve,
});
const pay = (options: RequireApprovalOptions<[Payment]> = {}) => requireApproval(effect, { ...base(), ...options });

describe('a function wrapped by requireApproval', () => {
  it('runs only once for identical calls, whether concurrent or sequential', async () => {
    expect(await Promise.all([pay()(PAYMENT), pay()(PAYMENT)])).toEqual(['paid', 'paid']);
    expect(await pay().run({ amount: 90, invoice: 17 })).toMatchObject({ result: 'paid', repeated: true });
    expect(effect).toHaveBeenCalledTimes(1);
    await pay().with({ key: 'second', kind: undefined })(PAYMENT);
    expect(effect).toHaveBeenCalledTimes(2);
  });

  it('does not run with arguments that an approver rejected, but runs with corrected arguments under the same idempotency key', async () => {
    const byInvoice = pay({ key: ({ invoice }) => `invoice-${invoice}`, cost: ({ amount }) => amount });
    await expect(byInvoice.with({ onWaiting: scene.reject })({ invoice: 17, amount: 900 })).rejects.toThrow('too much');
    expect((await byInvoice.run(PAYMENT)).ticket).toMatchObject({ key: 'invoice-17', state: 'done', cost: 90 });
    expect(effect.mock.calls).toEqual([[PAYMENT]]);
  });

  it('receives the approved arguments, although the caller changes them during the wait', async () => {
    const payment = { ...PAYMENT };
    const paying = pay()(payment);
    payment.amount = 9000;
    await paying;
    expect(effect.mock.calls).toEqual([[PAYMENT]]);
  });

  it('preserves `this`, and uses different tickets for different argument lists', async () => {
    function describe(this: { name: string }, ...args: unknown[]) {
      return `${this.name} ${JSON.stringify(args)}`;
    }
    const bank = { name: 'bank', pay: requireApproval(describe, base()) };
    for (const args of [[], [1, 2], [[1, 2]], [{}], [[{}]], [null]])
      expect(await bank.pay(...args, undefined)).toBe(`bank ${JSON.stringify(args)}`);
  });

  it('does not use the ticket of another function with the same name', async () => {
    const options = { ...base(), kind: undefined, key: 'same-name' };
    const byCard = () => requireApproval({ pay: () => 'by card' }.pay, options);
    await byCard().request();
    await expect(requireApproval({ pay: () => 'in cash' }.pay, options)()).rejects.toThrow('its own option `kind`');
    expect(await byCard()()).toBe('by card');
  });

  it('does not use the ticket of the same method on another object', async () => {
    function transfer(this: { name: string }, currency: string) {
      return `${this.name} ${currency}`;
    }
    const first = { name: 'first', pay: requireApproval(transfer, base()) };
    const second = { ...first, name: 'second' };
    expect([await first.pay('EUR'), await second.pay('USD')]).toEqual(['first EUR', 'second USD']);
    await expect(second.pay('EUR')).rejects.toThrow('another instance');
    expect(await second.pay.with({ resource: 'second' }).call(second, 'EUR')).toBe('second EUR');
  });

  class Receipt {
    readonly cents = 90;
    get euros(): number {
      return this.cents / 100;
    }
  }

  it.each<[string, unknown, unknown]>([
    ['BigInt', 1n, '1'],
    ['Receipt', [new Receipt()], [{ cents: 90 }]],
  ])('throws for a repeat whose stored result lacks a %s', async (type, value, stored) => {
    jest.spyOn(process, 'emitWarning').mockReturnValue();
    effect.mockReturnValue(value);
    expect(await pay()(PAYMENT)).toBe(value);
    const message: unknown = expect.stringContaining(type);
    await expect(pay()(PAYMENT)).rejects.toMatchObject({ code: 'RESULT_UNAVAILABLE', message, result: stored });
  });

  it.each([null, 0, false, ''])('returns the stored result %p to a repeat', async (value) => {
    effect.mockReturnValue(value);
    expect([await pay()(PAYMENT), await pay()(PAYMENT)]).toEqual([value, value]);
  });

  it('throws for a repeat whose store lacks the result, which `run` reports', async () => {
    await pay()(PAYMENT);
    const replica = pay({ store: join(folder, 'replica') });
    await expect(replica(PAYMENT)).rejects.toMatchObject({ code: 'RESULT_UNAVAILABLE', ticket: { state: 'done' } });
    expect(await replica.run(PAYMENT)).toMatchObject({ repeated: true, resultUnavailable: true });
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('requests no ticket until it has `key` or `repeat`', async () => {
    const undecided = pay({ repeat: undefined });
    for (const call of [undecided, undecided.run, undecided.request])
      await expect(call(PAYMENT)).rejects.toThrow('pay needs the option `key` or `repeat`');
    expect((await scene.agent.tickets.list()).tickets).toEqual([]);
    expect(await undecided.with({ key: 'own' })(PAYMENT)).toBe('paid');
  });

  it('refuses the index and the array of an array method, unless the function declares them', async () => {
    await expect(Promise.all([PAYMENT].map(pay()))).rejects.toThrow('pass only the element');
    const place = requireApproval((name: string, at: number, all: string[]) => `${name} ${at}/${all.length}`, base());
    expect(await Promise.all(['a'].map(place))).toEqual(['a 0/1']);
  });

  it('refuses the index of `Array.from`, unless the function or its key can read it', async () => {
    const greet = requireApproval<[string, number], string>((name: string) => name, base());
    await expect(Promise.all(Array.from(['a'], greet))).rejects.toThrow('pass only the element');
    expect(await greet.with({ key: (_, at) => `row-${at}` })('a', 0)).toBe('a');
    expect(await requireApproval((name: string, times = 1) => name.repeat(Number(times)), base())('a', 2)).toBe('aa');
  });

  it('does not run a corrected call that version 0.3.0 ran from an array method', async () => {
    scene = new ApprovalScene(linkOfProtocol(3, 6));
    scene.link.upgrade();
    await Promise.all([PAYMENT].map(requireApproval((_each: Payment, _at: number, _all: Payment[]) => 1, base())));
    await expect(pay()(PAYMENT)).rejects.toMatchObject({ code: 'KEY_REUSED', ticket: { state: 'done' } });
    expect(await pay({ key: 'again' })(PAYMENT)).toBe('paid');
  });

  it('does not retry an unsure call that has gained a positional argument', async () => {
    const lost = jest.fn((..._: unknown[]) => Promise.reject(new Error('timeout')));
    for (const args of [[17], [17, 'EUR'], [PAYMENT], [PAYMENT, { currency: 'EUR' }]])
      await expect(requireApproval(lost, base())(...args)).rejects.toMatchObject({ code: 'UNSURE' });
    expect(lost.mock.calls).toEqual([[17], [PAYMENT]]);
  });

  it('does not use the approval of a function with the same code and another fixed purpose', async () => {
    const handler = (purpose: string) =>
      requireApproval({ pay: () => purpose }.pay, { ...base(), kind: undefined, key: 'factory', purpose });
    await handler('archive').request();
    await expect(handler('erase')()).rejects.toMatchObject({ code: 'KEY_REUSED' });
    expect(await handler('archive').with({ purpose: 'second attempt' })()).toBe('archive');
  });

  it('can call itself with an additional field, without waiting for its own ticket', async () => {
    scene.policy({ rule: 0 });
    const part = { ...PAYMENT, part: 1 };
    effect.mockImplementationOnce(() => pay({ waitMs: 0 })(part));
    expect(await pay()(PAYMENT)).toBe('paid');
  });

  it('accepts a second number that is a time, or that an option reads', async () => {
    const restart = requireApproval<[string, number], string>((name) => name, base());
    expect(await restart('web', 1_800_000_000)).toBe('web');
    expect(await restart.with({ cost: (_, cents) => cents })('db', 5)).toBe('db');
  });

  it('prints the voting instructions once per ticket', async () => {
    const printed = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
    for (const key of ['a', 'b', 'a'])
      await expect(pay({ key, waitMs: 0, onWaiting: undefined })(PAYMENT)).rejects.toThrow('is waiting');
    expect(printed).toHaveBeenCalledTimes(2);
  });

  it('does not run again after it threw an error', async () => {
    const cause = new Error('timeout');
    effect.mockRejectedValueOnce(cause as never);
    await expect(pay()(PAYMENT)).rejects.toMatchObject({ code: 'UNSURE', cause, ticket: { state: 'unsure' } });
    await expect(pay()(PAYMENT)).rejects.toThrow('concordat ticket settle');
    expect(effect).toHaveBeenCalledTimes(1);
  });

  const start = async ({ id, kind, resource }: Ticket) =>
    scene.payer.tickets.start(id, { kind, resource, arguments: PAYMENT, store: (await fileStore(folder)).id });

  it('fails with NO_EFFECT if the function throws an error that declares it had no side effect, and runs again on the next call', async () => {
    await start(await pay().request(PAYMENT));
    effect.mockRejectedValueOnce(new EffectError('no_effect', 'the bank is closed') as never);
    await expect(pay()(PAYMENT)).rejects.toMatchObject({ code: 'NO_EFFECT' });
    expect(await pay()(PAYMENT)).toBe('paid');
  });

  it('runs once under a new ticket if a crashed process used up the previous ticket without running the function', async () => {
    const started = await start(await pay().request(PAYMENT));
    scene.link.expireTicket(started.id);
    expect((await pay().run(PAYMENT)).ticket.id).toBeGreaterThan(started.id);
    expect(scene.now(started)?.state).toBe('no_effect');
    expect(effect).toHaveBeenCalledTimes(1);
  });

  function beforeStart(act: (id: number) => unknown) {
    const { tickets } = scene.payer;
    jest.spyOn(tickets, 'start').mockImplementationOnce((id, action) => {
      act(Number(id));
      return tickets.start(id, action);
    });
  }

  it('runs under a new ticket if the approved ticket expires before execution starts', async () => {
    beforeStart((id) => scene.link.expireTicket(id));
    expect(await pay()(PAYMENT)).toBe('paid');
  });

  it('does not run after the caller has aborted', async () => {
    const caller = new AbortController();
    const files = await fileStore(folder);
    const once: typeof files.once = (...args) => {
      caller.abort(new Error('enough'));
      return files.once(...args);
    };
    await expect(pay({ signal: caller.signal, store: { ...files, once } })(PAYMENT)).rejects.toThrow('enough');
    expect(effect).not.toHaveBeenCalled();
  });

  it('waits, up to its wait limit, for an exclusive resource that another ticket is using', async () => {
    scene.policy({ exclusive: true });
    const exclusive = pay({ resource: 'account', key: 'own' });
    const other = await start(await exclusive.with({ key: 'other' }).request(PAYMENT));
    await exclusive.request(PAYMENT);
    await expect(exclusive.with({ waitMs: 0 })(PAYMENT)).rejects.toMatchObject({ code: 'RESOURCE_BUSY' });
    const { tickets } = scene.payer;
    jest.spyOn(tickets, 'start').mockImplementationOnce(async (...args) => {
      try {
        return await tickets.start(...args);
      } finally {
        await tickets.finish(other.id, { outcome: 'done' });
      }
    });
    const printed = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
    expect(await exclusive(PAYMENT)).toBe('paid');
    expect(printed.mock.calls).toEqual([[expect.stringContaining('will try again: the resource is in use')]]);
  });

  it('returns its original result object, not a copy, even if reporting the outcome to the cluster needs a retry', async () => {
    const result = { paid: true };
    effect.mockReturnValue(result);
    jest.spyOn(scene.payer.tickets, 'finish').mockRejectedValueOnce(new StateError('UNKNOWN_OUTCOME', 'no response'));
    expect(await pay()(PAYMENT)).toBe(result);
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it.each([
    [{ kind: 'deploy' }, /concordat ticket policy set deploy --requester (\S+) --executor \1/],
    [{ key: () => undefined }, 'key: must be a string'],
    [{ cost: () => undefined }, 'cost: must be a number'],
  ])(
    'fails with an error that explains how to correct a misconfigured option (options: %p)',
    async (options, message) => {
      await expect(pay(options as never)(PAYMENT)).rejects.toThrow(message);
    },
  );
});

describe('requireApproval', () => {
  it('rejects a transactional database as its result store, because a rollback would let the approved function run twice', () => {
    expect(() => pay({ store: transactionStore(new MemoryTable()) as never })).toThrow('after a rollback');
  });

  it.each([
    [{ costMax: 5 }, 'costMax: unknown option'],
    [{ repeat: true, key: 'a' }, 'cannot be combined'],
    [{ waitMs: '3d' }, 'waitMs must be'],
    [{ swarm: Promise.resolve() }, 'await connect'],
  ])('rejects the invalid options %p', (options, message) => expect(() => pay(options as never)).toThrow(message));

  it('refuses to wrap a generator, and wraps an anonymous function only if a ticket kind is given', () => {
    expect(() => requireApproval(() => 1)).toThrow("{ kind: 'pay' }");
    expect(() =>
      requireApproval(function* pay() {
        yield 1;
      }),
    ).toThrow('generator');
  });
});
