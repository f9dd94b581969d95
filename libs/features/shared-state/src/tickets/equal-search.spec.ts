import { portableHash, ZERO_DIGEST } from '@concordat/protocol';
import { basisIn, Bench, idOf } from '../testing/bench';
import { RetentionBench } from '../testing/retention-bench';
import { ASK, outcomeOf, TERMS } from '../testing/ticket-bench';
import { argumentsDigest } from './arguments';
import { partialTicket } from './partial';
import type { EqualTickets, TicketOutcomes } from './requests';
import { splitArguments } from './split-arguments';
import type { Ticket } from './types';

type Found = TicketOutcomes['equal_tickets'];

const digestOf = (text: string): string =>
  argumentsDigest(portableHash, { kind: 'pay', resource: 'bank', arguments: text, salt: '' });
const searchFor = (text = ASK.arguments!): EqualTickets => ({
  op: 'equal_tickets',
  kind: 'pay',
  resource: 'bank',
  digest: digestOf(text),
  arguments: text,
});
const WIDER = '{"amount":90,"note":"rent"}';
const idsIn = ({ tickets }: Found): number[] => tickets.map(({ id }) => id);

let bench: RetentionBench;
beforeEach(() => (bench = new RetentionBench()));
const equal = (request = searchFor(), name = 'agent') => bench.run(name, request) as unknown as Found;

/** Returns a state with this many tickets in one state. It is faster than a bench that restarts after each request. */
function crowded(count: number, state: 'started' | 'done', textOf: (serial: number) => string, protocol = 5) {
  const plain = new Bench(basisIn(protocol));
  plain.ask('operator', { op: 'set_policy', ...TERMS, rule: 0, budget: null });
  const ids = Array.from({ length: count }, (_, serial) => {
    const text = textOf(serial);
    const ticket = plain.ask('agent', { ...ASK, key: `${serial}`, arguments: text })!.revision;
    plain.ask('payer', { op: 'start', ticket, kind: 'pay', resource: 'bank', digest: digestOf(text), store: 'disk' });
    if (state === 'done') plain.ask('payer', { op: 'finish', ticket, outcome: 'done' });
    return ticket;
  });
  return { plain, ids, search: (request = searchFor()) => plain.ask('agent', request) as unknown as Found };
}

describe('the search for equal actions', () => {
  it('finds the same action while it waits, runs, has run and has shrunk', () => {
    const shrunk = bench.pay('shrunk');
    bench.pass(30);
    const ids = [shrunk, bench.pay('failed', {}, 'failed'), bench.pay('unsure', {}, 'unsure')];
    ids.push(bench.ask({ key: 'granted' }).revision);
    bench.revoke(bench.ask({ key: 'revoked' }).revision);
    expect(equal()).toMatchObject({ next: null, more: false, indexed: true });
    expect(idsIn(equal())).toEqual(ids.reverse());
    expect(equal().tickets.at(-1)).toMatchObject({ partial: 'shrunk', state: 'done', started_at: 1_000_000 });
  });

  it('ignores tickets of another kind or resource that claim the same digest', () => {
    bench.policy({ kinds: ['pay', 'note'] });
    const claimed = { arguments: undefined as unknown as string, digest: digestOf(ASK.arguments!) };
    for (const other of [{ kind: 'note' }, { resource: 'shop' }]) {
      const fields = { ...claimed, ...other };
      bench.pay(`done-${bench.state.revision}`, fields);
      bench.pay(`unsure-${bench.state.revision}`, fields, 'unsure');
      bench.ask({ ...fields, key: `granted-${bench.state.revision}` });
    }
    expect(idsIn(equal())).toEqual([]);
  });

  it('finds a similar action only while it is started or unsure, and only for public arguments', () => {
    bench.pay('done', { arguments: WIDER });
    bench.pay('different', { arguments: '{"amount":91}' }, 'unsure');
    const unsure = bench.pay('unsure', { arguments: WIDER }, 'unsure');
    expect(idsIn(equal())).toEqual([unsure]);
    expect(idsIn(equal({ ...searchFor(), arguments: undefined as unknown as string }))).toEqual([]);
  });

  it('finds a run behind any number of other tickets, and behind requests for the same action', () => {
    const { plain, ids, search } = crowded(300, 'done', (serial) => (serial === 0 ? ASK.arguments! : `${serial}`));
    for (let serial = 0; serial < 5; serial++) plain.ask('agent', { ...ASK, key: `flood-${serial}` });
    expect(search()).toMatchObject({ more: true, tickets: [{}, {}, {}, { id: ids[0], state: 'done' }] });
  });

  it('lists the three newest runs, and not the ticket for which it searches', () => {
    const ids = ['a', 'b', 'c', 'd'].map((key) => bench.pay(key)).reverse();
    expect([idsIn(equal()), equal().more]).toEqual([ids.slice(0, 3), true]);
    const others = equal({ ...searchFor(), ticket: ids[0]! });
    expect([idsIn(others), others.more]).toEqual([ids.slice(1), false]);
  });

  it('compares every started ticket, in pages of bounded work', () => {
    const padded = (serial: number): string =>
      `{"amount":${serial % 20 === 0 ? 90 : 1},"text":"${'x'.repeat(16_000)}"}`;
    const { ids, search } = crowded(61, 'started', padded);
    const pages = [search()];
    for (let { next } = pages[0]!; next !== null; { next } = pages.at(-1)!)
      pages.push(search({ ...searchFor(), before: next }));
    expect(pages.length).toBeGreaterThan(2);
    expect(pages.flatMap(idsIn)).toEqual([60, 40, 20, 0].map((serial) => ids[serial]));
  });

  it('compares the large arguments of a stored ticket', () => {
    const [unsure, own] = ['a', 'b'].map((server): Ticket => {
      const text = `{"server":"${server}","text":"${'x'.repeat(70_000)}"}`;
      const ask = { op: 'ask', kind: 'pay', key: server, resource: 'bank' } as const;
      const split = splitArguments(portableHash, ask, text, 1 << 20);
      for (const upload of split.uploads) bench.run('agent', upload);
      return bench.run('agent', split.ask).ticket!;
    });
    bench.start(unsure!.id);
    const search = {
      op: 'equal_tickets',
      kind: 'pay',
      resource: 'bank',
      digest: own!.digest,
      ticket: own!.id,
    } as const;
    expect([idsIn(equal(search)), idsIn(equal({ ...search, ignore: ['/server'] }))]).toEqual([[], [unsure!.id]]);
  });

  it('says that it is incomplete until the tickets of protocol 4 are indexed, each step at a new revision', () => {
    const { plain, ids, search } = crowded(300, 'done', (serial) => (serial === 299 ? ASK.arguments! : `${serial}`), 4);
    plain.upgrade();
    const steps = [0, 1, 2, 3].map(() => {
      const found = search();
      const since = plain.state.evaluate([{ nonce: ZERO_DIGEST, reads: [searchFor()] }])[0]!.since;
      plain.ask('other', { op: 'put', key: 'k', value: '' });
      plain.restart();
      return { indexed: found.indexed, ids: idsIn(found), since };
    });
    expect(steps.map(({ indexed }) => indexed)).toEqual([false, false, true, true]);
    expect(steps[2]!.ids).toEqual([ids[299]]);
    expect(plain.state.revision - steps[0]!.since).toBe(4 + 2);
  });
});

describe('a restricted requester', () => {
  beforeEach(() => {
    for (const name of ['agent', 'eve', 'ann']) bench.admit('n1', name, { role: 'restricted' });
  });
  const hidden = (id: number, state: Ticket['state'], presented: object): Ticket =>
    partialTicket({ id, state, kind: 'pay', partial: 'hidden', ...presented });
  const ACTION = { resource: 'bank', digest: digestOf(ASK.arguments!) };

  it.each([0, 30])("learns only the id and state of another client's run after %i days", (days) => {
    const id = bench.pay('a', { purpose: 'secret [function pay #0123456789abcdef]' });
    bench.pass(days);
    expect(bench.find('a', 'eve')).toEqual(hidden(id, 'done', { key: 'a' }));
    expect(bench.ask({ key: 'a', cost_max: 1 }, 'eve').ticket).toEqual(hidden(id, 'done', { key: 'a', ...ACTION }));
    expect(bench.ask({ key: 'a', arguments: '1' }, 'eve')).toMatchObject({
      error: 'KEY_REUSED',
      ticket: hidden(id, 'done', { key: 'a' }),
    });
    expect(equal(searchFor(), 'eve').tickets).toEqual([hidden(id, 'done', ACTION)]);
  });

  it('learns of a hidden similar action that is unsure, but not its digest', () => {
    const id = bench.pay('a', { arguments: WIDER }, 'unsure');
    expect(equal(searchFor(), 'eve').tickets).toEqual([hidden(id, 'unsure', { resource: 'bank' })]);
  });

  it('cannot compare the arguments of a hidden ticket with others', () => {
    const ticket = bench.ask().revision;
    expect(equal({ ...searchFor(), ticket }, 'eve')).toMatchObject({ error: 'UNKNOWN_TICKET' });
  });

  it('is told which hidden open ticket has its key', () => {
    const id = bench.ask({ key: 'a' }).revision;
    expect(bench.ask({ key: 'a' }, 'eve')).toMatchObject({
      reason: 'hidden_ticket_open',
      ticket: hidden(id, 'granted', { key: 'a', ...ACTION }),
    });
  });

  it('does not return a rejected action to the approvers, unless it asks again or changes the action', () => {
    bench.policy({ rule: 2 });
    const [again] = ['a', 'b'].map((key) => bench.ticketIn('refused', { key }));
    expect(bench.ask({ key: 'a' }, 'eve')).toMatchObject({ repeated: true, ticket: { state: 'refused' } });
    expect(outcomeOf(bench.ask({ key: 'a', again: again! }, 'eve'))).toBe('asked');
    expect(outcomeOf(bench.ask({ key: 'b', arguments: '1' }, 'eve'))).toBe('asked');
  });

  it('learns nothing about a kind whose policy does not list it', () => {
    const ticket = bench.pay('a');
    bench.policy({ requesters: [idOf('agent')] });
    expect([bench.find('a', 'eve'), bench.start(ticket, {}, 'eve').error]).toEqual([null, 'UNKNOWN_TICKET']);
    expect(equal(searchFor(), 'eve')).toMatchObject({ error: 'NO_POLICY' });
  });

  it('sees its own record, as an approver does', () => {
    bench.pay('a');
    bench.pass(30);
    expect(['agent', 'ann', 'eve'].map((name) => bench.find('a', name)?.partial)).toEqual([
      'shrunk',
      'shrunk',
      'hidden',
    ]);
  });
});
