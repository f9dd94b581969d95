import type { Committee, Epochs, Sequence, Status, View } from '@concordat/protocol';
import type { DetectionSettings } from './settings';
import type { ObservedMessage } from './observed-message';
import { Pace } from './pace';
import { Stalls } from './stalls';

/** A member's STATUS message and the time at which it was received. */
export interface TimedStatus {
  readonly status: Status;
  readonly atMs: number;
}

/** The leader timeout is at least this many heartbeat intervals, as it is for members (Spec §3.5). */
const HEARTBEATS_PER_TIMEOUT = 4;
/**
 * The leader timeout is at least this many rounds of votes. Members wait for 12 one-way delays, and a round takes one,
 * so a slow leader is reported before they replace it.
 */
const ROUNDS_PER_TIMEOUT = 8;
/** Members report a peer as unreachable after this many heartbeat intervals (Spec §10.1). */
const HEARTBEATS_UNTIL_UNREACHABLE = 10;

/**
 * The shortest silence that counts as a stall, as a fraction of the leader timeout. A healthy member that is waiting
 * for a decision sends messages at shorter intervals.
 */
const PAUSE_SHARE = 0.3;

/** The lower bound of `settlingMs`. */
const SETTLING_MIN_MS = 1_000;

/** A restart skips many message numbers (Spec §10.4). It can be too quick to show as a silence. */
const RESTART_JUMP_MIN = 1_000_000n;

/** The round trip between distant continents. */
const DISTANCE_MAX_MS = 350;

interface Member {
  latest: TimedStatus;
  /**
   * Two earlier STATUS messages of the member, kept so that `longKnown` can return one that is at least `settlingMs`
   * old. Once `next` has reached that age, it replaces `known`.
   */
  known: TimedStatus;
  next: TimedStatus;
  sentAtMs: number;
  /** The time from which the member's silence counts. It is later than `sentAtMs` in a quiet swarm (Spec §10.1). */
  silentFromMs: number;
  /** The time of the member's first message after its last silence. */
  returnedAtMs: number;
  /** True if the member has sent any other message since its latest STATUS. */
  hasWorked: boolean;
}

/** The state of the swarm, as inferred from the members' signed messages. All detectors share one instance. */
export class SwarmModel {
  private readonly members = new Map<string, Member>();
  private readonly stalls = new Stalls(() => PAUSE_SHARE * this.leaderTimeoutMs);
  private readonly pace = new Pace(() => this.committee);
  /** The members whose CHECKPOINT has announced the end of this epoch. */
  private readonly ending = new Set<string>();
  /** The members whose last message announced the quiet interval, if no member has had work since. */
  private readonly quiet = new Set<Member>();

  constructor(
    private readonly epochs: Epochs,
    private readonly settings: Pick<DetectionSettings, 'leaderTimeoutMs' | 'silenceMs'>,
  ) {}

  /** How long a leader may reasonably take in the swarm as it currently runs. Tolerated delays are fractions of it. */
  get leaderTimeoutMs(): number {
    return Math.max(this.settings.leaderTimeoutMs, this.measuredTimeoutMs);
  }

  /** The time within which a message reaches all members, and within which a member recovers from a silence. */
  get settlingMs(): number {
    return Math.max(SETTLING_MIN_MS, 2 * this.measuredTimeoutMs);
  }

  /** The factor, at least 1, by which the swarm is slower than one on a local network with default settings. */
  get slowness(): number {
    return this.settlingMs / SETTLING_MIN_MS;
  }

  /** How long a member must be silent before the others report it as unreachable. */
  get unreachableAfterMs(): number {
    return Math.max(this.settings.silenceMs, HEARTBEATS_UNTIL_UNREACHABLE * this.pace.heartbeatMs);
  }

  /** True while the leader fills the rest of the epoch with null batches, and requests must wait (Spec §7.5). */
  get isEpochEnding(): boolean {
    return this.hasHonest([...this.ending]);
  }

  private get measuredTimeoutMs(): number {
    return Math.max(HEARTBEATS_PER_TIMEOUT * this.pace.heartbeatMs, ROUNDS_PER_TIMEOUT * this.pace.roundMs);
  }

  get committee(): Committee {
    return this.epochs.newest;
  }

  get names(): readonly string[] {
    return this.committee.table.members.map(({ nodeId }) => nodeId);
  }

  /** The members whose votes count. An isolated member is not expected to vote. */
  get voters(): readonly string[] {
    return this.committee.table.members.filter(({ isolated }) => !isolated).map(({ nodeId }) => nodeId);
  }

  onMessage(observed: ObservedMessage): void {
    const { message, by, atMs, novelty } = observed;
    if (message.epoch !== this.committee.epoch || (message.kind === 'status' && novelty === 'repeat')) return;
    this.stalls.onMessage(by, atMs);
    const quietMs = message.kind === 'status' ? (message.quietIntervalMs ?? 0) : 0;
    if (quietMs === 0) this.endQuiet(atMs);
    const member = this.members.get(by);
    if (member !== undefined) this.onActivity(member, observed, quietMs);
    if (message.kind === 'status') this.onStatus(by, { status: message, atMs });
    if (message.kind === 'checkpoint' && message.content.boundary > 0) this.ending.add(by);
    if (message.kind === 'prepare' || message.kind === 'vote') this.pace.onVote(observed);
    if (this.startsRound(observed)) this.pace.onProposal(observed);
  }

  /** Forgets the members' reports, because views and member indexes belong to one epoch. */
  beginEpoch(): void {
    this.members.clear();
    this.quiet.clear();
    this.ending.clear();
    this.stalls.keepOnly(this.names);
    this.pace.interrupt();
  }

  private onActivity(member: Member, { message, by, atMs }: ObservedMessage, quietMs: number): void {
    const silentMs = Math.max(0, atMs - member.silentFromMs);
    if (silentMs > this.silenceMs) member.returnedAtMs = Math.max(member.returnedAtMs, atMs);
    // A PBFT member that makes progress skips every second STATUS (Spec §10.1).
    const maySkip = member.hasWorked || message.kind !== 'status' || message.sequence > member.latest.status.sequence;
    this.pace.onInterval(by, maySkip ? silentMs / 2 : silentMs, atMs);
    member.hasWorked = message.kind !== 'status';
    member.sentAtMs = atMs;
    member.silentFromMs = atMs + quietMs;
    if (quietMs > 0) this.quiet.add(member);
  }

  private onStatus(name: string, received: TimedStatus): void {
    const { status, atMs } = received;
    const member = this.members.get(name);
    if (member === undefined) {
      const times = { sentAtMs: atMs, silentFromMs: atMs, returnedAtMs: atMs };
      this.members.set(name, { latest: received, known: received, next: received, ...times, hasWorked: false });
      return;
    }
    if (status.number - member.latest.status.number > RESTART_JUMP_MIN) member.returnedAtMs = atMs;
    member.latest = received;
    // If the member reports more than f peers as unreachable, treat it as disconnected, even though the monitor
    // receives its messages.
    if (status.unheard.length > this.committee.f || this.isCatchingUp(name, atMs)) member.returnedAtMs = atMs;
    if (atMs - member.next.atMs < this.settlingMs) return;
    member.known = member.next;
    member.next = received;
  }

  /**
   * Returns true for a proposal that all members receive and can vote for. A leader could lengthen a round with any
   * other proposal.
   */
  private startsRound({ message: { kind, view, sequence, sender }, to, novelty }: ObservedMessage): boolean {
    if ((kind !== 'prePrepare' && kind !== 'proposal') || to !== undefined || novelty !== 'new') return false;
    if (sender !== this.committee.leaderOf(view)) return false;
    const { baseSequence, windowSize } = this.committee.table;
    const stable = this.reached((name) => this.latestStatus(name)?.status.stableSequence) ?? baseSequence;
    return kind === 'proposal' || (view === this.view && sequence <= stable + windowSize);
  }

  /** Returns the highest value that more than f members have reached. */
  private reached<T extends number>(valueOf: (name: string) => T | undefined): T | undefined {
    const values = this.names.map(valueOf).filter((value) => value !== undefined);
    return values.sort((a, b) => b - a)[this.committee.f];
  }

  private endQuiet(atMs: number): void {
    for (const member of this.quiet) {
      member.silentFromMs = Math.min(member.silentFromMs, atMs);
      this.quiet.delete(member);
    }
  }

  /** Records that the monitor missed messages, so that no member is blamed for seeming silent. */
  miss(atMs: number): void {
    for (const member of this.members.values()) member.returnedAtMs = atMs;
    this.pace.interrupt();
  }

  /** Returns true if a member has not executed a sequence that more than f members executed long ago. */
  isCatchingUp(name: string, atMs: number): boolean {
    const executed = this.reached((other) => this.longKnown(other, atMs)?.status.sequence) ?? 0;
    return (this.latestStatus(name)?.status.sequence ?? 0) < executed;
  }

  /** Returns true if, at `atMs` or later, a member was still recovering from a crash, a pause or a partition. */
  wasRecovering(name: string, atMs: number): boolean {
    return atMs - (this.members.get(name)?.returnedAtMs ?? atMs) <= this.settlingMs;
  }

  /** Returns true if a single member could have this delay merely by being far from the others. */
  fitsDistance(delayMs: number): boolean {
    return delayMs <= DISTANCE_MAX_MS * this.slowness;
  }

  /** Returns a member's latest status. */
  latestStatus(name: string): TimedStatus | undefined {
    return this.members.get(name)?.latest;
  }

  /** Returns a status of the member that is old enough to have reached all members. */
  longKnown(name: string, atMs: number): TimedStatus | undefined {
    const member = this.members.get(name);
    if (member === undefined) return undefined;
    return [member.next, member.known].find((received) => atMs - received.atMs >= this.settlingMs);
  }

  /** Returns the members that have been silent for at most `withinMs`. */
  recentSenders(atMs: number, withinMs: number): readonly string[] {
    return this.names.filter((name) => atMs - (this.members.get(name)?.silentFromMs ?? -Infinity) <= withinMs);
  }

  /**
   * Returns true if a member was continuously online since `sinceMs`: neither silent, nor recently back from a crash, a
   * pause or a partition.
   */
  wasSteady(name: string, sinceMs: number, atMs: number): boolean {
    const member = this.members.get(name);
    if (member === undefined || atMs - member.sentAtMs > this.silenceMs) return false;
    return !this.wasRecovering(name, sinceMs);
  }

  /**
   * Returns how many milliseconds between `sinceMs` and `atMs` should not be blamed on this member, because more than f
   * other members were stalled too. Such a stall indicates overloaded machines.
   */
  stalledMs(name: string, sinceMs: number, atMs: number): number {
    const others = this.names.filter((other) => other !== name);
    return this.stalls.withinMs(others, this.committee.f, sinceMs, atMs);
  }

  /** Returns the members that report this member as unreachable. */
  unreachableFrom(name: string): readonly string[] {
    const index = this.committee.indexOf(name);
    if (index === undefined) return [];
    return this.names.filter((other) => this.members.get(other)?.latest.status.unheard.includes(index) === true);
  }

  /**
   * Returns true if more than f members cannot reach this member, or if this member reports more than f members as
   * unreachable.
   */
  isCutOff(name: string): boolean {
    const unreachable = this.members.get(name)?.latest.status.unheard ?? [];
    return this.hasHonest(this.unreachableFrom(name)) || unreachable.length > this.committee.f;
  }

  /** The highest view that more than f members report having reached. */
  get view(): View {
    return this.reached((name) => this.latestStatus(name)?.status.view) ?? (0 as View);
  }

  /** The highest sequence that more than f members report having executed; undefined until that many have reported. */
  get executed(): Sequence | undefined {
    return this.reached((name) => this.latestStatus(name)?.status.sequence);
  }

  /** Returns true if a sequence is low enough that members may be voting on it. */
  isNear(sequence: Sequence): boolean {
    return sequence <= (this.executed ?? 0) + 2 * this.committee.table.windowSize;
  }

  /** Returns the node id of a view's leader. */
  leaderOf(view: View): string {
    return this.committee.member(this.committee.leaderOf(view))?.nodeId ?? '';
  }

  /** The time after which a member counts as silent. A member sends several messages within one leader timeout. */
  private get silenceMs(): number {
    return this.leaderTimeoutMs / 2;
  }

  isQuorum(names: readonly string[]): boolean {
    return this.committee.isQuorum(names.flatMap((name) => this.committee.indexOf(name) ?? []));
  }

  /** Returns true if there are more than f distinct members, so that at least one is honest. */
  hasHonest(names: readonly string[]): boolean {
    return new Set(names).size > this.committee.f;
  }
}
