import { isSelected, type TicketQuery } from '@concordat/audit-log';
import { DAY_MS } from '@concordat/protocol';
import { EXIT, type ExitCode, type HttpApi, usageError } from '@concordat/tooling';
import { type Command } from 'commander';
import { dayOrTime } from '../../arguments/time';
import { ExportFile } from '../../log/export-file';
import { jsonValuesIn } from '../../log/json-values';
import { csvFormat, jsonFormat, type ListFormat, tableFormat } from '../../log/tickets/list-formats';
import { describeList, listWarnings, selectionText } from '../../log/tickets/list-summary';
import { checkList, fetchedValues, parsedValues } from '../../log/tickets/ticket-list';
import { rowOf } from '../../log/tickets/ticket-row';
import { type Session } from '../../session';
import { loggerOf, type LogOptions, trustOf, verifyingCommand } from './log-options';

interface TicketsOptions extends LogOptions, Omit<TicketQuery, 'key'> {
  readonly once?: string;
  readonly csv?: boolean;
  readonly export?: string;
}

/** Registers `concordat log tickets`. */
export function registerLogTickets(log: Command, session: Session): void {
  verifyingCommand(
    log,
    'tickets',
    'List and verify finished tickets, with their arguments and the names of their approvers. Exits with 1 if the list is invalid.',
  )
    .argument('[file]', 'list that --export wrote (default: ask the memory logger)')
    .option('--since <date>', 'first day in UTC, such as 2027-01-01, or a time with a zone', dayOrTime(0))
    .option('--until <date>', 'last day in UTC, or the time at which the period ends', dayOrTime(DAY_MS))
    .option('--kind <kind>', 'only tickets of this kind')
    .option('--once <key>', 'only tickets with this key, such as invoice-17')
    .option('--approver <client>', 'only tickets on which this name or client id voted')
    .option('--agent <client>', 'only tickets that this name or client id requested or executed')
    .option('--csv', 'print CSV for a spreadsheet')
    .option('--export <file>', 'also write the list with its proofs, which `concordat log verify` checks offline')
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

async function list(file: string | undefined, options: TicketsOptions, session: Session): Promise<ExitCode> {
  if (file !== undefined && options.export !== undefined)
    throw usageError('only the memory logger can sign a new list: omit the file, or --export.');
  const query = queryOf(options);
  const format = formatOf(options, session);
  const logger = (): HttpApi => loggerOf(options, session);
  const trust = await trustOf(options, session, file === undefined ? session.target.context : undefined);
  const values = file === undefined ? fetchedValues(logger(), query) : parsedValues(jsonValuesIn(file));
  const exported = options.export === undefined ? undefined : new ExportFile(options.export);
  try {
    let count = 0;
    const checked = await checkList(values, trust, logger, (value, ticket) => {
      exported?.write(`${JSON.stringify(value)}\n`);
      if (ticket === undefined || !isSelected(ticket.entry, query)) return;
      format.add(rowOf(ticket));
      count++;
    });
    exported?.commit();
    format.end({ ...checked, count });
    if (file !== undefined && Object.keys(checked.query).length > 0)
      session.output.warning(`the file has only a selection of the tickets: ${selectionText(checked.query)}.`);
    for (const warning of listWarnings(checked)) session.output.warning(warning);
    return EXIT.done;
  } finally {
    exported?.discard();
  }
}

/** Verifies the JSON texts of an exported list, for `concordat log verify`. */
export async function verifyTicketList(
  texts: Iterable<string>,
  options: LogOptions,
  session: Session,
): Promise<ExitCode> {
  if (options.earlier !== undefined) throw usageError('--earlier applies to a whole log, not to a list of tickets.');
  const checked = await checkList(parsedValues(texts), await trustOf(options, session), () =>
    loggerOf(options, session),
  );
  session.output.result(checked, () => describeList(checked));
  for (const warning of listWarnings(checked)) session.output.warning(warning);
  return EXIT.done;
}
