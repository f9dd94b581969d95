import { setTimeout as sleep } from 'node:timers/promises';
import { askMembers } from '@concordat/client';
import { EpochFollower } from '@concordat/client/internal';
import { nativeHash, verifierPrimitives } from '@concordat/crypto';
import { type NatsBus } from '@concordat/nats';
import { errorMessage } from '@concordat/protocol';
import { type Cleanup, type GuardIdentity, type ServiceLogger } from '@concordat/service';
import { AuditLogFiles, LogDamage, openLogKey, rekeyLog, storeLogKey } from '@concordat/storage';
import { type LoggerSettings } from '../config';
import { fetchWitnessedHeads, type WitnessedHead } from './head-witness';

/** The dependencies for opening the log. */
export interface OpenLogOptions {
  readonly identity: GuardIdentity;
  readonly settings: Pick<LoggerSettings, 'DATA_DIR' | 'LOG_KEY_FILE' | 'LOG_MEBIBYTES_MAX'>;
  readonly logger: ServiceLogger;
  readonly cleanup: Pick<Cleanup, 'add'>;
}

/** A log that can be opened only with the members' head, because no stored key authenticates it. */
export class KeylessLog {
  constructor(readonly recover: (bus: NatsBus) => Promise<AuditLogFiles | LogDamage>) {}
}

/** The members may be starting together with the logger. */
const HEAD_WAIT = { totalMs: 30_000, pauseMs: 500 };

function asDamage(error: unknown): LogDamage {
  if (error instanceof LogDamage) return error;
  throw error;
}

/** Opens the log, and repairs its key files. Rejects with a FolderInUse or a StorageFailure. */
export async function openLog(options: OpenLogOptions): Promise<AuditLogFiles | LogDamage | KeylessLog> {
  const { settings, logger, cleanup } = options;
  const { DATA_DIR: folder, LOG_KEY_FILE: keyFile } = settings;
  const location = { folder, keyFile, hash: nativeHash };
  const open = async (key: Uint8Array): Promise<AuditLogFiles> => {
    // Pruning deletes whole files, so a file takes at most a quarter of the limit.
    const segmentBytesMax = Math.min(4, settings.LOG_MEBIBYTES_MAX / 4) * 2 ** 20;
    const files = await AuditLogFiles.open({ ...location, key, segmentBytesMax });
    cleanup.add(() => files.close());
    return files;
  };
  const { key, isLost, warnings } = await openLogKey(location);
  for (const reason of warnings) logger.warn({ reason }, "a file of the audit log's key is damaged or missing");
  if (!isLost) return open(key).catch(asDamage);
  const recover = async (bus: NatsBus): Promise<AuditLogFiles> => {
    const head = await witnessedHead(options, bus);
    await rekeyLog({ ...location, key, storeKey: () => storeLogKey(keyFile, key) }, head);
    logger.error(
      { keyFile, entries: head?.size ?? 0 },
      "the audit log's key was lost: the witnessed entries were recovered, and any later ones are in the directory damaged",
    );
    return open((await openLogKey(location)).key);
  };
  return new KeylessLog((bus) => recover(bus).catch(asDamage));
}

async function witnessedHead({ identity, settings }: OpenLogOptions, bus: NatsBus): Promise<WitnessedHead | undefined> {
  const { genesis, nodeId } = identity;
  const ask = askMembers(bus, genesis.swarm);
  const follower = new EpochFollower({
    genesis,
    primitives: verifierPrimitives(genesis.table.signatureScheme),
    ask: (after) => ask('cluster.epochs', { after }),
    monotonicMs: () => performance.now(),
    onEpoch: () => undefined,
    onFailed: () => undefined,
  });
  const deadline = performance.now() + HEAD_WAIT.totalMs;
  for (;;) {
    await follower.catchUp();
    const { table, f } = follower.epochs.newest;
    try {
      return (await fetchWitnessedHeads(ask, nodeId, { nodeIds: table.members.map((each) => each.nodeId), f })).at(-1);
    } catch (cause) {
      if (performance.now() >= deadline)
        throw new Error(
          `${settings.LOG_KEY_FILE} is not the audit log's key, and ${errorMessage(cause)}: restore that file, or start the members, whose head recovers the log`,
          { cause },
        );
    }
    await sleep(HEAD_WAIT.pauseMs);
  }
}
