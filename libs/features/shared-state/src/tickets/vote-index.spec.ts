import { basisIn, idOf } from '../testing/bench';
import { RetentionBench } from '../testing/retention-bench';
import type { ListTickets, TicketOutcomes } from './requests';

type Page = TicketOutcomes['list_tickets'];

let bench: RetentionBench;
beforeEach(() => (bench = new RetentionBench({ rule: 2 })));

const list = (voter: string, fields: Partial<ListTickets> = {}, reader = 'agent'): Page =>
  bench.run(reader, { op: 'list_tickets', voter: idOf(voter), ...fields }) as unknown as Page;
const idsIn = ({ tickets }: Page): number[] => tickets.map(({ id }) => id);

describe('the tickets of a voter', () => {
  it('are listed newest first and in pages, whether they are open or have ended', () => {
    const states = ['granted', 'unsure', 'done', 'started', 'granted', 'refused', 'granted'] as const;
    const ids = states.map((state) => bench.ticketIn(state)).reverse();
    bench.ticketIn('asked');
    bench.ticketIn('revoked');
    const first = list('ann', { limit: 3 });
    const rest = list('ann', { before: first.next! });
    expect([idsIn(first), idsIn(rest), rest.next]).toEqual([ids.slice(0, 3), ids.slice(3), null]);
    expect(idsIn(list('ann', { state: 'open' }))).toHaveLength(5);
    expect(idsIn(list('cat'))).toEqual([]);
  });

  it('are found by the approver and by the key that voted', () => {
    bench.policy({ rule: 1, approvers: [{ id: idOf('ann'), keys: [idOf('bob')] }] });
    const id = bench.ticketIn('asked');
    bench.vote(id, 'bob');
    expect([idsIn(list('ann')), idsIn(list('bob'))]).toEqual([[id], [id]]);
    bench.revoke(id);
    expect([idsIn(list('ann')), idsIn(list('bob'))]).toEqual([[id], [id]]);
  });

  it('are hidden from a restricted client outside the policy', () => {
    bench.ticketIn('done');
    bench.admit('n0', 'other', { role: 'restricted' });
    expect(idsIn(list('ann', {}, 'other'))).toEqual([]);
  });

  it('leave the index with their deletion', () => {
    bench.admit('n0', 'agent');
    bench.ticketIn('refused');
    bench.pass(30);
    expect([idsIn(list('ann')), bench.heldBy('agent')?.bytes]).toEqual([[], 0]);
  });

  it('include those of protocol 4 after the upgrade, and those of a predecessor', () => {
    bench = new RetentionBench({ rule: 2 }, basisIn(4));
    const ids = [bench.ticketIn('done'), bench.ticketIn('granted')].reverse();
    expect(list('ann')).toHaveProperty('error');
    bench.upgrade();
    bench.pass(1);
    expect(idsIn(list('ann'))).toEqual(ids);
    bench.succeed();
    expect(idsIn(list('ann'))).toEqual(ids);
  });

  it('shrink early only after the tickets without votes', () => {
    bench.admit('n0', 'agent', { quota: { bytes: 12_000 } });
    const id = bench.ticketIn('done', { key: 'approved' });
    bench.policy({ shrink_early: true });
    for (let count = 0; count < 20; count++) bench.pay(`small-${count}`);
    expect([bench.stored('small-0'), idsIn(list('ann'))]).toEqual(['shrunk', [id]]);
    bench.policy({ shrink_early: true, rule: 2 });
    for (let count = 0; count < 10; count++) bench.ticketIn('done');
    expect(bench.stored('approved')).toBe('shrunk');
  });
});
