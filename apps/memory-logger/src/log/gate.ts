import { classOf, type LogEvent, ticketNoteIn } from '@concordat/audit-log';

interface Held {
  readonly event: LogEvent;
  readonly critical: boolean;
}

const HELD_MAX = 1_024;
/** The part of the log, and of the buffer, that decisions and reports may fill. The rest is reserved. */
const ROUTINE_FILL_MAX = 0.75;

/**
 * Returns whether an event is logged even when the log is full. Its feed has already moved past the event, so a dropped
 * event would be lost. The number of proofs is bounded, and the other feeds stop polling while the log is full.
 */
const isFromPolledFeed = (event: LogEvent): boolean => event.kind !== 'note' || ticketNoteIn(event) !== undefined;

/** Returns the fill level up to which an event is accepted. */
const fillMaxOf = (event: LogEvent): number => (['routine', 'report'].includes(classOf(event)) ? ROUTINE_FILL_MAX : 1);

/**
 * Buffers events until the log on disk is confirmed to match the log head that the members have recorded. The log on
 * disk may be an outdated copy. New entries in such a copy would reuse the indexes of the missing entries, and would
 * conflict with the correct log once an operator restores it.
 */
export class Gate {
  private state: 'waiting' | 'open' | 'closed' = 'waiting';
  private held: Held[] = [];

  constructor(
    private readonly write: (event: LogEvent, critical: boolean) => void,
    /**
     * Returns the log's size as a fraction of its hard limit. Entries are pruned only after the members have recorded
     * a log head that covers them. If the members stop doing so, this limit keeps the disk from filling up.
     */
    private readonly fill: () => number,
  ) {}

  /** Whether the feeds may fetch tickets and operators' changes. */
  get isOpen(): boolean {
    return this.state === 'open' && this.fill() < 1;
  }

  /** Whether only the reserved part of the log is left, so that no decisions may be fetched. */
  get isNearlyFull(): boolean {
    return this.fill() >= ROUTINE_FILL_MAX;
  }

  /** Whether the log has not yet been compared with the members' head. */
  get isWaiting(): boolean {
    return this.state === 'waiting';
  }

  /** Writes or buffers an event. Returns false if the event is dropped. */
  pass(event: LogEvent, critical: boolean): boolean {
    const fillMax = fillMaxOf(event);
    if (this.fill() >= fillMax && !isFromPolledFeed(event)) return false;
    if (this.state === 'open') this.write(event, critical);
    else if (this.state === 'closed' || this.held.length >= fillMax * HELD_MAX) return false;
    else this.held.push({ event, critical });
    return true;
  }

  /** Allows writing, and writes the buffered events. */
  open(): void {
    this.state = 'open';
    const { held } = this;
    this.held = [];
    for (const { event, critical } of held) this.write(event, critical);
  }

  /** Forbids writing, and discards the buffered events. */
  close(): void {
    this.state = 'closed';
    this.held = [];
  }
}
