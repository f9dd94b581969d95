import { type Committee, dropOldest, type MemberIndex, type View } from '@concordat/protocol';
import type { ObservedMessage } from './observed-message';
import { quantile, VOTE_SPACING_MS } from './statistics';

/** A long interval between a member's messages counts for this long after it has ended. */
const INTERVAL_MEMORY_MS = 5_000;
/** The number of rounds that are kept. They do not expire, because distance also lasts while the swarm is idle. */
const ROUNDS = 16;
/** The quantile of the rounds that counts. It ignores one slow round. */
const ROUND_QUANTILE = 0.9;
/** A longer round counts with this length. */
const ROUND_MAX_MS = 1_000;
const OPEN_ROUNDS_MAX = 256;

interface Round {
  readonly proposedMs: number;
  readonly voters: Set<MemberIndex>;
}

interface Interval {
  readonly ms: number;
  readonly endedMs: number;
}

/**
 * Measures how fast the swarm currently is, so that distance, overload and the members' settings need no matching
 * setting in the monitor (ADR 50). Neither measurement depends on the f slowest members.
 */
export class Pace {
  /** Each member's longest recent interval, followed by the longest one after that, and so on. */
  private readonly intervals = new Map<string, readonly Interval[]>();
  private readonly open = new Map<string, Round>();
  private rounds: readonly number[] = [];
  private sampledMs = -Infinity;
  private measured = { heartbeatMs: 0, roundMs: 0 };

  constructor(private readonly committee: () => Committee) {}

  /** The longest heartbeat interval that more than f members have recently had. Pauses lengthen it. */
  get heartbeatMs(): number {
    return this.measured.heartbeatMs;
  }

  /** The time from a proposal to a quorum of votes for it. A leader that proposes late does not lengthen it. */
  get roundMs(): number {
    return this.measured.roundMs;
  }

  onInterval(name: string, ms: number, endedMs: number): void {
    const earlier = this.intervals.get(name) ?? [];
    const longer = earlier.filter((each) => each.ms > ms && endedMs - each.endedMs < INTERVAL_MEMORY_MS);
    this.intervals.set(name, [...longer, { ms, endedMs }]);
    if (longer.length > 0 && longer[0] === earlier[0]) return;
    const { table, f } = this.committee();
    const longest = table.members.map(({ nodeId }) => this.intervals.get(nodeId)?.[0]?.ms ?? 0);
    this.measured.heartbeatMs = longest.sort((a, b) => b - a)[f] ?? 0;
  }

  /** Starts a round. The members must be able to vote for the proposal immediately. */
  onProposal({ message: { kind, view, sequence, sender }, atMs }: ObservedMessage): void {
    if (atMs - this.sampledMs < VOTE_SPACING_MS) return;
    this.sampledMs = atMs;
    // In HotStuff, the next leader collects the votes and does not send its own.
    const collector = kind === 'proposal' ? [this.committee().leaderOf((view + 1) as View)] : [];
    this.open.set(`${view} ${sequence}`, { proposedMs: atMs, voters: new Set([sender, ...collector]) });
    dropOldest(this.open, OPEN_ROUNDS_MAX);
  }

  onVote({ message: { view, sequence, sender }, atMs }: ObservedMessage): void {
    const key = `${view} ${sequence}`;
    const round = this.open.get(key);
    if (round === undefined || !this.committee().isQuorum(round.voters.add(sender))) return;
    this.open.delete(key);
    this.rounds = [...this.rounds, Math.min(atMs - round.proposedMs, ROUND_MAX_MS)].slice(-ROUNDS);
    this.measured.roundMs = quantile(this.rounds, ROUND_QUANTILE);
  }

  /** Drops the unfinished rounds, and the intervals of former members. */
  interrupt(): void {
    this.open.clear();
    for (const name of this.intervals.keys())
      if (this.committee().indexOf(name) === undefined) this.intervals.delete(name);
  }
}
