import { DAY_MS, hadFeature, type EpochTable } from '@concordat/protocol';

/** Fixed limits that are part of the protocol (Spec §14.4). */
export const BOUNDS = {
  /** The maximum size in bytes of a key, a prefix or a lock name. */
  keyBytes: 512,
  valueBytes: 64 * 1024,
  /** The maximum size in bytes of the value that a holder stores with its lock. */
  lockValueBytes: 1024,
  /** The maximum number of comparisons in a transaction, and of operations in each of its branches. */
  txnSteps: 16,
  /** The maximum number of keys that one request lists or deletes by prefix. */
  keysAtOnce: 1000,
  /** The maximum number of leases in one renewal or one expiry vote. */
  leasesAtOnce: 1000,
  /** The maximum number of keys and locks attached to one lease. */
  attached: 256,
  ttlMsMin: 500,
  ttlMsMax: DAY_MS,
  /** The maximum ttl of a lease that keep-alives renew. A restart of members can prolong such a lease by its ttl. */
  unorderedTtlMsMax: 30_000,
  permits: 1000,
  /** The maximum number of holders and waiters of one lock. */
  queue: 4096,
  /** The maximum number of holders, and of waiters, that a result lists. */
  queueShown: 100,
  /** The number of cancelled `lock` requests that members remember for each party, and for the pool. */
  cancelledCalls: 4096,
  namespaces: 256,
  writers: 1000,
  /**
   * The size in bytes after which a list result is cut off. The same limit applies to the total size of the read
   * results in one envelope, and separately to the total size of the write results.
   */
  answerBytes: 128 * 1024,
  /** The maximum total size in bytes of the results in one batch. Reads and writes are counted separately. */
  batchAnswerBytes: 4 * 1024 * 1024,
  /** The maximum work for one envelope, in tree steps (see `Store.steps`). Reads and writes are counted separately. */
  envelopeSteps: 100_000,
  /** The maximum work for one batch, in tree steps (see `Store.steps`). Reads and writes are counted separately. */
  batchSteps: 500_000,
  /** The maximum total size of the values that one transaction reads. */
  txnAnswerBytes: 256 * 1024,
} as const;

/** The limits of the shared state that operators can change. */
export interface Limits {
  /** The maximum stored size of the shared state in bytes, excluding the change history. Default: 1 GiB, or 256 MiB in a swarm that was founded before protocol 5. */
  readonly bytes: number;
  /** The maximum number of keys. Default: 2,000,000. */
  readonly keys: number;
  /** The maximum size of one value in bytes. The default of 64 KiB is also the highest allowed setting. */
  readonly value_bytes: number;
  /** The maximum number of leases. Default: 20,000. */
  readonly leases: number;
  /** The maximum number of leases per client. All callers without a key count as one client. Default: 5,000. */
  readonly owner_leases: number;
  /**
   * The maximum size in bytes of the change history for watchers. The oldest changes are discarded first. Default: 16
   * MiB.
   */
  readonly history_bytes: number;
}

/** The limits of a swarm that was founded before protocol 5. The order of the fields determines the serialized layout of the state. */
export const DEFAULT_LIMITS: Limits = {
  bytes: 256 * 1024 * 1024,
  keys: 2_000_000,
  value_bytes: BOUNDS.valueBytes,
  leases: 20_000,
  owner_leases: 5000,
  history_bytes: 16 * 1024 * 1024,
};

/** Returns the limits with which a swarm starts. From protocol 5 on, they leave room for a year of key records. */
export const foundingLimits = (genesis: Pick<EpochTable, 'members'>): Limits =>
  hadFeature(genesis, 'largeStateLimit') ? { ...DEFAULT_LIMITS, bytes: 1024 * 1024 * 1024 } : DEFAULT_LIMITS;

export const LIMIT_NAMES = Object.keys(DEFAULT_LIMITS) as readonly (keyof Limits)[];
