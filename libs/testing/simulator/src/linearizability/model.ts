import type { KeyAnswer, KeyCall, KeyCondition, KeyOperation, KeyStep, SeenEntry, StepAnswer } from './history';

/** A precondition on one key. */
export interface Demand {
  readonly key: string;
  readonly holds: (entry: SeenEntry | null) => boolean;
  /** The entry that a response returned, if the precondition requires exactly that entry. */
  readonly seen?: SeenEntry | null;
}

/**
 * The preconditions and writes of an operation, once it is known which branch ran. A written value never depends on a
 * value that was read, so only the last write of a key determines whether a precondition on that key is met.
 */
export interface Effect {
  readonly operation: KeyOperation;
  /** The preconditions. At least one from each inner list must be met. */
  readonly demands: readonly (readonly Demand[])[];
  /** The new value of each written key. Null means a delete. */
  readonly writes: ReadonlyMap<string, string | null>;
}

interface Branches {
  readonly conditions: readonly KeyCondition[];
  readonly then: readonly KeyStep[];
  readonly else: readonly KeyStep[];
}

/**
 * Converts any call to an equivalent transaction. For a compare-and-set, the `else` branch reads the key, because a
 * failed compare-and-set returns the current entry.
 */
function branchesOf(call: KeyCall): Branches {
  if (call.op === 'txn') return { conditions: call.if ?? [], then: call.then ?? [], else: call.else ?? [] };
  const { key, if_revision: revision } = call;
  return { conditions: revision === undefined ? [] : [{ key, revision }], then: [call], else: [{ op: 'get', key }] };
}

const meets = (condition: KeyCondition, entry: SeenEntry | null): boolean =>
  'value' in condition ? entry?.value === condition.value : (entry?.revision ?? 0) === condition.revision;

const isSame = (a: SeenEntry | null, b: SeenEntry | null): boolean =>
  a?.value === b?.value && a?.revision === b?.revision;

/** Returns a key's entry after a write at the given revision. */
export const entryAfter = (value: string | null, revision: number): SeenEntry | null =>
  value === null ? null : { value, revision };

/** Returns the preconditions for a branch: all conditions are true for `then`, and at least one is false for `else`. */
function demandsOfBranch(conditions: readonly KeyCondition[], succeeded: boolean): Demand[][] {
  const each = conditions.map((condition): Demand => ({
    key: condition.key,
    holds: (entry) => meets(condition, entry) === succeeded,
  }));
  return succeeded ? each.map((demand) => [demand]) : [each];
}

/**
 * Derives an operation's effect from its response. Returns undefined if the response contradicts itself or its call.
 */
export function effectOf(operation: KeyOperation, answer: KeyAnswer): Effect | undefined {
  const branches = branchesOf(operation.call);
  const isTransaction = operation.call.op === 'txn';
  const succeeded = isTransaction ? answer.succeeded : answer.error === undefined;
  const results: readonly StepAnswer[] | undefined = isTransaction ? answer.results : [answer];
  const steps = succeeded === true ? branches.then : branches.else;
  if (succeeded === undefined || results?.length !== steps.length) return undefined;
  const demands = demandsOfBranch(branches.conditions, succeeded);
  const writes = new Map<string, string | null>();
  for (const [index, step] of steps.entries()) {
    const { key } = step;
    const { entry: seen, deleted } = results[index] ?? {};
    const own = writes.get(key);
    if (step.op === 'put') writes.set(key, step.value);
    else if (step.op === 'delete') {
      if (deleted !== 0 && deleted !== 1) return undefined;
      demands.push([{ key, holds: (entry) => Number(entry !== null) === deleted }]);
      if (deleted === 1) writes.set(key, null);
    } else if (seen === undefined) return undefined;
    else if (own === undefined) demands.push([{ key, seen, holds: (entry) => isSame(entry, seen) }]);
    else if (!isSame(entryAfter(own, answer.revision), seen)) return undefined;
  }
  return { operation, demands, writes };
}

/** Returns the possible effects of an unanswered operation: one for each branch that writes. */
export function possibleEffectsOf(operation: KeyOperation): Effect[] {
  const branches = branchesOf(operation.call);
  return [true, false].flatMap((succeeded) => {
    const writes = new Map<string, string | null>();
    for (const step of succeeded ? branches.then : branches.else)
      if (step.op !== 'get') writes.set(step.key, step.op === 'put' ? step.value : null);
    return writes.size === 0 ? [] : { operation, demands: demandsOfBranch(branches.conditions, succeeded), writes };
  });
}
