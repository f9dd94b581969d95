import { pacedFor, type ReplicaConfig, silenceMaxMs } from '@concordat/consensus';
import { type NatsBus, ServerWatch, type ServerWatchOptions, type Trouble } from '@concordat/nats';
import { type StatusPort } from './member-port';
import { surveyServers } from './server-survey';

/** A snapshot of a member's progress. */
export interface Progress {
  readonly reachesQuorum: boolean;
  /** True if the member has executed anything since the last check, or is in a state transfer. */
  readonly hasAdvanced: boolean;
  /**
   * True if envelopes are waiting at this member, or if at least f + 1 other members have executed more than this
   * member.
   */
  readonly hasWork: boolean;
  /** True if a recent heartbeat of another member lists waiting envelopes. */
  readonly isWorkReported: boolean;
}

/**
 * Returns the symptom that suggests a problem with the member's NATS server, or undefined if there is no symptom.
 * Making no progress is not a symptom as long as the member reaches a quorum and no work is waiting.
 */
export function troubleOf({ reachesQuorum, hasAdvanced, hasWork, isWorkReported }: Progress): Trouble | undefined {
  if (!reachesQuorum) return 'cut-off';
  if (hasAdvanced) return undefined;
  if (hasWork) return 'stalled';
  return isWorkReported ? 'reported' : undefined;
}

/**
 * How long the member still counts as having work after its pool becomes empty. During a stall, proposals with short
 * timeouts expire and leave the pool empty for a moment. That must not be mistaken for the end of the stall.
 */
const WORK_MEMORY_MS = 2_000;

type Member = StatusPort & {
  /** When another member last listed waiting envelopes in its heartbeat. */
  readonly workReportedMs: number;
};

/**
 * Moves the member to another NATS server when it makes no progress on its current one. Returns a function that stops
 * the monitoring.
 */
export function watchServers(
  member: Member,
  bus: NatsBus,
  replica: ReplicaConfig,
  logger: ServerWatchOptions['logger'],
): () => void {
  const config = pacedFor(member.committee.table, replica);
  const silenceMs = silenceMaxMs(config);
  let executedBefore = member.state().executed;
  let workSeenMs = -Infinity;
  const trouble = (): Trouble | undefined => {
    const { executed, snapshot, poolEnvelopes } = member.state();
    const { reachesQuorum, behind } = member.swarm();
    const hasAdvanced = executed !== executedBefore || snapshot !== undefined;
    executedBefore = executed;
    const nowMs = member.monotonicMs();
    if (hasAdvanced) workSeenMs = -Infinity;
    else if (poolEnvelopes > 0 || behind > 0) workSeenMs = nowMs;
    const hasWork = nowMs - workSeenMs <= WORK_MEMORY_MS;
    const isWorkReported = nowMs - member.workReportedMs <= silenceMs;
    return troubleOf({ reachesQuorum, hasAdvanced, hasWork, isWorkReported });
  };
  const watch = new ServerWatch({
    bus,
    logger,
    trouble: () => (member.isLeaving ? undefined : trouble()),
    measure: (probes, current, survey) => surveyServers(member, probes, current, survey),
    surveyAfterMs: Math.max(config.phaseTimeoutMs, 1_000),
    // Wait longer than it takes to replace a faulty leader, so that a stall caused by the leader is not blamed on the
    // NATS server.
    guessAfterMs: Math.max(2 * (config.phaseTimeoutMs + config.viewChangeTimeoutMs), 3_000),
  });
  return () => watch.stop();
}
