import { TIMEOUT_MS } from '@concordat/api';
import {
  decodeEnvelopeRequests,
  isRejection,
  LayoutError,
  OUTCOME_NAMES,
  type OutcomeName,
  type Rejection,
  type Request,
} from '@concordat/protocol';
import { type AcceptedProposal, type ExecutedEnvelope, type Proposal, type Submission } from '@concordat/gateway';
import { isFailure, readStateRequest, type StateOperation } from '@concordat/shared-state';
import { orderingCost } from '../load/costs';
import { type MemberPort } from '../member/member-port';
import { leaving, noQuorum, poolFull, refusalOf, translated } from './refusals';

/**
 * How long a caller keeps waiting after the request's deadline. A request is marked as expired only when a later batch
 * is ordered, which takes some time.
 */
export const WAIT_SLACK_MS = 2_000;

/** Throws an ApiError if this member is stopping, cannot reach a quorum, or has no room for another waiting caller. */
export function checkCapacity(member: MemberPort, wait: boolean): void {
  if (member.isLeaving) throw leaving();
  if (!member.reachesQuorum()) {
    const { committee } = member;
    throw noQuorum(committee.weightOf(member.swarm().connectivity.inReach), committee.quorumWeight);
  }
  if (wait && !member.proposals.hasRoomForWaiter)
    throw poolFull('too many callers are waiting at this member: retry later');
}

/** Returns the unverified requests of an envelope, or none if they are malformed. */
export function requestsIn(member: MemberPort, envelope: Uint8Array): readonly Request[] {
  try {
    return decodeEnvelopeRequests(envelope, member.epochs.limits.requestsMax);
  } catch (error) {
    if (error instanceof LayoutError) return [];
    throw error;
  }
}

type Content = Pick<Request, 'category' | 'value'>;

/** Parses the requests that may be about applications. Canonical JSON has only one spelling for a field. */
const appRequestsIn = (requests: readonly Content[]): StateOperation[] =>
  requests.flatMap(({ category, value }) => {
    if (category !== 'state' || !Buffer.from(value.buffer, value.byteOffset, value.length).includes('"app":'))
      return [];
    const request = readStateRequest(value);
    return isFailure(request) ? [] : [request];
  });

/**
 * Calls `submit` when the member has room for requests of this cost. They count until they are executed, even if their
 * caller does not wait for that. Throws an ApiError if they are not accepted.
 */
export async function submitted<Accepted extends { readonly submission: Submission }>(
  member: MemberPort,
  requests: readonly Content[],
  cost: number,
  submit: () => Promise<Accepted | Rejection>,
): Promise<Accepted> {
  const { load, proposals } = member;
  const { job } = load;
  const appRequests = load.code.isEmpty && load.code.costs.isEmpty ? [] : appRequestsIn(requests);
  if (!load.code.isEmpty) await load.beforeCode(appRequests);
  const releaseCost = await load.ordering.enter(job, cost + load.code.costs.of(appRequests));
  const release = (isExecuted: boolean): void => {
    releaseCost(isExecuted);
    load.code.leave(job);
  };
  try {
    if (member.isLeaving) throw leaving();
    const accepted = await submit();
    if (isRejection(accepted)) throw refusalOf(accepted);
    proposals.onEnded(accepted.submission, release);
    return accepted;
  } catch (thrown) {
    release(false);
    throw translated(thrown);
  }
}

/** Submits a request that the member signs. Throws an ApiError if it is not accepted. */
export function proposed(
  member: MemberPort,
  fields: Pick<Proposal, 'value' | 'category' | 'priority' | 'timeoutMs'> & Partial<Proposal>,
): Promise<AcceptedProposal> {
  const proposal = { proposer: '', metadata: new Uint8Array(0), ...fields };
  return submitted(member, [proposal], orderingCost([proposal]), () => member.gateway.propose(proposal));
}

/**
 * Submits a request that the member has built, and waits for its execution. Throws an ApiError if it is not accepted.
 * `outcome` is undefined on timeout.
 */
export async function ordered(
  member: MemberPort,
  category: Proposal['category'],
  value: Uint8Array,
  timeoutMs: number = TIMEOUT_MS.default,
): Promise<{ readonly proposalId: string; readonly outcome: OutcomeName | undefined }> {
  checkCapacity(member, true);
  const untilMs = member.monotonicMs() + timeoutMs + WAIT_SLACK_MS;
  const proposal = { value, category, priority: 'normal', timeoutMs } as const;
  const { proposalId, submission, requestIndex } = await proposed(member, proposal);
  const executed = await member.proposals.executionOf(submission, untilMs);
  return { proposalId, outcome: executed && outcomeIn(executed, requestIndex) };
}

/** Returns the outcome of one request in an executed envelope, or undefined if this member did not observe it. */
export const outcomeIn = ({ outcomes }: ExecutedEnvelope, requestIndex: number): OutcomeName | undefined =>
  OUTCOME_NAMES[outcomes[requestIndex] ?? -1];
