import { type EntryClass } from '@concordat/audit-log';
import { DAY_MS } from '@concordat/protocol';
import { type GuardIdentity, type ServiceLogger } from '@concordat/service';
import { type AuditLogFiles } from '@concordat/storage';
import { type LoggerSettings } from '../config';
import { type LoggerMetrics } from '../metrics';

/** The dependencies of a Pruner. */
export interface PrunerOptions {
  readonly identity: GuardIdentity;
  readonly settings: Pick<LoggerSettings, 'RETENTION_DAYS' | 'CRITICAL_RETENTION_DAYS' | 'LOG_MEBIBYTES_MAX'>;
  readonly files: AuditLogFiles;
  readonly metrics: LoggerMetrics;
  readonly logger: ServiceLogger;
}

/** The state of the log at the time of a pruning. Times are in milliseconds since 1970. */
interface LogState {
  readonly log: string;
  readonly witnessed: number;
  readonly now: number;
  readonly logTime: number;
}

const MEBIBYTE = 1 << 20;

/** Applies the retention settings to the log, and reports the entries that are dropped before their retention time. */
export class Pruner {
  readonly bounds: { readonly ageMaxMs: number; readonly criticalAgeMaxMs: number; readonly bytesMax: number };
  /** The number of entries that were dropped early since the process started, by class. */
  readonly droppedEarly: Record<string, number> = {};
  private readonly unreported = new Set<EntryClass>();

  constructor(private readonly options: PrunerOptions) {
    const { RETENTION_DAYS, CRITICAL_RETENTION_DAYS, LOG_MEBIBYTES_MAX } = options.settings;
    this.bounds = {
      ageMaxMs: RETENTION_DAYS * DAY_MS,
      criticalAgeMaxMs: Math.max(RETENTION_DAYS, CRITICAL_RETENTION_DAYS) * DAY_MS,
      bytesMax: LOG_MEBIBYTES_MAX * MEBIBYTE,
    };
  }

  /** Counts an entry that is lost because of a size limit. */
  readonly onDroppedEarly = (entryClass: EntryClass): void => {
    this.droppedEarly[entryClass] = (this.droppedEarly[entryClass] ?? 0) + 1;
    this.options.metrics.droppedEarly.inc(entryClass);
    this.unreported.add(entryClass);
  };

  /** Resolves with true if files were pruned. Rejects with a LogDamage or a StorageFailure. */
  async prune({ log, witnessed, now, logTime }: LogState): Promise<boolean> {
    const { identity, files, logger } = this.options;
    const { ageMaxMs, criticalAgeMaxMs, bytesMax } = this.bounds;
    // Use the earlier of the local clock and the members' log time, so that one wrong clock cannot cause entries to be
    // pruned early.
    const agreed = Math.min(now, logTime);
    const limits = { before: agreed - ageMaxMs, criticalBefore: agreed - criticalAgeMaxMs, bytesMax };
    const receipt = await files.prune(
      { ...limits, witnessed, onDroppedEarly: this.onDroppedEarly },
      { swarmId: identity.swarmId, log, signer: identity.signer, now },
    );
    if (receipt !== undefined) logger.info({ size: receipt.value.size }, 'pruned old entries');
    if (this.unreported.size > 0)
      logger.warn(
        { classes: [...this.unreported] },
        'dropped entries before their retention time: raise LOG_MEBIBYTES_MAX, or lower RETENTION_DAYS',
      );
    this.unreported.clear();
    return receipt !== undefined;
  }
}
