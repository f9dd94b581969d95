import { type TicketNote } from '@concordat/audit-log';
import { AttestedPages, type AttestedPagesOptions } from '@concordat/client/internal';
import { errorMessage, hasSharedState, hasOperatorThreshold } from '@concordat/protocol';
import { type Change, type Ticket } from '@concordat/shared-state';
import { changeNoteOf } from './change-note';

/** The dependencies of a TicketFeed. */
export interface TicketFeedOptions extends AttestedPagesOptions {
  /** Finds the last revision that the log covers. Called once, and only if the swarm's protocol has this part. */
  readonly findPlace: () => Promise<number>;
  /** Returns whether the log currently accepts entries. */
  readonly mayRecord: () => boolean;
  readonly record: (note: TicketNote) => void;
  /** Resolves when the recorded entries are on disk and the given revision has been saved. */
  readonly settle: (revision: number) => Promise<void>;
  /** Called when a response is invalid or does not arrive. */
  readonly onFailed: (reason: string) => void;
}

function noteOf(change: Change): TicketNote {
  const { revision, key } = change;
  const value: unknown = JSON.parse('value' in change ? change.value : 'null');
  if (change.kind !== 'ticket')
    return { about: 'terms', revision, name: key.slice(1), terms: value as Record<string, unknown> | null };
  const ticket = value as Ticket;
  const { id, state, kind, digest, policy, requester, executor, cost, fence } = ticket;
  const voters = (approve: boolean): string[] =>
    ticket.votes.filter((vote) => vote.approve === approve).map(({ voter, key = voter }) => key);
  return {
    ...{ about: 'ticket', revision, id, state, kind, digest, policy, policy_version: ticket.policy_version },
    ...{ requester, approved_by: voters(true), rejected_by: voters(false), executor, ended_by: ticket.ended_by },
    ...{ cost_max: ticket.cost_max, cost, fence },
    ...(ticket.settled_early && { settled_early: true }),
  };
}

const SOURCES = {
  tickets: { exists: hasSharedState, noteOf, gap: 'gap' },
  changes: { exists: hasOperatorThreshold, noteOf: changeNoteOf, gap: 'change-gap' },
} as const;

/**
 * Logs one part of the shared state's history, exactly once and in order: tickets and their rules, or the changes that
 * operators have approved. Each change has a unique revision, so after a restart the feed resumes at the revision of
 * the last entry.
 */
export class TicketFeed {
  private after: number | undefined;
  private readonly pages: AttestedPages;

  constructor(private readonly options: TicketFeedOptions) {
    this.pages = new AttestedPages(options);
  }

  /**
   * Fetches and logs new changes. Resolves with true if more may be available. Rejects only if the `findPlace` or
   * `settle` callback rejects.
   */
  async pull(): Promise<boolean> {
    const { follower, findPlace, mayRecord, record, settle, onFailed } = this.options;
    const source = SOURCES[this.options.of];
    if (!source.exists(follower.epochs.newest.table) || !mayRecord()) return false;
    const after = (this.after ??= await findPlace());
    const page = await this.pages.nextPage(after).catch((error: unknown) => {
      onFailed(errorMessage(error));
    });
    // Check `mayRecord` again. While the request was in progress, the logger may have found that its log is an outdated
    // copy, which must not be extended.
    if (page === undefined || page.revision <= after || !mayRecord()) return false;
    if (page.after > after) record({ about: source.gap, from: after + 1, through: page.after });
    for (const change of page.changes) record(source.noteOf(change));
    this.after = page.revision;
    await settle(page.revision);
    return true;
  }
}
