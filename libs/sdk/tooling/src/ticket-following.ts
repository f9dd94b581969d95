import { setTimeout as pause } from 'node:timers/promises';
import { StateError, type SwarmTickets, type Ticket, type TicketFilter, UnreachableError } from '@concordat/client';
import { type FollowedVoter } from './followed-voter';

type Source = Pick<SwarmTickets, 'list' | 'watch'>;
type Page = Awaited<ReturnType<SwarmTickets['list']>>;

interface Following {
  readonly kind?: string | undefined;
  /** If this voter's key moves to another approver, the open tickets are yielded again. */
  readonly voter?: Pick<FollowedVoter, 'reload'> | undefined;
  /** Receives the ids after each complete scan of the open tickets. Other tickets that were yielded before have ended. */
  readonly onListed?: (open: ReadonlySet<number>) => void;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

const RETRY_MS = 1_000;

/** Yields all pages of a ticket list, newest tickets first. */
export async function* pagesOf(
  tickets: Pick<Source, 'list'>,
  filter: TicketFilter,
  options: Parameters<Source['list']>[1],
): AsyncGenerator<Page, void, void> {
  for (let before: number | null | undefined; before !== null;) {
    const page: Page = await tickets.list({ ...filter, ...(before !== undefined && { before }) }, options);
    yield page;
    before = page.next;
  }
}

/** Yields each changed ticket. Returns true as soon as a policy gives the voter's key to another approver. */
async function* changesAfter(
  after: number | undefined,
  tickets: Source,
  { kind, voter, timeoutMs, signal }: Following,
): AsyncGenerator<Ticket, boolean, void> {
  // A watch of one kind omits the policies.
  for await (const change of tickets.watch({ kind: voter === undefined ? kind : undefined, after, signal }))
    if ('ticket' in change) {
      if (kind === undefined || change.ticket.kind === kind) yield change.ticket;
    } else if (change.name.startsWith('policy/') && (await voter?.reload({ timeoutMs, signal })) === true) return true;
  return false;
}

/**
 * Yields every open ticket, and then each ticket after each change, until `signal` aborts. If members have compacted
 * the changes or are unreachable, starts again with the open tickets. A ticket may therefore be yielded twice, but a
 * ticket that stays open is never missed.
 */
export async function* follow(tickets: Source, following: Following): AsyncGenerator<Ticket, void, void> {
  const { kind, voter, timeoutMs, signal } = following;
  const isOver = (): boolean => signal.aborted;
  while (!isOver())
    try {
      let after: number | undefined;
      const open = new Set<number>();
      for await (const page of pagesOf(tickets, { state: 'open', ...(kind && { kind }) }, { timeoutMs, signal })) {
        if (after === undefined) await voter?.reload({ timeoutMs, signal });
        // Start the watch at the revision of the first page. Later pages list only older tickets, so a ticket that is
        // requested after the first page must come from the watch.
        after ??= page.revision;
        for (const { id } of page.tickets) open.add(id);
        yield* page.tickets;
      }
      following.onListed?.(open);
      if (!(yield* changesAfter(after, tickets, following))) return;
    } catch (thrown) {
      const isCompacted = thrown instanceof StateError && thrown.code === 'COMPACTED';
      if (!isOver() && !isCompacted && !(thrown instanceof UnreachableError)) throw thrown;
      if (!isCompacted) await pause(RETRY_MS, undefined, { signal }).catch(() => undefined);
    }
}

/**
 * Yields each ticket that needs an action from a client: a vote, or the settlement of an unsure outcome. A
 * ticket is yielded once each time it starts to need such an action.
 */
export async function* waitingFor(
  voter: FollowedVoter,
  all: AsyncIterable<Ticket>,
): AsyncGenerator<Ticket, void, void> {
  const yielded = new Set<number>();
  for await (const ticket of all) {
    const waits = voter.awaitsVote(ticket) || (ticket.state === 'unsure' && ticket.executor === voter.id);
    if (waits && !yielded.has(ticket.id)) yield ticket;
    if (waits) yielded.add(ticket.id);
    else yielded.delete(ticket.id);
  }
}
