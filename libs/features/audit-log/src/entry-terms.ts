import type { LogEntry, LogEvent } from './entry';
import { contentOf, fieldsOf, type Fields } from './entry-class';
import { isRunning, type LoggedTicket, loggedTicketIn } from './finished-ticket';

/** What an entry records, as a reader of the log distinguishes it (Spec §12.10). */
export const ENTRY_KINDS = [
  'decision',
  'threat',
  'response',
  'proof',
  'ticket',
  'finished',
  'arguments',
  'change',
  'gap',
] as const;
/** One of ENTRY_KINDS. */
export type EntryKind = (typeof ENTRY_KINDS)[number];

/** The values by which a search finds an entry. */
export interface EntryTerms {
  readonly kind: EntryKind;
  /** The id of the entry's ticket, or 0. */
  readonly ticket: number;
  /** The key of the entry's ticket, if the entry has it. */
  readonly key: string | undefined;
  /** The node ids of the members that the entry concerns, and of the guard that wrote it. */
  readonly members: readonly string[];
  /** The ids and names of the clients and operators that acted, or whose access changed. */
  readonly persons: readonly string[];
  /** The ids of the threats and proofs that the entry reports or responds to. */
  readonly causes: readonly string[];
}

const GAPS = new Set<unknown>(['gap', 'change-gap', 'recovery', 'deleted', 'restore', 'damage']);
const MEMBER_FIELD = 'member/';
const NO_TERMS = { ticket: 0, key: undefined, members: [], persons: [], causes: [] } as const;

const texts = (...values: readonly unknown[]): string[] => values.flat().filter((each) => typeof each === 'string');

/** Returns the terms that find a client: its id, and its own and its person's name, each with and without the party. */
function clientTerms({ names, persons }: Fields, id: string): string[] {
  const known = texts(fieldsOf(names)[id], fieldsOf(persons)[id]);
  return [id, ...known, ...texts(known.map((name) => name.split(/[/:]/)[1]))];
}

function ticketTerms(note: Fields, logged: LoggedTicket | undefined): EntryTerms {
  const { id, requester, approved_by, rejected_by, executor, ended_by } = note;
  const votes = logged?.ticket?.votes ?? [];
  const voters = votes.map(({ voter }) => voter);
  const clients = texts(requester, approved_by, rejected_by, executor, ended_by, voters);
  return {
    ...NO_TERMS,
    kind: logged === undefined || isRunning(logged.note.state) ? 'ticket' : 'finished',
    ticket: Number(id),
    key: logged?.ticket?.key,
    persons: [...clients.flatMap((client) => clientTerms(note, client)), ...votes.map(({ name }) => name)],
  };
}

function changeTerms(note: Fields): EntryTerms {
  const { by, client, operator, party, role, approvers, change, changed, names } = note;
  const steps = [change, fieldsOf(change)['changes']].flat().map(fieldsOf);
  const subjects = steps.flatMap(({ node_id, member }) => [node_id, fieldsOf(member)['node_id']]);
  const changedMembers = Object.keys(fieldsOf(changed))
    .filter((field) => field.startsWith(MEMBER_FIELD))
    .map((field) => field.slice(MEMBER_FIELD.length));
  const clients = texts(by, client, operator, Object.keys(fieldsOf(names)));
  return {
    ...NO_TERMS,
    kind: 'change',
    members: texts(party, subjects, changedMembers, role === 'member' ? approvers : []),
    persons: texts(
      clients.flatMap((id) => clientTerms(note, id)),
      role === 'member' ? [] : approvers,
    ),
  };
}

function guardTerms(event: Extract<LogEvent, { kind: 'note' }>): EntryTerms {
  const { id, threat, proof, proofs, members, operator } = contentOf(event);
  return {
    ...NO_TERMS,
    kind: event.subject,
    members: texts(members, event.speaker),
    persons: texts(operator).flatMap((approvers) => approvers.split(', ')),
    causes: texts(id, threat, proof, proofs),
  };
}

/** Returns an entry's terms. They depend only on the content, so they also apply to logs of earlier releases. */
export function termsOf(entry: LogEntry, logged: LoggedTicket | undefined = loggedTicketIn(entry)): EntryTerms {
  const { event } = entry;
  if (event.kind === 'proof') return { ...NO_TERMS, kind: 'proof', members: [event.member], causes: [event.proof] };
  if (event.kind !== 'note') return { ...NO_TERMS, kind: event.kind };
  const { about, id } = event.note;
  if (about === undefined) return guardTerms(event);
  if (about === 'ticket') return ticketTerms(event.note, logged);
  if (about === 'arguments') return { ...NO_TERMS, kind: 'arguments', ticket: Number(id) };
  if (about === 'lost') return { ...NO_TERMS, kind: 'gap', ticket: Number(id) };
  return GAPS.has(about) ? { ...NO_TERMS, kind: 'gap' } : changeTerms(event.note);
}
