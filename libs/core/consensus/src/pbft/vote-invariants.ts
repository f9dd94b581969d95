import { invariant, NULL_DIGEST, type DraftOf, type Sequence, type View } from '@concordat/protocol';
import type { Context } from '../member/context';
import type { Slot } from './slot';

/** The state of a member that the assertions read. */
type Position = Pick<Context, 'committee' | 'self' | 'stable' | 'windowTop'>;

/** Throws an InvariantError unless the slot justifies the vote (Spec §6.6). */
export function assertSlotVote(
  { committee, self, stable, windowTop }: Position,
  slot: Slot | undefined,
  { kind, view, sequence, digest }: DraftOf<'prePrepare' | 'prepare' | 'commit'>,
): void {
  const leader = committee.leaderOf(view);
  // A VIEW-CHANGE reports only the window, so the next view would not learn of a vote outside it.
  invariant(sequence > stable && sequence <= windowTop, 'a vote must be inside the window');
  // If all voters crash, their vote logs are the only copies of a batch that may be decided.
  invariant(digest === NULL_DIGEST || slot?.isLogged(digest) === true, 'a batch must be logged before a vote for it');
  if (kind === 'prePrepare') {
    invariant(self === leader, 'only the leader may send a PRE-PREPARE');
    return;
  }
  invariant(
    slot?.proposal?.view === view && slot.proposal.digest === digest,
    "a vote must be for the leader's proposal in its view",
  );
  if (kind === 'prepare') return;
  const signers = slot.prepared?.signatures.map(({ sender }) => sender) ?? [];
  invariant(
    slot.isPrepared(slot.proposal) && committee.isQuorum([leader, ...signers]),
    'a COMMIT must have a prepared certificate',
  );
}

/**
 * Throws an InvariantError if a VIEW-CHANGE omits a batch for which this member has sent a COMMIT. That COMMIT may have
 * completed a decision on another member, and the new view could then decide a different batch.
 */
export function assertCommitsReported(
  commits: ReadonlyMap<Sequence, { readonly view: View }>,
  { stable, prepared }: Pick<DraftOf<'viewChange'>, 'stable' | 'prepared'>,
): void {
  const reported = new Map(prepared.map(({ sequence, view }) => [sequence, view]));
  for (const [sequence, { view }] of commits)
    invariant(
      sequence <= (stable?.sequence ?? 0) || (reported.get(sequence) ?? -1) >= view,
      'a VIEW-CHANGE must report every COMMIT after its checkpoint',
    );
}
