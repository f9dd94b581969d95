import { QUIET_AFTER_MS, type ReplicaConfig } from '@concordat/consensus';
import { type EpochTable, quorumByCount } from '@concordat/protocol';
import { type SettingProblem, SettingsError } from '@concordat/service';
import { type LoadedSettings } from './load-settings';
import { type LocalSettings } from './settings';

/** The settings after validation against the genesis, and the engine configuration derived from them. */
export interface NodeSettings {
  readonly local: LocalSettings;
  readonly replica: ReplicaConfig;
  /** One sentence for each explicit setting that the genesis caps. */
  readonly warnings: readonly string[];
}

/** Returns a problem for each setting that contradicts the genesis or would disable signatures (Spec §2). */
function differences(loaded: LoadedSettings, table: EpochTable): SettingProblem[] {
  const { compared } = loaded;
  const shared: readonly [key: string, asked: unknown, agreed: unknown, option: string][] = [
    ['TOTAL_NODES', compared.TOTAL_NODES, table.members.length, '--nodes'],
    ['BYZANTINE_THRESHOLD', compared.BYZANTINE_THRESHOLD, table.f, '--f'],
    ['CONSENSUS_PROTOCOL', compared.CONSENSUS_PROTOCOL, table.engine, '--engine'],
    ['WEIGHTED_VOTING', compared.WEIGHTED_VOTING, table.weightedVoting, '--weighted-voting'],
  ];
  const problems = shared
    .filter(([, asked, agreed]) => asked !== undefined && asked !== agreed)
    .map(([key, asked, agreed, option]) => ({
      key,
      message: `is ${String(asked)}, but the genesis specifies ${String(agreed)}: unset it, or create a new swarm (see ${option} of \`concordat setup genesis\`)`,
    }));
  const { CONSENSUS_THRESHOLD: threshold } = compared;
  const quorum = quorumByCount(table.members.length, table.f);
  if (threshold !== undefined && threshold !== quorum)
    problems.push({
      key: 'CONSENSUS_THRESHOLD',
      message: `is ${threshold}, but the quorum of ${table.members.length} members with f = ${table.f} is ${quorum}, so that any two quorums share an honest member: unset it`,
    });
  for (const key of ['REQUIRE_SIGNATURES', 'ENABLE_CRYPTO'] as const) {
    if (compared[key] === false)
      problems.push({ key, message: 'cannot be false, because every message of a swarm is signed: unset it' });
  }
  return problems;
}

/** The limits of the genesis that also bound a setting. A genesis cannot change, so it caps the setting. */
const capsOf = (table: EpochTable) =>
  [
    ['BATCH_SIZE', 'batch_requests_max', table.batchRequestsMax],
    ['PIPELINE_DEPTH', 'window_size', table.windowSize],
  ] as const;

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
  if (table !== undefined) problems.push(...differences(loaded, table));
  if (table === undefined || problems.length > 0) throw new SettingsError(problems);
  const local = loaded.settings as LocalSettings;
  const warnings = capsOf(table)
    .filter(([name, , cap]) => loaded.explicit.has(name) && local[name] > cap)
    .map(([name, field, cap]) => `${name} is ${local[name]}, but the member uses ${cap}, the ${field} of the genesis`);
  const idleStatusIntervalMs = local.IDLE_STATUS_INTERVAL_MS;
  return {
    local,
    warnings,
    replica: {
      phaseTimeoutMs: local.PHASE_TIMEOUT_MS,
      viewChangeTimeoutMs: local.VIEW_CHANGE_TIMEOUT_MS,
      ...(loaded.explicit.has('PHASE_TIMEOUT_MS') ? { isPhaseTimeoutFixed: true } : {}),
      ...(loaded.explicit.has('VIEW_CHANGE_TIMEOUT_MS') ? { isViewChangeTimeoutFixed: true } : {}),
      viewChangeTimeoutMaxMs: local.VIEW_CHANGE_TIMEOUT_MAX_MS,
      statusIntervalMs: local.STATUS_INTERVAL_MS,
      ...(idleStatusIntervalMs > local.STATUS_INTERVAL_MS ? { idleStatusIntervalMs } : {}),
      ...(idleStatusIntervalMs === 0 ? { quietAfterMs: QUIET_AFTER_MS } : {}),
      batchSize: Math.min(local.BATCH_SIZE, table.batchRequestsMax),
      pipelineDepth: Math.min(local.PIPELINE_DEPTH, table.windowSize),
      eagerDepth: local.EAGER_DEPTH,
      fastPath: local.FAST_PATH,
      poolEnvelopesMax: local.POOL_ENVELOPES_MAX,
      poolBytesMax: local.POOL_BYTES_MAX,
      snapshotGap: local.SNAPSHOT_GAP,
    },
  };
}
