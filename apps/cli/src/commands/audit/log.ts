import { type LoggedTicket, parseLogName } from '@concordat/audit-log';
import { type DecisionRefusal, verifyEntry } from '@concordat/client/verify';
import { EXIT, primitivesOf, renderFields, type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { type CheckedLog, checkLog, logOmissions, type LogTrust } from '../../log/check-log';
import { warnOfLoggerState } from '../../log/damage-text';
import { supersedesLog } from '../../log/earlier-export';
import { ExportBody } from '../../log/export-body';
import { fetchLog } from '../../log/fetch-log';
import { LogGaps } from '../../log/log-gaps';
import { type OpenLog, parseLog, withExport } from '../../log/open-log';
import { trackOpenTickets } from '../../log/open-tickets';
import { openWarnings } from '../../log/tickets/list-summary';
import { isTicketList, parsedValues } from '../../log/tickets/ticket-list';
import { integer } from '../../arguments/options';
import { type Session } from '../../session';
import { registerLogEntries } from './log-entries';
import { registerLogImport } from './log-import';
import { printVerdict } from './log-verdict';
import { registerLogTickets, verifyTicketList } from './log-tickets';
import { loggerOf, type LogOptions, trustOf, verifyingCommand } from './log-options';
import { allowPartialOption, requireWhole } from '../../output/partial-result';

/** Registers `concordat audit log`, which reads and verifies the memory logger's audit log. */
export function registerLog(program: Command, session: Session): void {
  const log = program
    .command('log')
    .description(
      'Read and verify the audit log: the tamper-evident record of decisions, tickets and threats that the memory logger keeps.',
    );
  registerLogEntries(log, session);
  registerLogTickets(log, session);
  verifyingCommand(
    log,
    'verify',
    "Verify a whole audit log: an exported file, or the memory logger's log if no file is given. Exits with 1 if the log is invalid, or if the logger has damage that no import has accepted. Exits with 7 if the log has a gap, or a list does not cover its period.",
  )
    .option('--earlier <file>', 'an earlier export that you trust, whose entries must be unchanged')
    .addOption(allowPartialOption())
    .argument('[file]', "exported log or list of tickets (default: the memory logger's log)")
    .action(session.action((file: string | undefined, options: LogOptions) => verify(file, options, session)));
  verifyingCommand(
    log,
    'export',
    'Download the whole audit log, verify it, and write it to a file. A log with a gap is written too, but the command exits with 7.',
  )
    .argument('<file>', 'file to write the log to')
    .addOption(allowPartialOption())
    .action(session.action((file: string, options: LogOptions) => exportLog(file, options, session)));
  registerLogImport(log, session);
  verifyingCommand(
    log,
    'prove',
    'Fetch and verify the proof that an entry is in the audit log. Exits with 1 if the proof is invalid.',
  )
    .argument('<index>', 'index of the entry')
    .action(session.action((index: string, options: LogOptions) => prove(index, options, session)));
}

async function verify(file: string | undefined, options: LogOptions, session: Session): Promise<ExitCode> {
  const trust = await trustOf(options, session, file === undefined ? session.target.context : undefined);
  if (file === undefined) {
    const gaps = new LogGaps();
    const verdict = await fetchLog(loggerOf(options, session), trust, { gaps });
    if (!verdict.holds || (verdict.damaged_ranges ?? []).every(({ accepted }) => accepted))
      return printWholeLog(verdict, gaps, options, session);
    printVerdict(verdict, session);
    session.output.warning(
      'no operator has accepted this damage: stop the logger, and run `concordat audit log import`.',
    );
    return EXIT.no;
  }
  return withExport(file, (first, rest) =>
    isTicketList(first)
      ? verifyTicketList(parsedValues(first, rest), trust, options, session)
      : verifyExport(parseLog(file, first, rest), trust, options, session),
  );
}

function printWholeLog(
  verdict: CheckedLog | DecisionRefusal,
  gaps: LogGaps,
  options: LogOptions,
  session: Session,
): ExitCode {
  const exitCode = printVerdict(verdict, session);
  return verdict.holds
    ? requireWhole([...logOmissions(verdict), ...gaps.omissions], options, session.output)
    : exitCode;
}

function verifyExport(log: OpenLog, trust: LogTrust, options: LogOptions, session: Session): ExitCode {
  const open = new Map<number, LoggedTicket>();
  const gaps = new LogGaps();
  const verdict = checkLog({ ...log, items: gaps.tracking(trackOpenTickets(log.items, open)) }, trust);
  if (verdict.holds) for (const warning of openWarnings([...open.values()])) session.output.warning(warning);
  return printWholeLog(verdict, gaps, options, session);
}

async function exportLog(file: string, options: LogOptions, session: Session): Promise<ExitCode> {
  const trust = await trustOf(options, session);
  const body = new ExportBody(file, { output: session.output, supersedes: supersedesLog });
  try {
    const gaps = new LogGaps();
    const verdict = await fetchLog(loggerOf(options, session), trust, { body, gaps });
    return printWholeLog(verdict, gaps, options, session);
  } finally {
    body.close();
  }
}

async function prove(index: string, options: LogOptions, session: Session): Promise<ExitCode> {
  const entryIndex = integer(0, Number.MAX_SAFE_INTEGER)(index);
  const { genesis, across, witnessed } = await trustOf(options, session);
  const logger = loggerOf(options, session);
  const proof = await logger.call('prove_log_entry', { index: entryIndex });
  const verdict = verifyEntry(proof, genesis, primitivesOf(genesis), [], across);
  if (!verdict.holds) return printVerdict(verdict, session);
  const { log, size, root, entry } = verdict;
  const known = witnessed?.(log).at(-1);
  if (known !== undefined && (known.log !== log || known.size !== size || known.root !== root))
    return printVerdict(
      {
        holds: false,
        reason: `it does not match the log head that the members witnessed, which covers ${known.size} entries`,
      },
      session,
    );
  session.output.result({ ...verdict, proof }, () =>
    renderFields([
      ['entry', `${entryIndex} of ${size} in the log of ${log}`],
      ['root', root],
      ['witnessed', known === undefined ? 'not checked: specify members with --witness' : 'by f + 1 members'],
      ...(parseLogName(log).restores === 0
        ? []
        : [['gap', 'the log was restored with a gap: see `concordat audit log verify`'] as const]),
      ['content', JSON.stringify(entry.event)],
    ]),
  );
  await warnOfLoggerState(logger, session.output);
  return EXIT.done;
}
