import { nativeHash } from '@concordat/crypto';
import { systemClock } from '../clocks/system-clock';
import { DataFolder, pruneDecisions, StorageCorruption } from '@concordat/storage';
import { type createLogger } from '@concordat/telemetry';
import { type SwarmIdentity } from '../identity/read-swarm';
import { VotingState } from '../identity/voting-state';
import { firstGatewayNumber, firstMessageNumber, gatewayNumberAfterLoss } from './gateway-numbers';

/** A member's open data directory, and the voting state that binds its keys to that directory. */
export interface OpenedFolder {
  readonly folder: DataFolder;
  readonly voting: VotingState;
}

/** Applies RETAIN_SEQUENCES before the directory is opened, because opening it needs free space. */
async function prune(dataDir: string, keep: number): Promise<void> {
  try {
    await pruneDecisions(dataDir, { keep });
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
  dataDir: string,
  logger: Pick<ReturnType<typeof createLogger>, 'error'>,
  retainedSequences = 0,
): Promise<OpenedFolder> {
  const { swarmId, nodeId, keys } = identity;
  const key = { publicKey: keys.key.publicKey, file: keys.keyFile };
  const voting = VotingState.check({ swarmId, nodeId, key, dataDir });
  if (retainedSequences > 0) await prune(dataDir, retainedSequences);
  const folder = await DataFolder.open(dataDir, {
    hash: nativeHash,
    // If this signing key has been used before, its vote log must exist. Do not create an empty log in its place,
    // because the next start would mistake the empty log for the real one.
    voteLog: { mustExist: voting.hasRun },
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
    keys.useWith((keyLocation) => voting.adopt(keyLocation));
  } catch (error) {
    await folder.close();
    throw error;
  }
  return { folder, voting };
}
