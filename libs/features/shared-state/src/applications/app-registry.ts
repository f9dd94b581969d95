import { Records } from '../changes/records';
import type { Store } from '../store';
import { APP_KEYS, type AppClients, type AppDetails, type AppSummary } from './types';

/** The stored record of an application. Its usage is stored apart, because calls change it. */
export type AppRecord = Omit<AppDetails, 'previous' | 'pause' | 'restore' | 'used_bytes' | 'idempotency'>;

/** The latest restore of an application. */
export interface RestoreRecord extends Required<NonNullable<AppDetails['restore']>> {
  /** The last restored key, the start of an incomplete line, and the approved keys and bytes that are still missing. */
  readonly cursor: { readonly after: string; readonly rest: string; readonly keys: number; readonly bytes: number };
}

export const includesClient = (clients: AppClients, id: string): boolean =>
  clients === 'anybody' || clients.includes(id);

/** Stores the code, terms and usage of each application (Spec §19.1). */
export class AppRegistry {
  // These three are stored apart from the record, so that neither version's code is written again without need.
  readonly previous: Records<Pick<AppRecord, 'version' | 'sha256' | 'code' | 'calls' | 'queries' | 'sandbox'>>;
  readonly pauses: Records<NonNullable<AppDetails['pause']>>;
  readonly restores: Records<RestoreRecord>;
  private readonly records: Records<AppRecord>;
  private readonly usage: Records<number>;

  constructor(store: Store) {
    this.previous = new Records(store, 'previousCode');
    this.pauses = new Records(store, 'applicationPause');
    this.restores = new Records(store, 'applicationRestore');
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
      status: status === 'removed' ? status : this.statusOf(name),
      version,
      sha256,
      ...(sandbox && { sandbox }),
      quota_bytes,
      used_bytes: this.usedBytes(name),
    };
  }

  /** A restricted client does not see the digests of a restore, because it could test guesses of the data against them. */
  detailsOf(app: AppRecord, isRestricted: boolean): AppDetails {
    const previous = this.previous.get(app.name);
    const pause = this.pauses.get(app.name);
    const restore = this.restores.get(app.name);
    return {
      ...app,
      ...this.summaryOf(app),
      ...(previous && { previous: { version: previous.version, sha256: previous.sha256 } }),
      ...(pause && { pause }),
      ...(restore && {
        restore: {
          ...(!isRestricted && { digest: restore.digest, next: restore.next }),
          partial: restore.partial,
          revision: restore.revision,
        },
      }),
    };
  }

  isRestoring(name: string): boolean {
    return typeof this.restores.get(name)?.next === 'string';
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
    for (const records of [this.previous, this.pauses, this.restores]) records.delete(name);
  }

  private statusOf(name: string): AppSummary['status'] {
    if (this.isRestoring(name)) return 'restoring';
    return this.pauses.get(name) === undefined ? 'active' : 'paused';
  }
}
