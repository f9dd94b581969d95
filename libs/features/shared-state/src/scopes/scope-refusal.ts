import type { WatchQuestion } from '../history';
import { operationEntry, type OperationWith } from '../operations/table';
import type { StateOperation, Txn } from '../requests';
import { fail, type Failure } from '../results';
import type { Scope } from './scope';

/** Returns the keys and locks that a transaction names. Both branches count. */
const namesIn = (txn: Txn): string[] => [
  ...(txn.if ?? []).map((comparison) => ('lock' in comparison ? comparison.lock : comparison.key)),
  ...[...(txn.then ?? []), ...(txn.else ?? [])].map(({ key }) => key),
];

function namesOf(request: OperationWith<{ restricted: 'names' }>): string[] {
  if (request.op === 'txn') return namesIn(request);
  return ['key' in request ? request.key : request.name];
}

/**
 * Returns a failure if a request names something outside the scope (Spec §17.7). The failure does not depend on the
 * named item, so it does not reveal whether that item exists.
 */
export function scopeRefusal(scope: Scope, request: StateOperation): Failure | undefined {
  const { client } = scope;
  if (client === undefined) return undefined;
  const outside = (name: string): Failure => fail('NOT_PERMITTED', 'outside_scope', { name, client });
  const { restricted } = operationEntry(request.op);
  if (restricted === undefined) return fail('NOT_PERMITTED', 'closed_to_restricted', { operation: request.op });
  switch (restricted) {
    case 'open':
    case 'filtered':
      return undefined;
    case 'names': {
      const hidden = namesOf(request as OperationWith<{ restricted: 'names' }>).find((name) => !scope.hasName(name));
      return hidden === undefined ? undefined : outside(hidden);
    }
    case 'prefix': {
      const { prefix } = request as OperationWith<{ restricted: 'prefix' }>;
      return scope.ranges(prefix).length > 0 ? undefined : outside(prefix);
    }
    case 'self':
      return (request as OperationWith<{ restricted: 'self' }>).client === client
        ? undefined
        : fail('NOT_PERMITTED', 'other_quota', { client });
  }
}

/** Returns a failure if a watch could never report a change within the scope. */
export function watchRefusal(scope: Scope, { of, prefix }: Pick<WatchQuestion, 'of' | 'prefix'>): Failure | undefined {
  if (of === 'tickets') return undefined;
  return scopeRefusal(scope, of === 'changes' || of === 'access' ? { op: 'list_changes' } : { op: 'list', prefix });
}
