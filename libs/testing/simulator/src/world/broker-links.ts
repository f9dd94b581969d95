import type { MemberIndex } from '@concordat/protocol';

/** One direction of a link. It carries one packet at a time, in order. */
class Direction {
  private freeAt = 0;

  constructor(private readonly bytesPerMs: number) {}

  /** Queues a packet, and returns the time at which its last byte has passed. */
  carry(bytes: number, now: number): number {
    this.freeAt = Math.max(this.freeAt, now) + bytes / this.bytesPerMs;
    return this.freeAt;
  }
}

interface Link {
  readonly up: Direction;
  readonly down: Direction;
  /** The time at which the broker has received the member's last packet. */
  uploadedAt: number;
}

/**
 * The bandwidth of the members' links to the broker. As with NATS, a broadcast uses its sender's link once, and the
 * broker forwards a packet only after it has received all of it. A link is unlimited by default.
 */
export class BrokerLinks {
  private readonly links = new Map<number, Link>();

  /** True if any link is limited. */
  get areLimited(): boolean {
    return this.links.size > 0;
  }

  /** Limits both directions of a member's link. */
  limit(member: number, bytesPerMs: number): void {
    this.links.set(member, { up: new Direction(bytesPerMs), down: new Direction(bytesPerMs), uploadedAt: 0 });
  }

  /** Queues a packet from a member to the broker. */
  upload(from: MemberIndex, bytes: number, now: number): void {
    const link = this.links.get(from);
    if (link !== undefined) link.uploadedAt = link.up.carry(bytes, now);
  }

  /** Returns the time until the broker has the member's last packet. */
  uploadMs(from: MemberIndex, now: number): number {
    return Math.max(0, (this.links.get(from)?.uploadedAt ?? now) - now);
  }

  /** Queues a packet from the broker to a member, and returns the time until it arrives. */
  download(to: MemberIndex, bytes: number, now: number): number {
    return (this.links.get(to)?.down.carry(bytes, now) ?? now) - now;
  }
}
