import { dropOldest } from '@concordat/protocol';
import {
  BOUNDS,
  CALLER_COST_MAX,
  type CodeRequest,
  FIRST_CALLS,
  isFailure,
  type Result,
} from '@concordat/shared-state';
import { type Job } from './call-queue';
import { CostWindow, type Release } from './cost-window';
import { FUNCTIONS_MAX, nameOf } from './function-costs';

/** For each request of an envelope, the call of an application that it is, if any. */
export type Calls = readonly (CodeRequest | undefined)[];
/** Ends the calls, with the results of their requests if this member has executed them. */
export type EndCalls = (results?: readonly (Result | null)[]) => void;

/** A refusal takes one place from a window, and this many executed calls return it. That bounds the rate of refusals. */
const CALLS_PER_PLACE = 16;
const PLACES_MAX = 1_000;
const SMOOTHING = 1 / 4;

/** An estimate that is too low wastes ordered requests, so it rises at once and falls gradually. */
const estimate = (before: number, latest: number): number => Math.max(latest, before + SMOOTHING * (latest - before));

/** The calls of one function that this member has in flight. */
class FunctionWindow {
  readonly window: CostWindow;
  steps = 0;
  private outputBytes = 0;
  /** The part of the work limits that calls of other functions, and calls through other members, leave free. */
  private share = 1;

  constructor(onRefused: () => void) {
    this.window = new CostWindow({ least: FIRST_CALLS, first: FIRST_CALLS, most: FIRST_CALLS }, onRefused);
  }

  get places(): number {
    return Math.max(1, Math.floor(this.share * this.callsPerBatch));
  }

  private get callsPerBatch(): number {
    if (this.steps === 0) return FIRST_CALLS;
    return Math.max(1, Math.min(PLACES_MAX, CALLER_COST_MAX.steps / this.steps, BOUNDS.answerBytes / this.outputBytes));
  }

  enter(job: Job, calls: number): Promise<Release> {
    // The cost depends on the input, so earlier runs say little about a new burst.
    if (this.window.isIdle) this.window.resize(Math.min(FIRST_CALLS, this.places));
    return this.window.enter(job, calls);
  }

  onResult(result: Result): void {
    if ('output' in result) this.outputBytes = estimate(this.outputBytes, Buffer.byteLength(result.output));
    const place = 1 / this.callsPerBatch;
    const change = isFailure(result) && result.error === 'ENVELOPE_FULL' ? -place : place / CALLS_PER_PLACE;
    this.share = Math.min(1, Math.max(place, this.share + change));
    this.window.resize(this.places);
  }
}

/**
 * Submits only as many calls of a function as one batch executes (Spec §19.5). The work limits refuse the excess only
 * after it was ordered, so it waits here instead.
 */
export class CallWindows {
  private readonly functions = new Map<string, FunctionWindow>();

  constructor(private readonly onRefused: () => void) {}

  get waiting(): number {
    return [...this.functions.values()].reduce((sum, { window }) => sum + window.waiting, 0);
  }

  /** Returns how many such calls a client should have in flight. */
  placesFor(call: CodeRequest): number {
    return this.functions.get(nameOf(call))?.places ?? FIRST_CALLS;
  }

  onRun(request: CodeRequest, steps: number): void {
    const known = this.functions.get(nameOf(request));
    if (known !== undefined) known.steps = estimate(known.steps, Math.max(1, steps));
  }

  /** Waits until each function has room for its calls. Rejects with OVERLOADED. */
  async enter(job: Job, calls: Calls): Promise<EndCalls> {
    const names = calls.map((call) => call && nameOf(call));
    const counts = new Map<string, number>();
    // Two envelopes that entered the same windows in different orders could wait for each other.
    for (const name of [...names].sort()) if (name !== undefined) counts.set(name, (counts.get(name) ?? 0) + 1);
    const releases: Release[] = [];
    const end: EndCalls = (results = []) => {
      for (const [index, result] of results.entries())
        if (result !== null) this.functions.get(names[index] ?? '')?.onResult(result);
      for (const release of releases) release(false);
    };
    try {
      for (const [name, count] of counts) releases.push(await this.windowOf(name).enter(job, count));
    } catch (error) {
      end();
      throw error;
    }
    return end;
  }

  private windowOf(name: string): FunctionWindow {
    const window = this.functions.getOrInsertComputed(name, () => new FunctionWindow(this.onRefused));
    dropOldest(this.functions, FUNCTIONS_MAX);
    return window;
  }
}
