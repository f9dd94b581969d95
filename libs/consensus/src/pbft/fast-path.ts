import type { Sequence } from '@concordat/protocol';
import type { Context } from '../member/context';
import type { Touch } from '../member/engine';
import type { Slot } from './slot';

/** Decisions in a row whose last PREPARE was late, after which no COMMIT is held back any more. */
const MISSES_MAX = 3;
/** Decisions in a row whose last PREPARE came in time without that, after which it is again: a view may last for months. */
const HITS_NEEDED = 16;
/** A timer of one millisecond may run out at once. */
const HOLD_MIN_MS = 2;
/** Share of the leader's time for a request that a COMMIT is held back at most. */
const HOLD_SHARE_MAX = 0.25;
/** Weight of the newest round of votes in their usual length. */
const SMOOTHING = 1 / 8;

/**
 * Whether a member that is prepared waits for the last PREPAREs, and for how long (Spec §3.7). Nothing here matters for safety.
 *
 * It waits as long as a round of votes usually takes: after that the COMMITs would have been there.
 */
export class FastPath {
  /** The PREPAREs of all voters decide here. */
  readonly isOn: boolean;
  /** Until when COMMITs are held back, in the order in which that began. */
  private readonly held = new Map<Sequence, number>();
  /** The sequence whose wait the host's timer ends. */
  private timed: Sequence | undefined;
  private roundMs: number | undefined;
  private waits = true;
  /** Decisions in a row that speak against `waits` as it is. */
  private streak = 0;
  private touch: Touch | undefined;

  constructor(private readonly context: Context) {
    this.isOn = context.committee.hasFastPath && context.config.fastPath;
  }

  /** The votes of a quorum are here, and nobody's COMMIT is: whether this member's own waits. */
  holdsBack(slot: Slot): boolean {
    const { at, committee } = this.context;
    if (slot.quorumAt !== undefined) return this.held.has(slot.sequence);
    this.onQuorum(slot);
    if (!this.waits || !committee.voters.every((member) => this.touch?.hears(member) === true)) return false;
    this.held.set(slot.sequence, at + this.holdMs);
    return true;
  }

  /** The votes of a quorum are here. */
  onQuorum(slot: Slot): void {
    const { at } = this.context;
    if (slot.quorumAt !== undefined) return;
    slot.quorumAt = at;
    if (slot.votedAt === undefined) return;
    const tookMs = Math.min(at - slot.votedAt, this.holdMaxMs);
    this.roundMs = this.roundMs === undefined ? tookMs : this.roundMs + SMOOTHING * (tookMs - this.roundMs);
  }

  /** Its COMMIT is given, or needed no more. */
  release(sequence: Sequence): void {
    this.held.delete(sequence);
  }

  /** A slot was decided just now. */
  onDecided({ sequence, quorumAt, decision }: Slot): void {
    this.release(sequence);
    if (quorumAt === undefined) return;
    const isHit = decision?.unanimous === true && this.context.at - quorumAt <= this.holdMs;
    this.streak = isHit === this.waits ? 0 : this.streak + 1;
    if (this.streak < (this.waits ? MISSES_MAX : HITS_NEEDED)) return;
    this.waits = !this.waits;
    this.streak = 0;
  }

  /** The timer ran out: sequences whose wait is over. */
  takeDue(): Sequence[] {
    const { at } = this.context;
    const due = [...this.held].flatMap(([sequence, until]) => (sequence === this.timed || until <= at ? sequence : []));
    for (const sequence of due) this.release(sequence);
    this.timed = undefined;
    return due;
  }

  /** After every event: the timer follows the oldest wait. */
  updateTimer(touch: Touch): void {
    const { context } = this;
    this.touch = touch;
    const [sequence, until = 0] = this.held.entries().next().value ?? [];
    if (sequence === this.timed) return;
    this.timed = sequence;
    if (sequence === undefined) context.emit({ kind: 'cancelTimer', timer: 'commit' });
    else context.emit({ kind: 'startTimer', timer: 'commit', delayMs: Math.max(0, Math.ceil(until - context.at)) });
  }

  /** Another leader, perhaps with other luck. */
  viewEntered(): void {
    this.held.clear();
    this.waits = true;
    this.streak = 0;
  }

  private get holdMs(): number {
    return Math.min(Math.max(HOLD_MIN_MS, Math.ceil(this.roundMs ?? 0)), this.holdMaxMs);
  }

  private get holdMaxMs(): number {
    return HOLD_SHARE_MAX * this.context.config.phaseTimeoutMs;
  }
}
