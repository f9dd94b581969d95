import { FIRST_CALLS, type StateOperation } from '@concordat/shared-state';
import { afterTurn, onAbort } from '../swarm/waiting';
import { type CallLimits, leftMs } from './members';
import { attemptMinMs, noTimeLeft, remainingLimits } from './next-attempt';

/** Allows for the rounding errors in a sum of fractions. */
const FULL = 1.000_001;

/** One request's place among the requests for its application. It keeps that place for all of its attempts. */
export interface Place {
  /**
   * Returns undefined if an attempt may start at once, and otherwise waits for its turn and its limits. Rejects with
   * ENVELOPE_FULL if the turn comes too late.
   */
  readonly enter: () => Promise<CallLimits> | undefined;
  /** Ends an attempt. `advice` is the member's unverified entry in `parallel_calls`. */
  readonly leave: (advice: unknown) => void;
}

interface Entry {
  readonly order: number;
  /** The function's name, or undefined for an ordered query, which only keeps its position among the calls. */
  readonly name: string | undefined;
  readonly limits: CallLimits;
  startMs: number;
  /** Ends the wait. Undefined unless the request waits. */
  settle?: ((turn: CallLimits | Promise<never>) => void) | undefined;
}

/** The requests for one application, from the start of a burst to its end. */
class AppWindow {
  /** By function, the number of calls that fill the window. */
  private readonly sizes = new Map<string, number>();
  private readonly inFlight = new Map<string, number>();
  private queue: Entry[] = [];
  private attemptMs = 0;
  private isScheduled = false;

  constructor(
    private readonly onIdle: () => void,
    private readonly atTurnEnd: typeof afterTurn,
  ) {}

  enter(entry: Entry): Promise<CallLimits> | undefined {
    const { limits } = entry;
    const isFirst = Number.isNaN(entry.startMs);
    if (isFirst && this.queue.length === 0 && this.take(entry)) return undefined;
    this.queue.push(entry);
    this.schedule();
    return new Promise((resolve) => {
      limits.signal?.throwIfAborted();
      const timer = setTimeout(() => entry.settle?.(Promise.reject(noTimeLeft())), Math.max(0, leftMs(limits)));
      const forget = onAbort(limits.signal, () => entry.settle?.(Promise.reject(limits.signal?.reason as Error)));
      entry.settle = (turn) => {
        entry.settle = undefined;
        clearTimeout(timer);
        forget();
        resolve(turn);
      };
    });
  }

  leave({ name, startMs }: Entry, advice: unknown): void {
    this.attemptMs = performance.now() - startMs;
    this.schedule();
    if (name === undefined) return;
    const rest = (this.inFlight.get(name) ?? 1) - 1;
    if (rest === 0) this.inFlight.delete(name);
    else this.inFlight.set(name, rest);
    if (typeof advice === 'number' && advice >= 1) this.sizes.set(name, advice);
  }

  private take(entry: Entry): boolean {
    const { name } = entry;
    if (name !== undefined) {
      let used = 1 / (this.sizes.get(name) ?? FIRST_CALLS);
      for (const [each, count] of this.inFlight) used += count / (this.sizes.get(each) ?? FIRST_CALLS);
      if (used > FULL) return false;
      this.inFlight.set(name, (this.inFlight.get(name) ?? 0) + 1);
    }
    entry.startMs = performance.now();
    return true;
  }

  /** By the end of the turn, the refused calls of an envelope are back in the queue, and go first. */
  private schedule(): void {
    if (!this.isScheduled) this.atTurnEnd(() => this.serve());
    this.isScheduled = true;
  }

  private serve(): void {
    this.isScheduled = false;
    let previous: CallLimits | undefined;
    for (const entry of this.queue.sort((a, b) => a.order - b.order)) {
      if (entry.settle === undefined) continue;
      if (leftMs(entry.limits) < attemptMinMs(entry.limits, this.attemptMs)) entry.settle(Promise.reject(noTimeLeft()));
      else if (this.take(entry)) entry.settle((previous = remainingLimits(entry.limits, previous)));
      else break;
    }
    this.queue = this.queue.filter(({ settle }) => settle !== undefined);
    if (this.inFlight.size === 0) this.onIdle();
  }
}

/**
 * Lets the calls of a burst wait, in order, until a batch has room for them (Spec §19.5). They wait before they are
 * signed, because a member cannot split an envelope, and because a call that was never sent has a known outcome.
 */
export class AppWindows {
  private readonly windows = new Map<string, AppWindow>();
  private count = 0;

  constructor(private readonly schedule = afterTurn) {}

  /** Returns undefined for a request that runs no function of an application. */
  placeOf(request: StateOperation, limits: CallLimits): Place | undefined {
    if (request.op !== 'call_app' && request.op !== 'query_app') return undefined;
    const { app } = request;
    const name = request.op === 'call_app' ? request.function : undefined;
    const entry: Entry = { order: this.count++, name, limits, startMs: NaN };
    return { enter: () => this.windowOf(app).enter(entry), leave: (advice) => this.windowOf(app).leave(entry, advice) };
  }

  private windowOf(app: string): AppWindow {
    return this.windows.getOrInsertComputed(app, () => new AppWindow(() => this.windows.delete(app), this.schedule));
  }
}
