import { idOf } from '../testing/bench';
import { outcomeOf, TERMS, TicketBench } from '../testing/ticket-bench';
import { POLICY_DEFAULTS, TICKET_BOUNDS } from './bounds';
import type { TicketOutcomes } from './requests';
import type { PolicyTerms } from './types';

const approvers = (...names: string[]) => names.map((name) => ({ id: idOf(name) }));
let bench: TicketBench;
beforeEach(() => void (bench = new TicketBench()));
afterEach(() => jest.restoreAllMocks());

describe('an approval policy', () => {
  it('can be set only by operators', () => {
    const errors = ['agent', 'n0'].map((name) => bench.run(name, { op: 'set_policy', ...TERMS, rule: 0 }).error);
    expect(errors).toEqual(['NOT_PERMITTED', 'NOT_PERMITTED']);
  });

  it('is not replaced by a request that expects another version, unless the terms are equal', () => {
    const set = (rule: number, version: number) =>
      bench.run('operator', { op: 'set_policy', ...TERMS, rule, if_version: version }).error;
    expect([set(1, 0), set(1, 1), set(1, 1), set(3, 1), set(3, 3)]).toEqual([
      'CONFLICT',
      undefined,
      undefined,
      'CONFLICT',
      'CONFLICT',
    ]);
    expect(bench.state.tickets.policies.get(TERMS.name)).toMatchObject({ rule: 1, version: 2 });
  });

  it.each<[string, Partial<PolicyTerms>]>([
    ['receipt_ms', { receipt_ms: 5001 }],
    ['approvers', { approvers: [], rule: 'unanimous' }],
    ['approvers', { approvers: approvers('ann', 'ann') }],
    ['approvers[0].weight', { approvers: [{ id: idOf('ann'), weight: 0 }] }],
    ['rule', { rule: 4 }],
    ['rule', { rule: -1 }],
    [
      'caps',
      { approvers: [{ id: idOf('ann'), tags: { model: 'x' } }], rule: 1, caps: [{ tag: 'model', percent: 50 }] },
    ],
    ['budget', { budget: 'none' }],
    ['kinds[0]', { kinds: ['a/b'] }],
    ['executors[0]', { executors: [''] }],
  ])('is rejected if the field %s is invalid (case %#)', (field, terms) => {
    const { error, params } = bench.policy(terms);
    expect([error, params?.['field']]).toEqual(['INVALID_FIELD', field]);
  });

  it('uses defaults for omitted fields', () => {
    const least = { name: 'p', kinds: [], requesters: [], rule: 0, executors: [] };
    expect(bench.run('operator', { op: 'set_policy', ...least })).toMatchObject({
      policy: { ...POLICY_DEFAULTS, version: 1, budget: null, exclusive: false, halt_after: 0 },
    });
    expect(bench.run('operator', { op: 'set_policy', ...least, settle_ms: 500 })).toMatchObject({
      policy: { receipt_ms: 500 },
    });
  });

  it('is rejected if it covers a kind of action that another policy already covers', () => {
    expect(bench.policy({ name: 'lax', rule: 0 }).error).toBe('CONFLICT');
    bench.policy({ kinds: [] });
    expect(bench.ask().error).toBe('NO_POLICY');
    bench.policy({ name: 'lax', rule: 0 });
    expect(bench.ask().ticket).toMatchObject({ policy: 'lax', state: 'granted' });
  });

  it('keeps every version, and adds no version for an identical update', () => {
    for (const rule of [2, 3, 3, 1]) bench.policy({ rule });
    const found = [1, 2, 3, 4].map((version) => bench.run('agent', { op: 'get_policy', name: 'payments', version }));
    expect(found).toMatchObject([...[2, 3, 1].map((rule) => ({ policy: { rule } })), { error: 'NO_POLICY' }]);
  });

  it('cannot be created beyond the policy count or storage limit, but an existing one can be updated when storage is full', () => {
    jest.replaceProperty(TICKET_BOUNDS, 'policies', 1 as never);
    expect(bench.policy({ name: 'p', kinds: [] }).limit).toBe('policies');
    jest.restoreAllMocks();
    bench.run('operator', { op: 'set_limits', bytes: 0 });
    expect([bench.policy({ name: 'p', kinds: [] }).limit, bench.policy({ rule: 3 }).error]).toEqual([
      'bytes',
      undefined,
    ]);
  });

  it('appears in the paginated list of policies, which is sorted by name', () => {
    const parties = Array.from({ length: TICKET_BOUNDS.parties }, (_, at) => String(at).padStart(43, 'p'));
    for (const name of 'gfedcba') bench.policy({ name, kinds: [], requesters: parties, executors: parties });
    const pages = [{}, { after: 'f' }].map((fields) => {
      const page = bench.run('agent', { op: 'list_policies', ...fields }) as TicketOutcomes['list_policies'];
      return [page.policies.map(({ name }) => name).join(), page.more];
    });
    expect(pages).toEqual([
      ['a,b,c,d,e,f', true],
      ['g,payments', false],
    ]);
  });
});

describe('a ticket whose approval policy changes after the ticket was requested', () => {
  it('still needs the number of approvals that the old policy required', () => {
    const id = bench.ticketIn('asked');
    bench.policy({ rule: 1 });
    expect([bench.vote(id, 'ann'), bench.vote(id, 'bob')].map(outcomeOf)).toEqual(['asked', 'granted']);
  });

  it('accepts votes only from approvers that are in both policy versions', () => {
    const id = bench.ticketIn('asked');
    bench.policy({ approvers: approvers('bob', 'dan') });
    const outcomes = ['ann', 'dan', 'bob'].map((name) => outcomeOf(bench.vote(id, name)));
    expect(outcomes).toEqual(['NOT_PERMITTED', 'NOT_PERMITTED', 'asked']);
  });

  it('can be started only by clients that both the old and the new policy allow to run the action', () => {
    const id = bench.ticketIn('granted');
    bench.policy({ executors: [idOf('spare'), idOf('new')] });
    const outcomes = ['payer', 'new', 'spare'].map((name) => outcomeOf(bench.start(id, {}, name)));
    expect(outcomes).toEqual(['NOT_PERMITTED', 'NOT_PERMITTED', 'started']);
  });

  it('cannot start if the new policy omits its kind of action, but can finish if it has already started', () => {
    const [granted, started] = [bench.ticketIn('granted'), bench.ticketIn('started')];
    bench.policy({ kinds: [] });
    expect([bench.start(granted), bench.finish(started, 'done')].map(outcomeOf)).toEqual(['NOT_PERMITTED', 'done']);
  });
});
