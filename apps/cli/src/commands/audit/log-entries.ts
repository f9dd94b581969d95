import { type RequestOf } from '@concordat/api';
import { type EntryDescription, SEARCHED_KINDS, ticketNoteIn } from '@concordat/audit-log';
import { DAY_MS } from '@concordat/protocol';
import { EXIT, type ExitCode, renderTable, shortened, usageError } from '@concordat/tooling';
import { type Command, Option } from 'commander';
import { integer } from '../../arguments/options';
import { dayOrTime } from '../../arguments/time';
import { reportedNamesIn } from '../../clients/shown-names';
import { damageWarnings, warnOfLoggerState } from '../../log/damage-text';
import { describeEntry, type UnverifiedEntry } from '../../log/entry-description';
import { newestArchived, newestDistinct, newestOf } from '../../log/newest-entries';
import { apiOf } from '../../member-api';
import { type Session } from '../../session';
import { loggerCommand, loggerOf, type LogOptions } from './log-options';
import { allowPartialOption, requireWhole } from '../../output/partial-result';

interface TailOptions extends LogOptions {
  readonly limit: number;
  readonly all?: boolean;
  readonly archive?: boolean;
}

interface SearchOptions extends LogOptions, Omit<RequestOf<'search_log'>, 'key'> {
  readonly once?: string;
}

const SEARCHED = 50;

/** Registers `concordat audit log tail` and `search`, which show entries without verifying them. */
export function registerLogEntries(log: Command, session: Session): void {
  loggerCommand(
    log,
    'tail',
    'Show the newest audit log entries: decisions, tickets, threats and the responses to threats.',
  )
    .option('--limit <n>', 'maximum number of entries to show', integer(1, 256), 20)
    .option('--all', 'show the raw entries, including those that only repeat earlier ones')
    .option('--archive', 'show the archive: the tickets, changes, evidence and reports of the pruned part of the log')
    .action(session.action((options: TailOptions) => tail(options, session)));
  loggerCommand(log, 'search', 'Search the audit log and its archive, and show the newest entries that match.')
    .addOption(new Option('--kind <kind>', 'kind of the entries').choices(SEARCHED_KINDS).default('events'))
    .option('--since <date>', 'first day in UTC, such as 2027-01-01, or a time with a zone', dayOrTime(0))
    .option('--until <date>', 'last day in UTC, or the time at which the period ends', dayOrTime(DAY_MS))
    .option('--member <node>', 'only entries about this member, or by this guard')
    .option('--person <client>', 'only tickets and changes that involve this name or client id')
    .option('--once <key>', 'only started and finished tickets with this key, such as invoice-17')
    .option('--ticket <id>', 'only entries of this ticket', integer(1, Number.MAX_SAFE_INTEGER))
    .option('--cause <id>', 'only the reports of this threat or proof, and the responses to it')
    .option('--before <index>', 'only entries before this one', integer(0, Number.MAX_SAFE_INTEGER))
    .option(
      '--limit <n>',
      `maximum number of entries to show (default: ${SEARCHED}, and exit with 7 if more match)`,
      integer(1, 256),
    )
    .addOption(allowPartialOption())
    .action(session.action((options: SearchOptions) => search(options, session)));
}

const rawEntry = ({ event: { kind, ...event } }: UnverifiedEntry): EntryDescription => ({
  about: kind,
  what: JSON.stringify(event),
});

/** Returns a function that renders entries as a table, with the names that a member reports for their clients. */
async function tableOf(entries: readonly UnverifiedEntry[], session: Session, isRaw = false): Promise<() => string> {
  const notes = isRaw ? [] : entries.map(({ event }) => ticketNoteIn(event));
  const names = await reportedNamesIn(() => apiOf({}, session), notes, session.output);
  return () =>
    renderTable(
      ['entry', 'at', 'about', 'what'],
      entries.map((entry) => {
        const { about, what } = isRaw ? rawEntry(entry) : describeEntry(entry, names);
        const { index, at, critical } = entry;
        return [index, new Date(at).toISOString(), critical ? `${about} (critical)` : about, shortened(what, 160)];
      }),
    );
}

async function tail({ limit, all, archive, ...options }: TailOptions, session: Session): Promise<ExitCode> {
  const api = loggerOf(options, session);
  const newest = all === true ? newestOf : newestDistinct;
  const page = await (archive === true ? newestArchived : newest)(api, limit);
  session.output.result(page, await tableOf(page.entries, session, all));
  await warnOfLoggerState(api, session.output);
  return EXIT.done;
}

async function search(options: SearchOptions, session: Session): Promise<ExitCode> {
  const { kind, since, until, member, person, once: key, ticket, cause, before, limit } = options;
  if ((since ?? 0) >= (until ?? Infinity)) throw usageError('the period is empty: --until must not be before --since.');
  const query = { kind, since, until, member, person, key, ticket, cause, before, limit: limit ?? SEARCHED };
  const page = await loggerOf(options, session).call('search_log', query);
  const { output } = session;
  const table = await tableOf(page.entries.toReversed(), session);
  output.result(page, () => (page.entries.length === 0 ? 'No entry matches.' : table()));
  const older = page.next === null ? [] : [`older entries match too: add --before ${page.next}.`];
  if (limit !== undefined) for (const warning of older) output.warning(warning);
  const omissions = [
    ...(limit === undefined ? older : []),
    ...(page.gaps > 0 && kind !== 'gap' ? ['the log may lack tickets or changes of this period: see --kind gap.'] : []),
    ...damageWarnings(page.damaged_ranges),
  ];
  return requireWhole(omissions, options, output);
}
