import type { Committee, Epochs, Sequence, Status, View } from '@concordat/protocol';
import type { DetectionSettings } from './settings';
import type { ObservedMessage } from './observed-message';
import { Stalls } from './stalls';

/** A member's STATUS message and the time at which it was received. */
export interface TimedStatus {
  readonly status: Status;
  readonly atMs: number;
}

/** A message that is older than this is assumed to have reached all members. */
const KNOWN_AFTER_MS = 1_000;

/**
 * The shortest silence that counts as a stall, as a fraction of the leader timeout. A healthy member that is waiting
 * for a decision sends messages at shorter intervals.
 */
const PAUSE_SHARE = 0.3;

/** After a silence, a member is assumed to be catching up for this long, and still counts as absent. */
const RETURNING_MS = 1_000;

interface Member {
  latest: TimedStatus;
  /**
   * Two earlier STATUS messages of the member, kept so that `longKnown` can return one that is at least KNOWN_AFTER_MS
   * old. Once `next` has reached that age, it replaces `known`.
   */
  known: TimedStatus;
  next: TimedStatus;
  sentAtMs: number;
  /** The time from which the member's silence counts. It is later than `sentAtMs` in a quiet swarm (Spec §10.1). */
  silentFromMs: number;
  /** The time of the member's first message after its last silence. */
  returnedAtMs: number;
}

/** The state of the swarm, as inferred from the members' signed messages. All detectors share one instance. */
export class SwarmModel {
  private readonly members = new Map<string, Member>();
  private readonly stalls: Stalls;
  /** The members whose last message announced the quiet interval, if no member has had work since. */
  private readonly quiet = new Set<Member>();

  constructor(
    private readonly epochs: Epochs,
    private readonly settings: Pick<DetectionSettings, 'leaderTimeoutMs'>,
  ) {
    this.stalls = new Stalls(PAUSE_SHARE * settings.leaderTimeoutMs);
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

  onMessage({ message, by, atMs }: ObservedMessage): void {
    if (message.epoch !== this.committee.epoch) return;
    this.stalls.onMessage(by, atMs);
    const known = this.members.get(by);
    const quietMs = message.kind === 'status' ? (message.quietIntervalMs ?? 0) : 0;
    if (quietMs === 0) this.endQuiet(atMs);
    if (known !== undefined) {
      if (atMs - known.silentFromMs > this.silenceMs) known.returnedAtMs = atMs;
      known.sentAtMs = atMs;
      known.silentFromMs = atMs + quietMs;
      if (quietMs > 0) this.quiet.add(known);
    }
    if (message.kind !== 'status') return;
    // If the member reports more than f peers as unreachable, treat it as disconnected, even though the monitor
    // receives its messages.
    if (known !== undefined && message.unheard.length > this.committee.f) known.returnedAtMs = atMs;
    const received = { status: message, atMs };
    if (known === undefined) {
      this.members.set(by, {
        latest: received,
        known: received,
        next: received,
        sentAtMs: atMs,
        silentFromMs: atMs,
        returnedAtMs: atMs,
      });
      // Remove the nodes that are no longer in the member table.
      for (const name of this.members.keys()) if (this.committee.indexOf(name) === undefined) this.members.delete(name);
      this.stalls.keepOnly(this.names);
      return;
    }
    known.latest = received;
    if (atMs - known.next.atMs < KNOWN_AFTER_MS) return;
    known.known = known.next;
    known.next = received;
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
  }

  /** Returns a member's latest status. */
  latestStatus(name: string): TimedStatus | undefined {
    return this.members.get(name)?.latest;
  }

  /** Returns a status of the member that is old enough to have reached all members. */
  longKnown(name: string, atMs: number): TimedStatus | undefined {
    const member = this.members.get(name);
    if (member === undefined) return undefined;
    return [member.next, member.known].find((received) => atMs - received.atMs >= KNOWN_AFTER_MS);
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
    return sinceMs - member.returnedAtMs > RETURNING_MS;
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
    const views = this.names.map((name) => this.members.get(name)?.latest.status.view ?? 0);
    return (views.sort((a, b) => b - a)[this.committee.f] ?? 0) as View;
  }

  /** The highest sequence that more than f members report having executed; undefined until that many have reported. */
  get executed(): Sequence | undefined {
    const executed = this.names.flatMap((name) => this.members.get(name)?.latest.status.sequence ?? []);
    return executed.sort((a, b) => b - a)[this.committee.f];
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
    return this.settings.leaderTimeoutMs / 2;
  }

  isQuorum(names: readonly string[]): boolean {
    return this.committee.isQuorum(names.flatMap((name) => this.committee.indexOf(name) ?? []));
  }

  /** Returns true if there are more than f distinct members, so that at least one is honest. */
  hasHonest(names: readonly string[]): boolean {
    return new Set(names).size > this.committee.f;
  }
}
