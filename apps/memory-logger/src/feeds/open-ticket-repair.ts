import { type LoggedTicket, type TicketNote } from '@concordat/audit-log';
import { StateError, type SwarmClient } from '@concordat/client';
import { type Ticket } from '@concordat/shared-state';
import { type NoteDetails } from './note-details';
import { ticketDraft } from './ticket-note';

/** The dependencies of `repairOpenTickets`. */
export interface RepairSources {
  /** It verifies the members' signatures on everything that it returns. */
  readonly tickets: Pick<SwarmClient['tickets'], 'list' | 'get'>;
  readonly details: Pick<NoteDetails, 'complete'>;
  /** The tickets that are started or unsure according to the log. */
  readonly logged: readonly LoggedTicket[];
}

const CALL = { timeoutMs: 10_000 };
const AT_ONCE = 100;

async function runningAtMembers({ tickets }: RepairSources): Promise<Map<number, Ticket>> {
  const running = new Map<number, Ticket>();
  for (const state of ['started', 'unsure'] as const)
    for (let before: number | undefined | null; before !== null;) {
      const page = await tickets.list({ state, ...(before !== undefined && { before }) }, CALL);
      for (const ticket of page.tickets) running.set(ticket.id, ticket);
      before = page.next;
    }
  return running;
}

async function inGroups<T, R>(items: readonly T[], map: (group: readonly T[]) => Promise<R[]>): Promise<R[]> {
  const results: R[] = [];
  for (let at = 0; at < items.length; at += AT_ONCE) results.push(...(await map(items.slice(at, at + AT_ONCE))));
  return results;
}

function undefinedIfDeleted(error: unknown): undefined {
  if (error instanceof StateError && error.code === 'UNKNOWN_TICKET') return undefined;
  throw error;
}

const lossOf = ({ note: { id, kind }, ticket }: LoggedTicket): TicketNote => ({
  about: 'lost',
  id,
  kind,
  key: ticket?.key ?? null,
});

/**
 * Returns the notes after which the log has the same started and unsure tickets as the members had at `revision`, the
 * last one that the log covers. They differ after a gap, in a successor, and if a release before 0.6.0 wrote the log,
 * because it logged those tickets without their keys and did not retain them. Rejects if the members do not respond.
 */
export async function repairOpenTickets(sources: RepairSources, revision: number): Promise<TicketNote[]> {
  const { tickets, details, logged } = sources;
  const running = await runningAtMembers(sources);
  const ended = logged.filter(({ note }) => !running.has(note.id));
  const outcomes = await inGroups(ended, (group) =>
    Promise.all(group.map(({ note }) => tickets.get(note.id, CALL).catch(undefinedIfDeleted))),
  );
  const loggedRevisions = new Set(logged.map(({ ticket }) => ticket?.revision));
  // The feed will log the changes after `revision`.
  const missing = [...running.values(), ...outcomes.filter((ticket) => ticket !== undefined)].filter(
    (ticket) => ticket.revision <= revision && !loggedRevisions.has(ticket.revision),
  );
  return [
    ...(await inGroups(missing, (group) => details.complete(group.map(ticketDraft)))),
    ...ended.filter((_, at) => outcomes[at] === undefined).map(lossOf),
  ];
}
