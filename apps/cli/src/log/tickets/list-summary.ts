import { type LogEntry, ticketNoteIn, type TicketQuery } from '@concordat/audit-log';
import { cellText, renderFields } from '@concordat/tooling';
import { describeEntry } from '../entry-description';
import { type CheckedList } from './ticket-list';

const GAPS_SHOWN = 5;

const timeText = (time: number): string => new Date(time).toJSON();

function deletedBefore({ event }: LogEntry): number {
  const note = ticketNoteIn(event);
  return note?.about === 'deleted' ? note.before : 0;
}

/** Returns the reasons why a valid list may be incomplete, or is only partly signed by members. */
export function listWarnings({ gaps, unsigned, oldest, behind, upgraded_at: upgradedAt }: CheckedList): string[] {
  const before = gaps.reduce((latest, gap) => Math.max(latest, deletedBefore(gap)), 0);
  const missed = gaps.filter((gap) => deletedBefore(gap) === 0);
  const warnings = missed
    .slice(0, GAPS_SHOWN)
    .map((gap) => `the log has a gap before ${timeText(gap.at)}: ${describeEntry(gap).what}.`);
  if (missed.length > GAPS_SHOWN) warnings.push(`the log has ${missed.length} gaps in total: --json shows all.`);
  if (before > 0)
    warnings.push(
      `the logger has deleted tickets from before ${timeText(before)}, because of AUDIT_RETENTION_DAYS or ARCHIVE_MEBIBYTES_MAX.`,
    );
  if (upgradedAt !== undefined)
    warnings.push(
      `the list may lack tickets from before ${timeText(upgradedAt)}: an earlier release logged them without names or keys, and deleted them after RETENTION_DAYS.`,
    );
  if (oldest !== undefined)
    warnings.push(
      `nothing proves that the file has all tickets before entry ${oldest}: only a list from \`concordat audit log tickets --export\` shows a removal.`,
    );
  if (behind === true)
    warnings.push('the list may lack the newest tickets, because the logger had not caught up with the members.');
  if (unsigned > 0) warnings.push(`${unsigned} of the tickets were logged without the members' receipt.`);
  return warnings;
}

/** Describes a query for people. */
export const selectionText = (query: TicketQuery): string =>
  Object.entries(query)
    .map(([name, value]) => `${name} ${typeof value === 'number' ? timeText(value) : cellText(value)}`)
    .join(', ');

/** Describes a valid list for people. */
export function describeList({ log, size, root, query, count, witnessed }: CheckedList): string {
  return `The list of tickets is valid.\n${renderFields([
    ['tickets', count],
    ['selection', selectionText(query) || 'all finished tickets'],
    ['log', `${log}, with ${size} entries`],
    ['root', root],
    ['witnessed', witnessed === undefined ? 'not checked: specify members with --witness' : `${witnessed} entries`],
  ])}`;
}
