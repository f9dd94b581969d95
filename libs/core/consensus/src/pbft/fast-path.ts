import type { Sequence } from '@concordat/protocol';
import type { Context } from '../member/context';
import type { Connectivity } from '../member/engine';
import type { Slot } from './slot';

/** The number of consecutive decisions with a late PREPARE after which this member stops delaying its COMMITs. */
const MISSES_MAX = 3;
/**
 * The number of consecutive decisions with timely PREPAREs after which this member resumes waiting for the fast path.
 * Without this rule, the member would resume only in the next view, and a view may last for months.
 */
const HITS_NEEDED = 16;
/**
 * Under load, the slow path usually overtakes the last PREPARE, so a member would never see enough timely PREPAREs. Busy
 * members therefore resume waiting together, at the sequences that are multiples of this number.
 */
const RETRY_INTERVAL = 32;
/** The minimum delay of a COMMIT in milliseconds. A timer of only one millisecond may fire immediately. */
const HOLD_MIN_MS = 2;
/** The maximum delay of a COMMIT, as a fraction of the progress timeout. */
const HOLD_SHARE_MAX = 0.25;
/**
 * A busy member waits for this many rounds. Under load, the last PREPARE usually waits for a processor, and the slow
 * path would add work that delays it further.
 */
const ROUNDS_WHILE_BUSY = 2;
/** The weight of the newest sample in the moving average of the time that a round of votes takes. */
const SMOOTHING = 1 / 8;

/**
 * Decides whether, and for how long, a prepared member delays its COMMIT to wait for the remaining PREPAREs (Spec §3.7;
 * the fast path follows SBFT). This class affects only latency, never safety.
 *
 * The delay is the average duration of one round of votes. After that time, the slow path would already have finished.
 */
export class FastPath {
  /** True if this member decides a slot when it has the votes of all members that are not isolated. */
  readonly isOn: boolean;
  /** The time until which each delayed COMMIT waits, by sequence, in the order in which the delays started. */
  private readonly held = new Map<Sequence, number>();
  /** The sequence for which the commit timer is running. */
  private timed: Sequence | undefined;
  private roundMs: number | undefined;
  private waits = true;
  /**
   * The number of consecutive decisions that contradict the current value of `waits`: late PREPAREs while it is true,
   * or timely PREPAREs while it is false.
   */
  private streak = 0;
  private touch: Connectivity | undefined;

  constructor(private readonly context: Context) {
    this.isOn = context.committee.hasFastPath && context.config.fastPath;
  }

  /**
   * Returns true if this member delays its COMMIT for a slot that has a quorum of PREPAREs. The first call for the slot
   * starts the delay.
   */
  holdsBack(slot: Slot): boolean {
    const { at, committee } = this.context;
    if (slot.quorumAt !== undefined) return this.held.has(slot.sequence);
    this.onQuorum(slot);
    if (!this.waits || !committee.voters.every((member) => this.touch?.isReachable(member) === true)) return false;
    this.held.set(slot.sequence, at + this.holdMs);
    return true;
  }

  /** Records when a slot reached a quorum of PREPAREs, and updates the average duration of a round. */
  onQuorum(slot: Slot): void {
    const { at } = this.context;
    if (slot.quorumAt !== undefined) return;
    slot.quorumAt = at;
    if (slot.votedAt === undefined) return;
    const tookMs = Math.min(at - slot.votedAt, this.holdMaxMs);
    this.roundMs = this.roundMs === undefined ? tookMs : this.roundMs + SMOOTHING * (tookMs - this.roundMs);
  }

  /** Ends the delay of a COMMIT that has been sent or is no longer needed. */
  release(sequence: Sequence): void {
    this.held.delete(sequence);
  }

  /** Records whether the fast path decided the slot in time, and turns the delay on or off accordingly. */
  onDecided({ sequence, quorumAt, decision }: Slot): void {
    this.release(sequence);
    if (quorumAt === undefined) return;
    const isHit = decision?.unanimous === true && this.context.at - quorumAt <= this.holdMs;
    this.streak = isHit === this.waits ? 0 : this.streak + 1;
    const isRetryDue = !this.waits && sequence % RETRY_INTERVAL === 0 && this.context.timeouts.isBusy();
    if (!isRetryDue && this.streak < (this.waits ? MISSES_MAX : HITS_NEEDED)) return;
    this.waits = !this.waits;
    this.streak = 0;
  }

  /** Removes and returns the sequences whose delay has ended. Called when the commit timer fires. */
  takeDue(): Sequence[] {
    const { at } = this.context;
    const due = [...this.held].flatMap(([sequence, until]) => (sequence === this.timed || until <= at ? sequence : []));
    for (const sequence of due) this.release(sequence);
    this.timed = undefined;
    return due;
  }

  /** Runs after every event. Keeps the commit timer set for the oldest delayed COMMIT. */
  updateTimer(touch: Connectivity): void {
    const { context } = this;
    this.touch = touch;
    const [sequence, until = 0] = this.held.entries().next().value ?? [];
    if (sequence === this.timed) return;
    this.timed = sequence;
    if (sequence === undefined) context.emit({ kind: 'cancelTimer', timer: 'commit' });
    else context.emit({ kind: 'startTimer', timer: 'commit', delayMs: Math.max(0, Math.ceil(until - context.at)) });
  }

  /**
   * Clears the pending delays and enables delaying again, because the fast path may perform differently under the new
   * leader.
   */
  viewEntered(): void {
    this.held.clear();
    this.waits = true;
    this.streak = 0;
  }

  private get holdMs(): number {
    const rounds = this.context.timeouts.isBusy() ? ROUNDS_WHILE_BUSY : 1;
    return Math.min(rounds * Math.max(HOLD_MIN_MS, Math.ceil(this.roundMs ?? 0)), this.holdMaxMs);
  }

  private get holdMaxMs(): number {
    return HOLD_SHARE_MAX * this.context.timeouts.progressMs;
  }
}
