import { idOf } from '../testing/bench';
import { type Answer, ASK, outcomeOf, TicketBench } from '../testing/ticket-bench';
import type { Ask, Finish, Start, Vote } from './requests';
import type { TicketState } from './types';

const OTHER = 'f'.repeat(64);
let bench: TicketBench;
beforeEach(() => void (bench = new TicketBench()));

describe('an approval ticket', () => {
  const later = (step: () => Answer): Answer => {
    bench.time += 1000;
    return step();
  };
  const STEPS: Readonly<Record<string, (id: number) => Answer>> = {
    vote: (id) => bench.vote(id, 'cat'),
    revoke: (id) => bench.revoke(id),
    expire: (id) => {
      bench.expire(id);
      return { revision: bench.state.revision };
    },
    start: (id) => bench.start(id, { store: 'other' }),
    finish: (id) => bench.finish(id, 'done', { cost: 7 }),
    doubt: (id) => bench.finish(id, 'unsure'),
    settle: (id) => later(() => bench.finish(id, 'failed', { cost: 7 }, 'operator')),
    again: (id) => bench.ask({ key: bench.get(id).key, again: id }),
  };

  // Each cell is the ticket's state after the request in that column. `-` means that the request fails with
  // WRONG_STATE. `=` means that the request succeeds and the state is unchanged. `new` means that a new ticket is
  // created for the same ticket key.
  it.each<[TicketState, string]>([
    //           vote revoke  expire start   finish doubt  settle again
    ['asked', '    =   revoked lapsed -       -      -      -      -'],
    ['granted', '  -   revoked lapsed started -      -      -      -'],
    ['started', '  -   -       unsure -       done   unsure -      -'],
    ['unsure', '   -   -       =      -       done   =      failed -'],
    ['refused', '  -   -       =      -       -      -      -      new'],
    ['revoked', '  -   =       =      -       -      -      -      new'],
    ['lapsed', '   -   -       =      -       -      -      -      new'],
    ['done', '     -   -       =      -       -      -      -      -'],
    ['failed', '   -   -       =      -       -      -      -      -'],
    ['no_effect', '-   -       =      -       -      -      -      new'],
  ])('allows only the state transitions that are defined for its current state (state: %s)', (state, row) => {
    const found = Object.values(STEPS).map((step) => {
      bench = new TicketBench();
      const id = bench.ticketIn(state);
      const { error, ticket } = step(id);
      if (error !== undefined) return error === 'WRONG_STATE' && ticket?.state === state ? '-' : error;
      if (bench.get(id).state !== state) return bench.get(id).state;
      return ticket !== undefined && ticket.id !== id ? 'new' : '=';
    });
    expect(found).toEqual(row.trim().split(/ +/));
  });

  it('takes its id from the store revision when it is created, and its fencing token from the revision when it starts', () => {
    const id = bench.ticketIn('granted');
    bench.time += 10;
    const { revision, ticket } = bench.start(id);
    const started = { started_at: bench.time, use_by: bench.time + 1000, settle_by: bench.time + 5000 };
    expect(ticket).toMatchObject({ id: 3, revision, fence: revision, executor: idOf('payer'), ...started });
    expect(bench.finish(id, 'done', { cost: 90, result: OTHER, reason: 'paid' }).ticket).toMatchObject({
      ...{ fence: revision, cost: 90, result: OTHER, reason: 'paid', ended_by: idOf('payer') },
    });
  });

  it('is unchanged by a duplicate request to create, approve, start or finish it', () => {
    const steps = [
      () => bench.ask(),
      () => bench.vote(3, 'ann'),
      () => bench.vote(3, 'bob'),
      () => bench.start(3),
      () => bench.finish(3, 'unsure'),
      () => bench.finish(3, 'done', { cost: 9 }),
    ];
    for (const step of steps) {
      const [{ ticket }, written] = [step(), bench.written];
      const again = step();
      expect([again.error, again.ticket, bench.written]).toEqual([undefined, ticket, written]);
    }
  });

  it('that does not exist cannot be revoked or finished, and the error is UNKNOWN_TICKET', () => {
    expect([bench.revoke(1).error, bench.finish(99, 'done').error]).toEqual(['UNKNOWN_TICKET', 'UNKNOWN_TICKET']);
  });
});

describe('a request for an approval ticket', () => {
  it.each<[string, Partial<Ask>, string]>([
    ['a used idempotency key and other arguments', { arguments: '{"amount":9000}' }, 'KEY_REUSED'],
    ['a used idempotency key and another resource', { resource: 'cash' }, 'KEY_REUSED'],
    ['a used idempotency key and another cost', { cost_max: 101 }, 'KEY_REUSED'],
    ['an action kind without a policy', { kind: 'other' }, 'NO_POLICY'],
    ['both arguments and a digest', { digest: OTHER }, 'INVALID_FIELD'],
  ])('is rejected with %s', (_, fields, error) => {
    bench.ask();
    expect(bench.ask(fields).error).toBe(error);
  });

  it("must contain the action's arguments or their digest", () => {
    const { arguments: _, ...bare } = ASK;
    expect(bench.run('agent', bare).error).toBe('INVALID_FIELD');
    expect(bench.run('agent', { ...bare, digest: OTHER }).ticket).toMatchObject({ digest: OTHER, arguments: null });
    expect(bench.run('agent', { ...bare, digest: OTHER, resource: 'cash' }).error).toBe('KEY_REUSED');
  });

  it('that repeats an idempotency key returns the existing ticket, even if that ticket is finished and another client requested it', () => {
    const id = bench.ticketIn('done', { key: ASK.key });
    expect(bench.ask({ purpose: 'other' }, 'stranger')).toMatchObject({
      repeated: true,
      ticket: { id, state: 'done' },
    });
  });

  it('creates a new ticket if its idempotency key was used before only for a different kind of action', () => {
    bench.policy({ kinds: ['pay', 'refund'] });
    const [pay, refund] = [bench.ask().ticket, bench.ask({ kind: 'refund' }).ticket];
    expect([pay?.id, refund?.id, pay?.digest === refund?.digest]).toEqual([4, 5, false]);
  });

  it('that explicitly replaces a revoked ticket creates only one new ticket, even if the request is retried', () => {
    const again = bench.ticketIn('revoked', { key: ASK.key });
    expect(bench.ask()).toMatchObject({ repeated: true, ticket: { id: again } });
    const { id = 0 } = bench.ask({ again, cost_max: 5 }).ticket ?? {};
    bench.revoke(id);
    expect(bench.ask({ again, cost_max: 5 })).toMatchObject({ repeated: true, ticket: { id, state: 'revoked' } });
  });

  it('is accepted only from clients that the approval policy lists as requesters', () => {
    bench.policy({ requesters: [idOf('agent')] });
    const outcomes = ['stranger', 'n0', 'operator', 'agent'].map((name) => outcomeOf(bench.ask({}, name)));
    expect(outcomes).toEqual(['NOT_PERMITTED', 'NOT_PERMITTED', 'NOT_PERMITTED', 'asked']);
  });

  it('has its requested ticket lifetime capped at the maximum that the approval policy allows', () => {
    const lives = [500, 10_001].map(
      (ms) => bench.get(bench.ticketIn('asked', { life_ms: ms })).expires_at - bench.time,
    );
    expect(lives).toEqual([500, 10_000]);
  });
});

describe('a vote on a ticket', () => {
  it.each<[string, string, Partial<Vote>, string]>([
    ['a client that is not an approver', 'stranger', {}, 'NOT_PERMITTED'],
    ['an operator', 'operator', {}, 'NOT_PERMITTED'],
    ['a member', 'n0', {}, 'NOT_PERMITTED'],
    ['the requester', 'cat', {}, 'NOT_PERMITTED'],
    ['a digest of other arguments', 'bob', { digest: OTHER }, 'ARGUMENTS_DIFFER'],
    ['a cost other than the requested one', 'bob', { cost_max: 99 }, 'ARGUMENTS_DIFFER'],
    ['an approver that already voted the other way', 'ann', { approve: false }, 'HAS_VOTED'],
  ])('is rejected for %s', (_, name, fields, error) => {
    bench.ask({}, 'cat');
    expect(bench.vote(3, 'ann', { reason: 'due' }).ticket).toMatchObject({
      votes: [{ voter: idOf('ann'), name: 'ann', approve: true, reason: 'due' }],
      waiting_for: [idOf('bob')],
    });
    expect(bench.vote(3, name, fields).error).toBe(error);
  });
});

describe('revoking a ticket', () => {
  it('is allowed for an operator, but not for approvers, executors or members', () => {
    const id = bench.ticketIn('granted');
    const outcomes = ['ann', 'payer', 'n0', 'operator'].map((name) => outcomeOf(bench.revoke(id, name)));
    expect(outcomes).toEqual(['NOT_PERMITTED', 'NOT_PERMITTED', 'NOT_PERMITTED', 'revoked']);
  });
});

describe('starting the action of an approved ticket', () => {
  it.each<[string, string, Partial<Start>, string]>([
    ['the client that requested the ticket', 'agent', {}, 'NOT_PERMITTED'],
    ['an operator', 'operator', {}, 'NOT_PERMITTED'],
    ['a digest of other arguments', 'payer', { digest: OTHER }, 'ARGUMENTS_DIFFER'],
    ['an action kind other than the approved one', 'payer', { kind: 'deploy' }, 'ARGUMENTS_DIFFER'],
    ['a resource other than the approved one', 'payer', { resource: '' }, 'ARGUMENTS_DIFFER'],
    ['a cost above the approved one', 'payer', { cost: 101 }, 'ARGUMENTS_DIFFER'],
  ])('is rejected for %s', (_, name, fields, error) => {
    const id = bench.ticketIn('granted');
    expect([bench.start(id, fields, name), bench.start(id, { cost: 100 })].map(outcomeOf)).toEqual([error, 'started']);
  });

  it('can be retried only by the same client, and only until an outcome is reported', () => {
    const id = bench.ticketIn('started');
    expect(bench.start(id, {}, 'spare').error).toBe('WRONG_STATE');
    bench.finish(id, 'unsure');
    expect(bench.start(id).error).toBe('WRONG_STATE');
  });
});

describe("reporting the outcome of a ticket's action", () => {
  it.each<[string, string, Finish['outcome'], Partial<Finish>, string]>([
    ['the client that requested the ticket', 'agent', 'no_effect', {}, 'NOT_PERMITTED'],
    ['an executor that did not start the action', 'spare', 'no_effect', {}, 'NOT_PERMITTED'],
    ['a cost above cost_max', 'payer', 'done', { cost: 101 }, 'INVALID_FIELD'],
    ['a cost with the outcome no_effect', 'payer', 'no_effect', { cost: 1 }, 'INVALID_FIELD'],
  ])('is rejected for %s', (_, name, outcome, fields, error) => {
    const ids = [bench.ticketIn('started'), bench.ticketIn('unsure')];
    bench.time += 1000;
    expect(ids.map((id) => bench.finish(id, outcome, fields, name).error)).toEqual([error, error]);
  });

  it("is allowed for an operator only after the client's time limit for running the action has passed", () => {
    const id = bench.ticketIn('unsure');
    const outcomes = [999, 1].map((ms) => {
      bench.time += ms;
      return outcomeOf(bench.finish(id, 'no_effect', {}, 'operator'));
    });
    expect([...outcomes, bench.get(id).ended_by]).toEqual(['WRONG_STATE', 'no_effect', idOf('operator')]);
  });
});

describe('a resource that tickets can lock exclusively', () => {
  const granted = (kind: string, resource = 'web') => bench.ticketIn('granted', { kind, resource, cost_max: 0 });
  beforeEach(() => void bench.policy({ name: 'deploys', kinds: ['deploy'], exclusive: true }));

  it.each([
    ['deploy', 'deploy', 'web', 'RESOURCE_BUSY'],
    ['deploy', 'pay', 'web', 'RESOURCE_BUSY'],
    ['pay', 'deploy', 'web', 'RESOURCE_BUSY'],
    ['pay', 'pay', 'web', 'started'],
    ['deploy', 'deploy', 'db', 'started'],
  ])(
    'blocks a second ticket only if both use it and either needs exclusive access (%s on web, then %s on %s: %s)',
    (first, second, resource, outcome) => {
      bench.start(granted(first));
      expect(outcomeOf(bench.start(granted(second, resource)))).toBe(outcome);
    },
  );

  it("stays locked until the outcome of an expired ticket's action is reported, then gives the next ticket a higher fencing token", () => {
    const [older, id] = [granted('deploy'), granted('deploy')];
    const { revision: fence } = bench.start(id);
    bench.expire(id);
    expect(bench.start(older).error).toBe('RESOURCE_BUSY');
    bench.finish(id, 'done');
    expect(bench.start(older).ticket?.fence).toBeGreaterThan(fence);
  });

  it('must be named in the request for an exclusive ticket, or the request is rejected', () => {
    expect(bench.ask({ kind: 'deploy', resource: '' })).toMatchObject({
      error: 'INVALID_FIELD',
      reason: 'resource_required',
    });
  });

  it('refuses an exclusive ticket while other tickets use it, with an error that names the oldest of them', () => {
    const ids = [granted('pay'), granted('pay'), granted('pay')];
    for (const at of [1, 0, 2]) bench.start(ids[at] ?? 0);
    expect(bench.start(granted('deploy')).params).toEqual({ ticket: ids[0] });
  });
});

describe('ticket expiry', () => {
  it.each<[string, TicketState, number, (id: number) => Answer]>([
    ['a vote', 'asked', 10_000, (id) => bench.vote(id, 'cat')],
    ['a start', 'granted', 10_000, (id) => bench.start(id)],
    ['a repeated start', 'started', 1000, (id) => bench.start(id)],
  ])(
    'blocks use of a ticket from its deadline on, even before members have voted to expire it (attempt: %s)',
    (_, state, ms, step) => {
      const [first, second] = [bench.ticketIn(state), bench.ticketIn(state)];
      bench.time += ms - 1;
      expect(step(first).error).toBeUndefined();
      bench.time++;
      expect(step(second).error).toBe('WRONG_STATE');
    },
  );

  it.each([
    ['one member', ['n0']],
    ['one member twice', ['n0', 'n0']],
    ['a member and a non-member gateway', ['n0', 'n7']],
    ['a member and clients', ['n0', 'operator', 'agent']],
  ])('does not happen until f + 1 different members vote for it (insufficient votes from: %s)', (_, names) => {
    const id = bench.ticketIn('asked');
    bench.expire(id, names);
    expect(bench.get(id).state).toBe('asked');
    bench.expire(id, ['n3']);
    expect(bench.get(id)).toMatchObject({ state: 'lapsed', waiting_for: [] });
  });

  it("counts a member's vote to expire a ticket even if the ticket was approved after that vote", () => {
    const id = bench.ticketIn('asked');
    bench.expire(id, ['n0']);
    for (const name of ['ann', 'bob']) bench.vote(id, name);
    bench.expire(id, ['n1']);
    expect(bench.get(id).state).toBe('lapsed');
  });

  it("ignores members' votes to expire a ticket as unused once the ticket's action has started", () => {
    const id = bench.ticketIn('granted');
    bench.expire(id, ['n0']);
    bench.start(id);
    bench.expire(id, ['n1', 'n2'], 0);
    bench.expire(id, ['n3']);
    expect(bench.get(id).state).toBe('started');
  });

  it("ignores members' votes to expire a ticket if they were cast before the last reconfiguration", () => {
    const id = bench.ticketIn('asked');
    bench.expire(id, ['n0']);
    bench.nextEpoch();
    bench.expire(id, ['n1']);
    expect(bench.get(id).state).toBe('asked');
    bench.expire(id, ['n0']);
    expect(bench.get(id).state).toBe('lapsed');
  });
});
