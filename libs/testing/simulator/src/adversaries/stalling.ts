import type { ReplicaConfig, ReplicaEvent } from '@concordat/consensus';
import type { Authentic, MemberIndex, Signed } from '@concordat/protocol';
import type { Stalling } from '../schedules/schedule';
import { othersOf, type Adversary, type AdversaryTools } from './adversary';

/** Durations are fractions of the timeout of a PBFT request or a HotStuff view. */
interface Plan {
  /** The time between two opportunities to propose. */
  readonly pause?: number;
  /** The time for which the leader ignores relayed requests. */
  readonly hold?: number;
  readonly holdsOneMember?: boolean;
  readonly batchSize?: number;
  /** The number of envelopes that colluding clients submit each time that the leader can propose. */
  readonly backlog?: number;
}

const PLANS: Readonly<Record<Stalling, Plan>> = {
  trickle: { pause: 0.3, hold: 100, batchSize: 1, backlog: 30 },
  'long-pauses': { pause: 0.7 },
  'short-pauses': { pause: 0.15 },
  'small-batches': { batchSize: 1 },
  'colluding-backlog': { hold: 0.6, backlog: 2 },
  'one-victim': { hold: 0.4, holdsOneMember: true },
};
/** The colluding clients stop after this many envelopes for each request that a batch can hold, so that a run ends. */
const BACKLOG_BATCHES_MAX = 60;
/** The faulty member's own engine never gives up on a view. */
const NEVER_MS = 3_600_000;

/** A leader that sends only valid messages and keeps ordering requests, but serves honest clients slowly. */
export class StallingLeader implements Adversary {
  readonly config: Partial<ReplicaConfig>;
  private readonly plan: Plan;
  private readonly timeoutMs: number;
  private readonly held: ReplicaEvent[] = [];
  private proposesAt = 0;
  private backlogLeft: number;

  constructor(
    private readonly tools: AdversaryTools,
    stalling: Stalling,
    private readonly colludingEnvelope: (clock: number) => Authentic,
  ) {
    const { config, committee } = tools;
    this.plan = PLANS[stalling];
    this.timeoutMs = config.phaseTimeoutMs / (committee.table.engine === 'pbft' ? 1 : 4);
    this.backlogLeft = BACKLOG_BATCHES_MAX * config.batchSize;
    this.config = { phaseTimeoutMs: NEVER_MS, pipelineDepth: 1, batchSize: this.plan.batchSize ?? config.batchSize };
  }

  divert(message: Signed): readonly Signed[] {
    return [message];
  }

  steer(event: ReplicaEvent, leads: () => boolean): readonly ReplicaEvent[] {
    const { pause = 0, hold = 0, backlog = 0 } = this.plan;
    if (event.kind === 'message' && event.message.kind === 'requests' && this.holds(event.message.sender)) {
      this.held.push(event);
      return [];
    }
    if (event.kind !== 'drained' || !leads()) return [event];
    const { at, clock } = event;
    if (at < this.proposesAt) return [];
    this.proposesAt = at + pause * this.timeoutMs;
    const due = this.held.splice(0, this.held.findLastIndex((held) => held.at + hold * this.timeoutMs <= at) + 1);
    const length = Math.min(backlog, this.backlogLeft);
    this.backlogLeft -= length;
    const envelopes = Array.from({ length }, () => this.colludingEnvelope(clock));
    const submitted = envelopes.map((envelope): ReplicaEvent => ({ kind: 'submit', envelope, at, clock }));
    return [...submitted, ...due.map((held) => ({ ...held, at, clock })), event];
  }

  private holds(sender: MemberIndex): boolean {
    const { hold, holdsOneMember = false } = this.plan;
    return hold !== undefined && (!holdsOneMember || sender === othersOf(this.tools).at(-1));
  }
}
