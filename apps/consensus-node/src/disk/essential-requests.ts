import { parseBallotRequest } from '@concordat/modules';
import { type Envelope, isRefusal, MEMBER_CATEGORIES, parseSystemRequest, type Request } from '@concordat/protocol';
import {
  type Callers,
  isFailure,
  operationEntry,
  readStateRequest,
  type StateRequest,
  type Txn,
} from '@concordat/shared-state';

function isEssentialOperation(request: StateRequest): boolean {
  const { onFullDisk } = operationEntry(request.op);
  if (onFullDisk !== 'accept_without_puts') return onFullDisk !== 'refuse';
  const txn = request as Txn;
  return [...(txn.then ?? []), ...(txn.else ?? [])].every(({ op }) => op !== 'put');
}

/**
 * Returns whether a member accepts a request although its disk is nearly full. `envelope` is absent if the member
 * itself will sign the request.
 */
export function isEssential(
  { category, value }: Pick<Request, 'category' | 'value'>,
  envelope: Envelope | undefined,
  callers: Pick<Callers, 'of' | 'proposalCallerOf' | 'signers'>,
): boolean {
  const isOfOperator = (as?: StateRequest['as']): boolean => {
    const caller = envelope && callers.of(envelope, as);
    return caller !== undefined && !isFailure(caller) && caller.isOperator;
  };
  if (isOfOperator()) return true;
  if (category === 'state') {
    const request = readStateRequest(value);
    return !isFailure(request) && (isEssentialOperation(request) || isOfOperator(request.as));
  }
  if (envelope?.signer.kind === 'client' && callers.signers.operatorIds.has(callers.proposalCallerOf(envelope) ?? ''))
    return true;
  if (category === 'ballot') {
    const request = parseBallotRequest(value);
    return !isRefusal(request) && request.kind !== 'open';
  }
  if (category === 'system') return !isRefusal(parseSystemRequest(value));
  return envelope === undefined && MEMBER_CATEGORIES.some((each) => each === category);
}
