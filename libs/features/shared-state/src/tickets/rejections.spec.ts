import { DAY_MS } from '@concordat/protocol';
import { basisOf, idOf } from '../testing/bench';
import { RetentionBench } from '../testing/retention-bench';
import { TERMS } from '../testing/ticket-bench';
import { rejectionsQuestion, type EarlierRejections } from './rejections';
import type { Ask, TicketOutcomes } from './requests';

/** Any one of ann, bob and cat approves. */
const EITHER = { rule: 1 };
const OTHER = { arguments: '{"amount":91}' };

let bench: RetentionBench;
beforeEach(() => void (bench = new RetentionBench(EITHER)));

/** Requests a ticket, in place of the key's last one. */
function ask(key = 'invoice', fields: Partial<Ask> = {}, name = 'agent'): number {
  const again = bench.state.tickets.registry.find(fields.kind ?? 'pay', key)?.id;
  return bench.ask({ key, ...(again !== undefined && { again }), ...fields }, name).ticket!.id;
}

function reject(id: number, name = 'ann', reason = 'fraud'): number {
  expect(bench.vote(id, name, { approve: false, reason }).error).toBeUndefined();
  return id;
}

function lapse(id: number): number {
  bench.expire(id);
  return id;
}

function run(id: number): number {
  bench.vote(id, 'bob');
  bench.start(id);
  expect(bench.finish(id, 'done').error).toBeUndefined();
  return id;
}

function search(id: number, name = 'bob'): EarlierRejections | undefined {
  const result = bench.run(name, { op: 'equal_tickets', ...rejectionsQuestion(bench.get(id)) });
  expect(result.error).toBeUndefined();
  return (result as Partial<TicketOutcomes['equal_tickets']>).rejections;
}

const ticketsIn = (id: number, name?: string) => search(id, name)?.votes.map(({ ticket }) => ticket);
const isKept = (id: number): boolean => bench.state.tickets.registry.get(id) !== undefined;
const NONE = { votes: [], omitted: 0, complete: true };

describe('a ticket', () => {
  it('shows who rejected its action, when and why, after several lapses', () => {
    const [askedAt, first] = [bench.time, ask()];
    bench.time += 500;
    lapse(reject(first));
    for (let count = 0; count < 3; count++) lapse(ask());
    const vote = { voter: idOf('ann'), name: 'ann', reason: 'fraud', at: askedAt + 500 };
    const votes = [{ ticket: first, state: 'lapsed', action: 'same', asked_at: askedAt, ...vote }];
    expect(search(ask())).toEqual({ ...NONE, votes });
  });

  it.each<[string, (id: number) => unknown]>([
    ['asked', () => undefined],
    ['granted', (id) => bench.vote(id, 'bob')],
    ['started', (id) => [bench.vote(id, 'bob'), bench.start(id)]],
    ['done', run],
    ['lapsed', lapse],
    ['revoked', (id) => bench.revoke(id)],
    ['refused', (id) => reject(reject(id, 'bob'), 'cat')],
  ])('shows the rejection of its action under another key, on a later ticket that is %s', (state, proceed) => {
    const own = ask('first');
    const other = reject(ask('second'));
    proceed(other);
    expect(search(own)?.votes[0]).toMatchObject({ ticket: other, state, action: 'same', name: 'ann' });
  });

  it('marks a rejection of its key with changed arguments as that of another action', () => {
    const first = lapse(reject(ask()));
    const second = reject(ask('invoice', OTHER));
    expect(search(second)?.votes).toMatchObject([{ ticket: first, action: 'other' }]);
    expect(search(first)?.votes).toMatchObject([{ ticket: second, state: 'asked', action: 'other' }]);
  });

  it('does not call private arguments with another digest another action', () => {
    const askPrivately = (digit: string, again?: number) =>
      bench.run('agent', { op: 'ask', kind: 'pay', key: 'k', digest: digit.repeat(64), ...(again && { again }) })
        .ticket!.id;
    const first = lapse(reject(askPrivately('1')));
    expect(search(askPrivately('2', first))?.votes).toMatchObject([{ ticket: first, action: 'unknown' }]);
  });

  it('shows no approval, no vote of its own, and no rejection of another action, resource or kind', () => {
    bench.policy({ ...EITHER, kinds: ['pay', 'wire'] });
    const own = reject(ask());
    const { digest } = bench.get(own);
    run(ask('approved'));
    lapse(reject(ask('changed', OTHER)));
    for (const claim of [
      { kind: 'wire', key: 'invoice', resource: 'bank' },
      { kind: 'pay', key: 'elsewhere', resource: 'safe' },
    ])
      reject(bench.run('agent', { op: 'ask', digest, ...claim }).ticket!.id);
    expect(search(own)).toEqual(NONE);
  });

  it('shows a rejection until its `keep_ms` ends, and then all its bytes are free', () => {
    bench.admit('n0', 'agent');
    const first = lapse(reject(ask()));
    bench.pass(29);
    const second = ask();
    expect(ticketsIn(second)).toEqual([first]);
    bench.pass(1);
    expect(search(second)).toEqual(NONE);
    lapse(second);
    bench.pass(30);
    expect(bench.heldBy('agent')?.bytes ?? 0).toBe(0);
  });

  it('shows a rejection in a successor', () => {
    const first = lapse(reject(ask()));
    const second = ask();
    bench.succeed();
    expect(ticketsIn(second)).toEqual([first]);
  });

  it('shows a rejection after the party has freed the client that requested it', () => {
    bench.admit('n0', 'agent');
    bench.policy({ ...EITHER, shrink_early: true });
    const [rejected, lapsed] = [lapse(reject(ask())), lapse(ask())];
    bench.revokeClient('n0', 'agent');
    expect(bench.run('n0', { op: 'free_client', id: idOf('agent') })).toMatchObject({ tickets: 1, kept_tickets: 1 });
    expect([isKept(lapsed), [...bench.state.tickets.retention.groups.accounts]]).toEqual([false, []]);
    expect(ticketsIn(ask('invoice', {}, 'other'))).toEqual([rejected]);
  });
});

describe('many rejections', () => {
  it("of one approver displace neither another approver's, nor her own first and newest", () => {
    const often = (count: number) => Array.from({ length: count }, () => lapse(reject(ask(), 'cat')));
    const [before, anns, after] = [often(12), lapse(reject(ask())), often(12)];
    const own = ask();
    expect(search(own)).toMatchObject({ omitted: 15, complete: true });
    expect(ticketsIn(own)).toEqual([before[0], anns, ...after.slice(-8)]);
  });

  it('on large tickets end the search, which says so, and still has the oldest of the action and of the key', () => {
    // A ticket stores each of these characters in 4 bytes.
    const large = { arguments: JSON.stringify('"'.repeat(8000)) };
    const oldest = [lapse(reject(ask('invoice', OTHER))), lapse(reject(ask('other', large)))];
    for (let count = 0; count < 40; count++) lapse(reject(ask('other', large), 'cat'));
    const own = ask('invoice', large);
    expect(search(own)?.complete).toBe(false);
    expect(ticketsIn(own)).toEqual(expect.arrayContaining(oldest));
  });
});

describe('a restricted client', () => {
  it("learns nothing about the rejection of another requester's ticket", () => {
    bench.admit('n0', 'rival', { role: 'restricted' });
    bench.admit('n0', 'bob', { role: 'restricted' });
    const first = lapse(reject(ask()));
    const own = ask('invoice', {}, 'rival');
    expect([search(own, 'rival'), ticketsIn(own, 'bob')]).toEqual([NONE, [first]]);
  });

  it('learns nothing about a rejection from before it became an approver', () => {
    bench.admit('n0', 'dan', { role: 'restricted' });
    lapse(reject(ask()));
    bench.policy({ ...EITHER, approvers: [...TERMS.approvers!, { id: idOf('dan') }] });
    expect(search(ask(), 'dan')).toEqual(NONE);
  });
});

/** Lets tickets lapse until the quota is full or 40 have lapsed, and returns their ids. */
function fillWithLapsed(keyOf = (count: number) => `k${count}`): number[] {
  const ids: number[] = [];
  while (ids.length < 40) {
    const key = keyOf(ids.length);
    const again = bench.state.tickets.registry.find('pay', key)?.id;
    const { ticket } = bench.ask({ key, ...(again !== undefined && { again }) });
    if (ticket === undefined) break;
    ids.push(lapse(ticket.id));
  }
  return ids;
}

const forecast = () => bench.run('operator', { op: 'get_quotas', client: idOf('agent') });

describe('a quota that lapsed tickets have filled', () => {
  beforeEach(() => void bench.admit('n0', 'agent', { quota: { bytes: 8000 } }));

  it.each([
    ['one key', () => 'k'],
    ['many keys', undefined],
  ])('under %s has room again if the policy lets them shrink early, and keeps every rejection', (_name, keyOf) => {
    const rejected = [lapse(reject(ask())), run(reject(ask('overruled')))];
    const lapsed = fillWithLapsed(keyOf);
    expect([lapsed.length < 10, bench.ask({ key: 'more' }).error]).toEqual([true, 'STATE_FULL']);
    bench.policy({ ...EITHER, shrink_early: true });
    expect(fillWithLapsed(keyOf && (() => 'next')).length).toBe(40);
    expect(lapsed.filter(isKept)).toEqual([]);
    expect(ticketsIn(ask())).toEqual(rejected);
  });

  it('counts as reclaimable no more than deleting them frees', () => {
    bench.policy({ ...EITHER, shrink_early: true });
    for (let count = 0; count < 4; count++) lapse(ask('k'.repeat(400)));
    const held = bench.heldBy('agent')!.bytes;
    const reclaimable = Number(/"reclaimable_bytes":(\d+)/.exec(JSON.stringify(forecast()))?.[1]);
    expect([reclaimable <= held, reclaimable > held - 600]).toEqual([true, true]);
  });

  it('stays full if all of them have a rejection', () => {
    bench.policy({ ...EITHER, shrink_early: true });
    const ids: number[] = [];
    for (let ticket; ids.length < 20 && (ticket = bench.ask({ key: `k${ids.length}` }).ticket);)
      ids.push(lapse(reject(ticket.id)));
    expect([bench.ask({ key: 'more' }).error, ids.every(isKept)]).toEqual(['STATE_FULL', true]);
  });
});

describe('the upgrade from protocol 5', () => {
  beforeEach(() => {
    bench = new RetentionBench({ ...EITHER, shrink_early: true }, basisOf(0, undefined, 5));
    bench.admit('n0', 'agent', { quota: { bytes: 8000 } });
  });

  it('indexes the earlier rejections at a new revision, and lets the earlier lapsed tickets shrink', () => {
    const rejected = [lapse(reject(ask())), run(reject(ask('overruled')))];
    const own = ask();
    bench.policy(EITHER);
    const lapsed = fillWithLapsed();
    expect(search(own)).toBeUndefined();
    bench.upgrade();
    const { revision } = bench.state;
    expect(search(own)).toBeUndefined();
    bench.pass(1 / DAY_MS);
    expect([ticketsIn(own), bench.state.revision]).toEqual([rejected, revision + 1]);
    expect(search(own)?.votes[0]).not.toHaveProperty('at');
    bench.policy({ ...EITHER, shrink_early: true });
    expect([fillWithLapsed().length, lapsed.filter(isKept), ticketsIn(own)]).toEqual([40, [], rejected]);
  });

  it('lets no lapsed ticket shrink early before it', () => {
    const lapsed = fillWithLapsed();
    expect([lapsed.length < 12, lapsed.every(isKept)]).toEqual([true, true]);
  });

  it('keeps a rejected ticket that the pass over older tickets has not reached', () => {
    for (let count = 0; count < 256; count++) bench.revoke(ask(`old-${count}`, {}, 'other'), 'other');
    const rejected = run(reject(ask()));
    bench.upgrade();
    expect(bench.put('agent', 'large', 'x'.repeat(7000)).error).toBe('STATE_FULL');
    expect([isKept(rejected), search(rejected)]).toEqual([true, undefined]);
  });
});
