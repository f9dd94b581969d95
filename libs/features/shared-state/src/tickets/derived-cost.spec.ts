import { portableHash } from '@concordat/protocol';
import { failureMessage } from '../failures/messages';
import { isFailure, type Failure } from '../results';
import { basisIn, Bench, idOf } from '../testing/bench';
import { type Answer, ASK, outcomeOf, TERMS, TicketBench } from '../testing/ticket-bench';
import { canonicalArguments } from './arguments';
import { TICKET_BOUNDS } from './bounds';
import { amountText } from './cost-terms';
import { derivedCost } from './derived-cost';
import type { Ask } from './requests';
import { splitArguments, type SplitRequest } from './split-arguments';
import type { CostTier, PolicyTerms } from './types';
import { costWarning } from './warnings';

const tier = (upTo: number, rule: CostTier['rule'] = 0): CostTier => ({ up_to: upTo, rule });
const COSTS = { cost_from: '/amount', tiers: [tier(10), tier(50, 1)] };
const paying = (amount: unknown): Partial<Ask> => ({ arguments: JSON.stringify({ amount }), cost_max: 1 });

let bench: TicketBench;
beforeEach(() => {
  bench = new TicketBench(COSTS);
});

describe('the amount at a JSON pointer', () => {
  const found = (pointer: string, text: string): number | string | undefined => {
    const result = derivedCost(text, pointer);
    return isFailure(result) ? result.reason : result.cost_max;
  };

  it.each([
    ['/input/cents', '{"cents":1,"input":{"a":{"cents":2},"cents":7},"z":{"cents":3}}'],
    ['/cents', '{"a":"\\",\\"cents\\":1\\\\","cents":7}'],
    ['/a~1b/c~0d', '{"a/b":{"c~d":7}}'],
    ['/~01', '{"/":1,"~1":7}'],
    ['/"/%20', '{"\\"":{" ":1,"%20":7}}'],
    ['/', '{"":7}'],
    ['/1/0', '[[1],[7,2]]'],
    ['/01', '{"01":7,"1":1}'],
    ['/__proto__', '{"__proto__":7}'],
  ])('is found at %s in %s', (pointer, text) => expect(found(pointer, text)).toBe(7));

  it.each(['/01', '/+1', '/-', '/', '/4', '/length', '/0/0', '/2/length', '/2/0', '/3/constructor/length'])(
    'is missing at %s',
    (pointer) => expect(found(pointer, '[1,2,"34",{}]')).toBe('amount_missing'),
  );

  it('must be a whole number within the bound', () => {
    for (const amount of [-1, 19.99, 1e-7, '7', null, true, [7], {}, TICKET_BOUNDS.cost + 1])
      expect([amount, found('/0', JSON.stringify([amount]))]).toEqual([amount, 'amount_invalid']);
    for (const amount of [0, TICKET_BOUNDS.cost]) expect(found('/0', `[${amount}]`)).toBe(amount);
  });

  it('is ambiguous beside a name that differs only in case', () => {
    for (const other of [{ K: 1 }, { '\u212a': 1 }, { k: { s: 1, S: 9 } }, { k: { s: 1, '\u017f': 9 } }])
      expect(found('/k/s', canonicalArguments({ k: { s: 1 }, ...other }))).toBe('amount_ambiguous');
  });
});

describe('a ticket whose cost comes from its arguments', () => {
  it('needs the votes of the tier that covers its amount, whatever cost is claimed', () => {
    const votes = [0, 10, 11, 50, 51].map((amount) => {
      const { id } = bench.ask({ key: `pay-${amount}`, ...paying(amount) }).ticket!;
      for (const name of ['ann', 'bob', 'cat']) bench.vote(id, name);
      expect(bench.get(id)).toMatchObject({ state: 'granted', cost_max: amount, cost_from: '/amount' });
      return bench.get(id).votes.length;
    });
    expect([votes, bench.budget?.reserved]).toEqual([[0, 0, 1, 1, 2], 122]);
    expect(outcomeOf(bench.ask(paying(129)))).toBe('OVER_BUDGET');
  });

  it('is not created for a private, missing or invalid amount', () => {
    expect(bench.run('agent', { op: 'ask', kind: 'pay', key: ASK.key, digest: '0'.repeat(64) }).reason).toBe(
      'amount_private',
    );
    expect(bench.ask(paying(undefined)).reason).toBe('amount_missing');
    expect(bench.ask(paying('5')).reason).toBe('amount_invalid');
    expect(outcomeOf(bench.ask(paying(5)))).toBe('granted');
  });

  it('is returned to a retry with another claimed cost, and keeps its terms after a policy change', () => {
    const { ticket } = bench.ask(paying(11));
    for (const terms of [COSTS, { cost_from: '/other' }, {}]) {
      bench.policy(terms);
      expect(bench.ask({ ...paying(11), cost_max: 999 })).toMatchObject({ repeated: true, ticket });
      expect(outcomeOf(bench.ask(paying(12)))).toBe('KEY_REUSED');
    }
    expect(outcomeOf(bench.vote(ticket!.id, 'ann'))).toBe('granted');
  });

  it('does not replace a ticket from before the policy had tiers', () => {
    bench.policy();
    const { ticket } = bench.ask(paying(90));
    bench.policy(COSTS);
    expect(bench.ask({ cost_max: 0 })).toMatchObject({ repeated: true, ticket });
    expect(outcomeOf(bench.vote(ticket!.id, 'ann'))).toBe('asked');
  });

  it('needs enough other approvers only for its own tier', () => {
    bench.policy({ ...COSTS, rule: 3 });
    expect(bench.ask(paying(51), 'ann').reason).toBe('too_few_approvers');
    expect(outcomeOf(bench.ask(paying(50), 'ann'))).toBe('asked');
  });

  it.each([
    ['done', 90],
    ['failed', 90],
    ['no_effect', 0],
  ] as const)('starts at no higher cost, and ignores the cost in its outcome (%s)', (outcome, cost) => {
    const id = bench.ticketIn('granted');
    expect([91, 1].map((each) => outcomeOf(bench.start(id, { cost: each })))).toEqual(['ARGUMENTS_DIFFER', 'started']);
    for (const reported of [1, 100, cost])
      expect(outcomeOf(bench.finish(id, outcome, { cost: reported }))).toBe(outcome);
    expect([bench.get(id).cost, bench.budget]).toMatchObject([cost, { spent: cost, reserved: 0 }]);
  });

  it('is charged in full when an operator settles it in a successor', () => {
    const id = bench.ticketIn('asked');
    bench.succeed();
    bench.time += 20_000;
    expect(bench.finish(id, 'done', { cost: 0 }, 'operator').ticket?.cost).toBe(90);
    expect(bench.budget).toMatchObject({ spent: 90, reserved: 0 });
  });

  it('has no warning of an undeclared cost at the amount 0', () => {
    expect(costWarning(bench.ask(paying(0)).ticket!)).toBeUndefined();
  });
});

describe('the cost in uploaded arguments', () => {
  const split = (amount: number, bytes = 20_000): SplitRequest =>
    splitArguments(
      portableHash,
      { op: 'ask', kind: 'pay', key: 'a', cost_max: 999 },
      canonicalArguments({ a: 'x'.repeat(bytes), amount }),
    );
  function request({ ask, uploads }: SplitRequest): Answer {
    for (const upload of uploads) bench.run('agent', upload);
    return bench.run('agent', ask);
  }

  it('decides the budget and the rule, and a retry needs no upload', () => {
    expect(outcomeOf(bench.run('agent', split(10).ask))).toBe('PARTS_MISSING');
    expect([-1, 251, 10].map((amount) => outcomeOf(request(split(amount))))).toEqual([
      'INVALID_FIELD',
      'OVER_BUDGET',
      'granted',
    ]);
    expect(bench.run('agent', split(10).ask)).toMatchObject({
      repeated: true,
      ticket: { cost_max: 10, arguments_bytes: 20_020 },
    });
  });

  it('is not taken from parts that differ from the digest', () => {
    const { ask, uploads } = split(1);
    expect(request({ uploads, ask: { ...ask, digest: split(200).ask.digest! } }).reason).toBe('upload_differs');
  });

  it('counts toward the work limit although the request is refused', () => {
    const single = new Bench();
    const { ask, uploads } = split(-1, 1_000_000);
    single.ask('operator', { op: 'set_policy', ...TERMS, ...COSTS, budget: null });
    for (const upload of uploads) single.ask('agent', upload);
    expect(single.batch('agent', [ask, ask])).toMatchObject([{ reason: 'amount_invalid' }, { error: 'ENVELOPE_FULL' }]);
    expect(single.ask('agent', ask)).toMatchObject({ reason: 'amount_invalid' });
  });
});

describe("a policy's cost terms", () => {
  const tiers = (length: number): CostTier[] => Array.from({ length }, (_, at) => tier(at));

  it.each<[string, Partial<PolicyTerms>]>([
    ['tiers: require cost_from', { tiers: tiers(1) }],
    ['tiers[1].up_to: must be higher', { ...COSTS, tiers: [tier(5), tier(5, 1)] }],
    ['tiers[0].up_to: must be', { ...COSTS, tiers: [tier(-1)] }],
    ['tiers[0].rule: must not exceed', { ...COSTS, approvers: [{ id: idOf('ann') }], rule: 1, tiers: [tier(5, 2)] }],
    ['has no approvers', { ...COSTS, approvers: [], rule: 0, tiers: [tier(5, 'unanimous')] }],
    ['at most 8', { ...COSTS, tiers: tiers(9) }],
    ['at most 128', { cost_from: '/'.repeat(129) }],
    ...['', 'cents', '/a~', '/~2', '/a\n'].map((text): [string, object] => ['a JSON pointer', { cost_from: text }]),
    ['unit.name', { unit: { name: '000 EUR', decimals: 2 } }],
    ['unit.decimals', { unit: { name: 'EUR', decimals: 16 } }],
  ])('are rejected with "%s"', (message, terms) => {
    const result = bench.policy(terms);
    expect(result.error).toBe('INVALID_FIELD');
    expect(failureMessage(result as Failure)).toContain(message);
  });

  it('are accepted at their limits, and absent when unset', () => {
    const largest = { cost_from: '/'.repeat(128), tiers: tiers(8), unit: { name: 'x'.repeat(16), decimals: 15 } };
    expect(bench.policy(largest)).toMatchObject({ policy: largest });
    bench.policy({ tiers: [] });
    expect(Object.keys(bench.state.tickets.policies.get('payments')!).filter((field) => field in largest)).toEqual([]);
  });

  it('are unknown in protocol 3', () => {
    expect(new TicketBench({}, basisIn(3)).policy(COSTS).message).toBe('cost_from: is not known');
  });

  it.each([
    [1999, 2, '19.99 EUR'],
    [5, 2, '0.05 EUR'],
    [-5, 2, '-0.05 EUR'],
    [0, 0, '0 EUR'],
    [10 ** 15 - 1, 15, '0.999999999999999 EUR'],
  ])('show %d with %d decimals as %s', (cost, decimals, text) => {
    expect(amountText(cost, { name: 'EUR', decimals })).toBe(text);
  });
});
