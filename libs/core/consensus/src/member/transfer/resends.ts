import { dropOldest, type MemberIndex } from '@concordat/protocol';
import { heartbeatMaxMs } from '../../replica-config';
import type { Context } from '../context';

/** The minimum interval between resends of a proposal to one member. A proposal may carry a whole batch. */
export const PROPOSAL_INTERVAL_MS = 500;
/** The number of items that are remembered for each member. One STATUS or FETCH names far fewer. */
const ITEMS_MAX = 512;
/** A longer gap between two reports means that they were queued on a link, so it counts only for this many heartbeats. */
const HEARTBEATS_PER_REPORT_MAX = 2;

interface Item {
  /** The time for which the member has reported the item as missing, since it was last sent. */
  missingMs: number;
  reportedAt: number;
  sentAt: number;
}

/** Decides when an item that a member lacks is sent to it, although a copy may still be in transit (Spec §3.9). */
export class Resends {
  private readonly items = new Map<MemberIndex, Map<string, Item>>();

  /** `intervalMs` is the minimum interval between two copies of an item for one member. */
  constructor(
    private readonly context: Pick<Context, 'at' | 'config'>,
    private readonly intervalMs = 0,
  ) {}

  /**
   * Records that the member lacks an item that was broadcast. Returns true if the item must be resent now, because the
   * member has reported that for `transitMs`.
   */
  isLost(member: MemberIndex, key: string, transitMs: number): boolean {
    const { at, config } = this.context;
    const item = this.itemOf(member, key);
    item.missingMs += Math.min(at - item.reportedAt, HEARTBEATS_PER_REPORT_MAX * heartbeatMaxMs(config));
    item.reportedAt = at;
    return item.missingMs >= transitMs && this.mayAnswer(member, key, 0);
  }

  /** Returns true, and records the time, unless an earlier copy was sent to the member within `transitMs`. */
  mayAnswer(member: MemberIndex, key: string, transitMs: number): boolean {
    const { at } = this.context;
    const item = this.itemOf(member, key);
    if (at - item.sentAt < Math.max(this.intervalMs, transitMs)) return false;
    item.sentAt = at;
    item.missingMs = 0;
    return true;
  }

  private itemOf(member: MemberIndex, key: string): Item {
    const items = this.items.getOrInsertComputed(member, () => new Map<string, Item>());
    const item = items.getOrInsertComputed(key, () => ({
      missingMs: 0,
      reportedAt: this.context.at,
      sentAt: -Infinity,
    }));
    dropOldest(items, ITEMS_MAX);
    return item;
  }
}
