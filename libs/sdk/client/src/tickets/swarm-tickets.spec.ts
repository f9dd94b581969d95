import type { Ticket } from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import { StateError } from '../state/state-error';
import { UnprovenError } from '../swarm/errors';
import { SwarmClient } from '../swarm/swarm-client';
import { settled } from '../testing/fake-time';
import { type MemberBehavior, OPERATOR } from '../testing/state-link';
import { PAYMENT, TicketScene } from '../testing/ticket-scene';
import type { SwarmTickets } from './swarm-tickets';

let scene: TicketScene;
let tickets: SwarmTickets;
let granted: Ticket;
beforeEach(async () => {
  jest.useFakeTimers();
  scene = new TicketScene();
  ({ tickets } = scene.payer);
  granted = await settled(scene.ask());
});
afterEach(() => jest.useRealTimers());

const start = ({ id }: Ticket) => settled(tickets.start(id, { kind: 'pay', arguments: PAYMENT, store: 'disk' }));
const ofReceipts =
  (conduct: MemberBehavior): MemberBehavior =>
  (asked) =>
    asked.verb === 'tickets.receipt' ? conduct(asked) : asked.honest();

describe("fetching a receipt (a ticket's state signed by members)", () => {
  it.each<[string, (started: Ticket, other: Ticket) => unknown]>([
    ['no receipt', () => null],
    ['only one signature', (started) => scene.link.receipt(started, [0])],
    ['a changed ticket', (started) => ({ ...scene.link.receipt(started), ticket: { ...started, cost_max: 101 } })],
    ['an earlier state', () => scene.link.receipt(granted)],
    ['another ticket', (_, other) => scene.link.receipt(other)],
    ['an epoch that has ended', (started) => scene.link.receipt(started, [0, 1], 0)],
  ])('rejects a response with %s, and uses an honest member instead', async (_, lie) => {
    scene.link.epoch = 3;
    const [started, other] = [await start(granted), await settled(scene.ask({ key: 'other' }))];
    scene.link.all(ofReceipts(() => Promise.resolve(lie(started, other))));
    await expect(settled(tickets.receipt(started))).rejects.toThrow(UnprovenError);
    scene.link.conduct[2] = undefined;
    expect(await settled(tickets.receipt(started))).toEqual(scene.link.receipt(started));
  });

  it.each(['UNKNOWN_TICKET', 'WRONG_STATE'])(
    "fails with an error type that marks the members' error as unverified, if that error is unsigned (code: %s)",
    async (code) => {
      const forged = { ticket: { ...granted, state: 'no_effect' } };
      scene.link.all(ofReceipts(() => Promise.reject(new RefusedRequest(404, code, code, code, forged))));
      const failure: unknown = await settled(
        tickets.receipt(granted, { timeoutMs: 1 }).catch((thrown: unknown) => thrown),
      );
      expect([failure instanceof StateError, failure instanceof RefusedRequest]).toEqual([false, true]);
    },
  );

  it('fails with UNKNOWN_TICKET if f + 1 members confirm that the ticket does not exist', async () => {
    for (const given of [99, { id: 99, revision: 99 }])
      await expect(settled(tickets.receipt(given))).rejects.toMatchObject({
        name: 'StateError',
        code: 'UNKNOWN_TICKET',
      });
  });
});

describe('waiting for a ticket', () => {
  let asked: Ticket;
  beforeEach(async () => {
    scene.policy({ rule: 1, approvers: [{ id: tickets.id ?? '' }] });
    asked = await settled(scene.ask({ key: 'asked' }));
  });

  it('returns when that ticket is granted, not when another ticket whose id starts with the same digits is granted', async () => {
    const waiting = tickets.wait(asked);
    while (scene.link.state.revision < asked.id * 10 - 1) scene.link.run({ op: 'put', key: 'a', value: '' });
    await settled(tickets.vote(await settled(scene.ask({ key: 'alike' })), true));
    await settled(tickets.vote(asked, true, { reason: 'due' }));
    expect(await settled(waiting)).toMatchObject({ id: asked.id, state: 'granted', votes: [{ reason: 'due' }] });
  });

  it('ends when the ticket reaches a final state such as "revoked", even if the caller waits for a different state', async () => {
    const waiting = tickets.wait(asked.id, { until: ['done'] });
    await settled(tickets.vote(asked, true));
    await settled(scene.agent.tickets.revoke(asked.id));
    expect((await settled(waiting)).state).toBe('revoked');
  });

  it("reads the ticket's current state if its updates were compacted out of the watch history", async () => {
    scene.link.operate({ op: 'set_limits', history_bytes: 0 });
    scene.link.expireTicket(asked.id);
    expect((await settled(tickets.wait(asked))).state).toBe('lapsed');
  });

  it('ignores an approval that only one member has signed', async () => {
    const change = { kind: 'ticket', key: `pay/${asked.id}`, revision: 99, value: '{"state":"granted"}' };
    const told = { revision: 99, changes: [change] };
    const question = { of: 'tickets', prefix: change.key, after: asked.revision, through: 99 } as const;
    scene.link.conduct[0] = () =>
      Promise.resolve({ ...told, epoch: 0, attestations: scene.link.attest(question, told, [0]) });
    const waiting = tickets.wait(asked);
    await jest.advanceTimersByTimeAsync(500);
    scene.link.expireTicket(asked.id);
    expect((await settled(waiting)).state).toBe('lapsed');
  });

  it('fails when its signal aborts', async () => {
    const caller = new AbortController();
    const waiting = tickets.wait(asked, { signal: caller.signal });
    caller.abort(new Error('enough'));
    await expect(settled(waiting)).rejects.toThrow('enough');
  });
});

describe('approval policies and emergency stops for tickets', () => {
  it('are set by an operator, readable by other clients, and delivered to watchers', async () => {
    const operator = scene.link.client(OPERATOR.privateKey).tickets;
    const watch = tickets.watch({ after: granted.revision });
    await expect(settled(tickets.halt('all'))).rejects.toMatchObject({ code: 'NOT_PERMITTED' });
    await settled(operator.halt({ kind: 'pay' }, { reason: 'why' }));
    expect(await settled(tickets.halts())).toMatchObject([{ scope: 'kind', name: 'pay', reason: 'why' }]);
    expect(await settled(operator.resume({ kind: 'pay' }))).toBe(true);
    await settled(operator.setPolicy({ ...(await settled(tickets.policy('payments'))), exclusive: true }));
    expect(await settled(tickets.policies())).toMatchObject([{ version: 2, exclusive: true }]);
    await start(granted);
    const told = [];
    while (told.length < 4) told.push((await settled(watch.next())).value);
    await watch.return();
    expect(told).toMatchObject([
      { name: 'halt/kind/pay', terms: { reason: 'why' } },
      { name: 'halt/kind/pay', terms: null },
      { name: 'policy/payments', terms: { version: 2 } },
      { ticket: { state: 'started' } },
    ]);
  });

  it('a client that verifies no signatures retries a policy read if a lagging member says that the policy does not exist', async () => {
    const policy = scene.link.state.tickets.policies.get('payments');
    const [behind, here] = [1, scene.link.state.revision];
    const revisions = [behind, here, here];
    scene.link.all(({ verb, honest, question }) => {
      if (verb !== 'tickets.policy') return honest();
      const revision = revisions.shift();
      if (revision === here && question['name'] === 'payments') return Promise.resolve({ revision, policy });
      return Promise.reject(new RefusedRequest(404, 'NO_POLICY', 'none', 'none', { revision }));
    });
    const keyless = new SwarmClient({ link: scene.link }).tickets;
    await expect(settled(keyless.policy('payments'))).resolves.toEqual(policy);
    await expect(settled(keyless.policy('other'))).rejects.toMatchObject({ code: 'NO_POLICY' });
  });
});

describe('input validation of the ticket API', () => {
  it.each<[string, () => Promise<unknown>]>([
    ['salt', () => scene.ask({ salt: 'short' })],
    ['arguments.amount', () => scene.ask({ arguments: { amount: 2 ** 53 } })],
    ['kind', () => scene.ask({ kind: 'a/b' })],
    ['cost_max', () => scene.ask({ costMax: 0.5 })],
    ['target', () => tickets.halt({} as never)],
  ])('rejects an invalid %s with an error that names the field, without sending a request', async (field, call) => {
    const asked = scene.link.asked.length;
    await expect(call()).rejects.toMatchObject({
      code: 'INVALID_FIELD',
      message: expect.stringMatching(`^${field}: `) as unknown,
    });
    expect(scene.link.asked).toHaveLength(asked);
  });
});
