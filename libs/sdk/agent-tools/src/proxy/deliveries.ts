import { type Ticket } from '@concordat/client';
import { firstRecordOf, hasRun } from '@concordat/client/internal';
import { type CallIdentity, shortHash } from './call-identity';
import { type CallRecord, type CallRecords, recordIn } from './call-records';
import { type ProxyStore, type RecordId } from './proxy-store';
import { turnIn } from './shared-keys';

/**
 * Returns the record that exists while the result of a key's run is undelivered. A caller's own key names the record of
 * its call. A shared key names no caller, so its run gets a second record.
 */
const runRecord = (key: string): RecordId | undefined =>
  turnIn(key) === undefined ? recordIn(key) : { name: shortHash('run', key), nonce: 'run' };

/** What a store knows about the runs of one action, and about the delivery of their results. */
export class Deliveries {
  private readonly store: ProxyStore;
  /** The name of the note that lists the keys of undelivered runs before the last one. */
  private readonly lostName: string;

  constructor(
    private readonly records: CallRecords,
    private readonly identity: CallIdentity,
    /** Returns the id of the store's last run under a key. */
    private readonly lastBegun: (key: string) => Promise<number | undefined>,
  ) {
    this.store = records.store;
    this.lostName = shortHash('lost', identity.actionName);
  }

  /** Returns the key of the action's last run in this store, and then those of earlier runs that may be undelivered. */
  async runKeys(): Promise<string[]> {
    const { store, identity } = this;
    // Version 0.3.0 noted the key and the ticket's id under another name.
    const last =
      (await store.note(identity.actionName)) || (await store.note(identity.oldCallName())).replace(/\/\d+$/, '');
    return last === '' ? [] : [last, ...(await store.note(this.lostName)).split(',').filter(Boolean)];
  }

  async markRun({ key }: Ticket): Promise<void> {
    const { store, identity } = this;
    const earlier = await this.runKeys();
    const lost = new Set<string>();
    for (const each of earlier) if (each !== key && (await this.hasRecord(each))) lost.add(each);
    if (lost.size > 0 || earlier.length > 1) await store.setNote(this.lostName, [...lost].join());
    const record = runRecord(key);
    if (record !== undefined && turnIn(key) !== undefined) await store.add(record);
    await store.setNote(identity.actionName, key);
    await store.setNote(identity.fingerprint, key);
  }

  /** Returns true if another protected call may have reached the server after this one. */
  async isOvertaken(key: string): Promise<boolean> {
    return (await this.store.note(this.identity.fingerprint).catch(() => undefined)) !== key;
  }

  /**
   * Returns true if this caller has not learnt the outcome of a run, and its result may have been lost. Only the store
   * in which a ticket ran knows that, so with `inAnyStore` a run in another store counts too.
   */
  async isInDoubt(run: Ticket, inAnyStore: boolean): Promise<boolean> {
    const isOfProxy = run.key === '' || recordIn(run.key) !== undefined;
    if (!isOfProxy || (await this.store.note(this.identity.reportName(run))) !== '') return false;
    return (await this.hasRecord(run.key)) || (inAnyStore && !(await this.ranHere(run)));
  }

  /** Returns how to record the delivery of a final answer about `ticket`, which may be that of an equal action. */
  delivery(record: RecordId, ticket: Ticket | undefined): CallRecord {
    const key = this.identity.keyOf(record);
    const isOwn = ticket === undefined || ticket.key === key;
    const needsNote = ticket !== undefined && hasRun(ticket) && !(isOwn && ticket.store === this.store.results.id);
    const ofRun = ticket?.key === key && turnIn(key) !== undefined ? runRecord(key) : undefined;
    // The next identical call waits for the call's record, so that record is removed last.
    const ids = ofRun === undefined ? [record] : [ofRun, record];
    return this.records.delivery(ids, needsNote ? this.identity.reportName(ticket) : undefined, isOwn);
  }

  private async hasRecord(key: string): Promise<boolean> {
    const record = runRecord(key);
    return record !== undefined && (await this.records.find(record.name))?.nonce === record.nonce;
  }

  /** A partial ticket names no store. Without its key, a store that ran this caller's first action counts as its own. */
  private async ranHere({ id, key, store, partial }: Ticket): Promise<boolean> {
    const { identity } = this;
    if (partial === undefined) return store === this.store.results.id;
    if (key === '') return (await this.lastBegun(identity.keyOf(firstRecordOf(identity)))) !== undefined;
    return (await this.lastBegun(key)) === id || (await this.runKeys())[0] === key;
  }
}
