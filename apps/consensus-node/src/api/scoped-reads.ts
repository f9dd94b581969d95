import { ApiError, type InputOf } from '@concordat/api';
import { invariant } from '@concordat/protocol';
import { type Call } from '@concordat/service';
import {
  type AtRevision,
  isFailure,
  type Outcomes,
  type ReadOperation,
  type Scope,
  scopeRefusal,
  type StateView,
  type WatchQuestion,
  watchRefusal,
} from '@concordat/shared-state';
import { type SharedStatePort } from '../member/member-port';
import { checkedRequest, failed } from './state-refusals';

// Applies the scope of a restricted client to the routes that read this member's state (Spec §17.7).

/** The id of the client for which a response is filtered, or undefined for a caller that may read everything. */
export type ReaderId = string | undefined;

export function readerOf({ caller }: Pick<Call, 'caller'>): ReaderId {
  if (caller?.role !== 'restricted') return undefined;
  invariant(caller.admitted !== undefined, 'a restricted caller has proven the key of an admitted client');
  return caller.admitted.id;
}

/** Returns a 403 error. `rule` continues the words "a restricted client". */
export const forbidden = (rule: string): ApiError => new ApiError(403, 'FORBIDDEN', `a restricted client ${rule}`);

/** Throws an ApiError unless the caller may ask a question whose field `reader` has the value `named`. */
export function checkNamedReader(named: ReaderId, caller: ReaderId): void {
  if (caller !== undefined && named !== caller) throw forbidden(`must set the field reader to its own id ${caller}`);
}

/** Throws an ApiError if an admitted client asks for a query whose `caller` would be another client. */
export function checkQueryCaller({ reads, reader }: InputOf<'read_state'>, { caller }: Pick<Call, 'caller'>): void {
  const own = caller?.admitted?.id;
  if (own === undefined || reader === undefined || reader === own) return;
  if (reads.some(({ op }) => op === 'query_app'))
    throw new ApiError(403, 'FORBIDDEN', `a client may run a query only as itself: set the field reader to ${own}`);
}

/** Validates a read, and returns the reader's scope. Throws an ApiError if the read names something outside it. */
export function checkedScope(view: StateView, reader: ReaderId, read: object): Scope {
  const scope = view.scopeOf(reader);
  const refusal = scopeRefusal(scope, checkedRequest(read) as ReadOperation);
  if (refusal !== undefined) throw failed({ revision: view.revision, ...refusal });
  return scope;
}

/** Throws an ApiError if a watch is wholly outside the scope of its reader. */
export function checkWatch(view: StateView, question: WatchQuestion): void {
  const refusal = watchRefusal(view.scopeOf(question.reader), question);
  if (refusal !== undefined) throw failed({ revision: view.revision, ...refusal });
}

/** Executes a read on this member's state, exactly as if the reader had ordered it. Throws an ApiError if it fails. */
export function readLocally<Op extends ReadOperation['op']>(
  member: SharedStatePort,
  reader: ReaderId,
  op: Op,
  fields: object = {},
): AtRevision & Outcomes[Op] {
  const result = member.shared.view.resultFor(reader, checkedRequest({ op, ...fields }) as ReadOperation, member.now());
  if (isFailure(result)) throw failed(result);
  return result as AtRevision & Outcomes[Op];
}
