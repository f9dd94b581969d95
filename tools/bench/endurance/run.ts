import { setMaxListeners } from 'node:events';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { errorMessage } from '@concordat/protocol';

export const MINUTE_MS = 60_000;

const FAILURES = [
  'lost lock',
  'countermeasure against a running member',
  'failed call',
  'failed restart or epoch change',
  'unexpected exit',
  'failed sample',
] as const;
const NOTES = ['restart', 'epoch change', 'threat against a running member', 'report of an outage'] as const;

type Failure = (typeof FAILURES)[number];
export type EventKind = Failure | (typeof NOTES)[number];

export interface RunEvent {
  readonly atMs: number;
  readonly kind: EventKind;
}

export const isFailure = (kind: EventKind): boolean => FAILURES.some((failure) => failure === kind);
export const EVENT_KINDS: readonly EventKind[] = [...NOTES, ...FAILURES];

/** The clock, the periodic tasks and the events of one endurance run. */
export class Run {
  readonly events: RunEvent[] = [];
  private readonly startMs = performance.now();
  private readonly ending = new AbortController();
  /** Aborts when the run ends. */
  readonly signal = this.ending.signal;

  constructor(
    readonly durationMs: number,
    /** The directory for the results. */
    readonly folder: string,
  ) {
    setMaxListeners(0, this.signal);
  }

  get elapsedMs(): number {
    return Math.round(performance.now() - this.startMs);
  }

  /** Converts a timestamp of another process to the time since the start of the run. */
  elapsedAt(timestamp: string): number {
    return Date.parse(timestamp) - performance.timeOrigin - this.startMs;
  }

  end(): void {
    this.ending.abort();
  }

  record(kind: EventKind, detail: string, atMs = this.elapsedMs): void {
    this.events.push({ atMs, kind });
    const timestamp = new Date(performance.timeOrigin + this.startMs + atMs).toISOString();
    const line = `${timestamp} minute ${(atMs / MINUTE_MS).toFixed(2)}, ${kind}: ${detail}`;
    appendFileSync(join(this.folder, 'events.log'), `${line}\n`);
    console.log(line);
  }

  /** Starts `step` once per interval, but never concurrently, until the run ends. Records its errors as `failure`. */
  async repeat(
    name: string,
    intervalMs: number,
    failure: Failure,
    step: (round: number) => Promise<unknown>,
  ): Promise<void> {
    const { signal } = this;
    for (let round = 0, dueMs = this.elapsedMs + intervalMs; ; round++) {
      await pause(Math.max(0, dueMs - this.elapsedMs), undefined, { signal }).catch(() => undefined);
      if (this.elapsedMs >= this.durationMs) this.end();
      if (signal.aborted) return;
      dueMs = this.elapsedMs + intervalMs;
      await step(round).catch((error: unknown) => this.record(failure, `${name}: ${errorMessage(error)}`));
    }
  }
}
