import { type TicketNote } from '@concordat/audit-log';
import { AttestedPages, type AttestedPagesOptions } from '@concordat/client/internal';
import { errorMessage, supports } from '@concordat/protocol';
import { BOUNDS } from '@concordat/shared-state';
import { changeNoteOf } from './change-note';
import { type NoteDetails } from './note-details';
import { ticketNoteOf } from './ticket-note';
import { type TicketRecovery } from './ticket-recovery';

/** The dependencies of a TicketFeed. */
export interface TicketFeedOptions extends AttestedPagesOptions {
  readonly of: keyof typeof SOURCES;
  readonly details: Pick<NoteDetails, 'complete'>;
  /** Finds the last revision that the log covers. Called once, and only if the swarm's protocol has this part. */
  readonly findPlace: () => Promise<number>;
  /** Returns the notes that correct the log's open tickets at a revision. Called at the start, and after each gap. */
  readonly repair?: (revision: number) => Promise<readonly TicketNote[]>;
  /** Fetches the other tickets that the log lacks. It begins after each repair, and takes turns with the history. */
  readonly recovery?: Pick<TicketRecovery, 'request' | 'restart' | 'step' | 'isBusy' | 'isClosingGaps'>;
  /** Returns whether the log currently accepts entries. */
  readonly mayRecord: () => boolean;
  readonly record: (note: TicketNote) => void;
  /** Resolves when the recorded entries are on disk and the given revision has been saved. */
  readonly settle: (revision: number) => Promise<void>;
  /** Called when a response is invalid or does not arrive. */
  readonly onFailed: (reason: string) => void;
}

const SOURCES = {
  tickets: { feature: 'sharedState', noteOf: ticketNoteOf, gap: 'gap' },
  changes: { feature: 'pendingChanges', noteOf: changeNoteOf, gap: 'change-gap' },
} as const;
/** A member may have cut a page whose changes have this size as JSON. */
const FULL_PAGE_BYTES = BOUNDS.answerBytes / 2;

/**
 * Logs one part of the shared state's history, exactly once and in order: tickets and their rules, or the changes by
 * operators and parties. Each change has a unique revision, so after a restart the feed resumes at the revision of
 * the last entry.
 */
export class TicketFeed {
  private after: number | undefined;
  /** The last revision whose entries are on disk. */
  private settled = -1;
  private isRepairDue = true;
  private hasCaughtUp = false;
  private readonly pages: AttestedPages;
  /** The same part from protocol 5 on, in which the changes include the audited requests. */
  private readonly auditedPages: AttestedPages;

  constructor(private readonly options: TicketFeedOptions) {
    this.pages = new AttestedPages(options);
    this.auditedPages = options.of === 'changes' ? new AttestedPages({ ...options, of: 'access' }) : this.pages;
  }

  /** True if the feed has a backlog, or cannot fetch or log changes. */
  get isBehind(): boolean {
    const { of, follower, mayRecord } = this.options;
    return supports(follower.epochs.newest.table, SOURCES[of].feature) && !(this.hasCaughtUp && mayRecord());
  }

  /** Returns true if the log has all changes up to a revision on disk, or a gap in their place. */
  hasLogged(revision: number): boolean {
    const { recovery, mayRecord } = this.options;
    return this.settled >= revision && !this.isRepairDue && recovery?.isClosingGaps !== true && mayRecord();
  }

  /** Compares the log with the members' tickets again. Call it when entries were found damaged. */
  requestRepair(): void {
    this.isRepairDue = true;
  }

  /**
   * Fetches and logs new changes. Resolves with true if more may be available. Rejects only if the `findPlace` or
   * `settle` callback rejects.
   */
  async pull(): Promise<boolean> {
    const hasMoved = await this.logNextPage();
    if (this.after !== undefined) this.settled = this.after;
    if (this.isRepairDue && this.hasCaughtUp) await this.repair(this.settled);
    return (await this.recover(this.settled)) || hasMoved;
  }

  /** Takes one step of the recovery, and resolves with true if it has more. */
  private async recover(revision: number): Promise<boolean> {
    const { recovery, mayRecord, record, settle, onFailed } = this.options;
    if (recovery === undefined || this.isRepairDue || !mayRecord()) return false;
    const notes = await recovery.step(revision).catch((error: unknown) => onFailed(errorMessage(error)));
    if (notes === undefined) return false;
    if (!mayRecord()) recovery.restart();
    else if (notes.length > 0) {
      for (const note of notes) record(note);
      await settle(revision);
    }
    return recovery.isBusy;
  }

  private async repair(revision: number): Promise<void> {
    const { repair, mayRecord, record, settle, onFailed } = this.options;
    const notes = await (repair?.(revision) ?? Promise.resolve([])).catch((error: unknown) =>
      onFailed(errorMessage(error)),
    );
    if (notes === undefined || !mayRecord()) return;
    for (const note of notes) record(note);
    if (notes.length > 0) await settle(revision);
    this.options.recovery?.request();
    this.isRepairDue = false;
  }

  private async logNextPage(): Promise<boolean> {
    const { follower, findPlace, mayRecord, record, settle, onFailed } = this.options;
    const source = SOURCES[this.options.of];
    if (!supports(follower.epochs.newest.table, source.feature) || !mayRecord()) return false;
    const after = (this.after ??= await findPlace());
    const page = await this.fetchNotes(after).catch((error: unknown) => {
      this.hasCaughtUp = false;
      onFailed(errorMessage(error));
    });
    // Check `mayRecord` again. While the request was in progress, the logger may have found that its log is an outdated
    // copy, which must not be extended.
    if (page === undefined || page.revision <= after || !mayRecord()) return false;
    if (page.after > after) record({ about: source.gap, from: after + 1, through: page.after });
    this.isRepairDue ||= page.after > after;
    for (const note of page.notes) record(note);
    this.after = page.revision;
    await settle(page.revision);
    return true;
  }

  private get currentPages(): AttestedPages {
    return supports(this.options.follower.epochs.newest.table, 'accessHistory') ? this.auditedPages : this.pages;
  }

  private async fetchNotes(after: number): Promise<{ after: number; revision: number; notes: TicketNote[] }> {
    const { of, details } = this.options;
    const pages = this.currentPages;
    const { changes, ...range } = await pages.nextPage(after);
    // The response has revealed an upgrade, so the page may have skipped audited requests.
    if (pages !== this.currentPages) return this.fetchNotes(after);
    const isFull = Buffer.byteLength(JSON.stringify(changes)) >= FULL_PAGE_BYTES;
    if (isFull) this.hasCaughtUp = false;
    const notes = await details.complete(changes.map((change) => ({ change, note: SOURCES[of].noteOf(change) })));
    this.hasCaughtUp = !isFull;
    return { ...range, notes };
  }
}
