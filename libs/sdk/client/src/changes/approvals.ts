import { DAY_MS, swarmId } from '@concordat/protocol';
import {
  type AppliedChange,
  type AtRevision,
  type ChangeApproval,
  type ChangeProgress,
  type Failure,
  isFailure,
  failureMessage,
  signApproval,
  type StateChange,
  type StateOperation,
  type SwarmIdentity,
} from '@concordat/shared-state';
import type { Channel, Outcome } from '../state/channel';
import type { CallLimits } from '../state/members';
import { checkedRequest, StateError } from '../state/state-error';
import type { Trust } from '../swarm/trust';

/** How long an approval counts by default. */
export const APPROVAL_LIFE_MS = 7 * DAY_MS;

const URGENT_EFFECTS: Partial<Record<StateOperation['op'], string>> = { halt: 'halted', pause_app: 'paused' };

/**
 * Returns when a new approval expires. Members compare that with log time, which a wrong date can leave far ahead of
 * the clock. Call this after an ordered request, from which the channel learns of that.
 */
export const approvalExpiry = ({ renewedDeadline = 0, members }: Channel, lifeMs: number): number =>
  Math.max((members.link.runtime ?? Date).now(), renewedDeadline) + lifeMs;

/**
 * The result of an approval. `last_applied` is set if a pending change repeats one that was applied before. `result` is the
 * result of a state request, or `effective_epoch` and `first_sequence` for a change of the member table. `warning` is set
 * if the swarm tolerates no further failure after the change, or if a forced change loses the quorum.
 */
export type ApprovalOutcome = AtRevision & { readonly warning?: string } & (
    | ({ readonly status: 'pending'; readonly last_applied: AppliedChange | null } & ChangeProgress)
    | { readonly status: 'applied'; readonly id: string; readonly result: object }
  );

export const identityOf = ({ primitives: { hash }, genesis }: Trust): SwarmIdentity => ({
  hash,
  swarmId: swarmId(hash, genesis),
});

/** Says which approvals a change has, and which are missing. */
export function pendingMessage(pending: Extract<ApprovalOutcome, { status: 'pending' }>): string {
  const { id, threshold, approvals, missing, last_applied: before } = pending;
  const namesOf = (role: string, signers: ChangeProgress['missing']): string[] =>
    signers.filter((signer) => signer.role === role).map(({ name }) => name);
  const parts = ['operator', 'member'].flatMap((role) => {
    const given = namesOf(role, approvals);
    const needed =
      role === 'operator' ? `${given.length} of ${threshold} operator approvals` : 'no quorum of members yet';
    return given.length === 0
      ? []
      : `${needed} (approved: ${given.join(', ')}; missing: ${namesOf(role, missing).join(', ')})`;
  });
  const repeated =
    before === null
      ? ''
      : `. The same change was already applied at ${new Date(before.time).toISOString()}: withdraw your approval unless you want to repeat the change`;
  return `change ${id} is pending, with ${parts.join(' and ')}${repeated}`;
}

/** Submits a signed approval. Rejects with a StateError if the approval is invalid or the change fails. */
export async function submitApproval(
  channel: Channel,
  approval: ChangeApproval,
  limits: CallLimits,
): Promise<ApprovalOutcome> {
  const outcome = (await channel.execute(
    checkedRequest({ ...approval, op: 'approve_change' }),
    limits,
  )) as Outcome<'approve_change'>;
  if (outcome.status === 'pending') return outcome;
  const { result } = outcome;
  if (isFailure(result)) throw new StateError(result.error, failureMessage(result), result);
  return { ...outcome, status: 'applied' };
}

/**
 * Approves a request that this operator may not make alone. Resolves with the request's result if this was the last missing
 * approval, and rejects with APPROVALS_PENDING otherwise.
 */
export async function approveRequest(
  channel: Channel,
  trust: Trust,
  { operation, refusal }: { readonly operation: StateOperation; readonly refusal: Failure & AtRevision },
  limits: CallLimits,
): Promise<AtRevision> {
  const change: StateChange = { kind: 'state', request: operation as StateChange['request'] };
  const draft = { change, revision: refusal.revision, expires_at: approvalExpiry(channel, APPROVAL_LIFE_MS) };
  const outcome = await submitApproval(channel, signApproval(identityOf(trust), draft, trust.signer), limits);
  if (outcome.status === 'applied') return { revision: outcome.revision, ...outcome.result };
  // An operator expects a halt or a pause to take effect at once, so explain why this one did not.
  const effect = URGENT_EFFECTS[operation.op];
  const reason = effect === undefined ? '' : `nothing is ${effect} yet, because ${failureMessage(refusal)}; `;
  throw new StateError('APPROVALS_PENDING', reason + pendingMessage(outcome), { progress: outcome });
}
