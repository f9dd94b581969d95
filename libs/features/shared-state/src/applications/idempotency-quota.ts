import { Reader, utf8Bytes, Writer } from '@concordat/protocol';
import { inSpace } from '../layout';
import { fail, type Failure } from '../results';
import type { Store } from '../store';
import type { AppRecord } from './app-registry';
import type { AppDetails } from './types';

/** The records of an application may use this multiple of its `quota_bytes`. */
const APP_FACTOR = 8;
/** With the smallest quota, one caller can still store the largest result. */
const APP_BYTES_MIN = 256 * 1024;
/** The records of all applications may use this part of the limit `bytes`, in addition to that limit. */
const SWARM_PART = 1 / 4;
/** No application is created at revision 0, and no owner has the name `*`. */
const ALL_APPS = 0;
const ALL_OWNERS = '*';

const quotaOf = (app: AppRecord): number => Math.max(APP_BYTES_MIN, APP_FACTOR * app.quota_bytes);
const counterKey = (created: number, owner: string): Uint8Array =>
  inSpace('idempotencyUsage').u64(created).raw(utf8Bytes(owner)).bytes();

/**
 * Limits the size of idempotency records (Spec §19.6). They cannot be deleted early, so they count towards no other
 * limit, where they would block data for a day.
 */
export class IdempotencyQuota {
  constructor(private readonly store: Store) {}

  get totalBytes(): number {
    return this.used(ALL_APPS, ALL_OWNERS);
  }

  /** Returns no fields for an application without records, as in protocol 4. */
  usageOf(app: AppRecord): Pick<AppDetails, 'idempotency'> {
    const used = this.used(app.created, ALL_OWNERS);
    if (used === 0) return {};
    return { idempotency: { used_bytes: used, quota_bytes: Math.min(quotaOf(app), this.swarmMax) } };
  }

  /** Returns a failure if the owner would hold more than half of the room that the other owners leave. */
  refusal(app: AppRecord, owner: string, bytes: number): Failure | undefined {
    const limits = [
      [ALL_APPS, this.swarmMax, 'swarm_idempotency_quota_reached'],
      [app.created, quotaOf(app), 'app_idempotency_quota_reached'],
    ] as const;
    for (const [created, quota, reason] of limits) {
      const own = this.used(created, owner);
      const ofOthers = this.used(created, ALL_OWNERS) - own;
      const max = Math.max(0, Math.floor((quota - ofOthers) / 2));
      if (own + bytes > max) return { ...fail('STATE_FULL', reason, { max }), limit: 'idempotency_bytes', max };
    }
    return undefined;
  }

  add(created: number, owner: string, bytes: number): void {
    const { tree } = this.store;
    for (const app of [ALL_APPS, created])
      for (const name of [ALL_OWNERS, owner]) {
        const used = this.used(app, name) + bytes;
        if (used === 0) tree.delete(counterKey(app, name));
        else tree.put(counterKey(app, name), new Writer(8).u64(used).bytes());
      }
  }

  private get swarmMax(): number {
    return Math.floor(this.store.limits.bytes * SWARM_PART);
  }

  private used(created: number, owner: string): number {
    const stored = this.store.tree.get(counterKey(created, owner));
    return stored === undefined ? 0 : new Reader(stored).u64();
  }
}
