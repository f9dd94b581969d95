import { EventEmitter } from 'node:events';
import { postgresStore } from './postgres-store';
import type { StoredOutcome } from './ticket-store';

const DONE: StoredOutcome = { outcome: 'done', cost: 1 };

/** A fake `pg` client that handles the store's SQL statements. */
class Client extends EventEmitter {
  /**
   * The command tag returned for COMMIT. If the transaction has failed, PostgreSQL returns the tag ROLLBACK and no
   * error.
   */
  commitTag = 'COMMIT';
  private readonly rows = new Map<string, string>();

  query(text: string, [key = '', value]: string[] = []): Promise<{ rows: unknown[]; command: string }> {
    if (value !== undefined) this.rows.set(key, value);
    const rows = [{ name: 'public.concordat_tickets', saved: '', value: this.rows.get(key) }];
    return Promise.resolve({ rows, command: text === 'COMMIT' ? this.commitTag : 'SELECT' });
  }
}

class Pool extends Client {
  readonly totalCount = 0;
  private readonly client = Object.assign(new Client(), { release: () => undefined });

  connect(): Promise<Client> {
    return Promise.resolve(this.client);
  }
}

describe('the PostgreSQL store for ticket results', () => {
  it.each([
    ['pool', new Pool()],
    ['client', new Client()],
  ])('keeps the process alive when an idle connection of its %s breaks', async (_, source) => {
    await postgresStore(source);
    await postgresStore(source);
    expect(() => source.emit('error', new Error('terminating connection'))).not.toThrow();
    expect(source.listenerCount('error')).toBe(1);
  });

  it('fails if PostgreSQL responds to COMMIT with ROLLBACK', async () => {
    const client = new Client();
    const store = await postgresStore(client);
    client.commitTag = 'ROLLBACK';
    await expect(store.once({ ticket: 't' }, () => Promise.resolve(DONE))).rejects.toThrow('rolled back');
  });
});
