import { invariant, Reader, utf8Bytes, utf8Text, Writer } from '@concordat/protocol';
import { answerBytes } from '../work-limit';
import { POOL_ACCOUNT, type Account } from '../clients/accounts';
import type { Timed, ExpiryVotes } from '../expiry';
import { decodeJson, encodeJson, inSpace, SPACES, storageKeyOf } from '../layout';
import { BOUNDS } from '../limits';
import { ownerName } from '../ownership';
import { full, type Failure } from '../results';
import { UNRESTRICTED } from '../scopes/scope';
import { TICKET_BOUNDS } from './bounds';
import type { ListTickets, TicketFilter, TicketOutcomes } from './requests';
import type { TicketParts } from './named-store';
import { isFinal, type Ticket, type TicketState } from './types';
import { VoteIndex } from './vote-index';

/**
 * Returns a ticket's storage key. The id is inverted so that the newest ticket sorts first, because the tree iterates
 * only in ascending order.
 */
const storageKeyIn = (space: 'ticket' | 'open' | 'ticketAccount', id: number): Uint8Array =>
  inSpace(space, 8)
    .u64(Number.MAX_SAFE_INTEGER - id)
    .bytes();
const idAt = (storageKey: Uint8Array): number => Number.MAX_SAFE_INTEGER - new Reader(storageKey.subarray(1)).u64();
const keyIndexKey = (kind: string, key: string): Uint8Array => storageKeyOf('ticketKey', `${kind}/${key}`);

/** Returns the storage key of the entry that schedules an ended ticket's deletion. */
export const droppingKey = (time: number, id: number): Uint8Array => inSpace('dropping').u64(time).u64(id).bytes();

export const requesterName = ({ requester: id, party }: Ticket): string => ownerName({ id, party });

const NO_VOTES: ExpiryVotes = { expiredBy: [], epoch: 0 };
/**
 * The maximum number of old tickets that are deleted when a new ticket is requested. The number is greater than 1, so
 * that old tickets are deleted faster than new tickets are created.
 */
const DROPPED_AT_ONCE = 2;
/**
 * The work of expiring one ticket, in the unit that is used for leases: one ticket counts as much as a lease with this
 * many attached keys. `LeaseClock` limits the total work of one expiry vote. With this value, a vote contains at most
 * `TICKET_BOUNDS.expiredAtOnce` tickets.
 */
const END_COST = 32;
/** The estimated size of a ticket's storage keys and index entries, excluding its JSON and its ticket key. */
const INDEX_BYTES = 128;
/** When tickets are listed, this many bytes read count as one step toward the work limit. */
export const BYTES_PER_STEP = 64;

/** Returns the estimated number of bytes that a new ticket adds to the state. */
export const ticketBytes = (ticket: Ticket): number =>
  encodeJson(ticket).length + keyIndexKey(ticket.kind, ticket.key).length + INDEX_BYTES;

/** Returns the size of the entry that finds a ticket by its key. */
export const keyEntryBytes = ({ kind, key }: Ticket): number => keyIndexKey(kind, key).length + 8;

const isRunning = ({ state }: Ticket): boolean => state === 'started' || state === 'unsure';

function matches(ticket: Ticket, { state, kind, party }: TicketFilter): boolean {
  if (state === 'open' && isFinal(ticket.state)) return false;
  if (
    (state !== undefined && state !== 'open' && ticket.state !== state) ||
    (kind !== undefined && ticket.kind !== kind)
  )
    return false;
  return (
    party === undefined || ticket.requester === party || ticket.executor === party || ticket.waiting_for.includes(party)
  );
}

/**
 * Stores and indexes tickets in the tree (Spec §15.7), and caches the open ones in memory. The rules for state changes
 * are in `Lifecycle`.
 */
export class TicketRegistry {
  readonly votes: VoteIndex;
  private readonly openById = new Map<number, Ticket>();
  private readonly timedById = new Map<number, Timed>();
  private readonly endedByState = new Map<TicketState, number>();
  private readonly ofRequester = new Map<string, number>();
  /** The ids of the started and unsure tickets, by resource. */
  private readonly running = new Map<string, Set<number>>();
  /** The exclusive ones among them. In a successor, they can share their resource with other unsure tickets. */
  private readonly runningExclusive = new Map<string, Set<number>>();
  /** The ids of the asked and granted tickets, by digest. */
  private readonly waiting = new Map<string, Set<number>>();

  constructor(private readonly parts: TicketParts) {
    this.votes = new VoteIndex(parts.store, this.openById);
    for (const [storageKey, votes] of parts.store.below(inSpace('open').bytes()))
      this.remember(this.stored(idAt(storageKey)), decodeJson(votes) as ExpiryVotes);
  }

  /** The open tickets by id, in no particular order. */
  get open(): ReadonlyMap<number, Ticket> {
    return this.openById;
  }

  /** The timers of the open tickets that can expire, by ticket id. */
  get timed(): ReadonlyMap<number, Timed> {
    return this.timedById;
  }

  /**
   * The number of tickets per final state that have ended since this object was created. Used for metrics only; it is
   * not replicated.
   */
  get ended(): ReadonlyMap<TicketState, number> {
    return this.endedByState;
  }

  get(id: number): Ticket | undefined {
    const open = this.openById.get(id);
    const stored = open === undefined ? this.parts.store.tree.get(storageKeyIn('ticket', id)) : undefined;
    return open ?? (stored && (decodeJson(stored) as Ticket));
  }

  /** Returns the id of the newest ticket with this kind and ticket key. */
  idWith(kind: string, key: string): number | undefined {
    const stored = this.parts.store.tree.get(keyIndexKey(kind, key));
    return stored && new Reader(stored).u64();
  }

  find(kind: string, key: string): Ticket | undefined {
    const id = this.idWith(kind, key);
    return id === undefined ? undefined : this.get(id);
  }

  /**
   * Returns the id of the oldest started or unsure ticket that blocks this ticket's resource. Two tickets on the same
   * resource conflict if either is exclusive.
   */
  blockerOf({ resource, exclusive }: Ticket): number | undefined {
    let oldest: number | undefined;
    const conflicting = exclusive ? this.running : this.runningExclusive;
    for (const other of conflicting.get(resource) ?? []) oldest = Math.min(oldest ?? other, other);
    return oldest;
  }

  /** Returns the started and unsure tickets of a resource, in no particular order. */
  runningOn(resource: string): Ticket[] {
    return Array.from(this.running.get(resource) ?? [], (id) => this.stored(id));
  }

  /** Returns the asked and granted tickets with a digest, in no particular order. */
  waitingWith(digest: string): Ticket[] {
    return Array.from(this.waiting.get(digest) ?? [], (id) => this.stored(id));
  }

  /** Returns the size of a stored ticket, with the entry for its account. */
  storedBytes({ id }: Ticket, account: Account): number {
    const storageKey = storageKeyIn('ticket', id);
    const ofAccount = account === POOL_ACCOUNT ? 0 : storageKey.length + account.length;
    return storageKey.length + (this.parts.store.tree.valueLength(storageKey) ?? 0) + ofAccount;
  }

  list(filter: Omit<ListTickets, 'op'>, scope = UNRESTRICTED): TicketOutcomes['list_tickets'] {
    const { store } = this.parts;
    const { before = Number.MAX_SAFE_INTEGER, limit = TICKET_BOUNDS.listed } = filter;
    const tickets: Ticket[] = [];
    let [next, resultBytes, steps] = [before, 0, 0];
    for (const [id, bytes] of this.candidates(filter, before)) {
      if (tickets.length >= limit || resultBytes > BOUNDS.answerBytes || steps >= TICKET_BOUNDS.scanSteps)
        return { tickets, next };
      next = id;
      const [ticket, cost] = [this.stored(next), Math.ceil(bytes / BYTES_PER_STEP)];
      [steps, store.steps] = [steps + cost, store.steps + cost];
      if (!matches(ticket, filter) || !scope.hasTicket(ticket)) continue;
      tickets.push(ticket);
      resultBytes += answerBytes(ticket);
    }
    return { tickets, next: null };
  }

  /**
   * Returns a failure if a new ticket would exceed a limit. Existing tickets may still grow and end when limits are
   * exceeded. `held` is the number of the requester's open tickets.
   */
  lackOfRoom(
    ticket: Ticket,
    bytes: number,
    held = this.ofRequester.get(requesterName(ticket)) ?? 0,
  ): Failure | undefined {
    if (this.openById.size >= TICKET_BOUNDS.open) return full('open_tickets', TICKET_BOUNDS.open);
    if (held >= TICKET_BOUNDS.openOfOne) return full('requester_tickets', TICKET_BOUNDS.openOfOne);
    return this.parts.store.lackOfRoom(bytes);
  }

  /** Returns the account against which a ticket counts until it is deleted. */
  accountOf(id: number): Account {
    const stored = this.parts.store.tree.get(storageKeyIn('ticketAccount', id));
    return stored === undefined ? POOL_ACCOUNT : utf8Text(stored);
  }

  /** Indexes a new ticket under its kind and ticket key, and counts it against the account. */
  claimKey({ kind, key, id }: Ticket, account: Account): void {
    const { store } = this.parts;
    const earlier = this.find(kind, key);
    const accountBefore = earlier === undefined ? account : this.accountOf(earlier.id);
    if (accountBefore !== account) store.remove(keyIndexKey(kind, key), accountBefore);
    store.set(keyIndexKey(kind, key), new Writer(8).u64(id).bytes(), account);
    if (account !== POOL_ACCOUNT) store.set(storageKeyIn('ticketAccount', id), utf8Bytes(account), account);
    store.accounts.add(account, 'tickets', 1);
  }

  /** Returns the id of the ticket to which an entry of the key space `open` or `dropping` refers. */
  idOfIndex(storageKey: Uint8Array): number {
    return storageKey[0] === SPACES.open ? idAt(storageKey) : new Reader(storageKey.subarray(9)).u64();
  }

  /**
   * Stores a ticket at a new revision. `keepUntil` is the log time from which the ticket may be deleted if its state is
   * final.
   */
  write(changed: Ticket, keepUntil: number): Ticket {
    const { store, history } = this.parts;
    const ticket = { ...changed, revision: ++store.revision };
    const [{ id }, json] = [ticket, encodeJson(ticket)];
    const timed = this.timedById.get(id);
    const votes = timed?.renewals === (ticket.fence ?? 0) ? timed : NO_VOTES;
    const account = this.accountOf(id);
    store.set(storageKeyIn('ticket', id), json, account);
    history.record('ticket', utf8Bytes(`${ticket.kind}/${id}`), json);
    this.forget(id);
    if (!isFinal(ticket.state)) this.storeExpiryVotes(ticket, votes);
    else {
      this.endedByState.set(ticket.state, (this.endedByState.get(ticket.state) ?? 0) + 1);
      store.remove(storageKeyIn('open', id), account);
      store.accounts.add(account, 'tickets', -1);
      store.set(droppingKey(keepUntil, id), new Uint8Array(0), account);
    }
    return ticket;
  }

  /** Stores the expiry votes of an open ticket, without notifying watchers. */
  storeExpiryVotes(ticket: Ticket, { expiredBy, epoch }: ExpiryVotes): void {
    this.parts.store.set(storageKeyIn('open', ticket.id), encodeJson({ expiredBy, epoch }), this.accountOf(ticket.id));
    this.forget(ticket.id);
    this.remember(ticket, { expiredBy, epoch });
  }

  /** Before protocol 5: deletes the oldest ended tickets whose retention time has passed, and frees their ticket keys. */
  drop(time: number, onDropped: (ticket: Ticket) => void, max = DROPPED_AT_ONCE): void {
    const { store } = this.parts;
    for (let dropped = 0; dropped < max; dropped++) {
      const [[storageKey] = []] = store.below(inSpace('dropping').bytes());
      if (storageKey === undefined) return;
      const reader = new Reader(storageKey.subarray(1));
      if (reader.u64() > time) return;
      const ticket = this.stored(reader.u64());
      this.delete(ticket, storageKey);
      onDropped(ticket);
    }
  }

  /** Deletes an ended ticket. `storageKey` is its entry in the key space `dropping`. */
  delete(ticket: Ticket, storageKey: Uint8Array): void {
    const { id, kind, key } = ticket;
    const { store } = this.parts;
    const account = this.accountOf(id);
    if (this.idWith(kind, key) === id) store.remove(keyIndexKey(kind, key), account);
    store.remove(storageKeyIn('ticket', id), account);
    store.remove(storageKey, account);
    store.remove(storageKeyIn('ticketAccount', id), account);
    this.votes.remove(ticket, account);
  }

  /** Returns a ticket that must exist. */
  stored(id: number): Ticket {
    const ticket = this.get(id);
    invariant(ticket !== undefined, 'a ticket that an index refers to must exist');
    return ticket;
  }

  /** Like `stored`, and counts the work of reading the ticket. */
  examine(id: number): Ticket {
    const { store } = this.parts;
    store.steps += Math.ceil((store.tree.valueLength(storageKeyIn('ticket', id)) ?? 0) / BYTES_PER_STEP);
    return this.stored(id);
  }

  /** Yields the tickets that a list must examine, newest first, each with the bytes that count as work. */
  private *candidates(
    { state, voter }: Omit<ListTickets, 'op'>,
    before: number,
  ): Generator<[id: number, bytes: number]> {
    const { store } = this.parts;
    if (voter !== undefined) {
      for (const id of this.votes.idsOf(voter, before))
        yield [id, store.tree.valueLength(storageKeyIn('ticket', id)) ?? 0];
      return;
    }
    const space = state === 'open' || (state !== undefined && !isFinal(state)) ? 'open' : 'ticket';
    for (const [storageKey, stored] of store.below(inSpace(space).bytes(), storageKeyIn(space, before - 1)))
      yield [idAt(storageKey), stored.length];
  }

  private remember(ticket: Ticket, votes: ExpiryVotes): void {
    const { id, state } = ticket;
    const requester = requesterName(ticket);
    this.openById.set(id, ticket);
    this.ofRequester.set(requester, (this.ofRequester.get(requester) ?? 0) + 1);
    for (const [index, name] of this.indexesOf(ticket)) index.set(name, (index.get(name) ?? new Set<number>()).add(id));
    if (state === 'unsure') return;
    const endsAt = ticket.settle_by ?? ticket.expires_at;
    const ttlMs = endsAt - (ticket.started_at ?? ticket.asked_at);
    this.timedById.set(id, { ...votes, id, renewals: ticket.fence ?? 0, ttlMs, endsAt, attached: END_COST });
  }

  private forget(id: number): void {
    const ticket = this.openById.get(id);
    if (ticket === undefined) return;
    const requester = requesterName(ticket);
    this.openById.delete(id);
    this.timedById.delete(id);
    const left = (this.ofRequester.get(requester) ?? 0) - 1;
    if (left === 0) this.ofRequester.delete(requester);
    else this.ofRequester.set(requester, left);
    for (const [index, name] of this.indexesOf(ticket)) {
      index.get(name)?.delete(id);
      if (index.get(name)?.size === 0) index.delete(name);
    }
  }

  /** Returns the indexes that list an open ticket, each with the name under which it does. */
  private indexesOf(ticket: Ticket): (readonly [Map<string, Set<number>>, string])[] {
    if (!isRunning(ticket)) return [[this.waiting, ticket.digest]];
    const indexes = ticket.exclusive ? [this.running, this.runningExclusive] : [this.running];
    return indexes.map((index) => [index, ticket.resource]);
  }
}
