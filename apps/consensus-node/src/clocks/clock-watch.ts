import { type CommittedBlock } from '@concordat/consensus';
import { type Bus } from '@concordat/nats';
import { type Committee, type MemberIndex, type Millis, type NodeId, signersOf, subjectsOf } from '@concordat/protocol';
import { clocksApart } from '@concordat/gateway';
import { type ClockPort } from '@concordat/replica-host';
import { RoundTrips } from './round-trips';

/**
 * Requests a member's clock reading. Returns undefined if the response contains none. Rejects if the member does not
 * respond.
 */
export type AskClock = (node: NodeId) => Promise<number | undefined>;

/** The timeout for reading another member's clock. A reading that takes longer would be too imprecise to use. */
const ANSWER_TIMEOUT_MS = 1_000;
/** The interval at which another member's clock is read, as long as nothing suggests that the clock is wrong. */
const CALM_MS = 60_000;
/**
 * The base interval at which another member's clock is read when the clock may be wrong. The interval is multiplied by
 * the number of members, so that the total rate of requests that one member receives does not grow with the swarm.
 */
const DOUBT_MS = 500;
/** The maximum number of clock requests per periodic check. */
const QUESTIONS_MAX = 4;
/**
 * The largest tolerated jump of the wall clock relative to the monotonic clock. A larger jump means that the wall clock
 * was adjusted or the machine was suspended.
 */
const SET_MS = 1_000;
/**
 * How long the result of comparing the members' clocks is cached. The cache avoids repeating the comparison for every
 * proposal.
 */
const FRESH_MS = 50;

const [utf8, text] = [new TextEncoder(), new TextDecoder()];

/** Returns a function that reads a member's clock from its health response, over the bus. */
export const askClock =
  (bus: Pick<Bus, 'request'>, swarm: string): AskClock =>
  async (node) => {
    const subject = subjectsOf(swarm).api('health', node);
    const { bytes, error } = await bus.request(subject, utf8.encode('{}'), { timeoutMs: ANSWER_TIMEOUT_MS });
    if (error !== undefined) return undefined;
    const { clock } = JSON.parse(text.decode(bytes)) as { readonly clock?: unknown };
    return typeof clock === 'number' ? clock : undefined;
  };

/** The options of ClockWatch. */
export interface ClockWatchOptions {
  readonly nodeId: NodeId;
  /** Returns the committee of the current epoch. */
  readonly committee: () => Committee;
  readonly self: () => MemberIndex;
  readonly logTime: () => Millis;
  /** Returns true while requests wait at this member. */
  readonly hasWork: () => boolean;
  readonly ask: AskClock;
  readonly clock: Pick<ClockPort, 'now' | 'monotonicMs'>;
}

/** The observed state of another member's clock. */
interface Seen {
  askedAtMs: number;
  /**
   * True if the other member's clock or the local clock may be wrong. Set when a batch is decided without the other
   * member's vote, or when a proposed batch has a timestamp too far from the local clock.
   */
  isDoubted: boolean;
  /**
   * The time on the other member's clock at the moment when the local monotonic clock was 0. This value stays valid if
   * the local wall clock is adjusted.
   */
  startedAt: number | undefined;
}

/**
 * Detects members, including this one, that cannot vote because their clock differs too much from the other members'
 * clocks (Spec §6.3). Reads the other members' clocks periodically, and more often when a member may have failed to
 * vote. The readings are not verified, and do not affect agreement. Each reading also measures a round trip.
 */
export class ClockWatch {
  readonly roundTrips = new RoundTrips();
  private readonly seen = new Map<NodeId, Seen>();
  /** The local wall clock reading at the moment when the monotonic clock was 0. */
  private ownStartedAt: number | undefined;
  private compared: { readonly atMs: number; readonly apart: ReadonlyMap<MemberIndex, number> } | undefined;

  constructor(private readonly options: ClockWatchOptions) {}

  /**
   * Returns the members that cannot vote because their clocks are wrong. Each member is mapped to the number of
   * milliseconds by which its clock is ahead (negative if behind).
   */
  apart(): ReadonlyMap<MemberIndex, number> {
    const atMs = this.options.clock.monotonicMs();
    if (this.compared === undefined || atMs - this.compared.atMs >= FRESH_MS)
      this.compared = { atMs, apart: this.compare() };
    return this.compared.apart;
  }

  private compare(): ReadonlyMap<MemberIndex, number> {
    const { committee, self, clock } = this.options;
    const ownStartedAt = clock.now() - clock.monotonicMs();
    // If the local clock was adjusted, the other clocks may have been adjusted too, so discard their readings.
    if (Math.abs(ownStartedAt - (this.ownStartedAt ?? ownStartedAt)) > SET_MS) this.seen.clear();
    this.ownStartedAt = ownStartedAt;
    const aheadMs = new Map<MemberIndex, number>();
    for (const [node, { startedAt }] of this.seen) {
      const member = committee().indexOf(node);
      if (member !== undefined && startedAt !== undefined) aheadMs.set(member, startedAt - ownStartedAt);
    }
    return clocksApart({ committee: committee(), self: self(), aheadMs, boundMs: committee().table.logTimeBoundMs });
  }

  /**
   * Returns the time from which the deadlines of new requests are counted (Spec §6.3). This is the local clock, but
   * never earlier than log time, because a clock can be set back and log time cannot. If the local clock is known to be
   * wrong, its offset from the other members' clocks is subtracted first, so that the deadlines are still valid.
   */
  deadlineTime(): Millis {
    const { clock, self, logTime } = this.options;
    return Math.max(Math.round(clock.now() - (this.apart().get(self()) ?? 0)), logTime()) as Millis;
  }

  /** Marks all clocks as doubtful, after this member rejected a proposal because of its timestamp. */
  onRefusedTime(): void {
    for (const seen of this.seen.values()) seen.isDoubted = true;
  }

  /**
   * Schedules an early clock check for each member that did not sign a decided block. Such a member may have a wrong
   * clock, or may only have been slow.
   *
   * With HotStuff, all members are checked, because the signatures reveal nothing about clocks. They are votes for a
   * later block, which may be empty, and members vote for an empty block without checking its timestamp.
   */
  onDecided({ batch, certificate }: Pick<CommittedBlock, 'batch' | 'certificate'>): void {
    if (batch === undefined) return;
    const signers = new Set(certificate.chain === undefined ? signersOf(certificate.signatures) : []);
    for (const [node, seen] of this.seen) {
      const member = this.options.committee().indexOf(node);
      if (member !== undefined && !signers.has(member)) seen.isDoubted = true;
    }
  }

  /** Polls the members whose clocks are due for a check. Call this periodically. */
  look(): void {
    const { committee, nodeId, clock } = this.options;
    const { n, table } = committee();
    const nowMs = clock.monotonicMs();
    const others = table.members.map((member) => member.nodeId).filter((node) => node !== nodeId);
    for (const node of this.seen.keys()) if (!others.includes(node)) this.seen.delete(node);
    this.roundTrips.keepOnly(others);
    // Poll frequently while any clock is wrong, so that its correction is noticed soon, and while requests wait,
    // because their timeouts follow the round trips.
    const isUrgent = this.apart().size > 0 || this.options.hasWork();
    const due = others.filter((node) => {
      const seen = this.seen.get(node);
      if (seen === undefined) return true;
      const isUncertain = this.roundTrips.isUncertain(node);
      if (isUncertain && !this.roundTrips.isMeasured(node)) return nowMs - seen.askedAtMs >= DOUBT_MS;
      const isFrequent = isUrgent || seen.isDoubted || isUncertain;
      return nowMs - seen.askedAtMs >= (isFrequent ? DOUBT_MS * n : CALM_MS);
    });
    for (const node of due.slice(0, QUESTIONS_MAX)) void this.ask(node, nowMs);
  }

  private async ask(node: NodeId, askedAtMs: number): Promise<void> {
    const seen = { askedAtMs, isDoubted: false, startedAt: this.seen.get(node)?.startedAt };
    this.seen.set(node, seen);
    try {
      const shown = await this.options.ask(node);
      const roundTripMs = this.options.clock.monotonicMs() - askedAtMs;
      this.roundTrips.add(node, roundTripMs);
      const halfWayMs = askedAtMs + roundTripMs / 2;
      seen.startedAt = shown === undefined ? undefined : shown - halfWayMs;
    } catch {
      // The member is down or unreachable. Missing heartbeats already report this, so only schedule an early retry.
      seen.isDoubted = true;
    }
  }
}
