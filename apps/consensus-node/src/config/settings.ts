import { DEFAULT_REPLICA_CONFIG } from '@concordat/consensus';
import { isId } from '@concordat/protocol';
import {
  ADDRESS_SETTINGS,
  choiceSetting,
  flagSetting as flag,
  integerSetting as integer,
  PAGE_DEFAULTS,
  PAGE_SETTINGS,
} from '@concordat/service';
import { LOG_LEVELS } from '@concordat/telemetry';
import { z } from 'zod';

const path = z.string();

const DAY_MS = 86_400_000;
const { phaseTimeoutMs, viewChangeTimeoutMs, viewChangeTimeoutMaxMs, statusIntervalMs } = DEFAULT_REPLICA_CONFIG;
const { batchSize, pipelineDepth, eagerDepth, poolEnvelopesMax, poolBytesMax, snapshotGap } = DEFAULT_REPLICA_CONFIG;

/** Settings that have no default. */
export const REQUIRED = {
  /** This member's name in the genesis. */
  NODE_ID: z.string().refine(isId, 'must be [A-Za-z0-9_-]{1,63}'),
  /** Folder of vote log, decisions and gateway counter. */
  DATA_DIR: path,
  GENESIS_FILE: path,
  /** Readable by its owner only. */
  KEY_FILE: path,
};

/** Settings of this member alone: none of them matters for safety. */
export const LOCAL = {
  ...ADDRESS_SETTINGS,
  ...PAGE_SETTINGS,
  /** Longest wait of a known request without its execution before VIEW-CHANGE. */
  PHASE_TIMEOUT_MS: integer(10, DAY_MS),
  /** Longest wait for NEW-VIEW; doubles with each failed view. */
  VIEW_CHANGE_TIMEOUT_MS: integer(10, DAY_MS),
  VIEW_CHANGE_TIMEOUT_MAX_MS: integer(10, DAY_MS),
  /** Between two heartbeats. */
  STATUS_INTERVAL_MS: integer(10, 60_000),
  /** Between two heartbeats while nothing is under way or the member moves on; 0: no difference is made. */
  IDLE_STATUS_INTERVAL_MS: integer(0, 60_000),
  /** Between two pings of the broker; after two without an answer the connection counts as lost. */
  NATS_PING_INTERVAL_MS: integer(100, 600_000),
  /** Longest wait, when the member is told to stop, for what was handed in here and is not answered yet. */
  DRAIN_TIMEOUT_MS: integer(0, 600_000),
  /** Where a collector takes traces, as OTLP over HTTP; none without it. */
  TRACES_URL: z
    .string()
    .refine(
      (text) => text === '' || (/^https?:\/\/\S+$/i.test(text) && URL.canParse(text)),
      'must be an address such as http://127.0.0.1:4318/v1/traces',
    ),
  /** Share of all proposals that are traced. */
  TRACES_RATIO: z
    .string()
    .regex(/^(0(\.\d{1,9})?|1(\.0{1,9})?)$/, 'must be a number from 0 to 1')
    .transform(Number),
  /** How finely the lag of the event loop is measured: as often the process wakes up for it. */
  EVENT_LOOP_SAMPLE_MS: integer(10, 60_000),
  /** Whether messages to other members are compressed. Everybody understands those that are. */
  COMPRESSION_ENABLED: flag,
  /** Smaller messages are not. */
  COMPRESSION_MIN_BYTES: integer(64, 1 << 20),
  /** What PROFILE=edge says, below what another profile says. */
  EDGE_OPTIMIZED: flag,
  /** Requests in one batch. */
  BATCH_SIZE: integer(1, 10_000),
  /** Proposed and not yet executed sequences. */
  PIPELINE_DEPTH: integer(1, 1 << 17),
  /** Of these, how many are opened however little there is to order; further ones for full batches only. */
  EAGER_DEPTH: integer(1, 1 << 17),
  /** Whether the PREPAREs of all members decide here, in swarms whose protocol has that. */
  FAST_PATH: flag,
  POOL_ENVELOPES_MAX: integer(1, 1_000_000),
  POOL_BYTES_MAX: integer(1 << 20, 2 ** 34),
  /** More decisions than this behind, a member fetches a whole state instead. */
  SNAPSHOT_GAP: integer(1, 2 ** 32),
  /** Decisions that are kept below the stable checkpoint, at least; 0 keeps all. */
  RETAIN_SEQUENCES: integer(0, 2 ** 52),
  /** Bytes of decisions that are kept with the broker for late readers; 0 for none. */
  DECISION_STREAM_BYTES: integer(0, 2 ** 52),
  /** Requests of clients a second: nobody can ask this member to take fewer. */
  CLIENT_RATE_MIN: integer(1, 1_000_000),
  /** How long a member has to be isolated before this one agrees to its release without an operator. */
  PROBATION_MS: integer(1_000, 365 * DAY_MS),
  /** Whether this member approves by itself what all members must approve; else its operator votes with its key. */
  APPROVE_PROPOSALS: flag,
  /** The genesis does not name this node with this key: it joined later, or its key was rotated. Until then it follows. */
  JOIN: flag,
  /** Key of a local swarm's operator, with which the member signs changes that are asked for on this machine. */
  LOCAL_OPERATOR_KEY_FILE: path,
  /** Key that the member changes to, once the epoch's table names it. Its file may come while the member runs. */
  NEXT_KEY_FILE: path,
  /** Whether the vote log is synced beside the event loop, or once per turn of it. */
  GROUP_COMMIT: choiceSetting('async', 'sync'),
  LOG_LEVEL: choiceSetting(...LOG_LEVELS),
  /** Lines for people instead of JSON. */
  LOG_PRETTY: flag,
};

/** What members share stands in the genesis: here it can only be compared. */
export const COMPARED = {
  TOTAL_NODES: integer(1, 1024),
  BYZANTINE_THRESHOLD: integer(0, 341),
  CONSENSUS_PROTOCOL: z.string().toLowerCase(),
  WEIGHTED_VOTING: flag,
  REQUIRE_SIGNATURES: flag,
  ENABLE_CRYPTO: flag,
};

/** Name of a setting with a value of its own. */
export type LocalName = keyof typeof LOCAL;

/** What LOCAL settings are when nothing is said, as text. */
export const DEFAULTS: Readonly<Record<LocalName, string>> = {
  NATS_URL: 'nats://127.0.0.1:4222',
  NATS_NKEY_FILE: '',
  NATS_TLS_CA_FILE: '',
  NATS_TLS_CERT_FILE: '',
  NATS_TLS_KEY_FILE: '',
  NATS_WAIT_MS: '10000',
  HTTP_HOST: '127.0.0.1',
  HTTP_PORT: '8002',
  SHUTDOWN_DELAY_MS: '0',
  HTTP_NAMES: '',
  HTTP_TLS_CERT_FILE: '',
  HTTP_TLS_KEY_FILE: '',
  ...PAGE_DEFAULTS,
  API_TOKENS_FILE: '',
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
  EVENT_LOOP_SAMPLE_MS: '10',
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
  DECISION_STREAM_BYTES: '0',
  CLIENT_RATE_MIN: '100',
  PROBATION_MS: String(DAY_MS),
  APPROVE_PROPOSALS: 'true',
  JOIN: 'false',
  NEXT_KEY_FILE: '',
  LOCAL_OPERATOR_KEY_FILE: '',
  GROUP_COMMIT: 'async',
  LOG_LEVEL: 'info',
  LOG_PRETTY: 'false',
};

/** Several settings under one name. A setting that is given itself wins. */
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

/** Known settings whose feature is not built. Asking for one is refused, never ignored; that it be off is granted. */
export const NOT_BUILT: readonly string[] = [
  'REPUTATION_ENABLED',
  'ENABLE_REPUTATION',
  'REPUTATION_VOTING',
  'REPUTATION_DECAY',
  'MIN_REPUTATION',
  'INITIAL_REPUTATION',
  'LEADER_ROTATION',
];

/** Parsed settings. */
export type LocalSettings = { readonly [K in keyof typeof REQUIRED]: z.output<(typeof REQUIRED)[K]> } & {
  readonly [K in LocalName]: z.output<(typeof LOCAL)[K]>;
};

/** Parsed settings that are only compared; absent where nothing was said. */
export type ComparedSettings = { readonly [K in keyof typeof COMPARED]?: z.output<(typeof COMPARED)[K]> };
