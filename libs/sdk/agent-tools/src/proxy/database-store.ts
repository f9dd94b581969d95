import { type TicketStore } from '@concordat/client';
import { heartbeatStore, type PostgresTable } from '@concordat/client/internal';
import { KEEP_MS, type ProxyStore, type RecordId } from './proxy-store';

const PRUNED_ROWS_MAX = 1000;
/** The value of a row: the database's time in milliseconds, the text `$2`, and the flag `$3`, separated by spaces. */
const VALUE = "concat_ws(' ', (extract(epoch FROM now()) * 1000)::bigint, $2::text, $3::text)";
const IS_RECORD = "key = $1 AND split_part(value, ' ', 2) = $2";

/** Deletes some expired notes, and the marks of results that version 0.4.0 wrote. CASE keeps the cast away from other rows. */
const pruneStatement = (table: string): string => `
  DELETE FROM ${table} WHERE key IN (
    SELECT key FROM ${table}
    WHERE key > 'mcp-' AND key < 'mcq'
      AND CASE WHEN key ~ '^mcp-(note|result)-' THEN split_part(value, ' ', 1)::bigint END
        < extract(epoch FROM now()) * 1000 - ${KEEP_MS}
    LIMIT ${PRUNED_ROWS_MAX} FOR UPDATE SKIP LOCKED)
  RETURNING key`;

/** Keeps `mcp-call-<name>`, `mcp-note-<name>` and `secret-mcp-<client>` in the table of `postgresStore`. */
export class DatabaseStore implements ProxyStore {
  readonly results: TicketStore;

  private constructor(
    private readonly table: PostgresTable,
    readonly secret: Uint8Array,
  ) {
    this.results = heartbeatStore(table);
  }

  /** Opens a client's store. It keeps the first secret, so that the client's tickets outlast a replacement of its key. */
  static async open(table: PostgresTable, clientId: string, secret: Uint8Array): Promise<DatabaseStore> {
    const key = `secret-mcp-${clientId}`;
    const kept = await table.transaction(async (client) => {
      const statement = `INSERT INTO ${table.name} (key, value) VALUES ($1, $2) ON CONFLICT (key) DO NOTHING`;
      await client.query(statement, [key, Buffer.from(secret).toString('hex')]);
      return table.get(client, key);
    });
    return new DatabaseStore(table, typeof kept === 'string' ? Buffer.from(kept, 'hex') : secret);
  }

  async read(name: string): ReturnType<ProxyStore['read']> {
    const [nonce, flag] = await this.get(`mcp-call-${name}`);
    return nonce === undefined ? undefined : { nonce, isSent: flag === 'sent' };
  }

  add({ name, nonce }: RecordId): Promise<void> {
    return this.put(`mcp-call-${name}`, nonce, 'NOTHING');
  }

  async markSent({ name, nonce }: RecordId, isSent: boolean): Promise<void> {
    const statement = `UPDATE ${this.table.name} SET value = ${VALUE} WHERE ${IS_RECORD}`;
    await this.query(statement, `mcp-call-${name}`, nonce, isSent ? 'sent' : '');
  }

  async remove({ name, nonce }: RecordId): Promise<void> {
    await this.query(`DELETE FROM ${this.table.name} WHERE ${IS_RECORD}`, `mcp-call-${name}`, nonce);
  }

  async note(name: string): Promise<string> {
    return (await this.get(`mcp-note-${name}`))[0] ?? '';
  }

  setNote(name: string, text: string): Promise<void> {
    return this.put(`mcp-note-${name}`, text);
  }

  async prune(): Promise<void> {
    if ((await this.query(pruneStatement(this.table.name))).length >= PRUNED_ROWS_MAX) await this.prune();
  }

  private async get(key: string): Promise<string[]> {
    return (await this.table.transaction(async (client) => this.table.get(client, key)))?.split(' ').slice(1) ?? [];
  }

  private async put(key: string, text: string, onConflict = 'UPDATE SET value = excluded.value'): Promise<void> {
    const statement = `INSERT INTO ${this.table.name} (key, value) VALUES ($1, ${VALUE}) ON CONFLICT (key) DO ${onConflict}`;
    await this.query(statement, key, text, '');
  }

  private async query(statement: string, ...values: string[]): Promise<readonly unknown[]> {
    return (await this.table.transaction((client) => client.query(statement, values))).rows;
  }
}
