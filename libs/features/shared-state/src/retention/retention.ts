import { DAY_MS, Reader, Writer, type Hash } from '@concordat/protocol';
import type { Account } from '../clients/accounts';
import type { Store } from '../store';
import type { Policies } from '../tickets/policies';
import { RejectionIndex } from '../tickets/rejection-index';
import { hasRejection } from '../tickets/rejections';
import type { StoredArguments } from '../tickets/stored-arguments';
import { droppingKey, type TicketRegistry } from '../tickets/ticket-registry';
import { hasRun, type Ticket } from '../tickets/types';
import { AgeClock } from './age-clock';
import { Backfill, CURSOR_KEYS, firstEnded } from './backfill';
import { countTicket, Groups, type Group } from './groups';
import { KeyRecords } from './key-records';
import { Periods } from './periods';
import { Shrinkables } from './shrinkables';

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

const NOTHING = new Uint8Array(0);
/** The tickets of a group of this size are due at multiples of this interval. */
const BUSY = { tickets: 1000, intervalMs: 600_000 };

/** From protocol 5 on, shrinks ended tickets to records of their keys, and later deletes those (Spec §15.11). */
export class Retention {
  readonly clock: AgeClock;
  readonly periods: Periods;
  readonly groups: Groups;
  readonly records: KeyRecords;
  readonly rejections: RejectionIndex;
  /** True from protocol 6 on, in which tickets with a rejection are indexed and kept whole (Spec §15.13). */
  keepsRejections = false;
  private readonly shrinkables: Shrinkables;
  private readonly adoption: Backfill;
  private readonly reindexing: Backfill;

  constructor(private readonly parts: RetentionParts) {
    const { store, hash, registry, policies } = parts;
    this.clock = new AgeClock(store);
    this.periods = new Periods(store, policies);
    this.groups = new Groups(store);
    this.records = new KeyRecords(store, hash, this.groups);
    this.rejections = new RejectionIndex(store, hash);
    this.shrinkables = new Shrinkables(store, registry, this.groups);
    this.adoption = new Backfill(store, CURSOR_KEYS.keyRecords);
    this.reindexing = new Backfill(store, CURSOR_KEYS.earlierRejections);
  }

  /** False while the index of actions may lack tickets that ended before the upgrade to protocol 5. */
  get isIndexed(): boolean {
    return this.adoption.isDone || firstEnded(this.parts.store) === undefined;
  }

  /** True if the index of rejections has all ended tickets, also those from before the upgrade to protocol 6. */
  get hasAllRejections(): boolean {
    return this.reindexing.isDone;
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
    const hasAdopted = !this.adoption.isDone && this.adoptOlder(time, max);
    const hasReindexed = this.keepsRejections && !this.reindexing.isDone && this.reindexOlder(time, max);
    const hasShrunk = this.shrinkDue(time, max);
    return this.forgetDue(time, max) || hasShrunk || hasAdopted || hasReindexed;
  }

  /** Shrinks up to `max` of an account's oldest tickets whose policies allow that. Returns false if there are none. */
  shrinkEarly(account: Account, time: number, max: number): boolean {
    const { store, policies } = this.parts;
    const groups = [...this.groups.of(account)];
    store.steps += groups.length;
    const allowed = groups.filter((group) => policies.of(group.kind)?.shrink_early === true);
    return this.shrinkables.takeFirst(allowed, max, (storageKey) => {
      const ended = this.endedAt(storageKey, time);
      // Protocol 5 listed tickets with a rejection, and the pass after the upgrade may not have reached this one.
      if (this.mayShrinkEarly(ended.ticket)) this.shrink(ended, { isEarly: true });
      else this.index(ended);
    });
  }

  /** Deletes an ended ticket, and the entries that refer to it. `storageKey` is its entry in `dropping`. */
  delete(ticket: Ticket, storageKey: Uint8Array): void {
    const { registry, storedArguments } = this.parts;
    const account = registry.accountOf(ticket.id);
    this.shrinkables.remove(ticket, account);
    this.rejections.remove(ticket, account);
    registry.delete(ticket, storageKey);
    storedArguments.drop(ticket);
  }

  private mayShrinkEarly(ticket: Ticket): boolean {
    if (!this.keepsRejections) return hasRun(ticket);
    return (hasRun(ticket) || ticket.state === 'lapsed') && !hasRejection(ticket);
  }

  private adoptOlder(time: number, max: number): boolean {
    const wasIndexed = this.isIndexed;
    this.adoption.advance(max, (storageKey) => this.endedAt(storageKey, time));
    return !wasIndexed;
  }

  private reindexOlder(time: number, max: number): boolean {
    this.reindexing.advance(max, (storageKey) => this.index(this.endedAt(storageKey, time)));
    return this.reindexing.isDone;
  }

  private shrinkDue(time: number, max: number): boolean {
    let hasShrunk = false;
    for (let left = max; left > 0; left--) {
      const first = firstEnded(this.parts.store);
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

  /** Stores the time of a ticket's end, and indexes it. If it has run, also indexes its action, and returns its group. */
  private adopt(ended: Ended): Group | undefined {
    const { ticket } = ended;
    const account = this.parts.registry.accountOf(ticket.id);
    this.schedule(ended);
    this.parts.registry.votes.add(ticket, account);
    if (!hasRun(ticket)) return undefined;
    const group = this.groups.groupOf(account, ticket);
    this.records.addRun(ticket, group);
    this.groups.change(group, { tickets: 1 });
    return group;
  }

  private schedule(ended: Ended): void {
    const { store, registry } = this.parts;
    const { ticket, dueAt, time, clock } = ended;
    const value = new Writer(16).u64(time).u64(clock).bytes();
    store.set(droppingKey(dueAt, ticket.id), value, registry.accountOf(ticket.id));
    this.index(ended);
  }

  /** Writes the entries whose rules differ between protocols 5 and 6. Repeating this changes nothing. */
  private index({ ticket, dueAt }: Ended): void {
    const account = this.parts.registry.accountOf(ticket.id);
    if (this.mayShrinkEarly(ticket)) this.shrinkables.set(ticket, account, dueAt);
    else this.shrinkables.remove(ticket, account);
    if (this.keepsRejections) this.rejections.add(ticket, account);
  }

  private postpone(ended: Ended, dueAt: number): void {
    const { store, registry } = this.parts;
    store.remove(droppingKey(ended.dueAt, ended.ticket.id), registry.accountOf(ended.ticket.id));
    this.schedule({ ...ended, dueAt });
  }

  /** Deletes a ticket. One that has run and shrinks early leaves a record even if its key may be reused after `keep_ms`. */
  private shrink({ ticket, dueAt, clock }: Ended, { isEarly }: { isEarly: boolean }): void {
    if (hasRun(ticket)) {
      const account = this.parts.registry.accountOf(ticket.id);
      const group = this.groups.groupOf(account, ticket);
      const { keepMs, rememberMs } = this.periods.of(ticket);
      // The order of the changes to the tree determines its pages, and with them the state's digest.
      this.shrinkables.remove(ticket, account);
      this.groups.change(group, { tickets: -1 });
      if (isEarly || rememberMs > 0) this.records.add(ticket, group, clock, Math.max(keepMs, rememberMs));
      else this.records.removeRun(ticket, group);
    }
    this.delete(ticket, droppingKey(dueAt, ticket.id));
  }
}
