import { Records } from '../changes/records';
import type { Store } from '../store';
import { APP_KEYS, type AppClients, type AppDetails, type AppSummary } from './types';

/** The stored record of an application. Its usage is stored apart, because calls change it. */
export type AppRecord = Omit<AppDetails, 'used_bytes' | 'idempotency'>;

export const includesClient = (clients: AppClients, id: string): boolean =>
  clients === 'anybody' || clients.includes(id);

/** Stores the code, terms and usage of each application (Spec §19.1). */
export class AppRegistry {
  private readonly records: Records<AppRecord>;
  private readonly usage: Records<number>;

  constructor(store: Store) {
    this.records = new Records(store, 'application');
    this.usage = new Records(store, 'applicationUsage');
  }

  get size(): number {
    return this.records.size;
  }

  /** All applications, sorted by name. */
  get all(): AppRecord[] {
    return this.records.sorted.map(([, record]) => record);
  }

  get(name: string): AppRecord | undefined {
    return this.records.get(name);
  }

  /** Returns the application whose data includes this key. */
  ownerOf(key: string): AppRecord | undefined {
    const end = key.startsWith(APP_KEYS) ? key.indexOf('/', APP_KEYS.length) : -1;
    return end < 0 ? undefined : this.get(key.slice(APP_KEYS.length, end));
  }

  usedBytes(name: string): number {
    return this.usage.get(name) ?? 0;
  }

  summaryOf({ name, status, version, sha256, sandbox, quota_bytes }: AppRecord): AppSummary {
    return {
      name,
      status,
      version,
      sha256,
      ...(sandbox && { sandbox }),
      quota_bytes,
      used_bytes: this.usedBytes(name),
    };
  }

  set(record: AppRecord): void {
    this.records.set(record.name, record);
  }

  addUsage(name: string, bytes: number): void {
    if (bytes !== 0) this.usage.set(name, this.usedBytes(name) + bytes);
  }

  delete(name: string): void {
    this.records.delete(name);
    this.usage.delete(name);
  }
}
