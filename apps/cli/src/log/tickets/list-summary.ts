import { type LogEntry, type LoggedTicket, ticketNoteIn, type TicketQuery } from '@concordat/audit-log';
import { cellText, renderFields } from '@concordat/tooling';
import { damageWarnings } from '../damage-text';
import { describeEntry } from '../entry-description';
import { ageWarnings, coverageOf, timeText, uncoveredParts } from './list-coverage';
import { type CheckedList } from './ticket-list';
import { rowOf } from './ticket-row';

const GAPS_SHOWN = 5;

const TICKETS_SHOWN = 5;

function ticketText({ note, ticket }: LoggedTicket): string {
  const { id, kind, state } = ticket ?? note;
  const key = ticket?.key ?? null;
  return cellText(`${id} (${kind} ${key === null ? 'with an unknown key' : JSON.stringify(key)}, ${state})`);
}

function ticketsText(tickets: readonly LoggedTicket[]): string {
  const more = tickets.length - TICKETS_SHOWN;
  return tickets.slice(0, TICKETS_SHOWN).map(ticketText).join(', ') + (more > 0 ? `, and ${more} more` : '');
}

/** Returns the warning that names the open tickets, if there are any. */
export const openWarnings = (open: readonly LoggedTicket[]): string[] =>
  open.length === 0
    ? []
    : [
        `these tickets may have run, and were still open: ${ticketsText(open)}. The list of the period in which a ticket ends has its outcome.`,
      ];

function carriedWarnings({ open, earlier }: CheckedList): string[] {
  const warnings = openWarnings(open);
  if (earlier.length > 0)
    warnings.push(
      `these tickets of earlier periods ended in this one: ${ticketsText(earlier)}. Count each once: an earlier list also names it if it had started.`,
    );
  return warnings;
}

function deletedBefore({ event }: LogEntry): number {
  const note = ticketNoteIn(event);
  return note?.about === 'deleted' ? note.before : 0;
}

/** Returns the reasons why a valid list may lack tickets that its reader has asked for. */
export function listOmissions(list: CheckedList): string[] {
  const { gaps, oldest, upgraded_at: upgradedAt } = list;
  const before = gaps.reduce((latest, gap) => Math.max(latest, deletedBefore(gap)), 0);
  const missed = gaps.filter((gap) => deletedBefore(gap) === 0);
  const omissions = missed
    .slice(0, GAPS_SHOWN)
    .map((gap) => `the log has a gap before ${timeText(gap.at)}: ${cellText(describeEntry(gap).what)}.`);
  if (missed.length > GAPS_SHOWN) omissions.push(`the log has ${missed.length} gaps in total: --json shows all.`);
  omissions.push(...damageWarnings(list.damaged_ranges));
  if (before > 0)
    omissions.push(
      `the logger has deleted tickets from before ${timeText(before)}, because of AUDIT_RETENTION_DAYS or ARCHIVE_MEBIBYTES_MAX. Pass --since for a later period.`,
    );
  if (upgradedAt !== undefined)
    omissions.push(
      `the list may lack tickets from before ${timeText(upgradedAt)}: an earlier release logged them without names or keys, and deleted them after RETENTION_DAYS.`,
    );
  if (oldest !== undefined)
    omissions.push(
      `nothing proves that the file has all tickets before entry ${oldest}: only a list from \`concordat audit log tickets --export\` shows a removal.`,
    );
  return [...omissions, ...uncoveredParts(list)];
}

/** Returns the remarks on a valid list that do not make it incomplete. `isStored` is true if the list is in a file. */
export function listWarnings(list: CheckedList, isStored: boolean): string[] {
  const { unsigned, covers_until: end } = list;
  return [
    ...(unsigned > 0 ? [`${unsigned} of the tickets were logged without the members' receipt.`] : []),
    ...(isStored || end === undefined ? ageWarnings(list) : []),
    ...carriedWarnings(list),
  ];
}

/** Describes a query for people. */
export const selectionText = (query: TicketQuery): string =>
  Object.entries(query)
    .map(([name, value]) => `${name} ${typeof value === 'number' ? timeText(value) : cellText(value)}`)
    .join(', ');

/** Returns the verdict on a valid list as JSON. `open` and `earlier` are null if the list does not state them. */
export function listVerdict(list: CheckedList): object {
  const { open, earlier, names: _names, requested: _requested, ...proof } = list;
  const coverage = coverageOf(list);
  const isStated = coverage.covers_until !== null;
  return {
    ...proof,
    ...coverage,
    open: isStated ? open.map(rowOf) : null,
    earlier: isStated || earlier.length > 0 ? earlier.map(rowOf) : null,
  };
}

function headline(list: CheckedList): string {
  const { covers_until: end, covers_period: isCovered } = coverageOf(list);
  if (list.damaged_ranges !== undefined)
    return 'The list of tickets is valid, but incomplete: damaged entries leave a gap.';
  if (end === null || isCovered)
    return `The list of tickets is valid${listOmissions(list).length > 0 ? ', but incomplete' : ''}.`;
  return end === 0
    ? 'The list of tickets is valid, but may be incomplete.'
    : `The list of tickets is valid, but covers only the time before ${timeText(end)}.`;
}

/** Describes a valid list for people. */
export function describeList(list: CheckedList): string {
  const { log, size, root, query, count, open, earlier, witnessed } = list;
  const { made_at: madeAt, covers_until: end } = coverageOf(list);
  const unknown = 'not stated by release 0.5.0';
  return `${headline(list)}\n${renderFields([
    ['tickets', count],
    ...open.map((ticket) => ['still open', ticketText(ticket)] as const),
    ...earlier.map((ticket) => ['from earlier', ticketText(ticket)] as const),
    ['made', madeAt === null ? unknown : timeText(madeAt)],
    ['covers until', end === null ? unknown : end === 0 ? 'unknown' : timeText(end)],
    ['selection', selectionText(query) || 'all tickets'],
    ['log', `${log}, with ${size} entries`],
    ['root', root],
    ['witnessed', witnessed === undefined ? 'not checked: specify members with --witness' : `${witnessed} entries`],
  ])}`;
}
