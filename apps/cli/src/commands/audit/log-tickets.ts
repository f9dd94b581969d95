import { type TicketQuery } from '@concordat/audit-log';
import type { ListedTicket } from '@concordat/client/internal';
import { CertificateError } from '@concordat/client/verify';
import { DAY_MS } from '@concordat/protocol';
import { ShapeError } from '@concordat/protocol/checks';
import { cellText, CliError, EXIT, type ExitCode, usageError } from '@concordat/tooling';
import { type Command } from 'commander';
import { dayOrTime } from '../../arguments/time';
import { type LogTrust } from '../../log/check-log';
import { supersedesList } from '../../log/earlier-export';
import { ExportBody } from '../../log/export-body';
import { parseLog, withExport } from '../../log/open-log';
import { csvFormat, jsonFormat, type ListFormat, tableFormat } from '../../log/tickets/list-formats';
import { kindWarning, loggedKindWarning } from '../../log/tickets/list-kinds';
import { checkFileNames } from '../../log/tickets/list-names';
import { describeList, listOmissions, listVerdict, listWarnings, selectionText } from '../../log/tickets/list-summary';
import {
  type CheckedList,
  checkList,
  fetchedValues,
  isTicketList,
  type ListValues,
  parsedValues,
} from '../../log/tickets/ticket-list';
import { rowOf } from '../../log/tickets/ticket-row';
import { ticketsInList } from '../../log/tickets/tickets-in-list';
import { ticketsInLog } from '../../log/tickets/tickets-in-log';
import { type Session } from '../../session';
import { loggerOf, type LogOptions, trustOf, verifyingCommand } from './log-options';
import { allowPartialOption, requireWhole } from '../../output/partial-result';

interface TicketsOptions extends LogOptions, Omit<TicketQuery, 'key'> {
  readonly once?: string;
  readonly csv?: boolean;
  readonly export?: string;
}

interface Listing {
  readonly query: TicketQuery;
  readonly options: TicketsOptions;
  readonly session: Session;
  readonly take: (ticket: ListedTicket, period: TicketQuery) => void;
}

/** Registers `concordat audit log tickets`. */
export function registerLogTickets(log: Command, session: Session): void {
  verifyingCommand(
    log,
    'tickets',
    'List and verify the tickets of a period, with their arguments and votes. Also names those that are still running or unsure. Exits with 1 if the list is invalid, and with 7 if it has a gap or does not cover the period.',
  )
    .argument('[file]', 'exported list or log (default: ask the memory logger)')
    .option('--since <date>', 'first day in UTC, such as 2027-01-01, or a time with a zone', dayOrTime(0))
    .option('--until <date>', 'last day in UTC, or the time at which the period ends', dayOrTime(DAY_MS))
    .option('--kind <kind>', 'only tickets of this kind')
    .option('--once <key>', 'only tickets with this key, such as invoice-17')
    .option('--approver <client>', 'only tickets on which this name or client id voted')
    .option('--agent <client>', 'only tickets that this name or client id requested or executed')
    .option('--csv', 'print CSV for a spreadsheet')
    .option('--export <file>', 'also write the list with its proofs, which `concordat audit log verify` checks offline')
    .addOption(allowPartialOption())
    .action(session.action((file: string | undefined, options: TicketsOptions) => list(file, options, session)));
}

function queryOf({ since, until, kind, once, approver, agent }: TicketsOptions): TicketQuery {
  if ((since ?? 0) >= (until ?? Infinity)) throw usageError('the period is empty: --until must not be before --since.');
  for (const [name, value] of Object.entries({ kind, once, approver, agent }))
    if (value === '') throw usageError(`--${name} is empty.`);
  const terms = Object.entries({ since, until, kind, key: once, approver, agent });
  return Object.fromEntries(terms.filter(([, value]) => value !== undefined));
}

function formatOf({ csv }: TicketsOptions, { output }: Session): ListFormat {
  if (csv !== true) return output.json ? jsonFormat(output) : tableFormat(output);
  if (output.json) throw usageError('pass either --csv or --json.');
  return csvFormat(output);
}

/** Returns the reason why a verification has failed, and throws any other error again. */
function reasonOf(thrown: unknown): string {
  if (thrown instanceof CertificateError && thrown.missing === 'epochs')
    throw new CliError(EXIT.no, 'UNKNOWN_EPOCH', `${thrown.message}. Pass the current epoch chain with --epochs.`);
  if (thrown instanceof CertificateError || thrown instanceof ShapeError || thrown instanceof RangeError)
    return thrown.message;
  throw thrown;
}

async function listOfLogger({ query, options, session, take }: Listing): Promise<CheckedList> {
  const trust = await trustOf(options, session, session.target.context);
  const logger = loggerOf(options, session);
  const saving = { output: session.output, supersedes: supersedesList };
  const body = options.export === undefined ? undefined : new ExportBody(options.export, saving);
  let header = '';
  try {
    const checked = await checkList(
      fetchedValues(logger, query, body !== undefined),
      trust,
      () => logger,
      (value, ticket) => {
        if (header === '') header = JSON.stringify(value);
        else body?.add(JSON.stringify(value));
        if (ticket !== undefined) take(ticket, query);
      },
    );
    body?.save(header);
    const isEmpty = checked.count + checked.open.length + checked.earlier.length === 0;
    const unknownKind = isEmpty && query.kind !== undefined ? await loggedKindWarning(logger, query.kind) : undefined;
    if (unknownKind !== undefined) session.output.warning(unknownKind);
    return checked;
  } finally {
    body?.close();
  }
}

async function listOfFile(file: string, { query, options, session, take }: Listing): Promise<CheckedList> {
  if (options.export !== undefined)
    throw usageError('only the memory logger can sign a new list: omit the file, or --export.');
  const trust = await trustOf(options, session);
  const { known, ...checked } = await withExport(file, (first, rest) =>
    isTicketList(first)
      ? ticketsInList(parsedValues(first, rest), trust, () => loggerOf(options, session), query, take)
      : ticketsInLog(parseLog(file, first, rest), trust, query, take),
  );
  const unknownName = checkFileNames(query, known);
  if (unknownName !== undefined) session.output.warning(unknownName);
  const unknownKind = query.kind === undefined ? undefined : kindWarning(query.kind, known.kinds, 'entry in the file');
  if (unknownKind !== undefined) session.output.warning(unknownKind);
  const selection = checked.requested === undefined ? '' : selectionText(checked.query);
  if (selection !== '') session.output.warning(`the file has only a selection of the tickets: ${selection}.`);
  return checked;
}

async function list(file: string | undefined, options: TicketsOptions, session: Session): Promise<ExitCode> {
  if (options.csv === true) session.takeStream('output', '--csv');
  const format = formatOf(options, session);
  const listing: Listing = {
    query: queryOf(options),
    options,
    session,
    take: (ticket, period) => format.add(rowOf(ticket), period),
  };
  const checked = await (file === undefined ? listOfLogger(listing) : listOfFile(file, listing)).catch(
    (thrown: unknown) => {
      throw new CliError(EXIT.no, 'INVALID_LIST', `the list of tickets is invalid: ${reasonOf(thrown)}.`);
    },
  );
  format.end(checked);
  for (const warning of listWarnings(checked, (file ?? options.export) !== undefined)) session.output.warning(warning);
  // An export has every ticket, so its table is only a preview.
  const isPreview = options.export !== undefined;
  const { omissions: cutRows = [] } = format;
  if (isPreview) for (const warning of cutRows) session.output.warning(warning);
  return requireWhole([...listOmissions(checked), ...(isPreview ? [] : cutRows)], options, session.output);
}

/** Verifies an exported list and prints the verdict, for `concordat audit log verify`. */
export async function verifyTicketList(
  values: ListValues,
  trust: LogTrust,
  options: LogOptions,
  session: Session,
): Promise<ExitCode> {
  const { output } = session;
  if (trust.earlier !== undefined) throw usageError('--earlier applies to a whole log, not to a list of tickets.');
  const checked = await checkList(values, trust, () => loggerOf(options, session)).catch(reasonOf);
  if (typeof checked === 'string') {
    output.result({ holds: false, reason: checked }, () => `The list of tickets is invalid: ${cellText(checked)}.`);
    return EXIT.no;
  }
  output.result(listVerdict(checked), () => describeList(checked));
  for (const warning of listWarnings(checked, true)) output.warning(warning);
  return requireWhole(listOmissions(checked), options, output);
}
