import type { MemberIndex } from '@concordat/protocol';

/** A queue with constant time at both ends. It bounds nothing: whoever owns it does. */
export class Fifo<T> {
  private items: (T | undefined)[] = [];
  private head = 0;

  get size(): number {
    return this.items.length - this.head;
  }

  /** The next one; undefined for none. */
  peek(): T | undefined {
    return this.items[this.head];
  }

  push(item: T): void {
    this.items.push(item);
  }

  /** Removes the next one; undefined for none. */
  shift(): T | undefined {
    const item = this.items[this.head];
    if (this.size === 0) return undefined;
    // What was taken must not be kept alive by its place.
    this.items[this.head++] = undefined;
    if (this.head > 1024 && this.head * 2 > this.items.length) {
      this.items = this.items.slice(this.head);
      this.head = 0;
    }
    return item;
  }

  clear(): void {
    this.items = [];
    this.head = 0;
  }
}

/** What one member may have waiting in a queue. */
export interface Share {
  readonly itemsMax: number;
  /** A single item always fits into an empty share. */
  readonly bytesMax: number;
}

interface Line<T> {
  readonly items: Fifo<{ readonly item: T; readonly bytes: number }>;
  bytes: number;
}

/**
 * Waiting things of several members, each in a line of its own, and one of each in turn: a flood of one member delays
 * another's by one item, and fills nothing but its own share (Spec §11).
 */
export class FairQueue<T> {
  private readonly lines = new Map<MemberIndex, Line<T>>();
  /** Members with something in their line, the next one first. */
  private readonly turns = new Fifo<MemberIndex>();
  private count = 0;

  constructor(private readonly shareOf: (member: MemberIndex) => Share) {}

  get size(): number {
    return this.count;
  }

  /** False when the member's share is full: the item is not taken. */
  push(member: MemberIndex, item: T, bytes: number): boolean {
    let line = this.lines.get(member);
    if (line === undefined) {
      line = { items: new Fifo(), bytes: 0 };
      this.lines.set(member, line);
    }
    const { size } = line.items;
    const share = this.shareOf(member);
    if (size >= share.itemsMax || (size > 0 && line.bytes + bytes > share.bytesMax)) return false;
    if (size === 0) this.turns.push(member);
    line.items.push({ item, bytes });
    line.bytes += bytes;
    this.count++;
    return true;
  }

  /** The next one; undefined when nothing waits. */
  take(): T | undefined {
    const member = this.turns.shift();
    const line = member === undefined ? undefined : this.lines.get(member);
    const next = line?.items.shift();
    if (member === undefined || line === undefined || next === undefined) return undefined;
    line.bytes -= next.bytes;
    this.count--;
    if (line.items.size > 0) this.turns.push(member);
    return next.item;
  }
}
