/** Bounds that are part of the protocol (Spec §14.4). */
export const BOUNDS = {
  /** Of a key, a prefix, or the name of a lock. */
  keyBytes: 512,
  valueBytes: 64 * 1024,
  /** Of what a holder tells beside its lock. */
  lockValueBytes: 1024,
  /** Comparisons of a transaction, and operations of each of its branches. */
  txnSteps: 16,
  /** Keys that one request lists, or deletes by their prefix. */
  keysAtOnce: 1000,
  /** Leases that one request renews or calls expired. */
  leasesAtOnce: 1000,
  /** Keys and locks on one lease. */
  attached: 256,
  ttlMsMin: 500,
  ttlMsMax: 24 * 60 * 60 * 1000,
  permits: 1000,
  /** Holders and waiters of one lock. */
  queue: 4096,
  /** Holders, and waiters, that an answer names. */
  queueShown: 100,
  namespaces: 256,
  writers: 1000,
  /** Of keys and values in one answer: a list ends above it. Also of an envelope's reads, and of its writes, together. */
  answerBytes: 128 * 1024,
  /** The same of a batch. */
  batchAnswerBytes: 4 * 1024 * 1024,
  /** Steps in the tree (`Store.steps`) of an envelope's reads, and of its writes. */
  envelopeSteps: 100_000,
  /** The same of a batch. */
  batchSteps: 500_000,
  /** Of the values that one transaction reads. */
  txnAnswerBytes: 256 * 1024,
} as const;

/** Limits that stand in the state, and that operators change. */
export interface Limits {
  /** Of keys, values, leases and locks together, as they are stored. */
  readonly bytes: number;
  readonly keys: number;
  readonly value_bytes: number;
  readonly leases: number;
  /** Leases of one client; of all callers without a key together. */
  readonly owner_leases: number;
  /** Of the changes that are kept for watchers. The oldest go first. */
  readonly history_bytes: number;
}

/** What a swarm begins with. In the order of the state's layout. */
export const DEFAULT_LIMITS: Limits = {
  bytes: 256 * 1024 * 1024,
  keys: 2_000_000,
  value_bytes: BOUNDS.valueBytes,
  leases: 20_000,
  owner_leases: 5000,
  history_bytes: 16 * 1024 * 1024,
};

export const LIMIT_NAMES = Object.keys(DEFAULT_LIMITS) as readonly (keyof Limits)[];
