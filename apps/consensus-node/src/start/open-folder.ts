import { nativeHash } from '@concordat/crypto';
import { systemClock } from '../clocks/system-clock';
import { DataFolder, measureFolder, pruneDecisions, prunePages, StorageCorruption } from '@concordat/storage';
import { type createLogger, readDiskSpace } from '@concordat/telemetry';
import { FREE_MEBIBYTES_MIN } from '../disk/disk-space';
import { firstWithin } from '../disk/retention';
import {
  fileOptions,
  MEBIBYTE,
  type RetentionLimits,
  retentionLimits,
  type RetentionSettings,
} from '../disk/retention-limits';
import { type SwarmIdentity } from '../identity/read-swarm';
import { VotingState } from '../identity/voting-state';
import { firstGatewayNumber, firstMessageNumber, gatewayNumberAfterLoss } from './gateway-numbers';

/** A member's open data directory, and the voting state that binds its keys to that directory. */
export interface OpenedFolder {
  readonly folder: DataFolder;
  readonly voting: VotingState;
  readonly retention: RetentionLimits;
}

/** Deletes excess decisions and unused pages before the directory is opened, because opening it needs free space. */
async function prune(dataDir: string, { sequences, bytes }: RetentionLimits, freeBytes = Infinity): Promise<void> {
  try {
    if (sequences < Infinity) await pruneDecisions(dataDir, { keep: sequences });
    const usage = bytes < Infinity ? await measureFolder(dataDir) : undefined;
    // The index shrinks only after it is opened. Counting it here would delete decisions that fit the limit.
    if (usage !== undefined && usage.totalBytes > bytes)
      await pruneDecisions(dataDir, { keep: 1, keepFrom: firstWithin(usage, bytes, () => 0) });
    if (freeBytes < FREE_MEBIBYTES_MIN * MEBIBYTE) await prunePages(dataDir, nativeHash);
  } catch (error) {
    // The directory is new or damaged. Opening it tells which, and reports the damage with its remedy.
    if (!(error instanceof StorageCorruption)) throw error;
  }
}

/**
 * Opens the data directory from which a member votes. Rejects with a human-readable error if the member's keys must not
 * vote from that directory.
 */
export async function openFolder(
  identity: SwarmIdentity,
  settings: RetentionSettings,
  logger: Pick<ReturnType<typeof createLogger>, 'error'>,
): Promise<OpenedFolder> {
  const { swarmId, nodeId, keys } = identity;
  const dataDir = settings.DATA_DIR;
  const key = { publicKey: keys.key.publicKey, file: keys.keyFile };
  const voting = VotingState.check({ swarmId, nodeId, key, dataDir });
  const space = readDiskSpace(dataDir);
  const retention = retentionLimits(settings, space);
  await prune(dataDir, retention, space?.freeBytes);
  const files = fileOptions(retention, space);
  const folder = await DataFolder.open(dataDir, {
    ...files,
    hash: nativeHash,
    // If this signing key has been used before, its vote log must exist. Do not create an empty log in its place,
    // because the next start would mistake the empty log for the real one.
    voteLog: { ...files.voteLog, mustExist: voting.hasRun },
    firstGatewayNumber: firstGatewayNumber(identity, systemClock.now()),
    gatewayNumberAfterLoss: gatewayNumberAfterLoss(systemClock.now()),
    firstMessageNumber: firstMessageNumber(systemClock.now()),
    onDamagedDecision: (sequence, { message }) =>
      logger.error(
        { sequence, reason: message },
        'a stored decision is corrupt: other members have it, and the next start repairs the store',
      ),
  });
  for (const repair of folder.repairs) logger.error({ repair }, 'the data directory was damaged and has been repaired');
  try {
    voting.bind();
    keys.useWith(voting);
  } catch (error) {
    await folder.close();
    throw error;
  }
  return { folder, voting, retention };
}
