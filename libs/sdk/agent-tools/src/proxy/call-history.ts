import { randomBytes } from 'node:crypto';
import { type CallOptions, StateError, type SwarmTickets, type Ticket } from '@concordat/client';
import { equalTickets, hasBegunKey, hasRun, isUnstarted, isUnused, LATEST_MAX } from '@concordat/client/internal';
import { type CallIdentity } from './call-identity';
import { type CallRecord, type CallRecords, keyOf, recordIn } from './call-records';
import { type ProxyStore, type RecordId } from './proxy-store';

/** An equal action has run for what may be another caller, and its result may have been lost. */
export class EqualRunError extends StateError {
  constructor(ticket: Ticket) {
    super('KEY_REUSED', `an equal call has ended as ${ticket.state} (ticket ${ticket.id})`, { ticket });
  }
}

const hasBegun = (ticket: Ticket): boolean => ticket.store !== null && !isUnused(ticket);

/** Decides whether a call is a retry. The swarm knows what has run, and the store knows what was delivered. */
export class CallHistory {
  readonly store: ProxyStore;

  constructor(
    private readonly tickets: SwarmTickets,
    private readonly records: CallRecords,
    readonly identity: CallIdentity,
    private readonly options: CallOptions,
  ) {
    this.store = records.store;
  }

  /** Returns the call's record, which names its ticket key. Creates the record if the store has none. */
  async open(): Promise<RecordId> {
    const { records, identity } = this;
    for (const name of identity.names) {
      const record = await records.find(name);
      if (record === undefined || !identity.owns(record)) continue;
      await this.store.markSent(record, false);
      return record;
    }
    const chosen = await this.chooseRecord();
    const created = await records.create(chosen);
    // Under a name of version 0.3.0, a concurrent record may be another caller's.
    return identity.owns(created) ? created : chosen;
  }

  /** Throws an EqualRunError if the call may be the retry of this equal ticket, which has run. */
  async checkEarlier(ticket: Ticket): Promise<void> {
    if (await this.mayBeUndelivered(ticket)) throw new EqualRunError(ticket);
  }

  /**
   * Before a new ticket, checks the runs that the approval loop misses. The loop checks only the newest run, only among
   * the latest tickets, and cannot compare large arguments after a run.
   */
  async checkOtherRuns(key: string): Promise<void> {
    const own = await this.find(key);
    if (own !== null && !isUnused(own)) return;
    const { request, actionName } = this.identity;
    const latest = await this.tickets.list({ kind: request.kind, limit: LATEST_MAX }, this.options);
    const runs = latest.tickets
      .filter((ticket) => hasBegun(ticket) && recordIn(ticket.key)?.nonce.startsWith(actionName) === true)
      .filter((ticket, index) => index === 0 || ticket.store === this.store.results.id);
    for (const run of [await this.lastRun(), ...runs])
      if (run !== null && run.key !== key && hasRun(run)) await this.checkEarlier(run);
  }

  async markRun({ id, key }: Ticket): Promise<void> {
    // A proxy of version 0.3.0 on this store may give the record another name, and then finds it through this note.
    await this.store.setNote(this.identity.oldCallName(), `${key}/${id}`);
    await this.store.setNote(this.identity.actionName, key);
    await this.store.setNote(this.identity.fingerprint, key);
  }

  /** Returns true if another protected call may have reached the server after this one. */
  async isOvertaken(key: string): Promise<boolean> {
    return (await this.store.note(this.identity.fingerprint).catch(() => undefined)) !== key;
  }

  /** Returns how to record the delivery of a final answer about `ticket`, which may be that of an equal action. */
  delivery(record: RecordId, ticket: Ticket | undefined): CallRecord {
    const isOwn = ticket === undefined || ticket.key === keyOf(record);
    const needsNote = ticket !== undefined && hasRun(ticket) && !(isOwn && ticket.store === this.store.results.id);
    return this.records.delivery(record, needsNote ? this.identity.reportName(ticket) : undefined, isOwn);
  }

  /**
   * Continues the caller's newest ticket, after an empty disk or a changed cost, or begins a new action. The first
   * action has a fixed nonce, so that replicas with separate stores request the same ticket. Each nonce starts with the
   * action's name, by which other callers recognise the ticket.
   */
  private async chooseRecord(): Promise<RecordId> {
    const { tickets, identity } = this;
    const first = { name: identity.name, nonce: identity.actionName };
    const [firstTicket, last, equal] = await Promise.all([
      this.find(keyOf(first)),
      this.lastRun(),
      equalTickets(tickets, identity.callWith(keyOf(first)), this.options),
    ]);
    const [newest] = [firstTicket, last, ...equal]
      .filter((ticket) => ticket !== null)
      .filter((ticket) => isUnstarted(ticket) || hasBegun(ticket))
      .filter((ticket) => identity.ownsTicket(ticket))
      .sort((a, b) => b.id - a.id);
    if (newest !== undefined && (await this.mayBeUndelivered(newest))) return recordIn(newest.key) ?? first;
    // The store remembers the first action for longer than the swarm. It has no record, so its result was delivered.
    const isFree = async (): Promise<boolean> =>
      !(await hasBegunKey(tickets, identity.callWith(keyOf(first)), this.store.results, this.options));
    if (firstTicket === null ? await isFree() : isUnused(firstTicket)) return first;
    return { ...first, nonce: first.nonce + randomBytes(12).toString('hex') };
  }

  /** Only the store in which a ticket ran knows whether its result was delivered. */
  private async mayBeUndelivered(ticket: Ticket): Promise<boolean> {
    const record = recordIn(ticket.key);
    if (record === undefined || (await this.store.note(this.identity.reportName(ticket))) !== '') return false;
    if (ticket.store !== this.store.results.id) return true;
    return (await this.records.find(record.name))?.nonce === record.nonce;
  }

  private async lastRun(): Promise<Ticket | null> {
    const { store, identity } = this;
    const key =
      (await store.note(identity.actionName)) || (await store.note(identity.oldCallName())).replace(/\/\d+$/, '');
    return key === '' ? null : this.find(key);
  }

  private find(key: string): Promise<Ticket | null> {
    return this.tickets.find(this.identity.request.kind, key, this.options);
  }
}
