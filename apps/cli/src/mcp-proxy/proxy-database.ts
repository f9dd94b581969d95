import { DatabaseStore } from '@concordat/agent-tools';
import { type PostgresTable, postgresTable } from '@concordat/client/internal';
import { messageOf, systemCode } from '@concordat/tooling';
import { Pool } from 'pg';

const CONNECTIONS_MAX = 4;

/** The proxy's connections to PostgreSQL. They open on first use, so unprotected calls work during an outage. */
export class ProxyDatabase {
  private readonly pool: Pool;
  private table: PostgresTable | undefined;

  constructor(url: string, timeoutMs: number) {
    // Both timeouts are the client's own, because PgBouncer refuses most startup parameters.
    this.pool = new Pool({
      connectionString: url,
      max: CONNECTIONS_MAX,
      connectionTimeoutMillis: timeoutMs,
      query_timeout: timeoutMs,
      fallback_application_name: 'concordat mcp',
    });
  }

  /** Rejects if the database is unavailable. A table that was emptied or dropped becomes a new store. */
  async open(clientId: string, secret: Uint8Array): Promise<DatabaseStore> {
    const known = this.table;
    try {
      const unchanged = await known?.transaction(() => Promise.resolve(known)).catch(() => undefined);
      this.table = unchanged ?? (await postgresTable(this.pool));
      return await DatabaseStore.open(this.table, clientId, secret);
    } catch (thrown) {
      const reason = messageOf(thrown) || (systemCode(thrown) ?? 'unknown error');
      throw new Error(`the proxy cannot use its PostgreSQL store: ${reason}`, { cause: thrown });
    }
  }

  close(): Promise<void> {
    return this.pool.end();
  }
}
