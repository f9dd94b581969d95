import { checkSurplus } from '../options/check-options';
import { SwarmError } from '../swarm/errors';
import { classifyingFailure } from './own-failures';
import { parseRecord } from './record-check';
import { keptApart } from './shared-connection';
import {
  KEY_TAKEN,
  type Marker,
  STALE_FENCE,
  type StoredGrant,
  type StoredOutcome,
  type StoreMarkers,
  type TicketStore,
} from './ticket-store';
import { Turns } from './turns';

/** A key-value table of strings in the database that the effect writes to. The key column must be the primary key. */
export interface TicketTable<Transaction> {
  /** The database's permanent id. A copy that is used alongside the original needs a different id. */
  readonly id: string;
  /**
   * Runs `work` in a transaction at any isolation level. Commits when `work` resolves, and rolls back when it rejects.
   * Calls that share a connection must pass `work` the same object, so that the sharing is detected.
   */
  transaction<T>(work: (transaction: Transaction) => Promise<T>): Promise<T>;
  /** Returns the value of the row with this key, or null or undefined if there is none. */
  get(transaction: Transaction, key: string): Promise<string | null | undefined> | string | null | undefined;
  /** Inserts or updates the row, which stays locked until the transaction ends. */
  put(transaction: Transaction, key: string, value: string): unknown;
}

type Work<Transaction> = (transaction: Transaction) => Promise<StoredOutcome>;

/** The key of the row in which a built-in store keeps its id. */
export const ID_KEY = 'store-id';
/**
 * The placeholder in a ticket's row while its effect runs. It is committed only if the effect runs without a
 * transaction, or commits the transaction itself.
 */
export const BEGUN = '"begun"';

/** Calls for the same ticket queue here, so that they do not each occupy a connection while waiting for a lock. */
const tickets = new Turns<string>();

/**
 * Reads a row, and throws unless its value is a string or the row is absent. Other types, such as bytes, must not be
 * treated as an absent row, because the effect would then run again.
 */
async function textAt<Transaction>(
  table: TicketTable<Transaction>,
  transaction: Transaction,
  key: string,
): Promise<string | undefined> {
  const found: unknown = (await table.get(transaction, key)) ?? undefined;
  if (found === undefined || typeof found === 'string') return found;
  throw new TypeError(
    `get must return the string that was passed to put, or null: for ${key} it returned a value of type ${typeof found}`,
  );
}

/** Writes a marker unless its row exists, and returns the row's text. The transaction must hold the marker's lock. */
async function claim<Transaction>(
  table: TicketTable<Transaction>,
  transaction: Transaction,
  marker: Marker,
): Promise<string> {
  const known = await textAt(table, transaction, marker.name);
  if (known === undefined) await table.put(transaction, marker.name, marker.text);
  return known ?? marker.text;
}

export const markersIn = <Transaction>(table: TicketTable<Transaction>): StoreMarkers => ({
  read: (name) => table.transaction((transaction) => textAt(table, transaction, name)),
  add: (marker) =>
    table.transaction(async (transaction) => {
      await table.put(transaction, `lock-${marker.name}`, '1');
      return claim(table, transaction, marker);
    }),
});

/** The database operations of one `once` call. The Python client writes the same rows in the same order. */
export class TicketRows<Transaction> {
  readonly key: string;
  /**
   * True if a failure of the transaction at this point may have been caused by another call that committed the same
   * ticket. After such a failure, `once` looks for that call's outcome.
   */
  private mayHaveLost = false;

  /**
   * If `marksBegun` is true, the ticket's row is written before the effect runs, and again afterwards. It is false for
   * user-defined tables, whose `put` may be unable to overwrite a row.
   */
  constructor(
    private readonly table: TicketTable<Transaction>,
    private readonly grant: StoredGrant,
    private readonly marksBegun: boolean,
  ) {
    this.key = `ticket-${grant.ticket}`;
  }

  async once(work: Work<Transaction>): Promise<StoredOutcome | 'begun'> {
    const { table } = this;
    try {
      return await table.transaction(async (transaction) => {
        await this.lock(transaction);
        return (await this.read(transaction)) ?? this.run(transaction, work);
      });
    } catch (thrown) {
      if (!this.mayHaveLost) throw thrown;
      // Writing the lock rows can fail because another call has already committed this ticket. This happens if `put`
      // only inserts, or under snapshot isolation. Return that call's outcome, if there is one.
      const known = await table.transaction((transaction) => this.read(transaction));
      if (known === undefined) throw thrown;
      return known;
    }
  }

  /**
   * Locks the ticket, its resource and its marker by writing a row for each. A read would not lock a row, but a write waits for all
   * other transactions that wrote the same row. Afterwards, either reads see the commits of those transactions, or the
   * database aborts this transaction.
   *
   * All writes must precede the first read, because some databases take their snapshot at the first read.
   */
  async lock(transaction: Transaction): Promise<void> {
    const { ticket, fence, marker } = this.grant;
    this.mayHaveLost = true;
    await this.table.put(transaction, `lock-${ticket}`, '1');
    if (fence !== undefined) await this.table.put(transaction, `lock-${fence.resource}`, String(fence.value));
    if (marker !== undefined) await this.table.put(transaction, `lock-${marker.name}`, '1');
    this.mayHaveLost = false;
  }

  async read(transaction: Transaction): Promise<StoredOutcome | 'begun' | undefined> {
    const known = await textAt(this.table, transaction, this.key);
    return known === undefined ? undefined : parseRecord(known);
  }

  private async run(transaction: Transaction, work: Work<Transaction>): Promise<StoredOutcome | 'begun'> {
    const { table, key, marksBegun } = this;
    if (marksBegun) await table.put(transaction, key, BEGUN);
    // Read a row that this transaction wrote, both before and after the effect. If the two values differ, the effect
    // has rolled the transaction back. This detection does not work if the table buffers its writes.
    const ownRow = marksBegun ? key : `lock-${this.grant.ticket}`;
    const readOwnRow = async (): Promise<string> => String(await table.get(transaction, ownRow));
    const before = await readOwnRow();
    const isIntact = async (): Promise<boolean> => (await readOwnRow()) === before;
    const effect = (): Promise<StoredOutcome> => classifyingFailure(transaction, () => work(transaction), isIntact);
    const stored = (await this.refusal(transaction)) ?? (await effect());
    if (!marksBegun && (await this.read(transaction)) !== undefined) {
      // Another call has stored an outcome despite the lock rows. This happens if the table has no primary key.
      this.mayHaveLost = true;
      throw new SwarmError('another call has committed this ticket meanwhile: this run is rolled back');
    }
    // If the row changed, the effect rolled the transaction back and then continued. Only some of its writes may be
    // kept, so record the outcome as unknown (`begun`).
    const kept = (await isIntact()) ? stored : 'begun';
    await table.put(transaction, key, JSON.stringify(kept));
    return kept;
  }

  /** Records the fence and claims the marker. Resolves with the ticket's outcome if either forbids the run. */
  async refusal(transaction: Transaction): Promise<StoredOutcome | undefined> {
    const { marker } = this.grant;
    if (await this.isStale(transaction)) return STALE_FENCE;
    return marker && (await claim(this.table, transaction, marker)) !== marker.text ? KEY_TAKEN : undefined;
  }

  private async isStale(transaction: Transaction): Promise<boolean> {
    const { fence } = this.grant;
    if (fence === undefined) return false;
    const key = `fence-${fence.resource}`;
    if (Number((await textAt(this.table, transaction, key)) ?? 0) > fence.value) return true;
    await this.table.put(transaction, key, String(fence.value));
    return false;
  }
}

const storeIn = <Transaction>(table: TicketTable<Transaction>, marksBegun: boolean): TicketStore<Transaction> => ({
  id: table.id,
  rollsBack: true,
  markers: markersIn(table),
  once: (grant, work, signal) =>
    tickets.run(`${table.id}/${grant.ticket}`, () => new TicketRows(table, grant, marksBegun).once(work), signal),
  async check() {
    await table.transaction((transaction) => textAt(table, transaction, ID_KEY));
  },
});

/**
 * Creates a ticket store for any transactional database, which you connect by implementing {@link TicketTable}. The
 * ticket's outcome is stored in the effect's transaction. The effect therefore commits at most once, and the store
 * always knows whether it did.
 *
 * @example
 * ```ts
 * // With Knex, and a table `tickets` whose primary key is `key`.
 * const store = transactionStore<Knex.Transaction>({
 *   id: 'bank',
 *   transaction: (work) => knex.transaction(work),
 *   get: async (trx, key) => (await trx('tickets').where({ key }).first())?.value,
 *   put: (trx, key, value) => trx('tickets').insert({ key, value }).onConflict('key').merge(),
 * });
 * ```
 */
export const transactionStore = <Transaction>(
  table: TicketTable<Transaction>,
  ...surplus: []
): TicketStore<Transaction> => {
  checkSurplus('transactionStore', surplus);
  return storeIn<Transaction>(
    {
      id: table.id,
      transaction: keptApart<Transaction>(table.id, (work) => table.transaction(work)),
      get: (transaction, key) => table.get(transaction, key),
      put: (transaction, key, value) => table.put(transaction, key, value),
    },
    false,
  );
};

/** Makes each transaction on the built-in table `concordat_tickets` check the store's id in the row ID_KEY. */
export function checkingId<Transaction>(table: TicketTable<Transaction>): TicketTable<Transaction> {
  const transaction = <T>(work: (transaction: Transaction) => Promise<T>): Promise<T> =>
    table.transaction(async (begun) => {
      // If the table was emptied, its ticket records are lost. Continuing with the old store id could repeat an effect,
      // or wrongly report that an effect never happened.
      if ((await table.get(begun, ID_KEY)) !== table.id)
        throw new SwarmError(
          'the table concordat_tickets is not the store that was opened: its store-id is missing or has changed',
        );
      return work(begun);
    });
  return { ...table, transaction };
}

/** Creates a store on the built-in table. `keepingSettings` runs an effect, and undoes its changes to the connection. */
export function builtInStore<Transaction>(
  table: TicketTable<Transaction>,
  keepingSettings: (transaction: Transaction, effect: () => Promise<StoredOutcome>) => Promise<StoredOutcome>,
): TicketStore<Transaction> {
  const store = storeIn(checkingId(table), true);
  return {
    ...store,
    once: (grant, work, signal) => store.once(grant, (begun) => keepingSettings(begun, () => work(begun)), signal),
  };
}
