import { type TicketNote } from '@concordat/audit-log';
import { AttestedPages, type AttestedPagesOptions } from '@concordat/client/internal';
import { errorMessage, isServed } from '@concordat/protocol';
import { BOUNDS } from '@concordat/shared-state';
import { changeNoteOf } from './change-note';
import { type NoteDetails } from './note-details';
import { ticketNoteOf } from './ticket-note';
import { type TicketRecovery } from './ticket-recovery';

/** The dependencies of a TicketFeed. */
export interface TicketFeedOptions extends Omit<AttestedPagesOptions, 'of'> {
  readonly of: keyof typeof SOURCES;
  readonly details: Pick<NoteDetails, 'complete'>;
  /** Finds the last revision that the log covers. Called once. */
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

/** The part `access` has the changes and the audited requests. */
const SOURCES = {
  tickets: { part: 'tickets', noteOf: ticketNoteOf, gap: 'gap' },
  changes: { part: 'access', noteOf: changeNoteOf, gap: 'change-gap' },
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

  constructor(private readonly options: TicketFeedOptions) {
    this.pages = new AttestedPages({ ...options, of: SOURCES[options.of].part });
  }

  /** True if the feed has a backlog, or cannot fetch or log changes. */
  get isBehind(): boolean {
    return !(this.hasCaughtUp && this.options.mayRecord());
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
    // Until the swarm has migrated, the details of a note cannot be read.
    if (!isServed(follower.epochs.newest.table) || !mayRecord()) return false;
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

  private async fetchNotes(after: number): Promise<{ after: number; revision: number; notes: TicketNote[] }> {
    const { of, details } = this.options;
    const { changes, ...range } = await this.pages.nextPage(after);
    const isFull = Buffer.byteLength(JSON.stringify(changes)) >= FULL_PAGE_BYTES;
    if (isFull) this.hasCaughtUp = false;
    const notes = await details.complete(changes.map((change) => ({ change, note: SOURCES[of].noteOf(change) })));
    this.hasCaughtUp = !isFull;
    return { ...range, notes };
  }
}
