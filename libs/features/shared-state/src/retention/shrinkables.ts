import { compareKey } from '@concordat/page-tree';
import { Reader, Writer } from '@concordat/protocol';
import type { Account } from '../clients/accounts';
import { inSpace } from '../layout';
import type { Store } from '../store';
import { droppingKey, keyEntryBytes, type TicketRegistry } from '../tickets/ticket-registry';
import { hasRun, type Ticket } from '../tickets/types';
import type { Group, Groups } from './groups';
import { RECORD_BYTES, RUN_BYTES } from './key-records';

/** The size of a ticket's entries in `dropping` and `shrinkable`. */
const INDEX_BYTES = 58;
/** The position in a key of `shrinkable` of the bytes that order a group's tickets. */
const RANK_OFFSET = 9;

const shrinkablesOf = ({ id }: Group): Writer => inSpace('shrinkable').u64(id);

/** Tickets with votes sort last, so that automatic approvals cannot displace them. An id never uses its first byte. */
function shrinkableKey(group: Group, { id, votes }: Ticket): Uint8Array {
  const storageKey = shrinkablesOf(group).u64(id).bytes();
  storageKey[RANK_OFFSET] = Number(votes.length > 0);
  return storageKey;
}

/** Lists the ended tickets that may shrink early, and counts in their groups the bytes that this frees (Spec §15.11). */
export class Shrinkables {
  constructor(
    private readonly store: Store,
    private readonly registry: TicketRegistry,
    private readonly groups: Groups,
  ) {}

  /** Adds a ticket, or updates its time in `dropping`. */
  set(ticket: Ticket, account: Account, dueAt: number): void {
    const group = this.groups.groupOf(account, ticket);
    if (!this.has(group, ticket)) this.groups.change(group, { shrinkableBytes: this.bytesOf(ticket, account) });
    this.store.set(shrinkableKey(group, ticket), new Writer(8).u64(dueAt).bytes(), account);
  }

  /** Changes nothing, and counts no work, for a ticket that is not listed. */
  remove(ticket: Ticket, account: Account): void {
    const group = this.groups.find(account, ticket.kind);
    if (group === undefined || !this.has(group, ticket)) return;
    this.store.remove(shrinkableKey(group, ticket), account);
    this.groups.change(group, { shrinkableBytes: -this.bytesOf(ticket, account) });
  }

  /**
   * Passes the entries in `dropping` of the first `max` tickets of these groups to `take`, which must remove each ticket
   * from this list. Returns false if there are none.
   */
  takeFirst(groups: readonly Group[], max: number, take: (storageKey: Uint8Array) => void): boolean {
    const { store } = this;
    const oldest = new Map<Group, { readonly rank: Uint8Array; readonly dueAt: number }>();
    const findOldest = (group: Group): void => {
      const [first] = store.below(shrinkablesOf(group).bytes());
      if (first === undefined) oldest.delete(group);
      else oldest.set(group, { rank: first[0].slice(RANK_OFFSET), dueAt: new Reader(first[1]).u64() });
    };
    for (const group of groups) findOldest(group);
    const hasAny = oldest.size > 0;
    for (let left = max; left > 0 && oldest.size > 0; left--) {
      const [group, { rank, dueAt }] = [...oldest].reduce((one, other) =>
        compareKey(one[1].rank, other[1].rank) < 0 ? one : other,
      );
      take(droppingKey(dueAt, new Reader(Uint8Array.of(0, ...rank.subarray(1))).u64()));
      findOldest(group);
    }
    return hasAny;
  }

  private has(group: Group, ticket: Ticket): boolean {
    return this.store.tree.valueLength(shrinkableKey(group, ticket)) !== undefined;
  }

  /** The entry for a lapsed ticket's key does not count, because the key's next ticket takes it over. */
  private bytesOf(ticket: Ticket, account: Account): number {
    const { registry } = this;
    const bytes = registry.storedBytes(ticket, account) + registry.votes.bytesOf(ticket) + INDEX_BYTES;
    return hasRun(ticket) ? bytes + keyEntryBytes(ticket) + RUN_BYTES - RECORD_BYTES : bytes;
  }
}
