import { isRunning, type TicketNote } from '@concordat/audit-log';
import { isFinal, type Ticket } from '@concordat/shared-state';
import { type LoggedLosses, loggedLosses, loggedNotes } from '../log/logged-losses';
import { type RetentionBounds } from '../log/retention-bounds';
import { GapBounds, type GapBoundsOptions, type MembersRetention } from './gap-bounds';
import { type NoteDetails } from './note-details';
import { policyDraft, ticketDraft } from './ticket-note';

/** The dependencies of a TicketRecovery. */
export interface TicketRecoveryOptions extends GapBoundsOptions {
  readonly details: Pick<NoteDetails, 'complete'>;
  readonly retention: Pick<RetentionBounds, 'auditAgeMaxMs' | 'archiveBytesMax'>;
}

/** One pass over all tickets of the members, newest first. */
interface Pass extends LoggedLosses {
  /** The last revision that the log covered when the pass began. The feed logs all later changes. */
  readonly revision: number;
  /** Undefined if the log has no open gap. */
  readonly retention: MembersRetention | undefined;
  /** The next page's `before`, or null after the last page. */
  before: number | undefined | null;
  /** The members' revision at the first page. */
  listedAt: number | undefined;
  wholeRuns: number;
}

const CALL = { timeoutMs: 10_000 };
/** The feed waits while the receipts of one page are fetched. */
const PAGE_TICKETS = 100;
/** The states of the tickets that a forecast's `remembered_keys` counts. */
const RUN_STATES: ReadonlySet<string> = new Set(['done', 'failed']);

/**
 * Fetches the tickets that the members store and the log lacks, and then closes the log's gaps (Spec §12.6). It stores
 * no progress: a gap stays open until its `recovery` note is logged, and a new pass skips what the log already has.
 */
export class TicketRecovery {
  private readonly bounds: GapBounds;
  private isRequested = false;
  private pass: Pass | undefined;

  constructor(private readonly options: TicketRecoveryOptions) {
    this.bounds = new GapBounds(options);
  }

  /** True while the log may have a gap whose tickets are still to be fetched. */
  get isClosingGaps(): boolean {
    return this.isRequested || this.pass?.retention !== undefined;
  }

  /** True while `step` has work. */
  get isBusy(): boolean {
    return this.isRequested || this.pass !== undefined;
  }

  /** Requests a pass. A current one that closes gaps finishes first, or frequent gaps would keep all of them open. */
  request(): void {
    this.isRequested = true;
    if (this.pass?.retention === undefined) this.pass = undefined;
  }

  /** Begins again, because the notes of the last step were not logged. */
  restart(): void {
    this.pass = undefined;
    this.request();
  }

  /**
   * Returns the next notes to log. `logged` is the last revision that the log covers, and no change of a ticket may be
   * logged during the call. Rejects if the members do not respond, and can then be repeated.
   */
  async step(logged: number): Promise<TicketNote[]> {
    if (!this.isBusy) {
      await this.bounds.mark(logged);
      return [];
    }
    const pass = (this.pass ??= await this.begin(logged));
    if (pass.before !== null) return this.nextPage(pass, pass.before);
    // The feed must first log the policies that were set since the pass began.
    const notes = pass.retention && logged < (pass.listedAt ?? 0) ? undefined : await this.closingNotes(pass);
    if (notes !== undefined) this.pass = undefined;
    return notes ?? [];
  }

  private async begin(revision: number): Promise<Pass> {
    const losses = await loggedLosses(this.options.files);
    const retention = losses.gaps.length === 0 ? undefined : await this.bounds.readRetention();
    this.isRequested = false;
    return { ...losses, revision, retention, before: undefined, listedAt: undefined, wholeRuns: 0 };
  }

  private async nextPage(pass: Pass, before: number | undefined): Promise<TicketNote[]> {
    const { client, details } = this.options;
    const page = await client.tickets.list({ limit: PAGE_TICKETS, ...(before !== undefined && { before }) }, CALL);
    const missing = page.tickets.filter((ticket) => this.isMissing(ticket, pass)).toReversed();
    const notes = await details.complete(missing.map(ticketDraft));
    const countedAt = pass.retention?.revision ?? 0;
    pass.wholeRuns += page.tickets.filter(
      ({ state, revision }) => RUN_STATES.has(state) && revision <= countedAt,
    ).length;
    pass.listedAt ??= page.revision;
    pass.before = page.next;
    return notes;
  }

  private isMissing(ticket: Ticket, { revision, gaps, deletedBefore, isFinishedById }: Pass): boolean {
    const { retention, now } = this.options;
    const isFinished = isFinishedById.get(ticket.id);
    // `repairOpenTickets` has logged the running tickets.
    if (ticket.revision > revision || isFinished === true || isRunning(ticket.state)) return false;
    const isInGap = gaps.some(({ from, through }) => from <= ticket.revision && ticket.revision <= through);
    if (!isFinal(ticket.state)) return isInGap && isFinished === undefined;
    // Each start would otherwise bring back the tickets that the log's own limits have deleted.
    const keptFrom = Math.max(
      now() - retention.auditAgeMaxMs,
      retention.archiveBytesMax < Infinity ? deletedBefore : 0,
    );
    return isInGap || (ticket.ended_at ?? ticket.started_at ?? ticket.asked_at) >= keptFrom;
  }

  /** Returns the policy versions that the log lacks, and one `recovery` note for each gap. */
  private async closingNotes({ gaps, retention, wholeRuns, revision }: Pass): Promise<TicketNote[] | undefined> {
    const { files, details } = this.options;
    if (retention === undefined) return [];
    const recoveries: TicketNote[] = [];
    for (const gap of gaps) {
      const completeFrom = await this.bounds.completeFrom(gap, retention, wholeRuns);
      if (completeFrom === undefined) return undefined;
      recoveries.push({ about: 'recovery', from: gap.from, through: gap.through, complete_from: completeFrom });
    }
    const changes = await loggedNotes(files, ({ kind }) => kind === 'change');
    const logged = new Set(
      changes.flatMap(([note]) => (note.about === 'terms' ? `${note.name} ${String(note.terms?.['version'])}` : [])),
    );
    const policies = retention.policies.filter(({ name, version }) => !logged.has(`policy/${name} ${version}`));
    return [...(await details.complete(policies.map((policy) => policyDraft(policy, revision)))), ...recoveries];
  }
}
