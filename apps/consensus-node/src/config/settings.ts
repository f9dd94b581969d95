import { DEFAULT_REPLICA_CONFIG } from '@concordat/consensus';
import { DAY_MS, isId } from '@concordat/protocol';
import {
  COMMON_DEFAULTS,
  COMMON_SETTINGS,
  choiceSetting,
  flagSetting as flag,
  integerSetting as integer,
  PAGE_DEFAULTS,
  PAGE_SETTINGS,
} from '@concordat/service';
import { z } from 'zod';

const path = z.string();

/** A size in MiB that the member chooses itself with `auto`, and that 0 disables. */
const mebibytes = (min: number) =>
  z
    .string()
    .toLowerCase()
    .refine(
      (text) => text === 'auto' || text === '0' || (/^\d{1,9}$/.test(text) && Number(text) >= min),
      `must be auto, 0, or a number of MiB from ${min} to 999999999`,
    )
    .transform((text) => (text === 'auto' ? text : Number(text)));

const { phaseTimeoutMs, viewChangeTimeoutMs, viewChangeTimeoutMaxMs, statusIntervalMs } = DEFAULT_REPLICA_CONFIG;
const { batchSize, pipelineDepth, eagerDepth, poolEnvelopesMax, poolBytesMax, snapshotGap } = DEFAULT_REPLICA_CONFIG;

// `npm run generate` copies the doc comment of each setting, here and in the guards, into docs/operating/settings.md.

/** Settings that have no default. */
export const REQUIRED = {
  /** The member's name in the member table. */
  NODE_ID: z.string().refine(isId, 'must match [A-Za-z0-9_-]{1,63}'),
  /** Directory that stores the member's vote log, decisions and gateway nonce counter. */
  DATA_DIR: path,
  /** Genesis file of the swarm. */
  GENESIS_FILE: path,
  /** File with the member's private key. Only its owner may have read permission. */
  KEY_FILE: path,
};

/** Settings that may differ between members. None of them affects safety. */
export const LOCAL = {
  ...COMMON_SETTINGS,
  ...PAGE_SETTINGS,
  /**
   * How long a request may wait for execution before the member requests a view change. Unless you set it, long round
   * trips to a quorum and load raise it.
   */
  PHASE_TIMEOUT_MS: integer(10, DAY_MS),
  /**
   * PBFT: how long the member waits for NEW-VIEW after a quorum requests a view change. Doubles with each failed view.
   * Unless you set it, long round trips to a quorum raise it.
   */
  VIEW_CHANGE_TIMEOUT_MS: integer(10, DAY_MS),
  /**
   * Upper limit of raised and doubled timeouts, at least `VIEW_CHANGE_TIMEOUT_MS`. Progress requires that messages
   * eventually arrive within this time.
   */
  VIEW_CHANGE_TIMEOUT_MAX_MS: integer(10, DAY_MS),
  /** Interval between heartbeats, which also trigger the retransmission of lost messages. */
  STATUS_INTERVAL_MS: integer(10, 60_000),
  /**
   * Interval between heartbeats while the member is idle or making progress. Must be below a third of
   * `PHASE_TIMEOUT_MS`. 0 means `STATUS_INTERVAL_MS`, and 1 s in a quiet swarm.
   */
  IDLE_STATUS_INTERVAL_MS: integer(0, 60_000),
  /** Interval between pings to the broker. After two unanswered pings the member reconnects. */
  NATS_PING_INTERVAL_MS: integer(100, 600_000),
  /** How long a stopping member waits for pending requests. */
  DRAIN_TIMEOUT_MS: integer(0, 600_000),
  /** URL of the trace collector (OTLP over HTTP). If unset, tracing is disabled. */
  TRACES_URL: z
    .string()
    .refine(
      (text) => text === '' || (/^https?:\/\/\S+$/i.test(text) && URL.canParse(text)),
      'must be an address such as http://127.0.0.1:4318/v1/traces',
    ),
  /** Fraction of proposals that the member traces, from 0 to 1. */
  TRACES_RATIO: z
    .string()
    .regex(/^(0(\.\d{1,9})?|1(\.0{1,9})?)$/, 'must be a number from 0 to 1')
    .transform(Number),
  /** Interval at which the member samples the event loop's lag. An idle member samples at most once a second. */
  EVENT_LOOP_SAMPLE_MS: integer(10, 60_000),
  /** Compress messages to other members if that makes them smaller. Every member can read compressed messages. */
  COMPRESSION_ENABLED: flag,
  /** Minimum size of a message to compress. Messages above 128 KiB are never compressed. */
  COMPRESSION_MIN_BYTES: integer(64, 1 << 20),
  /** Apply the profile `edge`. If `PROFILE` names another profile, that profile's values take precedence. */
  EDGE_OPTIMIZED: flag,
  /** Maximum number of requests in one batch. The genesis caps it at `batch_requests_max`. */
  BATCH_SIZE: integer(1, 10_000),
  /**
   * PBFT: maximum number of sequences that are proposed but not yet executed. The genesis caps it at
   * `window_size`.
   */
  PIPELINE_DEPTH: integer(1, 1 << 17),
  /**
   * PBFT: the leader proposes a batch that is not full only while fewer than this many sequences are in progress.
   * Otherwise it waits for a full batch.
   */
  EAGER_DEPTH: integer(1, 1 << 17),
  /**
   * PBFT: decide after one round of votes if all members send PREPARE, provided that the swarm's protocol allows it.
   */
  FAST_PATH: flag,
  /** Maximum number of envelopes that wait for a decision. Each member gets an equal share of the pool. */
  POOL_ENVELOPES_MAX: integer(1, 1_000_000),
  /** Maximum total size of the envelopes that wait for a decision. Each member gets an equal share. */
  POOL_BYTES_MAX: integer(1 << 20, 2 ** 34),
  /** A member that lags by more than this many sequences fetches the whole state instead of the missed decisions. */
  SNAPSHOT_GAP: integer(1, 2 ** 32),
  /**
   * Number of decisions to keep from before the stable checkpoint. Older decisions are deleted, one whole file at a
   * time. 0 means no such limit.
   */
  RETAIN_SEQUENCES: integer(0, 2 ** 52),
  /**
   * Size limit of the whole data directory, at least 16. The oldest decisions and their index entries are deleted to
   * stay below it. 0 means no limit. `auto` follows `RETAIN_NEW_PERCENT`.
   */
  RETAIN_MEBIBYTES: mebibytes(16),
  /**
   * Size limit as a percentage of the disk space that was free when the data directory was created. Applies only to a
   * directory that was created with this setting, so it never deletes what an earlier release kept. 0 means no limit.
   */
  RETAIN_NEW_PERCENT: integer(0, 90),
  /** Age at which decisions and their index entries are deleted, at least 60000. 0 means no such limit. */
  RETAIN_AGE_MS: integer(0, 36_500 * DAY_MS).refine(
    (ms) => ms === 0 || ms >= 60_000,
    'must be 0, or at least 60000 milliseconds',
  ),
  /**
   * Free disk space below which the member rejects new writes with `DISK_FULL`. `auto` is 256 MiB plus the files of the
   * shared state, but at most a quarter of the disk. 0 never rejects.
   */
  DISK_RESERVE_MEBIBYTES: mebibytes(1),
  /** Size of the JetStream stream that stores the latest decisions for late readers. 0 disables the stream. */
  DECISION_STREAM_BYTES: integer(0, 2 ** 52),
  /** Lowest rate limit, in requests per second, that an orchestrator can impose on this member's clients. */
  CLIENT_RATE_MIN: integer(1, 1_000_000),
  /** How long a member must have been isolated before this member approves its release without an operator. */
  PROBATION_MS: integer(1_000, 365 * DAY_MS),
  /**
   * Automatically approve well-formed proposals that need unanimous approval. If `false`, the operator votes with the
   * member's key.
   */
  APPROVE_PROPOSALS: flag,
  /**
   * Set to `true` if the genesis does not list this node with this key, because the node joined later or its key was
   * rotated.
   */
  JOIN: flag,
  /**
   * File with an operator key, with which the member signs membership changes requested from its own machine. Only for
   * local swarms.
   */
  LOCAL_OPERATOR_KEY_FILE: path,
  /** Directory in which `concordat party` leaves admissions and revocations for this member to apply and order. */
  CLIENT_CHANGES_DIR: path,
  /** A second port that serves only the approvers' page, for a proxy or an Ingress. 0 means none. */
  APPROVER_PORT: integer(0, 65_535),
  /**
   * File with the key that the member switches to once the member table lists it. The file may be created while the
   * member runs.
   */
  NEXT_KEY_FILE: path,
  /**
   * In a successor swarm, the snapshot from which the genesis was created. If empty, `predecessor.snapshot` next to the
   * genesis. A member needs the file until its first stable checkpoint.
   */
  SNAPSHOT_FILE: path,
  /**
   * How the vote log is synced to disk. `async`: in the background. `sync`: blocking the event loop. `auto`: like
   * `sync` as long as a sync takes less than 2 ms, otherwise like `async`.
   */
  GROUP_COMMIT: choiceSetting('auto', 'async', 'sync'),
};

/**
 * Settings that all members share. The genesis defines them, so a value that is set here is only checked against the
 * genesis.
 */
export const COMPARED = {
  TOTAL_NODES: integer(1, 1024),
  BYZANTINE_THRESHOLD: integer(0, 341),
  CONSENSUS_THRESHOLD: integer(1, 1024),
  CONSENSUS_PROTOCOL: z.string().toLowerCase(),
  WEIGHTED_VOTING: flag,
  REQUIRE_SIGNATURES: flag,
  ENABLE_CRYPTO: flag,
};

/** The name of a setting in LOCAL. */
export type LocalName = keyof typeof LOCAL;

/** The defaults of the LOCAL settings, as strings. */
export const DEFAULTS: Readonly<Record<LocalName, string>> = {
  ...COMMON_DEFAULTS,
  NATS_NKEY_FILE: '',
  NATS_TLS_CA_FILE: '',
  NATS_TLS_CERT_FILE: '',
  NATS_TLS_KEY_FILE: '',
  NATS_JETSTREAM_DOMAIN: '',
  NATS_WAIT_MS: '10000',
  HTTP_PORT: '8002',
  SHUTDOWN_DELAY_MS: '0',
  HTTP_NAMES: '',
  HTTP_TLS_CERT_FILE: '',
  HTTP_TLS_KEY_FILE: '',
  ...PAGE_DEFAULTS,
  API_TOKENS_FILE: '',
  ALLOW_ANONYMOUS: 'false',
  CLIENT_REQUESTS_PER_SECOND: '1000',
  CORS_ORIGINS: '',
  PHASE_TIMEOUT_MS: String(phaseTimeoutMs),
  VIEW_CHANGE_TIMEOUT_MS: String(viewChangeTimeoutMs),
  VIEW_CHANGE_TIMEOUT_MAX_MS: String(viewChangeTimeoutMaxMs),
  STATUS_INTERVAL_MS: String(statusIntervalMs),
  IDLE_STATUS_INTERVAL_MS: '0',
  NATS_PING_INTERVAL_MS: '5000',
  DRAIN_TIMEOUT_MS: '2000',
  TRACES_URL: '',
  TRACES_RATIO: '0.01',
  EVENT_LOOP_SAMPLE_MS: '100',
  COMPRESSION_ENABLED: 'false',
  COMPRESSION_MIN_BYTES: '256',
  EDGE_OPTIMIZED: 'false',
  BATCH_SIZE: String(batchSize),
  PIPELINE_DEPTH: String(pipelineDepth),
  EAGER_DEPTH: String(eagerDepth),
  FAST_PATH: 'true',
  POOL_ENVELOPES_MAX: String(poolEnvelopesMax),
  POOL_BYTES_MAX: String(poolBytesMax),
  SNAPSHOT_GAP: String(snapshotGap),
  RETAIN_SEQUENCES: '0',
  RETAIN_MEBIBYTES: 'auto',
  RETAIN_NEW_PERCENT: '0',
  RETAIN_AGE_MS: '0',
  DISK_RESERVE_MEBIBYTES: 'auto',
  DECISION_STREAM_BYTES: '0',
  CLIENT_RATE_MIN: '100',
  PROBATION_MS: String(DAY_MS),
  APPROVE_PROPOSALS: 'true',
  JOIN: 'false',
  NEXT_KEY_FILE: '',
  SNAPSHOT_FILE: '',
  LOCAL_OPERATOR_KEY_FILE: '',
  CLIENT_CHANGES_DIR: '',
  APPROVER_PORT: '0',
  GROUP_COMMIT: 'auto',
};

/** Named presets of several settings. An explicitly set value overrides the profile. */
export const PROFILES: Readonly<Record<string, Partial<Record<LocalName, string>>>> = {
  'low-latency': {
    BATCH_SIZE: '100',
    PIPELINE_DEPTH: '16',
    EAGER_DEPTH: '4',
    PHASE_TIMEOUT_MS: '300',
    GROUP_COMMIT: 'sync',
  },
  'high-throughput': {
    BATCH_SIZE: '1000',
    PHASE_TIMEOUT_MS: '2000',
    VIEW_CHANGE_TIMEOUT_MS: '2000',
    VIEW_CHANGE_TIMEOUT_MAX_MS: '16000',
    POOL_ENVELOPES_MAX: '50000',
    POOL_BYTES_MAX: String(2 * poolBytesMax),
  },
  edge: {
    STATUS_INTERVAL_MS: '250',
    IDLE_STATUS_INTERVAL_MS: '500',
    PHASE_TIMEOUT_MS: '2000',
    VIEW_CHANGE_TIMEOUT_MS: '2000',
    VIEW_CHANGE_TIMEOUT_MAX_MS: '16000',
    NATS_PING_INTERVAL_MS: '15000',
    EVENT_LOOP_SAMPLE_MS: '1000',
    COMPRESSION_ENABLED: 'true',
    BATCH_SIZE: '100',
    PIPELINE_DEPTH: '4',
    POOL_ENVELOPES_MAX: '2000',
    POOL_BYTES_MAX: String(poolBytesMax / 8),
  },
};

/**
 * Known settings whose feature is not implemented. Enabling one is an error and is never ignored. Setting one to
 * `false` is accepted.
 */
export const NOT_BUILT: readonly string[] = [
  'REPUTATION_ENABLED',
  'ENABLE_REPUTATION',
  'REPUTATION_VOTING',
  'REPUTATION_DECAY',
  'MIN_REPUTATION',
  'INITIAL_REPUTATION',
  'LEADER_ROTATION',
];

/** The parsed required and local settings. */
export type LocalSettings = { readonly [K in keyof typeof REQUIRED]: z.output<(typeof REQUIRED)[K]> } & {
  readonly [K in LocalName]: z.output<(typeof LOCAL)[K]>;
};

/** The parsed settings that are only checked against the genesis. A setting is absent if it was not set. */
export type ComparedSettings = { readonly [K in keyof typeof COMPARED]?: z.output<(typeof COMPARED)[K]> };
