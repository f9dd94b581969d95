import { type Policy } from '@concordat/shared-state';
import { isClientId } from '@concordat/shared-state/display-names';
import type { LogEntry } from './entry';
import { fieldsOf } from './entry-class';
import { type LogQuery } from './log-query';
import { type TicketQuery } from './ticket-query';
import { ticketNoteIn } from './ticket-note';

const NAME_FIELDS = ['approver', 'agent', 'person'] as const;

/** The fields of a list's or a search's query that name a client, person or operator. */
export type NamingQuery = Pick<TicketQuery, 'approver' | 'agent'> & Pick<LogQuery, 'person'>;

/** A name in a query that matches nobody. */
export interface UnknownName {
  readonly field: (typeof NAME_FIELDS)[number] | 'member';
  readonly name: string;
  /** The most similar known names, which may be none. */
  readonly similar: readonly string[];
}

const SUGGESTIONS_MAX = 3;

/** Returns a name without its party, or without `operator:`. */
const shortName = (name: string): string => name.split(/[/:]/)[1] ?? name;

const labelsIn = (people: unknown): unknown[] =>
  Array.isArray(people) ? people.map((each) => fieldsOf(each)['name']) : [];

/** Returns the names of the clients, persons and operators in an entry, and the labels of its approvers. */
export function namesIn({ event }: LogEntry): string[] {
  const note = ticketNoteIn(event);
  if (note === undefined) return [];
  const { approvers } = note.about === 'terms' ? ((note.terms ?? {}) as Partial<Policy>) : {};
  const labels = [...labelsIn(approvers), ...labelsIn(fieldsOf(note.receipt?.['ticket'])['votes'])];
  return [...Object.values(note.names ?? {}), ...Object.values(note.persons ?? {}), ...labels].filter(
    (name): name is string => typeof name === 'string' && name !== '',
  );
}

/** Counts the insertions, deletions, replacements and swaps of adjacent characters that turn one text into another. */
function editDistance(from: string, to: string): number {
  let older: number[] = [];
  let previous = Array.from({ length: to.length + 1 }, (_, at) => at);
  for (let row = 1; row <= from.length; row++) {
    const current = [row];
    for (let column = 1; column <= to.length; column++) {
      const isSwap = from[row - 1] === to[column - 2] && from[row - 2] === to[column - 1];
      current[column] = Math.min(
        (previous[column] ?? 0) + 1,
        (current[column - 1] ?? 0) + 1,
        (previous[column - 1] ?? 0) + Number(from[row - 1] !== to[column - 1]),
        isSwap ? (older[column - 2] ?? Infinity) + 1 : Infinity,
      );
    }
    older = previous;
    previous = current;
  }
  return previous[to.length] ?? 0;
}

/** Names are similar if one starts with the other, or if they differ in at most every third character. */
function distanceIfSimilar(typed: string, known: string): number {
  const distanceMax = Math.ceil(typed.length / 3);
  if (typed === '' || known === '') return Infinity;
  const distance = Math.abs(typed.length - known.length) > distanceMax ? Infinity : editDistance(typed, known);
  if (distance <= distanceMax) return distance;
  return known.startsWith(typed) || typed.startsWith(known) ? distanceMax + 1 : Infinity;
}

/** Returns the known names that are closest to a name, if any is similar. */
export function similarNames(name: string, known: readonly string[]): string[] {
  const typed = name.toLowerCase().trim();
  const ranked = known.flatMap((each) => {
    const lower = each.toLowerCase();
    const distance = distanceIfSimilar(shortName(typed), shortName(lower));
    return distance === Infinity ? [] : [{ each, distance }];
  });
  const least = ranked.reduce((min, { distance }) => Math.min(min, distance), Infinity);
  const best = ranked.filter(({ distance }) => distance === least).map(({ each }) => each);
  return best.sort().slice(0, SUGGESTIONS_MAX);
}

/** Returns the names in a query. A client id is no name: a key can use a swarm without being known to it. */
export const namesInQuery = (query: NamingQuery): Omit<UnknownName, 'similar'>[] =>
  NAME_FIELDS.flatMap((field) => {
    const name = query[field];
    return name === undefined || isClientId(name) ? [] : [{ field, name }];
  });

/** Returns the first name of a query that matches none of the known names, with or without their party. */
export function unknownNameIn(query: NamingQuery, names: ReadonlySet<string>): UnknownName | undefined {
  const known = [...names];
  const unknown = namesInQuery(query).find(({ name }) => !names.has(name) && !known.map(shortName).includes(name));
  return unknown && { ...unknown, similar: similarNames(unknown.name, known) };
}

/** Describes an unknown name. `where` completes "matches nobody". */
export function unknownNameText({ field, name, similar }: UnknownName, where: string): string {
  const expected =
    field === 'member'
      ? 'pass the node id of a member or guard, as `concordat status` shows them'
      : 'pass a name, party/name or a whole client id, as `concordat client list` shows them';
  const advice =
    similar.length === 0
      ? expected
      : `the closest ${similar.length === 1 ? 'name is' : 'names are'} ${similar.map((each) => JSON.stringify(each)).join(', ')}`;
  return `the ${field} ${JSON.stringify(name)} matches nobody ${where}: ${advice}`;
}
