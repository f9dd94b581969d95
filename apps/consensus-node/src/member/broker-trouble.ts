import { pacedFor, type ReplicaConfig, silenceMaxMs } from '@concordat/consensus';
import { type NatsBus, ServerWatch, type ServerWatchOptions, type Trouble } from '@concordat/nats';
import { type MemberPort } from './member-port';
import { surveyServers } from './server-survey';

/** What a member knows of its own progress at one moment. */
export interface Progress {
  readonly reachesQuorum: boolean;
  /** Whether anything was executed since the last look, or a state is being fetched. */
  readonly hasAdvanced: boolean;
  /** Envelopes wait here, or f + 1 members are ahead. */
  readonly hasWork: boolean;
  /** Another member's recent heartbeat lists waiting envelopes. */
  readonly isWorkReported: boolean;
}

/** What may be wrong with the member's server. An idle member that reaches a quorum has no trouble. */
export function troubleOf({ reachesQuorum, hasAdvanced, hasWork, isWorkReported }: Progress): Trouble | undefined {
  if (!reachesQuorum) return 'cut-off';
  if (hasAdvanced) return undefined;
  if (hasWork) return 'stalled';
  return isWorkReported ? 'reported' : undefined;
}

/** Proposals with short timeouts expire undecided. The pause until the next one is not the end of a stall. */
const WORK_MEMORY_MS = 2_000;

type Member = Pick<MemberPort, 'nodeId' | 'committee' | 'genesis' | 'state' | 'swarm' | 'monotonicMs' | 'isLeaving'> & {
  /** When another member last listed waiting envelopes in its heartbeat. */
  readonly workReportedMs: number;
};

/** Moves the member to another NATS server when it makes no progress on its present one. Returns a function that stops the watch. */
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
    patienceMs: Math.max(config.phaseTimeoutMs, 1_000),
    // Longer than it takes to replace a faulty leader.
    guessAfterMs: Math.max(2 * (config.phaseTimeoutMs + config.viewChangeTimeoutMs), 3_000),
  });
  return () => watch.stop();
}
