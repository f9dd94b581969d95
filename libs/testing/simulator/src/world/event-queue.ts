import type { Millis } from '@concordat/protocol';

interface Entry<E> {
  readonly at: number;
  /** The insertion counter. It breaks ties, so that events with equal times keep their order. */
  readonly order: number;
  readonly event: E;
}

/**
 * A virtual clock with a queue of future events. The queue is a binary heap ordered by time and then by insertion.
 * Events are plain data.
 */
export class EventQueue<E> {
  private readonly heap: Entry<E>[] = [];
  private inserted = 0;
  private time: number;

  constructor(start: Millis) {
    this.time = start;
  }

  /** The virtual time in milliseconds. It may be fractional. */
  get now(): number {
    return this.time;
  }

  /** Schedules `event` to happen after `delayMs`. */
  schedule(delayMs: number, event: E): void {
    const entry = { at: this.time + Math.max(0, delayMs), order: this.inserted++, event };
    let index = this.heap.length;
    this.heap.push(entry);
    while (index > 0) {
      const parent = (index - 1) >> 1;
      const above = this.heap[parent] as Entry<E>;
      if (!isBefore(entry, above)) break;
      this.heap[index] = above;
      index = parent;
    }
    this.heap[index] = entry;
  }

  /** The time of the next event, or undefined if the queue is empty. */
  get nextAt(): number | undefined {
    return this.heap[0]?.at;
  }

  /**
   * Removes and returns the next event, and advances the clock to its time. Returns undefined if the queue is empty.
   */
  next(): E | undefined {
    const first = this.heap[0];
    const last = this.heap.pop();
    if (first === undefined || last === undefined) return undefined;
    if (this.heap.length > 0) this.sink(last);
    this.time = first.at;
    return first.event;
  }

  /** Advances the clock without an event. The queue must contain no event that is due earlier. */
  advanceTo(time: number): void {
    if (time > this.time) this.time = time;
  }

  private sink(entry: Entry<E>): void {
    const { heap } = this;
    let index = 0;
    for (;;) {
      let child = 2 * index + 1;
      if (child >= heap.length) break;
      const right = heap[child + 1];
      if (right !== undefined && isBefore(right, heap[child] as Entry<E>)) child++;
      const smaller = heap[child] as Entry<E>;
      if (!isBefore(smaller, entry)) break;
      heap[index] = smaller;
      index = child;
    }
    heap[index] = entry;
  }
}

const isBefore = <E>(a: Entry<E>, b: Entry<E>): boolean => a.at < b.at || (a.at === b.at && a.order < b.order);
