import { type EntryClass, type EntrySummary, type TicketNote } from '@concordat/audit-log';
import { DAY_MS } from '@concordat/protocol';
import { type GuardIdentity, type ServiceLogger } from '@concordat/service';
import { type AuditLogFiles } from '@concordat/storage';
import { type LoggerMetrics } from '../metrics';
import { type RetentionBounds, retentionBounds, type RetentionSettings } from './retention-bounds';
import { RetentionClock } from './retention-clock';
import { upgradeTime } from './upgrade-time';

/** The dependencies of a Pruner. */
export interface PrunerOptions {
  readonly identity: GuardIdentity;
  readonly settings: RetentionSettings;
  readonly files: AuditLogFiles;
  readonly metrics: LoggerMetrics;
  readonly logger: ServiceLogger;
  /** Resolves when the note is on disk. */
  readonly record: (note: TicketNote) => Promise<void>;
}

/** The state of the log at the time of a pruning. Times are in milliseconds since 1970. */
interface LogState {
  readonly log: string;
  readonly witnessed: number;
  readonly now: number;
  readonly logTime: number;
}

/** Applies the retention settings to the log, and reports the entries that are dropped before their retention time. */
export class Pruner {
  readonly bounds: RetentionBounds;
  /** The number of entries that were dropped early since the process started, by class. */
  readonly droppedEarly: Record<string, number> = {};
  private readonly unreported = new Set<EntryClass>();
  private readonly clock: RetentionClock;
  /** The time before which the log says that finished tickets are deleted. */
  private deletedBefore = 0;

  constructor(private readonly options: PrunerOptions) {
    this.bounds = retentionBounds(options.settings);
    this.clock = new RetentionClock(options.files);
  }

  /** Logs a deletion of finished tickets, so that a list can report it. Whole days limit the number of such entries. */
  private readonly beforeDeletion = async (entries: readonly EntrySummary[]): Promise<void> => {
    const tickets = entries.filter(({ topic }) => topic === 'voted' || topic === 'unvoted');
    const newest = tickets.reduce((latest, { time, endedAt, at }) => Math.max(latest, time, endedAt || at), -1);
    if (newest < this.deletedBefore) return;
    this.deletedBefore = (Math.floor(newest / DAY_MS) + 1) * DAY_MS;
    await this.options.record({ about: 'deleted', before: this.deletedBefore });
  };

  /** Counts an entry that is lost because of a size limit. */
  readonly onDroppedEarly = (entryClass: EntryClass): void => {
    this.droppedEarly[entryClass] = (this.droppedEarly[entryClass] ?? 0) + 1;
    this.options.metrics.droppedEarly.inc(entryClass);
    this.unreported.add(entryClass);
  };

  /** Resolves with true if files were pruned. Rejects with a StorageFailure. */
  async prune({ log, witnessed, now, logTime }: LogState): Promise<boolean> {
    const { identity, files, logger } = this.options;
    const { ageMaxMs, criticalAgeMaxMs, auditAgeMaxMs, ...sizes } = this.bounds;
    // Earlier releases logged no deletion, so lists must know when this record begins.
    await upgradeTime(files, now);
    // Use the earlier of the local clock and the members' log time, so that one wrong clock cannot cause entries to be
    // pruned early.
    const agreed = Math.min(now, logTime);
    const limits = {
      before: agreed - ageMaxMs,
      criticalBefore: agreed - criticalAgeMaxMs,
      auditBefore: Math.min(await this.clock.follow(now), logTime) - auditAgeMaxMs,
    };
    const receipt = await files.prune(
      { ...limits, ...sizes, witnessed, onDroppedEarly: this.onDroppedEarly, beforeDeletion: this.beforeDeletion },
      { swarmId: identity.swarmId, log, signer: identity.signer, now },
    );
    if (receipt !== undefined) logger.info({ size: receipt.value.size }, 'pruned old entries');
    if (this.unreported.size > 0)
      logger.warn(
        { classes: [...this.unreported] },
        'dropped entries before their retention time: raise LOG_MEBIBYTES_MAX for routine entries, and ARCHIVE_MEBIBYTES_MAX for others',
      );
    this.unreported.clear();
    return receipt !== undefined;
  }
}
