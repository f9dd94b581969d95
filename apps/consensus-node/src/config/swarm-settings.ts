import { QUIET_AFTER_MS, type ReplicaConfig } from '@concordat/consensus';
import { type EpochTable } from '@concordat/protocol';
import { type SettingProblem, SettingsError } from '@concordat/service';
import { type LoadedSettings } from './load-settings';
import { type LocalSettings } from './settings';

/** The settings after validation against the genesis, and the engine configuration derived from them. */
export interface NodeSettings {
  readonly local: LocalSettings;
  readonly replica: ReplicaConfig;
}

/** Returns a problem for each setting that contradicts the genesis or would disable signatures (Spec §2). */
function differences(loaded: LoadedSettings, table: EpochTable): SettingProblem[] {
  const { compared } = loaded;
  const shared: readonly [string, unknown, unknown][] = [
    ['TOTAL_NODES', compared.TOTAL_NODES, table.members.length],
    ['BYZANTINE_THRESHOLD', compared.BYZANTINE_THRESHOLD, table.f],
    ['CONSENSUS_PROTOCOL', compared.CONSENSUS_PROTOCOL, table.engine],
    ['WEIGHTED_VOTING', compared.WEIGHTED_VOTING, table.weightedVoting],
  ];
  const problems = shared
    .filter(([, asked, agreed]) => asked !== undefined && asked !== agreed)
    .map(([key, asked, agreed]) => ({
      key,
      message: `is ${String(asked)}, but the genesis specifies ${String(agreed)}`,
    }));
  for (const key of ['REQUIRE_SIGNATURES', 'ENABLE_CRYPTO'] as const) {
    if (compared[key] === false)
      problems.push({ key, message: 'cannot be false, because every message of a swarm is signed' });
  }
  return problems;
}

/**
 * Caps a setting at the member table's limit. An explicitly set value above the limit is also reported as a problem.
 */
function bounded(
  loaded: LoadedSettings,
  name: 'BATCH_SIZE' | 'PIPELINE_DEPTH',
  bound: number,
  what: string,
  problems: SettingProblem[],
): number {
  const value = loaded.settings[name] ?? bound;
  if (value > bound && loaded.explicit.has(name))
    problems.push({ key: name, message: `must be at most ${bound}, which is ${what} in the genesis` });
  return Math.min(value, bound);
}

/**
 * At least this many idle heartbeat intervals must fit in the phase timeout, so that a member misses several heartbeats
 * before it requests a view change.
 */
const IDLE_INTERVALS_MIN = 3;

/**
 * Returns the idle heartbeat interval, capped so that a silent member is detected before the leader timeout expires.
 * Returns undefined if there is no separate idle interval.
 */
function idleInterval({ settings, explicit }: LoadedSettings, problems: SettingProblem[]): number | undefined {
  const {
    IDLE_STATUS_INTERVAL_MS: asked = 0,
    PHASE_TIMEOUT_MS: phase = Infinity,
    STATUS_INTERVAL_MS: busy = 0,
  } = settings;
  const most = Math.ceil(phase / IDLE_INTERVALS_MIN) - 1;
  if (asked > most && explicit.has('IDLE_STATUS_INTERVAL_MS'))
    problems.push({
      key: 'IDLE_STATUS_INTERVAL_MS',
      message: `must be less than a third of PHASE_TIMEOUT_MS, which is ${phase}`,
    });
  const idle = Math.min(asked, most);
  return idle > busy ? idle : undefined;
}

/**
 * Validates the settings against the genesis. `table` is undefined if the genesis could not be read; `readProblems`
 * then contains the reason. Throws a SettingsError that lists every problem found so far.
 */
export function settleSettings(
  loaded: LoadedSettings,
  table: EpochTable | undefined,
  readProblems: readonly SettingProblem[],
): NodeSettings {
  const problems = [...loaded.problems, ...readProblems];
  let [batchSize, pipelineDepth] = [0, 0];
  if (table !== undefined) {
    problems.push(...differences(loaded, table));
    batchSize = bounded(loaded, 'BATCH_SIZE', table.batchRequestsMax, 'batch_requests_max', problems);
    pipelineDepth = bounded(loaded, 'PIPELINE_DEPTH', table.windowSize, 'window_size', problems);
  }
  const idleStatusIntervalMs = idleInterval(loaded, problems);
  if (problems.length > 0) throw new SettingsError(problems);
  const local = loaded.settings as LocalSettings;
  return {
    local,
    replica: {
      phaseTimeoutMs: local.PHASE_TIMEOUT_MS,
      viewChangeTimeoutMs: local.VIEW_CHANGE_TIMEOUT_MS,
      ...(loaded.explicit.has('PHASE_TIMEOUT_MS') ? { isPhaseTimeoutFixed: true } : {}),
      ...(loaded.explicit.has('VIEW_CHANGE_TIMEOUT_MS') ? { isViewChangeTimeoutFixed: true } : {}),
      viewChangeTimeoutMaxMs: local.VIEW_CHANGE_TIMEOUT_MAX_MS,
      statusIntervalMs: local.STATUS_INTERVAL_MS,
      ...(idleStatusIntervalMs === undefined ? {} : { idleStatusIntervalMs }),
      ...(local.IDLE_STATUS_INTERVAL_MS === 0 ? { quietAfterMs: QUIET_AFTER_MS } : {}),
      batchSize,
      pipelineDepth,
      eagerDepth: local.EAGER_DEPTH,
      fastPath: local.FAST_PATH,
      poolEnvelopesMax: local.POOL_ENVELOPES_MAX,
      poolBytesMax: local.POOL_BYTES_MAX,
      snapshotGap: local.SNAPSHOT_GAP,
    },
  };
}
