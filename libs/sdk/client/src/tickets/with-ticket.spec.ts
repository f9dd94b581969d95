import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Ticket } from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import { SwarmClient } from '../swarm/swarm-client';
import { type Asked, requestsIn } from '../testing/state-link';
import { timed } from '../testing/locking-table';
import { MemoryTable, type Payment, PAYMENT, TicketScene, unavailable } from '../testing/ticket-scene';
import { fileStore } from './file-store';
import { heartbeatStore } from './heartbeat-store';
import { type EffectContext, withTicket, type WithTicketOptions } from './with-ticket';
import { EffectError, type TicketStore } from './ticket-store';
import { transactionStore } from './transaction-store';

type Effect = (payment: Payment, context: EffectContext<unknown>) => unknown;

let folder: string;
let scene: TicketScene;
let table: MemoryTable;
let store: TicketStore<unknown>;
let ticket: Ticket;
let effect: jest.Mock<unknown, Parameters<Effect>>;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-guarded-'));
  [scene, table, effect] = [new TicketScene(), new MemoryTable(), jest.fn<unknown, Parameters<Effect>>(() => 'paid')];
  ticket = await scene.ask();
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true, force: true });
});

const payWith = (options: Partial<WithTicketOptions<Payment, unknown>> = {}) =>
  withTicket(scene.payer, { kind: 'pay', store, cost: ({ amount }: Payment) => amount, ...options }, effect);
const pay = (given: Pick<Ticket, 'id'> = ticket, payment = PAYMENT) => payWith()(given, payment);
const codeOf = (call: Promise<unknown>): Promise<unknown> =>
  call.then(
    () => 'done',
    (thrown: unknown) => (thrown as { code?: string }).code ?? thrown,
  );
const throwing = (error: Error) => () => Promise.reject(error);
const isAbout = ({ verb, question }: Asked, step: string): boolean =>
  verb === `tickets.${step}` || requestsIn(question).some(({ op }) => op === step);

/**
 * Makes every member return an error for requests of the given step. If `isExecuted` is true, the member executes the
 * request before it returns the error.
 */
function lose(step: 'start' | 'receipt' | 'finish', isExecuted = false): void {
  scene.link.all(async (asked) => {
    if (!isAbout(asked, step)) return asked.honest();
    if (isExecuted) await asked.honest();
    throw new RefusedRequest(400, 'LOST', 'lost');
  });
}

/**
 * Starts a payment, and pauses it between receiving the receipt and writing to the store. Returns a function that
 * resumes the payment.
 */
async function pausedPayment(given = ticket, resource = ''): Promise<() => Promise<unknown>> {
  let [goOn, hasPaused] = [(): void => undefined, (): void => undefined];
  const [resumed, paused] = [new Promise<void>((end) => (goOn = end)), new Promise<void>((end) => (hasPaused = end))];
  const once: typeof store.once = async (leave, work) => {
    hasPaused();
    await resumed;
    return store.once(leave, work);
  };
  const code = codeOf(payWith({ resource, store: { ...store, once } })(given, PAYMENT));
  await paused;
  return () => {
    goOn();
    return code;
  };
}

function settle(outcome: 'done' | 'failed' | 'no_effect'): void {
  scene.link.all(undefined);
  scene.link.expireTicket(ticket.id);
  scene.link.aheadMs = 60_000;
  scene.link.operate({ op: 'finish', ticket: ticket.id, outcome });
}

function passTime(ms: number): void {
  const now = Date.now.bind(Date);
  jest.spyOn(Date, 'now').mockImplementation(() => now() + ms);
}

describe.each<[string, () => Promise<TicketStore<unknown>>]>([
  ['a file store', () => fileStore(folder)],
  ['a database store', () => Promise.resolve(transactionStore(table))],
  ['a database store without a transaction', () => Promise.resolve(heartbeatStore(timed(table)))],
])('running an approved action (withTicket) with %s', (_, open) => {
  beforeEach(async () => void (store = await open()));

  it('runs the action once, and returns the stored result to a repeated call', async () => {
    expect(await pay()).toMatchObject({ result: 'paid', repeated: false, ticket: { state: 'done', cost: 90 } });
    store = await open();
    expect(await pay()).toMatchObject({ result: 'paid', repeated: true, ticket: { state: 'done' } });
    expect(effect.mock.calls).toMatchObject([[PAYMENT, { receipt: { ticket: { id: ticket.id, state: 'started' } } }]]);
  });

  it('runs the action once for five concurrent calls', async () => {
    const codes = await Promise.all(Array.from({ length: 5 }, () => codeOf(pay())));
    expect(new Set(codes)).toEqual(new Set(['done']));
    expect([effect.mock.calls.length, scene.now(ticket)?.state]).toEqual([1, 'done']);
  });

  it('fails if another call is already executing the same ticket with a different result store', async () => {
    const resume = await pausedPayment();
    const other = transactionStore(Object.assign(new MemoryTable(), { id: 'other' }));
    expect(await codeOf(payWith({ store: other })(ticket, PAYMENT))).toBe('WRONG_STATE');
    expect([await resume(), effect.mock.calls.length]).toEqual(['done', 1]);
  });

  it.each<['start' | 'receipt' | 'finish', boolean, string, number]>([
    ['start', false, 'UNKNOWN_OUTCOME', 0],
    ['start', true, 'UNKNOWN_OUTCOME', 0],
    ['receipt', false, 'LOST', 0],
    ['finish', false, 'UNREPORTED', 1],
    ['finish', true, 'UNREPORTED', 1],
  ])(
    'runs the action exactly once if retried after a request to the cluster failed (request: %s, took effect: %s)',
    async (step, isExecuted, code, runs) => {
      lose(step, isExecuted);
      expect([await codeOf(pay()), effect.mock.calls.length]).toEqual([code, runs]);
      scene.link.all(undefined);
      expect(await pay()).toMatchObject({ result: 'paid', repeated: runs === 1, ticket: { state: 'done' } });
      expect(effect).toHaveBeenCalledTimes(1);
    },
  );

  it('reports the stored outcome to the cluster when retried after a lost report, even if the ticket has since timed out', async () => {
    lose('finish');
    await codeOf(pay());
    scene.link.all(undefined);
    scene.link.expireTicket(ticket.id);
    expect(await pay()).toMatchObject({ result: 'paid', repeated: true, ticket: { state: 'done', cost: 90 } });
  });

  it.each([
    ['failed', 'FAILED'],
    ['no_effect', 'NO_EFFECT'],
  ] as const)(
    'names the conflict if a completed action was settled as %s, and fails with %s',
    async (outcome, code) => {
      lose('finish');
      await codeOf(pay());
      settle(outcome);
      await expect(pay()).rejects.toMatchObject({ code, result: 'paid', ticket: { state: outcome } });
      await expect(pay()).rejects.toThrow('the store shows that its effect completed');
    },
  );

  it.each([
    ['receipt', unavailable('no result'), 0],
    ['finish', { result: 'paid', repeated: true }, 1],
  ] as const)('succeeds after a lost %s request once the ticket is settled as done', async (step, expected, runs) => {
    lose(step);
    await codeOf(pay());
    settle('done');
    for (const _ of [1, 2]) expect(await pay().catch((thrown: unknown) => thrown)).toMatchObject(expected);
    expect(effect).toHaveBeenCalledTimes(runs);
  });

  it('does not let a stalled call run the action after another call has seen that the ticket was settled', async () => {
    const resume = await pausedPayment();
    settle('no_effect');
    expect([await codeOf(pay()), await resume(), effect.mock.calls.length]).toEqual(['NO_EFFECT', 'NO_EFFECT', 0]);
  });

  it.each([
    ['done', 'done'],
    ['no_effect', 'UNREPORTED'],
  ] as const)('if the ticket is settled as %s during the action, ends that call with %s', async (outcome, code) => {
    effect.mockImplementation(() => settle(outcome));
    expect(await codeOf(pay())).toBe(code);
  });

  it('reports an action that finished with another store as done, without a result', async () => {
    await pay();
    store = await fileStore(join(folder, 'new'));
    await expect(pay()).rejects.toMatchObject(unavailable('no result'));
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it.each<[string, () => unknown]>([
    ['an emergency stop', () => scene.link.operate({ op: 'halt', scope: 'all' })],
    ['a ticket timeout', () => scene.link.expireTicket(ticket.id)],
    ['a new policy', () => scene.policy({ executors: [] })],
  ])('does not run the action if, while the call was stalled, its ticket was closed because of %s', async (_, stop) => {
    const resume = await pausedPayment();
    stop();
    expect([await codeOf(pay()), await resume()]).toEqual(['NO_EFFECT', 'NO_EFFECT']);
    expect([effect.mock.calls.length, scene.now(ticket)?.state]).toEqual([0, 'no_effect']);
  });

  it('skips the action if the signed approval expires while the call is stalled', async () => {
    const resume = await pausedPayment();
    passTime(60_000 - 250);
    expect([await resume(), effect.mock.calls.length, scene.now(ticket)?.state]).toEqual(['NO_EFFECT', 0, 'no_effect']);
  });

  it("does not run the action after its approval has expired, even if the local clock is behind the cluster's clock", async () => {
    scene.link.aheadMs = 600_000;
    const resume = await pausedPayment();
    const now = performance.now.bind(performance);
    jest.spyOn(performance, 'now').mockImplementation(() => now() + 60_000);
    expect([await resume(), effect.mock.calls.length]).toEqual(['NO_EFFECT', 0]);
  });

  it('does not run the action if its approval expired while a machine with a slow clock was suspended', async () => {
    scene.link.aheadMs = 600_000;
    const resume = await pausedPayment();
    passTime(60_000);
    expect([await resume(), effect.mock.calls.length]).toEqual(['NO_EFFECT', 0]);
  });

  it('does not run the action if, while the call was stalled, a newer ticket used the same exclusive resource', async () => {
    const resource = 'bank';
    scene.policy({ exclusive: true });
    const [first, second] = [await scene.ask({ key: 'first', resource }), await scene.ask({ key: 'second', resource })];
    const resume = await pausedPayment(first, resource);
    const paySecond = () => codeOf(payWith({ resource })(second, PAYMENT));
    expect(await paySecond()).toBe('RESOURCE_BUSY');
    scene.link.expireTicket(first.id);
    scene.link.aheadMs = 60_000;
    scene.link.operate({ op: 'finish', ticket: first.id, outcome: 'no_effect' });
    expect([await paySecond(), await resume()]).toEqual(['done', 'NO_EFFECT']);
    expect(effect.mock.calls).toMatchObject([[PAYMENT, { ticket: { id: second.id } }]]);
  });

  it.each([
    [new EffectError('failed', 'declined'), 'FAILED', { state: 'failed', cost: 90, reason: 'declined' }],
    [new EffectError('failed', 'declined', 5), 'FAILED', { state: 'failed', cost: 5 }],
    [new EffectError('no_effect', '\u{1f600}x'.repeat(300)), 'NO_EFFECT', { state: 'no_effect', cost: 0 }],
  ])(
    'records the outcome stated in an EffectError that the action throws, and does not repeat the action (case %#)',
    async (error, code, ended) => {
      effect.mockImplementation(throwing(error));
      await expect(pay()).rejects.toMatchObject({ code, ticket: ended, cause: error });
      expect([await codeOf(pay()), effect.mock.calls.length]).toEqual([code, 1]);
    },
  );
});

describe('error handling for an approved action with a file store', () => {
  beforeEach(async () => void (store = await fileStore(folder)));

  it("records an unexpected error as an unknown outcome without the error's message, and does not repeat the action", async () => {
    effect.mockImplementation(throwing(new Error('token hunter2')));
    expect([await codeOf(pay()), await codeOf(pay())]).toEqual(['UNSURE', 'UNSURE']);
    expect(scene.now(ticket)).toMatchObject({ state: 'unsure', reason: 'the effect threw an error' });
    scene.link.aheadMs = 60_000;
    scene.link.operate({ op: 'finish', ticket: ticket.id, outcome: 'done' });
    await expect(pay()).rejects.toMatchObject(unavailable('no result'));
    expect(effect).toHaveBeenCalledTimes(1);
  });
});

describe('error handling for an approved action that runs outside the transactions of its database store', () => {
  beforeEach(() => void (store = heartbeatStore(timed(table))));

  it.each(['fails', 'answer lost'] as const)(
    'runs the action once if the commit before it has a fault (%s)',
    async (fault) => {
      table.fault = fault;
      expect(await pay()).toMatchObject({ result: 'paid', repeated: false });
      expect([table.fault, effect.mock.calls.length]).toEqual([undefined, 1]);
    },
  );

  it('records an unknown outcome if the action loses a connection', async () => {
    effect.mockImplementation(throwing(new Error('the connection is lost')));
    expect([await codeOf(pay()), await codeOf(pay()), effect.mock.calls.length]).toEqual(['UNSURE', 'UNSURE', 1]);
  });
});

describe('error handling for an approved action with a database store', () => {
  beforeEach(() => {
    store = transactionStore(table);
    effect.mockImplementation((_, { transaction }) => (transaction as Map<string, string>).set('paid', '90').size);
  });

  it.each([
    ['fails', 2],
    ['answer lost', 1],
  ] as const)(
    'commits the action exactly once if the first COMMIT fails or its response is lost (case: %s)',
    async (fault, runs) => {
      table.fault = fault;
      expect(await pay()).toMatchObject({ repeated: false, ticket: { state: 'done' } });
      expect([table.rows.has('paid'), effect.mock.calls.length]).toEqual([true, runs]);
    },
  );

  it.each([new Error('token hunter2'), new EffectError('no_effect', 'no')])(
    'rolls back an action that throws (case %#)',
    async (error) => {
      effect.mockImplementation((_, { transaction }) => {
        (transaction as Map<string, string>).set('paid', '90');
        throw error;
      });
      expect([await codeOf(pay()), table.rows.has('paid')]).toEqual(['NO_EFFECT', false]);
      expect(scene.now(ticket)?.reason).not.toContain('hunter2');
    },
  );
});

describe('running an approved action (withTicket)', () => {
  beforeEach(() => void (store = transactionStore(table)));

  it.each<[string, Partial<WithTicketOptions<Payment, unknown>>, Payment, string]>([
    ['other arguments', {}, { ...PAYMENT, invoice: 18 }, 'ARGUMENTS_DIFFER'],
    ['another kind', { kind: 'refund' }, PAYMENT, 'ARGUMENTS_DIFFER'],
    ['another resource', { resource: ({ invoice }) => `invoice/${invoice}` }, PAYMENT, 'ARGUMENTS_DIFFER'],
    ['a higher cost', { cost: () => 101 }, PAYMENT, 'ARGUMENTS_DIFFER'],
    ['a cost that is missing', { cost: () => undefined as never }, PAYMENT, 'INVALID_FIELD'],
    ['a cost of NaN', { cost: () => NaN }, PAYMENT, 'INVALID_FIELD'],
    ['a negative cost', { cost: () => -1 }, PAYMENT, 'INVALID_FIELD'],
    ['arguments that are not JSON', {}, { ...PAYMENT, invoice: new Date() as never }, 'INVALID_FIELD'],
  ])(
    'fails, without using up the ticket or revealing a stored result, if the call departs from the approval by having %s',
    async (_, options, payment, code) => {
      expect([await codeOf(payWith(options)(ticket, payment)), scene.now(ticket)?.state]).toEqual([code, 'granted']);
      await pay();
      expect([await codeOf(payWith(options)(ticket, payment)), effect.mock.calls.length]).toEqual([code, 1]);
    },
  );

  it('returns the stored result to a client that lost permission to execute, but only for the same arguments', async () => {
    await pay();
    scene.policy({ executors: [] });
    expect([await codeOf(pay(ticket, { ...PAYMENT, invoice: 18 })), await codeOf(pay())]).toEqual([
      'NOT_PERMITTED',
      'done',
    ]);
  });

  it("requires the caller to supply the salt if the ticket stores the action's arguments as a salted hash", async () => {
    const salt = 'sixteen letters!';
    const hidden = await scene.ask({ key: 'hidden', salt });
    expect([hidden.arguments, await codeOf(pay(hidden))]).toEqual([null, 'ARGUMENTS_DIFFER']);
    expect(await codeOf(payWith()(hidden, PAYMENT, { salt }))).toBe('done');
  });

  it('ignores changes that the caller makes to the arguments after the call', async () => {
    const payment = { ...PAYMENT };
    const paying = pay(ticket, payment);
    payment.amount = 9000;
    expect([await codeOf(paying), effect.mock.calls[0]?.[0]]).toEqual(['done', PAYMENT]);
  });

  it('records the cost that the action charges', async () => {
    effect.mockImplementation((_, { charge }) => charge(40));
    expect(await pay()).toMatchObject({ ticket: { state: 'done', cost: 40, reason: '' } });
  });

  it('reports the outcome even if the caller aborts during the action', async () => {
    const caller = new AbortController();
    effect.mockImplementation(() => caller.abort());
    expect(await codeOf(payWith()(ticket, PAYMENT, { signal: caller.signal }))).toBe('done');
  });

  it('throws if the client has no genesis file with which to verify approvals', () => {
    const keyless = new SwarmClient({ link: scene.link });
    expect(() => withTicket(keyless, { kind: 'pay', store }, effect)).toThrow(TypeError);
  });
});
