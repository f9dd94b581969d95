import { type CommittedBlock } from '@concordat/consensus';
import { encodeEvidence } from '@concordat/evidence';
import { type DecidedTotals, type Gateway, type Proposals } from '@concordat/gateway';
import { announce, type Bus } from '@concordat/nats';
import { type Committee, countOutcomes, subjectsOf } from '@concordat/protocol';
import { type HostObserver } from '@concordat/replica-host';
import { type MemberBallots } from '../ballots/member-ballots';
import { type ClockWatch } from '../clocks/clock-watch';
import { type LogTimeOrigin } from '../clocks/log-time-origin';
import { type MemberEvents } from '../events/member-events';
import { type MemberState } from '../state/member-state';
import { type ReadSigner } from '../state/read-signer';
import { type HostTelemetry } from '../telemetry/host-telemetry';
import { type MemberLogger } from '../telemetry/member-log';
import { type ObserverList } from './observer-list';

/** The receivers of the host's events. */
export interface HostEventReceivers extends Required<Pick<HostObserver, 'stable' | 'epochBegan' | 'halted'>> {
  readonly nodeId: string;
  readonly swarm: string;
  /** Read at each event: the committee changes with the epoch, and the totals are created after the host. */
  readonly current: {
    readonly committee: Committee;
    readonly totals: Pick<DecidedTotals, 'onCommitted' | 'onInstalled'>;
  };
  readonly telemetry: HostTelemetry;
  readonly clocks: Pick<ClockWatch, 'onDecided' | 'onRefusedTime'>;
  readonly timeOrigin: Pick<LogTimeOrigin, 'onExecuted'>;
  readonly ballots: Pick<MemberBallots, 'wake'>;
  readonly shared: Pick<MemberState, 'onExecuted'>;
  readonly observers: Pick<ObserverList, 'onExecuted'>;
  readonly readSigner: Pick<ReadSigner, 'onProgress'>;
  readonly gateway: Pick<Gateway, 'onCommitted'>;
  readonly proposals: Pick<Proposals, 'onCommitted' | 'drop'>;
  /** The events for watchers of this member. */
  readonly events: Pick<MemberEvents, 'onExecuted' | 'onView' | 'onProof'>;
  /** The bus on which events are published, best effort. */
  readonly bus: Pick<Bus, 'maxPayloadBytes' | 'publish'>;
  readonly logger: MemberLogger;
}

const utf8 = new TextEncoder();
const isAboutBallots = ({ batch }: CommittedBlock): boolean =>
  batch?.envelopes.some(({ summary }) =>
    summary.categories.some((category) => category === 'ballot' || category === 'ballot_key'),
  ) ?? false;

/** Returns the observer that passes the host's events to the member's parts, its waiting callers and its watchers. */
export function dispatchHostEvents(receivers: HostEventReceivers): HostObserver {
  const { nodeId, current, telemetry, clocks, timeOrigin, ballots, shared, observers } = receivers;
  const { readSigner, gateway, proposals, events, bus, logger } = receivers;
  const subjects = subjectsOf(receivers.swarm);
  const viewSubject = subjects.event('view');
  const evidenceSubject = subjects.threat(nodeId, 'evidence');

  return {
    ...telemetry.measurements(),
    committed(block, durationsMs) {
      const counts = countOutcomes(block.outcomes);
      telemetry.onCommitted(block, durationsMs, counts);
      clocks.onDecided(block);
      timeOrigin.onExecuted(block);
      if (block.changes.some(({ accepted }) => accepted)) telemetry.onChangeDecided();
      if (isAboutBallots(block)) ballots.wake();
      current.totals.onCommitted(block);
      shared.onExecuted(block);
      observers.onExecuted(block);
      readSigner.onProgress();
      gateway.onCommitted(block);
      // This resolves the callers that wait for the block's requests.
      proposals.onCommitted(block, durationsMs);
      events.onExecuted(block, counts.decided);
    },
    viewEntered(view, leader) {
      const leaderNode = current.committee.member(leader)?.nodeId;
      telemetry.onViewEntered(view, leaderNode);
      events.onView(view, leaderNode);
      announce(bus, viewSubject, utf8.encode(JSON.stringify({ node_id: nodeId, view, leader_node: leaderNode })));
    },
    accused(evidence) {
      telemetry.onAccused(evidence);
      events.onProof(evidence);
      const accused = current.committee.member(evidence.accused)?.nodeId;
      const published = announce(bus, evidenceSubject, encodeEvidence(evidence));
      logger.warn({ accused, kind: evidence.kind, published }, 'proof of misbehaviour');
    },
    rejected(rejection) {
      telemetry.onRejected(rejection);
      if (rejection.code === 'time_out_of_bounds') clocks.onRefusedTime();
    },
    installed({ from, sequence, totalDecided, envelopes }) {
      telemetry.onInstalled(from, sequence);
      readSigner.onProgress();
      current.totals.onInstalled(sequence, totalDecided);
      // These envelopes were ordered in the sequences that the state transfer skipped, so this member does not know
      // their outcomes. Only members that store those decisions know them.
      for (const { id } of envelopes) proposals.drop(id);
      logger.info({ from, through: sequence }, 'installed a state snapshot instead of the missed decisions');
    },
    stable: receivers.stable,
    epochBegan: receivers.epochBegan,
    halted: receivers.halted,
  };
}
