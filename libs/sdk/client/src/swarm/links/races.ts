import { onAbort, timerMs } from '../waiting';
import { CopyBudget, STEP_MS } from './copy-budget';
import type { AskingOptions, RaceRule } from './link';
import { Queueing } from './queueing';

/** A call without a response is late after this time. */
const LATE_MS = 1_000;
/** A long poll is checked at another member at this interval, which is once during a poll that ends in time. */
const POLL_CHECK_MS = 1_250;
/** Smaller differences between members are noise. */
const NOISE_MS = 25;
/** A member loses a comparison if it takes this many times as long as the other member. */
const SLOWER = 1.4;
const SMOOTHING = 1 / 8;
const OVER = new Error('another attempt has ended the call');

type Ask<T> = (options: AskingOptions) => Promise<T>;
type Timer = ReturnType<typeof setTimeout>;

/** A link's choice among its addresses. `member` is the value that the link passed to `onSend`. */
export interface MemberChoice {
  /** Returns the addresses that can take a copy of a call to this member. */
  readonly othersThan: (member: string | undefined) => readonly number[];
  /** Sends further calls to the address instead of the member. */
  readonly move: (member: string | undefined, address: number) => void;
  /** Returns true if the broker chooses a member for each call. */
  readonly isShared?: () => boolean;
}

/** What the races of one link share. */
interface Shared {
  readonly choice: MemberChoice;
  readonly budget: CopyBudget;
  readonly queueing: Queueing;
  lastMove?: { readonly from: string | undefined; readonly to: number; readonly atMs: number };
}

/** One call and its copies. */
class Race<T> {
  private readonly startMs = performance.now();
  private readonly ended = new AbortController();
  private readonly asked = new Set<number>();
  private readonly forget: () => void;
  private member: string | undefined;
  private timer: Timer | undefined;
  private resolve: ((result: T) => void) | undefined;
  private isOver = false;

  constructor(
    private readonly shared: Shared,
    private readonly rule: RaceRule<T>,
    private readonly options: AskingOptions,
    private readonly ask: Ask<T>,
  ) {
    this.forget = onAbort(options.signal, () => this.ended.abort(options.signal?.reason));
  }

  /** Only the first attempt can fail the call, because the member of a copy may be Byzantine. */
  run(compareAfterMs: number | undefined): Promise<T> {
    const onSend: AskingOptions['onSend'] = (member) => {
      this.member = member;
      this.options.onSend?.(member);
    };
    return new Promise((resolve, reject) => {
      this.resolve = resolve;
      this.ask({ ...this.options, signal: this.ended.signal, raced: this.rule.kind, onSend })
        .finally(() => this.end(false))
        .then((result) => {
          if (this.rule.kind !== 'poll') this.shared.queueing.onResult(this.member, this.elapsedMs);
          resolve(result);
        }, reject);
      const lateMs = this.rule.kind === 'poll' ? POLL_CHECK_MS : LATE_MS;
      this.timer = setTimeout(() => this.onTimer(compareAfterMs === undefined), compareAfterMs ?? lateMs);
    });
  }

  private get elapsedMs(): number {
    return performance.now() - this.startMs;
  }

  private get isLeftBehind(): boolean {
    const { lastMove } = this.shared;
    return lastMove !== undefined && lastMove.from === this.member && lastMove.atMs >= this.startMs;
  }

  private onTimer(isLate: boolean): void {
    const stepMs = this.rule.kind === 'poll' ? POLL_CHECK_MS : STEP_MS;
    this.timer = setTimeout(() => this.onTimer(true), Math.max(stepMs, LATE_MS - this.elapsedMs));
    const address = this.takeAddress(isLate);
    if (address === undefined) return;
    this.asked.add(address);
    const { onSend: _, ...options } = this.options;
    const { counts = (result: T): boolean => result !== undefined } = this.rule;
    const sentMs = this.elapsedMs;
    const timeoutMs = Math.max(1, Math.ceil(options.timeoutMs - sentMs));
    this.ask({ ...options, signal: this.ended.signal, address, timeoutMs }).then(
      (result) => counts(result) && this.onCopyResult(result, address, sentMs, isLate),
      () => undefined,
    );
  }

  private takeAddress(isLate: boolean): number | undefined {
    const { choice, budget, queueing, lastMove } = this.shared;
    if (isLate && this.rule.kind !== 'poll' && queueing.explains(this.member, this.elapsedMs)) return undefined;
    // The calls that wait at a member follow the client when it leaves that member.
    if (lastMove !== undefined && this.isLeftBehind && !this.asked.has(lastMove.to)) return lastMove.to;
    const others = choice.othersThan(this.member);
    if (this.rule.kind === 'poll') return others[Math.floor(Math.random() * others.length)];
    const unasked = others.filter((address) => !this.asked.has(address));
    const address = unasked[budget.turn % unasked.length];
    return address !== undefined && budget.take(isLate) ? address : undefined;
  }

  /** The first attempt continues briefly, because both attempts end together if they waited for the same decision. */
  private onCopyResult(result: T, address: number, sentMs: number, isLate: boolean): void {
    if (this.resolve === undefined) return;
    this.resolve(result);
    this.resolve = undefined;
    clearTimeout(this.timer);
    const graceMs = Math.max(isLate ? STEP_MS : NOISE_MS, SLOWER * (this.elapsedMs - sentMs) - this.elapsedMs);
    this.timer = setTimeout(() => {
      const { shared, member } = this;
      this.end(true);
      if (this.isLeftBehind) return;
      if (!shared.budget.onLoss(isLate, shared.lastMove !== undefined && shared.lastMove.from === member)) return;
      shared.lastMove = { from: member, to: address, atMs: performance.now() };
      shared.choice.move(member, address);
    }, graceMs);
  }

  private end(hasLost: boolean): void {
    if (this.isOver) return;
    this.isOver = true;
    this.resolve = undefined;
    clearTimeout(this.timer);
    this.forget();
    if (this.asked.size === 0) return;
    if (!hasLost && this.rule.kind !== 'poll') this.shared.budget.onTie();
    // An abort closes an HTTP connection, so a response that is nearly there gets time to arrive.
    setTimeout(() => this.ended.abort(OVER), STEP_MS);
  }
}

/**
 * Finds a slow member by sending copies of a few calls to another member, and leaves it (Spec §20.11). A duration
 * alone cannot distinguish a slow member from a slow swarm or an expensive call, but the same call at two members can.
 */
export class Races {
  private readonly shared: Shared;
  private meanMs = 0;
  private probedMs = -Infinity;

  constructor(choice: MemberChoice) {
    this.shared = { choice, budget: new CopyBudget(), queueing: new Queueing() };
  }

  /** Implements `SwarmLink.race`. */
  async run<T>(rule: RaceRule<T>, options: AskingOptions, ask: Ask<T>): Promise<T> {
    const { choice, budget } = this.shared;
    options.signal?.throwIfAborted();
    budget.onCall();
    const race = new Race(this.shared, rule, options, ask);
    if (rule.kind !== 'verified') return race.run(undefined);
    // On a shared subject, only the slower calls can be those of the slow member.
    const afterMs = Math.max(NOISE_MS, choice.isShared?.() === true ? this.meanMs : 0);
    const startMs = performance.now();
    const result = await race.run(budget.mayCompare && afterMs < LATE_MS ? afterMs : undefined);
    this.meanMs += SMOOTHING * (performance.now() - startMs - this.meanMs);
    return result;
  }

  /**
   * Calls `probe` if a call that cannot be compared is slow. The probe must race a harmless call instead. `waitMs` is
   * the time for which the call asked the member to wait.
   */
  probeBeside<T>(
    call: Promise<T>,
    { raced, waitMs }: AskingOptions & { readonly waitMs: number },
    probe: () => Promise<unknown>,
  ): Promise<T> {
    const { budget } = this.shared;
    if (raced === undefined) budget.onCall();
    else if (raced !== 'unverified' || !budget.mayCompare) return call;
    const start = (): void => {
      if (performance.now() - this.probedMs < (budget.isSuspicious ? NOISE_MS : LATE_MS)) return;
      this.probedMs = performance.now();
      probe().catch(() => undefined);
    };
    const timer = setTimeout(start, timerMs(waitMs + (budget.mayCompare && waitMs === 0 ? NOISE_MS : LATE_MS)));
    return call.finally(() => clearTimeout(timer));
  }
}
