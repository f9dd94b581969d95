import { CallQueue, isOfMember, type Job, type WaitingJob } from './call-queue';

/** Rounds that contain only gets count as this operation, so that they do not wait behind their sender's lists. */
export const ATTEST_GETS = 'attest_gets';
/** This much of each step is free, because short steps hardly delay other work. */
const FREE_MS = 1;
/** The pause after one step must be shorter than a round may wait, so that a single reader is never refused. */
const STEP_MS_MAX = 21;
/** The time that a sender may use at once, so that occasional large reads do not wait. */
const CREDIT_MS = 100;
/** A sender gets `most` of the time minus the share that other work uses, but no less than `least`. */
const SHARE = { least: 1 / 16, most: 1 / 2 };
const SHARE_PERIOD_MS = 500;

interface Sender<Step extends WaitingJob> {
  readonly paused: CallQueue<Step>;
  /** The time that the sender has used beyond its share, as of `atMs`. */
  debtMs: number;
  atMs: number;
  isPaused: boolean;
}

/** The dependencies of RoundPauses. */
export interface RoundPausePorts<Step> {
  /** Returns the total time in which the main thread had no work. */
  readonly idleMs: () => number;
  readonly resume: (step: Step) => void;
  readonly onRefused: () => void;
}

const isRound = ({ flow: [, , , operation] }: Job): boolean =>
  operation === 'attest_reads' || operation === ATTEST_GETS;

/**
 * Limits the time that the large read rounds of one sender take (ADR 48). A fair queue alone starts such a round
 * whenever nothing else waits, so that every vote and every small call arrives during one and waits for its end.
 */
export class RoundPauses<Step extends WaitingJob> {
  private readonly senders = new Map<string, Sender<Step>>();
  private usedMs = 0;
  private period = { startMs: performance.now(), spareMs: 0, share: SHARE.most };

  constructor(private readonly ports: RoundPausePorts<Step>) {}

  get waiting(): number {
    return [...this.senders.values()].reduce((sum, { paused }) => sum + paused.size, 0);
  }

  /** Returns true if the step's sender must pause. The step is then resumed or refused later. */
  holds(step: Step): boolean {
    const sender = isRound(step) ? this.senderOf(step) : undefined;
    if (sender === undefined || (!sender.isPaused && sender.debtMs <= CREDIT_MS)) return false;
    sender.paused.push(step);
    sender.paused.startSweeping();
    if (!sender.isPaused) this.pause(sender);
    return true;
  }

  charge(job: Job, elapsedMs: number): void {
    if (elapsedMs <= FREE_MS || !isRound(job)) return;
    this.usedMs += elapsedMs - FREE_MS;
    const sender = this.senderOf(job);
    if (sender !== undefined) sender.debtMs += Math.min(elapsedMs, STEP_MS_MAX) - FREE_MS;
  }

  /** Returns the sender with its current debt, or undefined for this member. All other callers count as one sender. */
  private senderOf(job: Job): Sender<Step> | undefined {
    const [, party, , operation] = job.flow;
    if (isOfMember(job) && party === '') return undefined;
    const name = isOfMember(job) ? `${operation} ${party}` : operation;
    const sender = this.senders.get(name) ?? this.add(name);
    const atMs = performance.now();
    sender.debtMs = Math.max(0, sender.debtMs - this.shareAt(atMs) * (atMs - sender.atMs));
    sender.atMs = atMs;
    return sender;
  }

  private add(name: string): Sender<Step> {
    const paused = new CallQueue<Step>({ credit: 0, onRefused: this.ports.onRefused });
    const sender = { paused, debtMs: 0, atMs: 0, isPaused: false };
    this.senders.set(name, sender);
    return sender;
  }

  private shareAt(atMs: number): number {
    const { period } = this;
    if (atMs - period.startMs < SHARE_PERIOD_MS) return period.share;
    const spareMs = this.ports.idleMs() + this.usedMs;
    const otherShare = Math.max(0, 1 - (spareMs - period.spareMs) / (atMs - period.startMs));
    this.period = { startMs: atMs, spareMs, share: Math.max(SHARE.least, SHARE.most - otherShare) };
    return this.period.share;
  }

  private pause(sender: Sender<Step>): void {
    sender.isPaused = true;
    const end = (): void => {
      sender.isPaused = false;
      for (const step of sender.paused.removeWhere(() => true)) this.ports.resume(step);
    };
    setTimeout(end, Math.ceil((sender.debtMs - CREDIT_MS) / this.period.share)).unref();
  }
}
