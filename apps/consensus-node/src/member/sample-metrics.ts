import { type ReplicaConfig } from '@concordat/consensus';
import type { BallotsView } from '@concordat/modules';
import { BALLOT_STAGES } from '@concordat/protocol';
import { LOAD_RESOURCES, MEMBER_STATES, type NodeMetrics } from '@concordat/telemetry';
import { sharesOfMembers } from '@concordat/shared-state';
import { type TrafficCounts } from '../telemetry/counts';
import { type PhaseClock } from '../telemetry/phase-clock';
import { type DiagnosticsPort, type LoadPort, type SharedStatePort } from './member-port';
import { splitReport } from './split-report';
import { logTimeAheadMs } from './time-problems';
import { unreadyBecause } from './unready';

/** The parts of a member from which the gauges are sampled. */
export interface SampledMember extends DiagnosticsPort, LoadPort, SharedStatePort {
  /** The number of messages and envelopes that wait to be processed. */
  readonly waiting: number;
  readonly ballots: { readonly log: BallotsView | undefined };
}

/** The traffic and phase counters from which metrics are sampled, and the size limits of the pool. */
export interface SampledCounts {
  readonly traffic: TrafficCounts;
  readonly phases: Pick<PhaseClock, 'underWay'>;
  readonly pool: Pick<ReplicaConfig, 'poolEnvelopesMax' | 'poolBytesMax'>;
}

/** Registers a callback that samples the gauges before each scrape. They are not needed at any other time. */
export function sampleMetrics(metrics: NodeMetrics, member: SampledMember, counts: SampledCounts): void {
  metrics.sampleBeforeScrape(() => {
    const state = member.state();
    metrics.view.set(state.view);
    metrics.executedSequence.set(state.executed);
    metrics.stableSequence.set(state.stable);
    metrics.oldestSequence.set(state.oldest);
    metrics.epoch.set(state.epoch);
    metrics.snapshotChunks.set(state.snapshot?.chunks ?? 0);
    metrics.snapshotChunksInAll.set(state.snapshot?.chunksInAll ?? 0);
    metrics.leads.set(state.leader === member.self ? 1 : 0);
    metrics.inboxEvents.set(member.waiting);
    for (const resource of LOAD_RESOURCES) metrics.callsWaiting.set(resource, member.load[resource].waiting);
    metrics.poolRequests.set(state.poolEnvelopes);
    const { poolEnvelopesMax, poolBytesMax } = counts.pool;
    metrics.poolUsed.set(Math.max(state.poolEnvelopes / poolEnvelopesMax, state.poolBytes / poolBytesMax));
    const { ageMs, limitMs } = member.oldestWait();
    metrics.oldestWait.set(ageMs / 1_000);
    metrics.oldestWaitLimit.set(limitMs / 1_000);
    metrics.logTimeAhead.set(logTimeAheadMs(member) / 1_000);
    metrics.clientsUsed.set(state.clients / member.committee.table.clientsMax);
    metrics.pipeline.set(counts.phases.underWay);
    const stages = member.ballots.log?.all.map((ballot) => ballot.stageAt(state.logTime)) ?? [];
    for (const stage of BALLOT_STAGES) metrics.ballots.set(stage, stages.filter((each) => each === stage).length);
    metrics.state.sample(member.shared.view);
    metrics.shares.sample(sharesOfMembers(member.shared.view.clients, member.committee.table, member.now()));
    metrics.tickets.sample(member.shared.view.tickets, member.now());
    metrics.apps.sample(member.shared.view.deployedApps);
    sampleSwarm(metrics, member);
    counts.traffic.publish(metrics);
  });
}

function sampleSwarm(metrics: NodeMetrics, member: SampledMember): void {
  const { members, faultMargin, behind } = member.swarm();
  metrics.engine.set(member.committee.table.engine, 1);
  metrics.ready.set(unreadyBecause(member).length === 0 ? 1 : 0);
  metrics.failedSequence.set(member.halt?.sequence ?? 0);
  const report = splitReport(member);
  const split = report?.kind === 'blocked' ? undefined : report;
  metrics.splitSequence.reset();
  metrics.splitSequence.set({ sides: split?.sidesText ?? '' }, split?.sequence ?? 0);
  metrics.faultMargin.set(faultMargin);
  metrics.behind.set(behind);
  for (const state of MEMBER_STATES) metrics.members.set(state, members.filter((each) => each.state === state).length);
}
