import { equalBytes, utf8Bytes } from '@concordat/protocol';
import { changes, type Keys, type Write } from './keys';
import { entryLength, later, valueOfEntry } from './layout';
import { BOUNDS } from './limits';
import type { Locks } from './locks';
import type { Caller } from './namespaces';
import type { Comparison, RELATIONS, Txn } from './requests';
import { fail, isFailure, type Failure, type Outcomes, type StepResult } from './results';
import type { Store } from './store';

/** The components that a transaction reads and writes. */
export interface TxnParts {
  readonly store: Store;
  readonly keys: Keys;
  readonly locks: Locks;
}

const RELATION_TESTS: Readonly<Record<(typeof RELATIONS)[number], (order: number) => boolean>> = {
  '=': (order) => order === 0,
  '!=': (order) => order !== 0,
  '<': (order) => order < 0,
  '>': (order) => order > 0,
};

function evaluate({ keys, locks }: TxnParts, comparison: Comparison): boolean {
  if ('lock' in comparison) return locks.isHeld(comparison.lock, comparison.fence);
  const { key, is = '=' } = comparison;
  const { stored, before } = keys.plan({ key });
  if ('value' in comparison) {
    if (stored === undefined) return false;
    const [found, operand] = [valueOfEntry(stored), utf8Bytes(comparison.value)];
    return RELATION_TESTS[is](equalBytes(found, operand) ? 0 : later(found, operand) === found ? 1 : -1);
  }
  if ('revision' in comparison) return RELATION_TESTS[is]((before?.revision ?? 0) - comparison.revision);
  if ('created' in comparison) return RELATION_TESTS[is]((before?.created ?? 0) - comparison.created);
  if ('version' in comparison) return RELATION_TESTS[is]((before?.version ?? 0) - comparison.version);
  return RELATION_TESTS[is]((before?.lease ?? 0) - comparison.lease);
}

interface Branch {
  readonly succeeded: boolean;
  readonly steps: readonly { readonly op: 'get' | 'put' | 'delete'; readonly plan: Write }[];
  readonly writes: readonly Write[];
}

/** Plans and checks the branch that the comparisons select. Changes nothing. */
export function checkTransaction(parts: TxnParts, caller: Caller, txn: Txn): Branch | Failure {
  const { keys } = parts;
  const succeeded = (txn.if ?? []).every((comparison) => evaluate(parts, comparison));
  const steps = ((succeeded ? txn.then : txn.else) ?? []).map((step) => ({
    op: step.op,
    plan: keys.plan(step, caller),
  }));
  const writes = steps.filter(({ op }) => op !== 'get').map(({ plan }) => plan);
  let read = 0;
  for (const { op, plan } of steps) {
    const written = writes.find(({ key }) => key === plan.key)?.value;
    if (op === 'get') read += Math.max(plan.stored === undefined ? 0 : entryLength(plan.stored), written?.length ?? 0);
  }
  if (read > BOUNDS.txnAnswerBytes)
    return fail('ANSWER_TOO_LARGE', 'transaction_reads_too_much', { max: BOUNDS.txnAnswerBytes });
  return keys.refusal(caller, writes) ?? { succeeded, steps, writes };
}

/**
 * Evaluates the comparisons and runs the `then` or the `else` branch atomically, at one revision. A `get` sees the
 * earlier writes of the branch.
 */
export function transact(parts: TxnParts, caller: Caller, txn: Txn): Outcomes['txn'] | Failure {
  const { store, keys } = parts;
  const branch = checkTransaction(parts, caller, txn);
  if (isFailure(branch)) return branch;
  const { succeeded, steps, writes } = branch;
  if (writes.some(changes)) store.revision++;
  const results = steps.map(({ op, plan }): StepResult => {
    if (op === 'get') return { entry: keys.get(plan.key) };
    keys.apply(plan);
    return op === 'put' ? {} : { deleted: Number(changes(plan)) };
  });
  return { succeeded, results };
}
