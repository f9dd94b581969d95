import { type Problem } from '@concordat/service';
import { type DataFolder, type FolderUsage, measureFolder, trimDiagnosticLogs } from '@concordat/storage';
import { type DiskSpace } from '@concordat/telemetry';
import { DiskReserve } from './disk-space';
import { EarlyCheckpoint } from './early-checkpoint';
import { DailyRate, type Forecast, forecast } from './forecast';
import { Retention, type RetentionPorts } from './retention';
import { fileBytesFor, type RetentionLimits } from './retention-limits';

const SPACE_INTERVAL_MS = 100;
/**
 * A measurement reads the size of every file, so a large directory is measured less often. New decisions trigger an
 * earlier measurement when they amount to half a file.
 */
const MEASURE_INTERVAL_MS = { least: 5_000, perFile: 20 };
/** A compaction may exceed the size limit briefly. A longer excess is reported. */
const EXCESS_REPORTED_MS = 60_000;
const NO_USAGE: FolderUsage = { totalBytes: 0, decisionFiles: [], decisionBytes: 0, indexBytes: 0, pageBytes: 0 };

/** The disk use of a member. */
export interface DiskReport extends Forecast {
  readonly usedBytes: number;
  /** Infinity if the file system does not report it. */
  readonly freeBytes: number;
  readonly reserveBytes: number;
  readonly isFull: boolean;
  readonly limits: RetentionLimits;
}

export interface MemberDiskOptions extends RetentionPorts {
  readonly folder: Pick<DataFolder, 'folder' | 'decisions' | 'pages'>;
  /** Returns the current size of the shared state and its history. */
  readonly stateBytes: () => number;
  readonly limits: RetentionLimits;
  readonly reserveMebibytes: number | 'auto';
  readonly readSpace: () => DiskSpace | undefined;
  readonly monotonicMs: () => number;
  /** Called if measuring or pruning fails. The next check tries again. */
  readonly onError: (error: unknown) => void;
}

/** Measures a member's data directory and its disk in the background, and applies the retention limits. */
export class MemberDisk {
  private readonly retention: Retention;
  private readonly reserve: DiskReserve;
  private readonly earlyCheckpoint: EarlyCheckpoint;
  private readonly rate = new DailyRate();
  private usage = NO_USAGE;
  private spaceReadAtMs = -Infinity;
  private measuredAtMs = -Infinity;
  private measuredAtBytes = 0;
  private withinLimitAtMs: number;
  private measuring: Promise<void> | undefined;
  private isPruningIndex = false;
  private isStopped = false;

  constructor(private readonly options: MemberDiskOptions) {
    this.retention = new Retention(options.folder.decisions, options.limits, options);
    this.earlyCheckpoint = new EarlyCheckpoint(options.folder.pages.liveBytes, options);
    this.reserve = new DiskReserve(options.reserveMebibytes);
    this.reserve.update(options.readSpace(), 0);
    this.withinLimitAtMs = options.monotonicMs();
  }

  /** True while the member must reject new writes. */
  get isFull(): boolean {
    return this.reserve.isReached;
  }

  onStable(sequence: number): void {
    this.retention.onStable(sequence);
    void this.check();
  }

  /** Does the work that is due. Call this several times per second. Never rejects. */
  async check(): Promise<void> {
    const { folder, readSpace, stateBytes, monotonicMs, onError } = this.options;
    const nowMs = monotonicMs();
    if (!this.isStopped) this.earlyCheckpoint.check(folder.decisions.lastSequence, stateBytes(), nowMs);
    if (nowMs - this.spaceReadAtMs >= SPACE_INTERVAL_MS) {
      this.spaceReadAtMs = nowMs;
      this.reserve.update(readSpace(), this.usage.pageBytes);
    }
    if (this.measuring === undefined && this.isMeasurementDue(nowMs))
      this.measuring = this.measureAndPrune(nowMs)
        .catch(onError)
        .finally(() => (this.measuring = undefined));
    await this.measuring;
  }

  /** Resolves once the data directory may be closed. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await this.measuring;
  }

  report(): DiskReport {
    const { usage, reserve, isFull } = this;
    const { limits, folder } = this.options;
    const expected = forecast({
      usage,
      limits,
      storedSequences: folder.decisions.lastSequence + 1 - folder.decisions.firstSequence,
      decisionBytesPerDay: this.rate.perDay,
      roomBytes: isFull ? 0 : reserve.freeBytes - reserve.bytes,
    });
    return {
      ...expected,
      usedBytes: usage.totalBytes,
      freeBytes: reserve.freeBytes,
      reserveBytes: reserve.bytes,
      isFull,
      limits,
    };
  }

  problems(): readonly Problem[] {
    if (this.measuredAtMs - this.withinLimitAtMs < EXCESS_REPORTED_MS) return this.reserve.problems();
    const message =
      'DATA_DIR exceeds its size limit, and deleting decisions does not free enough: raise RETAIN_MEBIBYTES, or reduce the shared state and its limit history_bytes';
    return [...this.reserve.problems(), { code: 'disk_limit_exceeded', message }];
  }

  private isMeasurementDue(nowMs: number): boolean {
    if (this.isStopped) return false;
    const { folder, limits } = this.options;
    const newBytes = folder.decisions.appendedBytes - this.measuredAtBytes;
    const { least, perFile } = MEASURE_INTERVAL_MS;
    const intervalMs = Math.max(least, perFile * this.usage.decisionFiles.length);
    return nowMs - this.measuredAtMs >= intervalMs || newBytes >= fileBytesFor(limits.bytes) / 2;
  }

  private async measureAndPrune(nowMs: number): Promise<void> {
    const { folder, limits, onError } = this.options;
    const isIdle = folder.decisions.appendedBytes === this.measuredAtBytes;
    if (isIdle || this.isFull || this.usage.totalBytes > limits.bytes) folder.pages.reclaim();
    this.measuredAtMs = nowMs;
    this.measuredAtBytes = folder.decisions.appendedBytes;
    if (this.usage.totalBytes <= limits.bytes) this.withinLimitAtMs = nowMs;
    this.rate.sample(nowMs, this.measuredAtBytes);
    this.usage = await measureFolder(folder.folder);
    if (await this.retention.pruneFiles(this.usage)) {
      await trimDiagnosticLogs(folder.folder);
      this.usage = await measureFolder(folder.folder);
    }
    if (this.isPruningIndex || !this.retention.isIndexDue) return;
    // A large index takes minutes, during which files must still be deleted. Closing the store interrupts the run.
    this.isPruningIndex = true;
    void folder.decisions
      .pruneIndex()
      .catch(onError)
      .finally(() => (this.isPruningIndex = false));
  }
}
