import { type LogHead, logName, parseLogName, restoreEvent, restoreGapIn, RESTORES_MAX } from '@concordat/audit-log';
import { isId } from '@concordat/protocol';
import { type GuardIdentity } from '@concordat/service';
import { type AuditLogFiles, endImport, isImported } from '@concordat/storage';
import { newestFinding } from './newest-finding';

/** The dependencies of Restores. */
export interface RestoresOptions {
  readonly identity: GuardIdentity;
  readonly files: AuditLogFiles;
  readonly now: () => number;
}

/** The bookmark with the number of restores, for the case that the entry of the last one is damaged. */
const COUNT = 'restores';

/** Tracks how often the log was restored with a gap, and records a new gap after an import (Spec §12.7). */
export class Restores {
  private restores = 0;
  private imported = false;

  constructor(private readonly options: RestoresOptions) {}

  get count(): number {
    return this.restores;
  }

  /** The name under which the members record this log. */
  get logName(): string {
    return logName({ logger: this.options.identity.nodeId, restores: this.restores });
  }

  /** True between an import and the first comparison with the members' heads that the log passes. */
  get mayRecordGap(): boolean {
    return this.imported;
  }

  /** Reads the number of restores from the newest gap, or from the last pruning receipt if all gaps were pruned. */
  async load(): Promise<void> {
    const { files } = this.options;
    const gap = await newestFinding(files, 0, restoreGapIn);
    const pruned = files.archive.receipts.at(-1)?.value.log ?? '';
    const logged = gap === undefined ? parseLogName(pruned).restores : parseLogName(gap.log).restores + 1;
    this.restores = Math.max(logged, files.damagedRanges.length > 0 ? Number((await files.bookmark(COUNT)) ?? 0) : 0);
    if (this.restores > 0) await files.setBookmark(String(this.restores), COUNT);
    this.imported = await isImported(files);
  }

  /** Durably records the witnessed heads that the log cannot reach. Returns the reason if that is not possible. */
  async recordGap(lost: readonly LogHead[]): Promise<string | undefined> {
    const { identity, files, now } = this.options;
    const restores = this.restores + lost.length;
    const name = logName({ logger: identity.nodeId, restores });
    if (restores > RESTORES_MAX || !isId(name))
      return `the imported log cannot continue as ${name}: the limits are ${RESTORES_MAX} restores and 63 characters. Appoint a logger with another name`;
    for (const head of lost) files.append(restoreEvent(head), now(), true);
    await files.flush();
    await files.setBookmark(String(restores), COUNT);
    this.restores = restores;
    this.imported = false;
    return undefined;
  }

  /** Ends the permission to record a gap. Call it when the log matches the members' heads. */
  async confirm(): Promise<void> {
    if (this.imported) await endImport(this.options.files);
    this.imported = false;
  }
}
