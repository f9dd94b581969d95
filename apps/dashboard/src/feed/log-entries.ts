import { type LogEntry, type LoggedTicket, termsOf, ticketNoteIn } from '@concordat/audit-log';
import type { LogSearchAnswer } from '../model/answers';
import type { LogSearch } from '../model/log-search';
import { shownAction } from '../model/shown-action';
import { ask } from './requests';

/** Longer than the server waits for the logger. */
export const LOG_TIMEOUT_MS = 12_000;
/** The number of threats and proofs whose entries are shown with one entry. A threat names at most 16 proofs. */
const CAUSES_MAX = 17;

type Search = (search: LogSearch) => Promise<LogSearchAnswer>;

/** Returns a function that searches the log of one logger, or of any. */
export const searchAt =
  (logger: string | undefined): Search =>
  (search) =>
    ask('search_page_log', { logger, ...search }, LOG_TIMEOUT_MS);

/** The entries that belong together, oldest first. */
export interface Related extends Pick<LogSearchAnswer, 'names'> {
  readonly entries: readonly LogEntry[];
  /** The searches that have older entries than these. */
  readonly unfinished: readonly LogSearch[];
  /** The ids of the proofs of misbehaviour that the entries name. */
  readonly proofs: readonly string[];
}

const causesOf = (entry: LogEntry): readonly string[] => termsOf(entry).causes;
/** A threat's id has at most 63 characters. */
const isProofId = (cause: string): boolean => /^[0-9a-f]{64}$/.test(cause);

/**
 * Finds the other entries of an entry's ticket or incident. An incident consists of threats, the proofs that their
 * reports name, and the responses to both.
 */
export async function relatedTo(entry: LogEntry, search: Search): Promise<Related> {
  const { ticket } = termsOf(entry);
  const causes = new Set(causesOf(entry));
  const searches: LogSearch[] = [...causes].map((cause) => ({ kind: 'events', cause }));
  if (ticket !== 0) searches.push({ kind: 'ticket', ticket });
  const found = new Map([[entry.index, entry]]);
  const unfinished: LogSearch[] = [];
  const names = {};
  // The loop also visits the searches that it appends.
  for (const each of searches) {
    const page = await search(each);
    Object.assign(names, page.names);
    if (page.next !== null) unfinished.push(each);
    for (const other of page.entries) found.set(other.index, other);
    for (const cause of page.entries.flatMap(causesOf)) {
      if (causes.has(cause) || causes.size >= CAUSES_MAX) continue;
      causes.add(cause);
      searches.push({ kind: 'events', cause });
    }
  }
  const entries = [...found.values()].sort((a, b) => a.index - b.index);
  return { entries, unfinished, names, proofs: [...causes].filter(isProofId) };
}

/** Fetches the large arguments that precede a finished ticket's entry. Rejects unless they match the ticket's digest. */
export async function loggedArguments(index: number, { note, ticket }: LoggedTicket, search: Search): Promise<string> {
  const { id, parts = 0 } = note;
  const texts: string[] = [];
  for (let before: number | null = index; before !== null && texts.length < parts;) {
    const page: LogSearchAnswer = await search({ kind: 'arguments', ticket: id, before, limit: parts - texts.length });
    for (const part of page.entries.map(({ event }) => ticketNoteIn(event)))
      if (part?.about === 'arguments') texts.unshift(part.text);
    before = page.next;
  }
  if (ticket === undefined || parts === 0 || texts.length < parts) throw new Error('the log does not have them');
  const text = texts.join('');
  const { problemWith } = await import('../voter');
  if (problemWith(shownAction({ ...ticket, arguments: text }), ticket.digest) !== undefined)
    throw new Error("the server's text does not match the ticket's digest");
  return text;
}
