import { ApiError } from '@concordat/api';
import { type WatchedChange } from '@concordat/client';
import { type AttestedPages } from '@concordat/client/internal';
import { PROTECTION_LEVELS } from '@concordat/guards';
import { dropOldest } from '@concordat/protocol';
import { type AppliedChange, type OperatorChange } from '@concordat/shared-state';
import { type ChangeOutcome } from './change-members';

/** The dependencies of ApprovedOverrides. */
export interface ApprovedOverridePorts {
  readonly pages: Pick<AttestedPages, 'nextPage'>;
  /** Resolves with the verified record of when a change was last applied, or with null. */
  readonly recordOf: (change: OperatorChange) => Promise<AppliedChange | null>;
  /** The revision of the last override that was executed before this process started. */
  readonly executed: number;
  /** Durably saves the revision of an override. */
  readonly saveExecuted: (revision: number) => void;
  readonly execute: (command: unknown, record: AppliedChange) => Promise<ChangeOutcome>;
  readonly pause: (ms: number) => Promise<unknown>;
}

const OUTCOMES_MAX = 64;
/** How often, and at which interval, a request waits for members that have not yet executed its revision. */
const ATTEMPTS = 10;
const PAUSE_MS = 200;
/** The maximum number of pages in one poll. A busy swarm always has another page. */
const PAGES_MAX = 4;

/**
 * Executes the overrides that enough operators have approved, in order and at most once (Spec §12.5). They come only
 * from the history that f + 1 members attest, so no caller can supply or repeat one.
 */
export class ApprovedOverrides {
  private after: number;
  private polling: Promise<void> | undefined;
  private readonly outcomes = new Map<number, ChangeOutcome>();

  constructor(private readonly ports: ApprovedOverridePorts) {
    this.after = ports.executed;
  }

  /** Executes the overrides that were applied since the last call. Rejects if too few members respond. */
  poll(): Promise<void> {
    this.polling ??= this.readPages().finally(() => (this.polling = undefined));
    return this.polling;
  }

  /** Returns the outcome of the override that was applied at a revision. Throws an ApiError unless it succeeded. */
  async outcomeAt(revision: number): Promise<ChangeOutcome> {
    for (let attempt = 0; attempt < ATTEMPTS && this.after < revision; attempt++) {
      if (attempt > 0) await this.ports.pause(PAUSE_MS);
      // The periodic poll logs failures.
      await this.poll().catch(() => undefined);
    }
    const outcome = this.outcomes.get(revision);
    if (outcome?.done === true) return outcome;
    const unknown = `this orchestrator has executed no override of revision ${revision} since it started; it has read the changes up to revision ${this.after}`;
    throw new ApiError(409, 'OVERRIDE_FAILED', outcome?.detail ?? unknown);
  }

  private async readPages(): Promise<void> {
    for (let pages = 0; pages < PAGES_MAX; pages++) {
      const { after, revision, changes } = await this.ports.pages.nextPage(this.after);
      if (revision <= this.after) return;
      if (after > this.after) await this.recoverLevel(after);
      for (const item of changes)
        if (item.kind === 'terms') await this.execute(JSON.parse(item.value) as WatchedChange);
      this.after = revision;
    }
  }

  /** Finds a level that was set in compacted revisions. The members keep the record of the last one. */
  private async recoverLevel(compacted: number): Promise<void> {
    for (const level of PROTECTION_LEVELS) {
      const change: OperatorChange = { kind: 'override', command: { kind: 'level', level } };
      const record = await this.ports.recordOf(change);
      if (record !== null && record.revision <= compacted) await this.execute({ ...record, change });
    }
  }

  private async execute({ change, ...record }: WatchedChange): Promise<void> {
    if (change?.kind !== 'override' || record.revision <= this.after) return;
    // A crash must neither repeat a command nor lose a level. Setting a level twice is harmless.
    const isLevel = change.command['kind'] === 'level';
    if (!isLevel) this.ports.saveExecuted(record.revision);
    this.outcomes.set(record.revision, await this.ports.execute(change.command, record));
    if (isLevel) this.ports.saveExecuted(record.revision);
    dropOldest(this.outcomes, OUTCOMES_MAX);
    this.after = record.revision;
  }
}
