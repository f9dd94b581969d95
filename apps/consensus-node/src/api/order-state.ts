import { ApiError, TIMEOUT_MS } from '@concordat/api';
import { STATE_REQUEST_BYTES_MAX } from '@concordat/protocol';
import {
  type AtRevision,
  encodeStateRequest,
  isFailure,
  type NameWith,
  operationEntry,
  operationNames,
  type Outcomes,
  type STATE_OPERATIONS,
  type StateOperationName,
  type StateRequest,
} from '@concordat/shared-state';
import { type OrderingPort } from '../member/member-port';
import { checkCapacity, proposed, WAIT_SLACK_MS } from './proposed';
import { checkedRequest, failed, notExecuted } from './state-refusals';

/** The time that must remain for an attempt. If the timeout cut it short, the outcome would be unknown. */
const ATTEMPT_MS = 2_000;

/** The fields of a shared-state request, and its timeout. */
export type OrderedFields = Readonly<Record<string, unknown>> & { readonly timeout_ms?: number };

/** Signs a shared-state request with the member's key, orders it, and returns its result. Rejects with an ApiError. */
export async function orderState<Op extends StateOperationName>(
  member: OrderingPort,
  op: Op,
  { timeout_ms: timeoutMs = TIMEOUT_MS.default, ...fields }: OrderedFields,
): Promise<AtRevision & Outcomes[Op]> {
  const value = encodeStateRequest(checkedRequest({ ...fields, op }) as StateRequest);
  if (value.length > STATE_REQUEST_BYTES_MAX)
    throw new ApiError(
      413,
      'PAYLOAD_TOO_LARGE',
      `the request is ${value.length} bytes as JSON, but at most ${STATE_REQUEST_BYTES_MAX} are allowed`,
    );
  const endMs = member.monotonicMs() + timeoutMs;
  const attemptMs = Math.min(ATTEMPT_MS, timeoutMs / 2);
  // A caller without a key cannot fail over, so its call waits here for as long as a burst takes.
  const job =
    op === 'call_app' ? { ...member.load.job, refuseAtMs: performance.now() + timeoutMs - attemptMs } : undefined;
  for (let leftMs = timeoutMs; ;) {
    checkCapacity(member, true);
    const priority = op === 'renew' ? 'high' : 'normal';
    const proposal = { value, category: 'state', priority, timeoutMs: Math.max(TIMEOUT_MS.min, leftMs) } as const;
    const { proposalId, submission, requestIndex } = await proposed(member, proposal, job);
    await member.proposals.executionOf(submission, endMs + WAIT_SLACK_MS);
    leftMs = Math.ceil(endMs - member.monotonicMs());
    const result = member.shared.resultsOf(submission.envelope.id)?.[requestIndex];
    if (result === undefined || result === null) throw notExecuted(proposalId, fields['idempotency_key'] !== undefined);
    if (!isFailure(result)) return result as AtRevision & Outcomes[Op];
    // Retry on ENVELOPE_FULL. The requests of one envelope may read only a limited amount of data. The gateway packs
    // requests of unrelated callers into one envelope, so other callers may have used up that limit.
    if (result.error !== 'ENVELOPE_FULL' || leftMs < attemptMs) throw failed(result);
  }
}

type OrderingHandlers = {
  [Op in NameWith<{ route: string }> as (typeof STATE_OPERATIONS)[Op]['route']]: (
    fields: OrderedFields,
  ) => Promise<AtRevision & Outcomes[Op]>;
};

/** Returns the default handler of each route in the table of state operations, which only orders the request. */
export const orderingHandlers = (member: OrderingPort): OrderingHandlers =>
  Object.fromEntries(
    operationNames(({ route }) => route !== undefined).map((op) => [
      operationEntry(op).route,
      (fields: OrderedFields) => orderState(member, op, fields),
    ]),
  ) as OrderingHandlers;
