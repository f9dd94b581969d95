import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Ticket } from '@concordat/shared-state';
import type { RequireApprovalOptions } from '../approvals/approval-options';
import { requireApproval } from '../approvals/require-approval';
import { LATEST_MAX } from '../old-keys/old-tickets';
import type { SwarmClient } from '../swarm/swarm-client';
import { ApprovalScene } from '../testing/approval-scene';
import { linkOfProtocol } from '../testing/state-link';
import { type Payment, PAYMENT, unavailable } from '../testing/ticket-scene';
import { fileStore } from '../tickets/file-store';
import { EffectError } from '../tickets/ticket-store';
import { withTicket } from '../tickets/with-ticket';

type Options = RequireApprovalOptions<[Payment]>;
const ACTION = { kind: 'pay', arguments: PAYMENT, costMax: 0 };
const NO_VOTE = { waitMs: 0, onWaiting: (): void => undefined };
const DEFAULT_KEY = { key: undefined, repeat: false };

let scene: ApprovalScene;
let swarm: SwarmClient;
let store: string;
let effect: jest.Mock<unknown, [Payment]>;

function begin(link?: ApprovalScene['link']): void {
  scene = new ApprovalScene(link);
  swarm = scene.payer;
}

beforeEach(() => {
  begin();
  store = mkdtempSync('store');
  effect = jest.fn<unknown, [Payment]>(() => 'paid');
  jest.spyOn(process.stderr, 'write').mockReturnValue(true);
});
afterEach(() => jest.restoreAllMocks());

const base = (): Options => ({ kind: 'pay', key: 'invoice-17', swarm, store, cost: 0, onWaiting: scene.approve });
const pay = (options: Options = {}, payment = PAYMENT) =>
  requireApproval(effect, { ...base(), ...options }).run(payment);
const ticketOf = (call: Promise<unknown>) =>
  call.catch((error: unknown) => (error as { ticket: Ticket }).ticket) as Promise<Ticket>;

/** Replaces the paying client in the policy. */
function changeClient(role: 'proposer' | 'restricted' = 'restricted'): void {
  swarm = scene.link.admit(`payer-${scene.link.state.revision}`, role);
  scene.policy({ executors: [swarm.tickets.id!] });
}

async function started(key = 'invoice-17'): Promise<Ticket> {
  const { id } = await scene.approve(await swarm.tickets.request({ ...ACTION, key }));
  return swarm.tickets.start(id, { kind: 'pay', arguments: PAYMENT, store: 'other' });
}

describe.each([
  ['has shrunk', () => scene.shrink()],
  ['is hidden', () => changeClient()],
])('a retry whose ticket %s', (_, makePartial) => {
  it('returns the stored result, or reports that there is none', async () => {
    const { ticket } = await pay();
    makePartial();
    expect(await pay()).toMatchObject({ result: 'paid', repeated: true, ticket: { id: ticket.id } });
    expect(await pay({ store: mkdtempSync('empty') })).toMatchObject({ repeated: true, resultUnavailable: true });
    expect(effect).toHaveBeenCalledTimes(1);
  });

  it('does not get a result from `withTicket` that cannot be verified', async () => {
    const { ticket } = await pay();
    makePartial();
    const file = join(
      store,
      readdirSync(store).find((name) => /-\d+\.json$/.test(name))!,
    );
    writeFileSync(file, JSON.stringify({ ...(JSON.parse(readFileSync(file, 'utf8')) as object), check: undefined }));
    const run = withTicket(swarm, { kind: 'pay', store: await fileStore(store) }, effect);
    await expect(run(ticket, PAYMENT)).rejects.toMatchObject({ ...unavailable(), result: undefined });
  });

  it('fails if the action has failed, or has other arguments', async () => {
    effect.mockRejectedValueOnce(new EffectError('failed', 'declined') as never);
    await ticketOf(pay());
    makePartial();
    store = mkdtempSync('empty');
    await expect(pay()).rejects.toMatchObject({ code: 'FAILED' });
    await expect(pay({}, { ...PAYMENT, amount: 1 })).rejects.toMatchObject({ code: 'KEY_REUSED' });
  });

  it('learns the outcome from `awaitApproval` and `withTicket`', async () => {
    const { ticket } = await pay();
    makePartial();
    const known = await swarm.tickets.awaitApproval({ ...ACTION, key: 'invoice-17' });
    expect(known).toMatchObject({ id: ticket.id, state: 'done' });
    const run = withTicket(swarm, { kind: 'pay', store: await fileStore(store) }, effect);
    expect(await run(known, PAYMENT)).toMatchObject({ result: 'paid', repeated: true });
    await expect(run(known.id, PAYMENT)).rejects.toMatchObject(unavailable('without its key'));
    expect(effect).toHaveBeenCalledTimes(1);
  });
});

describe('a call without a key whose ticket has shrunk', () => {
  it('gets the result only if its client has run the action', async () => {
    changeClient('proposer');
    await pay(DEFAULT_KEY);
    scene.shrink();
    expect(await pay(DEFAULT_KEY)).toMatchObject({ result: 'paid', repeated: true });
    changeClient('proposer');
    expect(await pay(DEFAULT_KEY)).toMatchObject({ result: null, repeated: true });
  });

  it('is still bound to its function', async () => {
    const payFor = (purpose: string) =>
      requireApproval(
        Object.defineProperty((payment: Payment) => effect(payment), 'name', { value: 'pay' }),
        {
          ...{ ...base(), ...DEFAULT_KEY, kind: undefined, purpose },
        },
      ).run(PAYMENT);
    await payFor('rent');
    scene.shrink();
    await expect(payFor('fine')).rejects.toThrow('for another function');
    expect(await payFor('rent')).toMatchObject({ repeated: true });
  });
});

describe('a restricted client whose key has an open ticket of another client', () => {
  it('names a ticket that has not started, and asks again once it is revoked', async () => {
    const { id } = await ticketOf(pay(NO_VOTE));
    changeClient();
    await expect(pay()).rejects.toThrow(`concordat ticket revoke ${id} --as-operator`);
    await expect(swarm.tickets.awaitApproval({ ...ACTION, key: 'invoice-17' })).rejects.toThrow(`ticket ${id}`);
    scene.link.operate({ op: 'revoke_ticket', ticket: id });
    expect(await pay()).toMatchObject({ repeated: false });
  });

  it('waits for a started ticket, and does not run after it is unsure', async () => {
    const { id } = await started();
    changeClient();
    await expect(pay(NO_VOTE)).rejects.toMatchObject({ code: 'STILL_RUNNING', ticket: { id } });
    expect(await swarm.tickets.awaitApproval({ ...ACTION, key: 'invoice-17' })).toMatchObject({ id, state: 'started' });
    const waiting = pay();
    scene.link.expireTicket(id);
    await expect(waiting).rejects.toThrow(`concordat ticket settle ${id} done --as-operator`);
  });
});

describe('a hidden equal action', () => {
  it.each<[string, Options, Options]>([
    ['a call without a key', { key: 'other' }, DEFAULT_KEY],
    ['a call with a key, if it has the default key', DEFAULT_KEY, {}],
  ])('that is unsure blocks %s', async (_, first, second) => {
    effect.mockRejectedValueOnce(new Error('timeout') as never);
    const { id } = await ticketOf(pay(first));
    changeClient();
    await expect(pay({ ...second, ...NO_VOTE })).rejects.toMatchObject({ code: 'UNSURE', ticket: { id } });
  });
});

describe.each(['proposer', 'restricted'] as const)('a new %s client', (role) => {
  it('keeps the rejection of an action with a key, until it passes `again`', async () => {
    const { id } = await ticketOf(pay({ onWaiting: scene.reject }));
    changeClient(role);
    await expect(pay()).rejects.toMatchObject({ code: 'REJECTED', ticket: { id } });
    expect(await pay({ again: id })).toMatchObject({ repeated: false });
  });

  it('asks again for corrected arguments, and after a refusal by the budget', async () => {
    await ticketOf(pay({ onWaiting: scene.reject }));
    const unpaid = await ticketOf(pay({ key: 'dear', cost: 10, ...NO_VOTE }));
    scene.link.operate({ op: 'set_budget', name: 'money', limit: 0 });
    expect(await scene.approve(unpaid)).toMatchObject({ state: 'refused' });
    changeClient(role);
    expect(await pay({}, { ...PAYMENT, amount: 1 })).toMatchObject({ repeated: false });
    expect(await pay({ key: 'dear' })).toMatchObject({ repeated: false });
  });
});

describe('the search for equal actions', () => {
  it('shows approvers a run behind many other tickets, without a list', async () => {
    const { ticket } = await pay();
    for (let index = 0; index < LATEST_MAX; index++)
      scene.link.run({ op: 'ask', kind: 'pay', key: `other-${index}`, arguments: String(index), cost_max: 0 });
    const list = jest.spyOn(swarm.tickets, 'list');
    expect((await pay(DEFAULT_KEY)).ticket.purpose).toContain(`ticket ${ticket.id}, done`);
    expect(list).not.toHaveBeenCalled();
  });

  it('lists the tickets that members have not indexed yet', async () => {
    begin(linkOfProtocol(4, 6));
    const ticket = await swarm.tickets.finish((await started()).id, { outcome: 'done' });
    scene.link.upgrade();
    expect(await swarm.tickets.equal(ACTION)).toMatchObject({ indexed: false, tickets: [] });
    expect((await pay(DEFAULT_KEY)).ticket.purpose).toContain(`ticket ${ticket.id}, done`);
  });

  it('finds a hidden run that started before a migration', async () => {
    begin(linkOfProtocol(4, 6));
    await started('other');
    changeClient();
    scene.link.upgrade();
    await expect(pay({ ...DEFAULT_KEY, ...NO_VOTE })).rejects.toMatchObject({ code: 'STILL_RUNNING' });
  });

  it.each([2, 3, 4])(
    'does not repeat an action that ran under protocol %i, also after it has shrunk',
    async (protocol) => {
      begin(linkOfProtocol(protocol, 6));
      await swarm.tickets.finish((await started()).id, { outcome: 'done' });
      scene.link.upgrade();
      expect(await pay()).toMatchObject({ repeated: true });
      scene.shrink();
      expect(await pay()).toMatchObject({ repeated: true, ticket: { partial: 'shrunk' } });
      expect(effect).not.toHaveBeenCalled();
    },
  );
});
