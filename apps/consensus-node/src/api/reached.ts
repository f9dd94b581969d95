import { setTimeout as pause } from 'node:timers/promises';
import { ApiError } from '@concordat/nats';
import { type MemberPort } from '../member/member-port';
import { orderState } from './order-state';
import { leaving } from './refusals';
import { futureRevision } from './state-refusals';

/** How long a request waits at least to learn whether the swarm has reached its revision or cursor. */
export const VERDICT_MS = 2_000;
/** A member that is a moment behind catches up within this time, and orders nothing. */
const REVISION_GRACE_MS = 50;
/** Heartbeats count from so long after the request: a batch that one member has executed reaches the others meanwhile. */
const CURSOR_GRACE_MS = 300;
const LOOK_MS = 50;

/** What judging a cursor needs of a member. */
type CursorWitness = Pick<
  MemberPort,
  'state' | 'swarm' | 'committee' | 'self' | 'monotonicMs' | 'isLeaving' | 'drainBacklog'
>;

/**
 * Waits until this member has a revision, and resolves with false if it still lags after `waitMs`. Rejects with FUTURE_REVISION if a read that
 * was ordered after the call finds a lower revision: no member can have had this one when the call began.
 */
export async function reachRevision(member: MemberPort, revision: number, waitMs: number): Promise<boolean> {
  const { shared } = member;
  const untilMs = member.monotonicMs() + waitMs;
  const isReached = (): boolean => shared.view.revision >= revision;
  if (await shared.until(isReached, Math.min(waitMs, REVISION_GRACE_MS))) return true;
  if (shared.hasStopped) throw leaving();
  const barrier: { revision?: number } = {};
  orderState(member, 'tick', { timeout_ms: Math.max(waitMs, VERDICT_MS) }).then(
    (answer) => {
      barrier.revision = answer.revision;
      shared.look();
    },
    // Without a quorum this member cannot tell.
    () => undefined,
  );
  const isFuture = (): boolean => (barrier.revision ?? Infinity) < revision;
  await shared.until(() => isReached() || isFuture() || member.isLeaving, untilMs - member.monotonicMs());
  if (isFuture()) throw futureRevision(revision, barrier.revision ?? 0);
  return isReached();
}

/** Undefined while the heartbeats since `sinceMs` leave it open. */
function isFutureCursor(member: CursorWitness, cursor: number, sinceMs: number): boolean | undefined {
  const { committee, self } = member;
  const { executed, peers, timer } = member.state();
  const further = peers.filter((peer) => peer.executed >= cursor).map((peer) => peer.member);
  if (executed >= cursor || committee.hasHonest(further)) return false;
  const below = peers.filter((peer) => peer.heardAt >= sinceMs && peer.executed < cursor).map((peer) => peer.member);
  if (!committee.isQuorum(committee.isVoter(self) ? [self, ...below] : below)) return undefined;
  // During a view change, one member alone may have executed batches that the others have only voted for.
  const mayBePending = timer !== undefined && cursor <= executed + committee.table.windowSize;
  return mayBePending || member.swarm().behind > 0 ? undefined : true;
}

/**
 * Rejects with FUTURE_CURSOR if a quorum reports that it has not executed that sequence. Resolves with true if the swarm has reached it, and with
 * false if this member cannot tell within VERDICT_MS. It orders nothing, since that would itself advance the sequence.
 */
export async function checkCursor(member: CursorWitness, cursor: number): Promise<boolean> {
  if (member.state().executed >= cursor) return true;
  const startMs = member.monotonicMs();
  // A member that was paused or has a slow link receives old heartbeats, so only those behind its backlog count.
  let sinceMs = Infinity;
  member.drainBacklog().then(
    () => (sinceMs = member.monotonicMs() + CURSOR_GRACE_MS),
    // Without its broker this member cannot tell.
    () => undefined,
  );
  for (;;) {
    const isFuture = isFutureCursor(member, cursor, sinceMs);
    if (isFuture === false) return true;
    if (isFuture === true) {
      const { executed } = member.state();
      const message = `the swarm has not reached cursor ${cursor}, it is at ${executed}: check that the cursor comes from this swarm`;
      throw new ApiError(400, 'FUTURE_CURSOR', message, { cursor, executed });
    }
    if (member.isLeaving || member.monotonicMs() - startMs >= VERDICT_MS) return false;
    await pause(LOOK_MS, undefined, { ref: false });
  }
}
