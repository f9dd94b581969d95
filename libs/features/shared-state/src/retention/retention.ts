import { compareKey } from '@concordat/page-tree';
import { DAY_MS, Reader, Writer, type Hash } from '@concordat/protocol';
import type { Account } from '../clients/accounts';
import { inSpace, storageKeyOf } from '../layout';
import type { Store } from '../store';
import type { Policies } from '../tickets/policies';
import type { StoredArguments } from '../tickets/stored-arguments';
import { droppingKey, type TicketRegistry } from '../tickets/ticket-registry';
import { hasRun, type Ticket } from '../tickets/types';
import { AgeClock } from './age-clock';
import { countTicket, Groups, type Group } from './groups';
import { KeyRecords, RECORD_BYTES, RUN_BYTES } from './key-records';
import { Periods } from './periods';

/** The components that hold ended tickets. */
export interface RetentionParts {
  readonly store: Store;
  readonly hash: Hash;
  readonly registry: TicketRegistry;
  readonly policies: Policies;
  readonly storedArguments: StoredArguments;
}

/** A ticket with its entry in the key space `dropping`. */
interface Ended {
  readonly ticket: Ticket;
  /** The log time from which the ticket may shrink. */
  readonly dueAt: number;
  /** The ticket's end, in log time and on the age clock. */
  readonly time: number;
  readonly clock: number;
}

const DROPPING = inSpace('dropping').bytes();
/** Holds the next entry of `dropping` to check for tickets of older protocols. It is empty when none is left. */
const CURSOR_KEY = storageKeyOf('retention', 'cursor');
const NOTHING = new Uint8Array(0);
/** The size of a ticket's entries in `dropping` and `shrinkable`. */
const INDEX_BYTES = 58;
/** The position in a key of `shrinkable` of the bytes that order a group's tickets. */
const RANK_OFFSET = 9;
/** The tickets of a group of this size are due at multiples of this interval. */
const BUSY = { tickets: 1000, intervalMs: 600_000 };

const shrinkablesOf = ({ id }: Group): Writer => inSpace('shrinkable').u64(id);

/** Tickets with votes sort last, so that automatic approvals cannot displace them. An id never uses its first byte. */
function shrinkableKey(group: Group, { id, votes }: Ticket): Uint8Array {
  const storageKey = shrinkablesOf(group).u64(id).bytes();
  storageKey[RANK_OFFSET] = Number(votes.length > 0);
  return storageKey;
}

/** From protocol 5 on, shrinks ended tickets to records of their keys, and later deletes those (Spec §15.11). */
export class Retention {
  readonly clock: AgeClock;
  readonly periods: Periods;
  readonly groups: Groups;
  readonly records: KeyRecords;
  private hasAdoptedAll: boolean;

  constructor(private readonly parts: RetentionParts) {
    const { store, hash, policies } = parts;
    this.clock = new AgeClock(store);
    this.periods = new Periods(store, policies);
    this.groups = new Groups(store);
    this.records = new KeyRecords(store, hash, this.groups);
    this.hasAdoptedAll = store.tree.get(CURSOR_KEY)?.length === 0;
  }

  /** False while the index of actions may lack tickets that ended before the upgrade to protocol 5. */
  get isIndexed(): boolean {
    return this.hasAdoptedAll || this.firstFrom(DROPPING) === undefined;
  }

  /**
   * Returns the log time from which a ticket may shrink. Tickets of a busy group shrink together, because otherwise every
   * checkpoint would copy, hash and store the pages of the oldest tickets. That never delays the reuse of a key.
   */
  dueTime(ticket: Ticket, earliest: number): number {
    const group = hasRun(ticket) ? this.groups.find(this.parts.registry.accountOf(ticket.id), ticket.kind) : undefined;
    if (group === undefined || group.tickets < BUSY.tickets) return earliest;
    const { keepMs, rememberMs } = this.periods.recordedIn(ticket);
    if (keepMs < DAY_MS || rememberMs < keepMs + BUSY.intervalMs) return earliest;
    return Math.ceil(earliest / BUSY.intervalMs) * BUSY.intervalMs;
  }

  /** Takes over a ticket that has just ended. */
  onEnded(ticket: Ticket, dueAt: number, time: number): void {
    const clock = this.clock.at(time);
    const group = this.adopt({ ticket, dueAt, time, clock });
    if (group !== undefined) countTicket(group, clock);
  }

  /**
   * Advances the clock, and visits up to `max` items of each sort: tickets of older protocols, tickets that are due, and
   * records that are due. Returns true if readers can observe a change.
   */
  maintain(time: number, max: number): boolean {
    this.clock.advance(time);
    const hasAdopted = !this.hasAdoptedAll && this.adoptOlder(time, max);
    const hasShrunk = this.shrinkDue(time, max);
    return this.forgetDue(time, max) || hasShrunk || hasAdopted;
  }

  /** Shrinks up to `max` of an account's oldest tickets whose policies allow that. Returns false if there are none. */
  shrinkEarly(account: Account, time: number, max: number): boolean {
    const { store, policies } = this.parts;
    const groups = [...this.groups.of(account)];
    store.steps += groups.length;
    const oldest = new Map<Group, Uint8Array>();
    const findOldest = (group: Group): void => {
      const [first] = store.below(shrinkablesOf(group).bytes());
      if (first === undefined) oldest.delete(group);
      else oldest.set(group, first[0].subarray(RANK_OFFSET));
    };
    for (const group of groups) if (policies.of(group.kind)?.shrink_early === true) findOldest(group);
    const hasAny = oldest.size > 0;
    for (let left = max; left > 0 && oldest.size > 0; left--) {
      const [group, rank] = [...oldest].reduce((one, other) => (compareKey(one[1], other[1]) < 0 ? one : other));
      const id = new Reader(Uint8Array.of(0, ...rank.subarray(1))).u64();
      const dueAt = new Reader(store.tree.get(shrinkablesOf(group).raw(rank).bytes()) ?? NOTHING).u64();
      this.shrink(this.endedAt(droppingKey(dueAt, id), time), { isEarly: true });
      findOldest(group);
    }
    return hasAny;
  }

  private adoptOlder(time: number, max: number): boolean {
    const { store } = this.parts;
    const wasIndexed = this.isIndexed;
    let next = this.firstFrom(store.tree.get(CURSOR_KEY) ?? DROPPING);
    for (let left = max; left > 0 && next !== undefined; left--) {
      this.endedAt(next, time);
      next = this.firstFrom(Uint8Array.of(...next, 0));
    }
    store.tree.put(CURSOR_KEY, next ?? NOTHING);
    this.hasAdoptedAll = next === undefined;
    return !wasIndexed;
  }

  private shrinkDue(time: number, max: number): boolean {
    let hasShrunk = false;
    for (let left = max; left > 0; left--) {
      const first = this.firstFrom(DROPPING);
      if (first === undefined || new Reader(first.slice(1)).u64() > time) break;
      const ended = this.endedAt(first, time);
      const dueAt = ended.time + this.periods.of(ended.ticket).keepMs;
      if (dueAt > time) this.postpone(ended, dueAt);
      else this.shrink(ended, { isEarly: false });
      hasShrunk ||= dueAt <= time;
    }
    return hasShrunk;
  }

  private forgetDue(time: number, max: number): boolean {
    const { records, clock } = this;
    const now = clock.at(time);
    let hasForgotten = false;
    for (let left = max; left > 0; left--) {
      const expiry = records.firstExpiry();
      if (expiry === undefined || expiry.dueAt > now) break;
      const record = records.recordOf(expiry);
      const { keepMs, rememberMs } = this.periods.since(record.group.kind, record.id);
      const lifeMs = Math.max(keepMs, rememberMs, expiry.lifeMs);
      const dueAt = expiry.endedAt + lifeMs + clock.longestGapSince(expiry.endedAt);
      // Nearly every record has a short gap. Waiting for it delays later records a little, and saves two writes each.
      if (dueAt > now + DAY_MS) records.postpone(expiry, record, dueAt);
      else if (dueAt > now) break;
      else records.delete(expiry, record);
      hasForgotten ||= dueAt <= now;
    }
    return hasForgotten;
  }

  /** Reads an entry of `dropping`. An entry of an older protocol has no value, and its ticket is adopted first. */
  private endedAt(storageKey: Uint8Array, now: number): Ended {
    const { store, registry } = this.parts;
    const name = new Reader(storageKey.slice(1));
    const dueAt = name.u64();
    const ticket = registry.stored(name.u64());
    const value = new Reader(store.tree.get(storageKey) ?? NOTHING);
    if (value.left > 0) return { ticket, dueAt, time: value.u64(), clock: value.u64() };
    const ended = { ticket, dueAt, time: dueAt - this.periods.recordedIn(ticket).keepMs, clock: this.clock.at(now) };
    this.adopt(ended);
    return ended;
  }

  /** Stores the time of a ticket's end, and indexes its votes. If it has run, indexes its action, and returns its group. */
  private adopt(ended: Ended): Group | undefined {
    const { ticket } = ended;
    const account = this.parts.registry.accountOf(ticket.id);
    const group = hasRun(ticket) ? this.groups.groupOf(account, ticket) : undefined;
    this.schedule(ended, account, group);
    this.parts.registry.votes.add(ticket, account);
    if (group === undefined) return undefined;
    this.records.addRun(ticket, group);
    this.groups.change(group, { tickets: 1, shrinkableBytes: this.shrinkableBytes(ticket, account) });
    return group;
  }

  private schedule({ ticket, dueAt, time, clock }: Ended, account: Account, group: Group | undefined): void {
    const { store } = this.parts;
    store.set(droppingKey(dueAt, ticket.id), new Writer(16).u64(time).u64(clock).bytes(), account);
    if (group !== undefined) store.set(shrinkableKey(group, ticket), new Writer(8).u64(dueAt).bytes(), account);
  }

  private postpone(ended: Ended, dueAt: number): void {
    const { store, registry } = this.parts;
    const { ticket } = ended;
    const account = registry.accountOf(ticket.id);
    store.remove(droppingKey(ended.dueAt, ticket.id), account);
    this.schedule({ ...ended, dueAt }, account, hasRun(ticket) ? this.groups.groupOf(account, ticket) : undefined);
  }

  /** Deletes a ticket. One that shrinks early leaves a record even if its key may be reused after `keep_ms`. */
  private shrink({ ticket, dueAt, clock }: Ended, { isEarly }: { isEarly: boolean }): void {
    const { store, registry, storedArguments } = this.parts;
    if (hasRun(ticket)) {
      const account = registry.accountOf(ticket.id);
      const group = this.groups.groupOf(account, ticket);
      const { keepMs, rememberMs } = this.periods.of(ticket);
      store.remove(shrinkableKey(group, ticket), account);
      this.groups.change(group, { tickets: -1, shrinkableBytes: -this.shrinkableBytes(ticket, account) });
      if (isEarly || rememberMs > 0) this.records.add(ticket, group, clock, Math.max(keepMs, rememberMs));
      else this.records.removeRun(ticket, group);
    }
    registry.delete(ticket, droppingKey(dueAt, ticket.id));
    storedArguments.drop(ticket);
  }

  private shrinkableBytes(ticket: Ticket, account: Account): number {
    const { registry } = this.parts;
    return (
      registry.storedBytes(ticket, account) + registry.votes.bytesOf(ticket) + INDEX_BYTES + RUN_BYTES - RECORD_BYTES
    );
  }

  private firstFrom(storageKey: Uint8Array): Uint8Array | undefined {
    const [first] = this.parts.store.below(DROPPING, storageKey);
    return first?.[0];
  }
}
