import { dueName, parseDue, timeText } from './due-records';
import type { StorePruning } from './ticket-store';
import { BEGUN, type TicketTable } from './transaction-store';

/** A ticket table whose rows can be listed and deleted. */
export interface PrunableTable<Transaction> extends TicketTable<Transaction> {
  /** Returns the first keys that start with `prefix` and lie between the two bounds, in the table's own order. */
  keys(transaction: Transaction, range: KeyRange, limit: number): Promise<readonly string[]>;
  delete(transaction: Transaction, keys: readonly string[]): Promise<unknown>;
}

export interface KeyRange {
  readonly prefix: string;
  readonly after: string;
  readonly before: string;
}

/** Prunes a table. The row `due-<name>` schedules a record. The Python client writes the same rows. */
export const tablePruning = <Transaction>(table: PrunableTable<Transaction>): StorePruning => ({
  schedule: (record, end) =>
    table.transaction(async (transaction) => {
      await table.put(transaction, `due-${dueName(record)}`, '');
      if (end === undefined) return;
      await table.put(transaction, end.name, end.text);
      await table.delete(transaction, [`lock-${end.name.replace(/-end$/, '')}`]);
    }),
  prune: (nowMs, limit) =>
    table.transaction(async (transaction) => {
      const range = { prefix: 'due-', after: 'due-', before: `due-${timeText(nowMs + 1)}` };
      for (const key of await table.keys(transaction, range, limit)) {
        const { ticket, keepsBegun } = parseDue(key.slice(range.prefix.length)) ?? {};
        if (ticket === undefined) continue;
        await table.delete(transaction, [key, `lock-${ticket}`, `run-${ticket}`, `ticket-${ticket}`]);
        if (keepsBegun === true) await table.put(transaction, `ticket-${ticket}`, BEGUN);
      }
    }),
  async tickets(prefix, after, limit) {
    // A ticket's id consists of digits, which precede letters in every collation.
    const range = { prefix: `ticket-${prefix}`, after: `ticket-${after || prefix}`, before: `ticket-${prefix}z` };
    const keys = await table.transaction((transaction) => table.keys(transaction, range, limit));
    return keys.map((key) => key.slice('ticket-'.length));
  },
  note: (name) => table.transaction(async (transaction) => (await table.get(transaction, name)) ?? undefined),
  setNote: (name, text) =>
    table.transaction(async (transaction) => {
      await table.put(transaction, name, text);
    }),
});
