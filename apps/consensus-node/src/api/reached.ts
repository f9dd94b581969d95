import { setTimeout as pause } from 'node:timers/promises';
import { ApiError } from '@concordat/api';
import { type OrderingPort, type StatusPort } from '../member/member-port';
import { orderState } from './order-state';
import { leaving } from './refusals';
import { futureRevision } from './state-refusals';

/**
 * The minimum time for which a request waits to learn whether the revision or cursor that it names exists in the swarm.
 */
export const VERDICT_MS = 2_000;
/**
 * How long a member waits to reach a requested revision before it orders a read to check that the revision exists. A
 * member that lags only slightly catches up within this time.
 */
const REVISION_GRACE_MS = 50;
/**
 * When this member checks a client's cursor, it waits this long before it counts heartbeats as evidence that the cursor
 * is ahead of the swarm. A batch that only one member has executed then has time to reach the other members.
 */
const CURSOR_GRACE_MS = 300;
const LOOK_MS = 50;

/**
 * Waits until this member has reached a revision. Resolves with false if the member still lags after `waitMs`.
 *
 * To detect a revision that does not exist, the member orders a read. If that read returns a lower revision, no member
 * can have had the requested revision when the call began, and the call rejects with FUTURE_REVISION.
 */
export function reachRevision(member: OrderingPort, revision: number, waitMs: number): Promise<boolean> {
  return member.load.after(waitForRevision(member, revision, waitMs));
}

async function waitForRevision(member: OrderingPort, revision: number, waitMs: number): Promise<boolean> {
  const { shared } = member;
  const untilMs = member.monotonicMs() + waitMs;
  const isReached = (): boolean => shared.view.revision >= revision;
  if (await shared.until(isReached, Math.min(waitMs, REVISION_GRACE_MS))) return true;
  if (shared.hasStopped) throw leaving();
  // An overloaded member probably lags, and an ordered read would add to the load.
  if (member.load.isOverloaded) {
    await shared.until(() => isReached() || member.isLeaving, untilMs - member.monotonicMs());
    return isReached();
  }
  const barrier: { revision?: number } = {};
  orderState(member, 'tick', { timeout_ms: Math.max(waitMs, VERDICT_MS) }).then(
    (answer) => {
      barrier.revision = answer.revision;
      shared.look();
    },
    // Without a quorum, this member cannot determine whether the revision exists.
    () => undefined,
  );
  const isFuture = (): boolean => (barrier.revision ?? Infinity) < revision;
  await shared.until(() => isReached() || isFuture() || member.isLeaving, untilMs - member.monotonicMs());
  if (isFuture()) throw futureRevision(revision, barrier.revision ?? 0);
  return isReached();
}

/**
 * Returns whether the cursor is ahead of the swarm, or undefined while the heartbeats since `sinceMs` are inconclusive.
 */
function isFutureCursor(member: StatusPort, cursor: number, sinceMs: number): boolean | undefined {
  const { committee, self } = member;
  const { executed, peers, timer } = member.state();
  const further = peers.filter((peer) => peer.executed >= cursor).map((peer) => peer.member);
  if (executed >= cursor || committee.hasHonest(further)) return false;
  const below = peers.filter((peer) => peer.receivedAt >= sinceMs && peer.executed < cursor).map((peer) => peer.member);
  if (!committee.isQuorum(committee.isVoter(self) ? [self, ...below] : below)) return undefined;
  // During a view change, a single member may have executed batches that the other members have only voted for. A
  // client may have got its cursor from that member, so do not reject the cursor yet.
  const mayBePending = timer !== undefined && cursor <= executed + committee.table.windowSize;
  return mayBePending || member.swarm().behind > 0 ? undefined : true;
}

/**
 * Checks that the swarm has reached the sequence that a client's cursor names. Resolves with true if it has, and with
 * false if this is still unknown after VERDICT_MS. Rejects with FUTURE_CURSOR if a quorum reports that it has not
 * executed the sequence.
 *
 * The check uses heartbeats. It does not order a request, because ordering one would advance the sequence.
 */
export async function checkCursor(member: StatusPort, cursor: number): Promise<boolean> {
  if (member.state().executed >= cursor) return true;
  const startMs = member.monotonicMs();
  // If this member was paused or has a slow link, outdated heartbeats may still be queued for it. Count only the
  // heartbeats that arrive after that queue has been drained.
  let sinceMs = Infinity;
  member.drainBacklog().then(
    () => (sinceMs = member.monotonicMs() + CURSOR_GRACE_MS),
    // Without a broker connection, this member cannot validate the cursor.
    () => undefined,
  );
  for (;;) {
    const isFuture = isFutureCursor(member, cursor, sinceMs);
    if (isFuture === false) return true;
    if (isFuture === true) {
      const { executed } = member.state();
      const message = `cursor ${cursor} is ahead of the swarm, which is at sequence ${executed}: check that the cursor comes from this swarm`;
      throw new ApiError(400, 'FUTURE_CURSOR', message, { cursor, executed });
    }
    if (member.isLeaving || member.monotonicMs() - startMs >= VERDICT_MS) return false;
    await pause(LOOK_MS, undefined, { ref: false });
  }
}
