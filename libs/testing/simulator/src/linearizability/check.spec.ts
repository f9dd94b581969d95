import { Random } from '../random';
import { findAnomaly, type Anomaly } from './check';
import type { KeyAnswer, KeyCall, KeyOperation, KeyStep, SeenEntry, StepAnswer } from './history';
import { RandomCalls } from './random-calls';

type Answer = KeyOperation['answer'];
/**
 * One line of a test history: a call, its result, and its start and end times. By default, the times are derived from
 * the line's index, so that calls do not overlap.
 */
type Line = readonly [call: KeyCall, answer: Answer, startMs?: number, endMs?: number];

const get = (key: string): KeyStep => ({ op: 'get', key });
const put = (key: string, value: string): KeyStep => ({ op: 'put', key, value });
const remove = (key: string): KeyStep => ({ op: 'delete', key });
const set = (key: string, value: string, revision: number): KeyCall => ({ ...put(key, value), if_revision: revision });
const all = (...then: KeyStep[]): KeyCall => ({ op: 'txn', then });
const at = (revision: number, more: Partial<KeyAnswer> = {}): KeyAnswer => ({ revision, ...more });
const has = (value: string, revision: number): StepAnswer => ({ entry: { value, revision } });
const ABSENT: StepAnswer = { entry: null };
const ran = (revision: number, ...results: StepAnswer[]): KeyAnswer => ({ revision, succeeded: true, results });
const lost = (revision: number, seen: StepAnswer): KeyAnswer => ({ revision, error: 'CONFLICT', ...seen });
const ifValue = (key: string, value: string, then: KeyStep[], otherwise: KeyStep[] = []): KeyCall => ({
  op: 'txn',
  if: [{ key, value }],
  then,
  else: otherwise,
});

const historyOf = (lines: readonly Line[]): KeyOperation[] =>
  lines.map(([call, answer, startMs, endMs], line) => ({
    call,
    answer,
    startMs: startMs ?? 10 * line,
    endMs: endMs ?? 10 * line + 5,
  }));

const A1: Line = [put('a', 'x'), at(1)];

// prettier-ignore
const BAD: readonly (readonly [name: string, kind: Anomaly['kind'], ...lines: Line[]])[] = [
  ['a stale read', 'real-time', A1, [put('a', 'y'), at(2)], [get('a'), at(1, has('x', 1))]],
  ['a stale read under a fresh revision', 'state', A1, [put('a', 'y'), at(2)], [get('a'), at(2, has('x', 1))]],
  ["non-monotonic reads", 'real-time', [put('a', 'x'), at(1), 0, 99], [get('a'), at(1, has('x', 1))], [get('a'), at(0, ABSENT)]],
  ['a lost write', 'state', A1, [get('a'), at(1, ABSENT)]],
  ['a lost update', 'state', A1, [put('a', 'y'), at(2)], [set('a', 'z', 1), at(3)]],
  ['two winners of one compare-and-set', 'state', A1, [set('a', 'y', 1), at(2), 10, 30], [set('a', 'z', 1), at(3), 10, 30]],
  ["two successful writes at one revision", 'revision', [set('a', 'y', 0), at(1), 0, 9], [set('a', 'z', 0), at(1), 0, 9]],
  ["a compare-and-set that fails without a conflict", 'state', A1, [set('a', 'y', 1), lost(1, has('x', 1))]],
  ["a partly applied transaction", 'state', [all(put('a', 'x'), put('b', 'y')), ran(1, {}, {})], [all(get('a'), get('b')), ran(1, has('x', 1), ABSENT)]],
  ["a partly applied transaction that got no response", 'state', [all(put('a', 'x'), put('b', 'y')), 'unknown'], [get('a'), at(1, has('x', 1))], [get('b'), at(1, ABSENT)]],
  ['a transaction at two revisions', 'state', [all(put('a', 'x'), put('b', 'y')), 'unknown'], [all(get('a'), get('b')), ran(2, has('x', 1), has('y', 2))]],
  ['a transaction that misses its own write', 'answer', [all(put('a', 'x'), get('a')), ran(1, {}, ABSENT)]],
  ['a transaction in the wrong branch', 'state', A1, [ifValue('a', 'x', []), at(1, { succeeded: false, results: [] })]],
  ['a read from the future', 'real-time', [get('a'), at(1, has('x', 1))], A1],
  ['a read of an unanswered write from the future', 'state', [get('a'), at(1, has('x', 1))], [put('a', 'x'), 'unknown']],
  ["a value that was never written", 'state', A1, [get('a'), at(2, has('y', 2))]],
  ["a refused write that becomes visible", 'state', [put('a', 'x'), 'refused'], [get('a'), at(1, has('x', 1))]],
  ["a failed compare-and-set that becomes visible", 'state', A1, [set('a', 'y', 0), lost(1, has('x', 1))], [get('a'), at(2, has('y', 2))]],
  ["an unanswered compare-and-set that takes effect despite a conflict", 'state', A1, [set('a', 'y', 0), 'unknown'], [get('a'), at(2, has('y', 2))]],
  ['an unanswered write that happens twice', 'state', [put('a', 'x'), 'unknown'], [get('a'), at(1, has('x', 1))], [get('a'), at(2, has('x', 2))]],
  ["an unanswered write that is visible and then disappears", 'state', [put('a', 'x'), 'unknown'], [get('a'), at(1, has('x', 1))], [get('a'), at(2, ABSENT)]],
  ['an unanswered delete without a revision', 'state', A1, [remove('a'), 'unknown'], [get('a'), at(1, ABSENT)]],
  ['both branches of an unanswered transaction', 'state', [ifValue('a', 'x', [put('b', 'y')], [put('a', 'x')]), 'unknown'], [all(get('a'), get('b')), ran(2, has('x', 1), has('y', 2))]],
  ["a deleted key that reappears", 'state', A1, [remove('a'), at(2, { deleted: 1 })], [get('a'), at(2, has('x', 1))]],
  ["a delete that misses an existing key", 'state', A1, [remove('a'), at(1, { deleted: 0 })]],
  ["a write that does not increase the revision", 'answer', [put('a', 'x'), at(0)]],
  ["a get response without an entry field", 'answer', [get('a'), at(0)]],
];

// prettier-ignore
const GOOD: readonly (readonly [name: string, ...lines: Line[]])[] = [
  ["an empty history"],
  ['an old value while the write is under way', [put('a', 'x'), at(1), 0, 99], [get('a'), at(0, ABSENT)], [get('a'), at(1, has('x', 1))]],
  ["two concurrent compare-and-sets of which one succeeds", A1, [set('a', 'y', 1), lost(2, has('z', 2)), 10, 30], [set('a', 'z', 1), at(2), 20, 40]],
  ["revision gaps caused by other clients", [put('a', 'x'), at(5)], [get('a'), at(9, has('x', 5))]],
  ['an unanswered write that never happens', A1, [put('a', 'y'), 'unknown'], [get('a'), at(7, has('x', 1))]],
  ["an unanswered write that takes effect after its client gave up", [put('a', 'y'), 'unknown'], A1, [get('a'), at(1, has('x', 1))], [get('a'), at(3, has('y', 2))]],
  ["an unanswered write that only a later delete observes", [put('a', 'x'), 'unknown'], [remove('a'), at(2, { deleted: 1 })]],
  ["an unanswered write that only another unanswered write observes", [put('a', 'x'), 'unknown'], [set('a', 'y', 2), 'unknown'], [get('a'), at(5, has('y', 4))]],
  ["the else branch of an unanswered transaction", [ifValue('a', 'x', [], [put('b', 'y')]), 'unknown'], [get('b'), at(1, has('y', 1))]],
  ["two unanswered deletes that are valid in only one order", A1, [remove('a'), 'unknown'], [{ ...remove('a'), if_revision: 1 }, 'unknown'], [get('a'), at(2, ABSENT)], [put('a', 'y'), at(3)], [get('a'), at(4, ABSENT)]],
];

/** A sequential model of the key-value store. */
class Keys {
  revision = 0;
  private readonly entries = new Map<string, SeenEntry>();

  execute(call: KeyCall): KeyAnswer {
    const { entries } = this;
    if (call.op !== 'txn') {
      const entry = entries.get(call.key) ?? null;
      if (call.if_revision !== undefined && call.if_revision !== (entry?.revision ?? 0))
        return lost(this.revision, { entry });
      const [result] = this.run([call]);
      return at(this.revision, result);
    }
    const succeeded = (call.if ?? []).every((condition) => {
      const entry = entries.get(condition.key);
      return 'value' in condition ? condition.value === entry?.value : condition.revision === (entry?.revision ?? 0);
    });
    const results = this.run((succeeded ? call.then : call.else) ?? []);
    return { revision: this.revision, succeeded, results };
  }

  private run(steps: readonly KeyStep[]): StepAnswer[] {
    const { entries } = this;
    if (steps.some(({ op, key }) => op === 'put' || (op === 'delete' && entries.has(key)))) this.revision++;
    return steps.map((step) => {
      if (step.op === 'get') return { entry: entries.get(step.key) ?? null };
      if (step.op === 'delete') return { deleted: Number(entries.delete(step.key)) };
      entries.set(step.key, { value: step.value, revision: this.revision });
      return {};
    });
  }
}

/**
 * Returns a random history of overlapping calls. One call in ten gets no response. Half of the calls without a response
 * are never executed, and the other half are executed at an arbitrary later time.
 */
function drawnHistory(seed: number, length: number): KeyOperation[] {
  const random = new Random(seed);
  const [keys, calls] = [new Keys(), new RandomCalls(random, 'c', ['a', 'b', 'c'])];
  const late: KeyCall[] = [];
  return Array.from({ length }, (_, line): KeyOperation => {
    if (random.chance(0.2)) keys.revision++;
    for (const call of late.splice(0, Number(random.chance(0.2)))) keys.execute(call);
    const timed = { call: calls.next(), startMs: line - random.below(5), endMs: line + random.below(5) };
    const operation = { ...timed, answer: random.chance(0.1) ? ('unknown' as const) : keys.execute(timed.call) };
    if (operation.answer === 'unknown' && random.chance(0.5)) late.push(timed.call);
    calls.learn(operation);
    return operation;
  });
}

describe('the linearizability checker', () => {
  it.each(BAD.map(([name, kind, ...lines]) => ({ name, kind, lines })))('rejects $name', ({ kind, lines }) => {
    expect(findAnomaly(historyOf(lines))?.kind).toBe(kind);
  });

  it.each(GOOD.map(([name, ...lines]) => ({ name, lines })))('accepts $name', ({ lines }) => {
    expect(findAnomaly(historyOf(lines))).toBeUndefined();
  });

  it('finds the one missing write among many unused revisions and other unanswered writes', () => {
    const history = historyOf([
      A1,
      [set('a', 'y', 1), 'unknown'],
      [ifValue('a', 'x', [put('a', 'z'), put('b', 'z')]), 'unknown'],
      [ifValue('a', 'x', [put('a', 'w')]), 'unknown'],
      [{ ...remove('a'), if_revision: 1 }, 'unknown'],
      [{ ...remove('a'), if_revision: 1 }, 'unknown'],
      [set('a', 'v', 1), lost(200, ABSENT)],
    ]);
    expect(findAnomaly(history)).toBeUndefined();
  });

  it('names the offending response when a history is not linearizable', () => {
    expect(findAnomaly(historyOf([A1, [get('a'), at(1, ABSENT)]]))?.text).toBe(
      'no order explains this answer\n  {"op":"get","key":"a"} from 10.0 to 15.0 ms -> {"revision":1,"entry":null}',
    );
  });

  it('accepts long linearizable histories in which many operations have an unknown outcome', () => {
    for (let seed = 1; seed <= 20; seed++)
      expect({ seed, anomaly: findAnomaly(drawnHistory(seed, 500)) }).toEqual({ seed, anomaly: undefined });
  });

  it('rejects a long random history with one stale read', () => {
    for (let seed = 1; seed <= 10; seed++) {
      const history = drawnHistory(seed, 100);
      const stale = historyOf([
        [put('a', 'old'), at(1001), 200, 201],
        [put('a', 'new'), at(1002), 202, 203],
        [get('a'), at(1005, has('old', 1001)), 204, 205],
      ]);
      expect(findAnomaly([...history, ...stale])?.text).toContain('"value":"old"');
    }
  });
});
