import { TIMEOUT_MS } from '@concordat/api';
import {
  decodeEnvelopeRequests,
  isRejection,
  LayoutError,
  OUTCOME_NAMES,
  type OutcomeName,
  type Rejection,
  type Request,
  unlessError,
} from '@concordat/protocol';
import { type AcceptedProposal, type ExecutedEnvelope, type Proposal, type Submission } from '@concordat/gateway';
import { type Job } from '../load/call-queue';
import { type Calls, type EndCalls } from '../load/call-windows';
import { type Release } from '../load/cost-window';
import { orderingCost } from '../load/costs';
import { type LoadPort, type MembershipPort, type OrderingPort } from '../member/member-port';
import { codeRequestOf, type Content } from './code-requests';
import { leaving, noQuorum, poolFull, refusalOf, translated } from './refusals';
import { checkServed } from './served-calls';

/**
 * How long a caller keeps waiting after the request's deadline. A request is marked as expired only when a later batch
 * is ordered, which takes some time.
 */
export const WAIT_SLACK_MS = 2_000;

/** Throws an ApiError if this member is stopping, cannot reach a quorum, or has no room for another waiting caller. */
export function checkCapacity(member: OrderingPort, wait: boolean): void {
  if (member.isLeaving) throw leaving();
  checkServed(member);
  if (!member.reachesQuorum()) {
    const { committee } = member;
    throw noQuorum(committee.weightOf(member.swarm().connectivity.inReach), committee.quorumWeight);
  }
  if (wait && !member.proposals.hasRoomForWaiter)
    throw poolFull('too many callers are waiting at this member: retry later');
}

/** Returns the unverified requests of an envelope, or none if they are malformed. */
export function requestsIn(member: MembershipPort, envelope: Uint8Array): readonly Request[] {
  return unlessError(LayoutError, () => decodeEnvelopeRequests(envelope, member.epochs.limits.requestsMax)) ?? [];
}

/** Waits until the functions in the requests have room in a batch, and then for their share of the member's time. */
async function admitCode({ load }: LoadPort, job: Job, calls: Calls): Promise<EndCalls> {
  const endCalls = await load.code.windows.enter(job, calls);
  const end: EndCalls = (results) => {
    endCalls(results);
    load.code.leave(job);
  };
  try {
    const requests = calls.filter((call) => call !== undefined);
    if (!load.code.isEmpty) await load.beforeCode(requests, job);
    return end;
  } catch (error) {
    end();
    throw error;
  }
}

/**
 * Calls `submit` when the member has room for requests of this cost. They count until they are executed, even if their
 * caller does not wait for that. Throws an ApiError if they are not accepted.
 */
export async function submitted<Accepted extends { readonly submission: Submission; readonly requestIndex?: number }>(
  member: OrderingPort,
  { requests, cost, job = member.load.job }: { requests: readonly Content[]; cost: number; job?: Job | undefined },
  submit: () => Promise<Accepted | Rejection>,
): Promise<Accepted> {
  const { load, proposals } = member;
  const calls = requests.map(codeRequestOf);
  const runs = calls.filter((call) => call !== undefined);
  const endCalls = runs.length === 0 ? undefined : await admitCode(member, job, calls);
  let release: Release | undefined;
  try {
    release = await load.ordering.enter(job, cost + load.code.costs.of(runs));
    if (member.isLeaving) throw leaving();
    const accepted = await submit();
    if (isRejection(accepted)) throw refusalOf(accepted);
    const { submission, requestIndex = 0 } = accepted;
    proposals.onEnded(submission, (isExecuted) => {
      release?.(isExecuted);
      endCalls?.(member.shared.resultsOf(submission.envelope.id)?.slice(requestIndex, requestIndex + calls.length));
    });
    return accepted;
  } catch (thrown) {
    release?.(false);
    endCalls?.();
    throw translated(thrown);
  }
}

/**
 * Submits a request that the member signs. Throws an ApiError if it is not accepted. With a `job` of its own, which may
 * wait for long, the waiting time counts towards the request's timeout.
 */
export function proposed(
  member: OrderingPort,
  fields: Pick<Proposal, 'value' | 'category' | 'priority' | 'timeoutMs'> & Partial<Proposal>,
  job?: Job,
): Promise<AcceptedProposal> {
  const proposal = { proposer: '', metadata: new Uint8Array(0), ...fields };
  const endMs = member.monotonicMs() + fields.timeoutMs;
  return submitted(member, { requests: [proposal], cost: orderingCost([proposal]), job }, () => {
    if (job !== undefined) proposal.timeoutMs = Math.max(TIMEOUT_MS.min, Math.ceil(endMs - member.monotonicMs()));
    return member.gateway.propose(proposal);
  });
}

/**
 * Submits a request that the member has built, and waits for its execution. Throws an ApiError if it is not accepted.
 * `outcome` is undefined on timeout.
 */
export async function ordered(
  member: OrderingPort,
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
