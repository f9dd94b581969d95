import { type NatsServiceStrategy } from '@concordat/nats';
import { type OpenRequests, settledWithin } from '@concordat/service';
import { type ConsensusMember } from '../wiring/consensus-member';

/** The parts of a node that are drained before it stops. */
export interface Leaving {
  readonly member: Pick<ConsensusMember, 'beginDrain' | 'handOn' | 'proposals' | 'swarm'>;
  readonly strategy: Pick<NatsServiceStrategy, 'setReady' | 'pendingEmits'>;
  readonly requests: Pick<OpenRequests, 'beginEnd' | 'end'>;
  /** Closes the WebSockets, so that watchers connect to another member. */
  readonly endWatching: () => void;
  readonly logger: Record<'info' | 'warn', (fields: object, message: string) => void>;
}

/**
 * Drains a member before it stops. Shared NATS requests go to other members, emitted calls are executed, a leader
 * hands over its leadership, and submitted requests are answered. Draining takes at most `withinMs`, even if requests
 * are still undecided.
 */
export async function drain(leaving: Leaving, withinMs: number): Promise<void> {
  const { member, strategy, requests, endWatching, logger } = leaving;
  const deadlineMs = performance.now() + withinMs;
  const leftMs = (): number => Math.max(0, deadlineMs - performance.now());
  requests.beginEnd();
  await strategy.setReady(false);
  // A draining member refuses writes, and nobody would retry an emitted one.
  const hasEmits = (): boolean => strategy.pendingEmits > 0 && member.swarm().reachesQuorum;
  if (hasEmits()) await settledWithin(() => !hasEmits(), leftMs() / 2);
  if (strategy.pendingEmits > 0)
    logger.warn(
      { calls: strategy.pendingEmits },
      'stopping with emitted calls, which may be lost: raise DRAIN_TIMEOUT_MS',
    );
  member.beginDrain();
  // Without a quorum nothing can be decided, so waiting is pointless.
  const owesNothing = (): boolean => member.proposals.submitted === 0 || !member.swarm().reachesQuorum;
  // Repeat the handover check, because the member may become the leader while it waits.
  await settledWithin(() => !member.handOn() && owesNothing(), leftMs());
  const undecided = member.proposals.submitted;
  endWatching();
  await requests.end(leftMs());
  logger.info({ undecided, took_ms: Math.round(withinMs - leftMs()) }, 'finished draining');
}
