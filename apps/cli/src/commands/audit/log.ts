import { join } from 'node:path';
import { parseLogName } from '@concordat/audit-log';
import { verifyEntry } from '@concordat/client/verify';
import { nativeHash } from '@concordat/crypto';
import { FolderInUse, LogDamage, OtherLog, readLogKey, restoreAuditLog } from '@concordat/storage';
import { CliError, EXIT, primitivesOf, renderFields, type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { checkLog, describeLog, FileCheck, refusalFor } from '../../log/check-log';
import { supersedesLog } from '../../log/earlier-export';
import { ExportBody } from '../../log/export-body';
import { fetchLog } from '../../log/fetch-log';
import { type OpenLog, parseLog, withExport } from '../../log/open-log';
import { isTicketList, parsedValues } from '../../log/tickets/ticket-list';
import { integer } from '../../arguments/options';
import { type Session } from '../../session';
import { registerLogEntries } from './log-entries';
import { registerLogTickets, verifyTicketList } from './log-tickets';
import { loggerOf, type LogOptions, trustOf, verifyingCommand } from './log-options';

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
    "Verify a whole audit log: an exported file, or the memory logger's log if no file is given. Exits with 1 if the log is invalid.",
  )
    .option('--earlier <file>', 'an earlier export that you trust, whose entries must be unchanged')
    .argument('[file]', "exported log or list of tickets (default: the memory logger's log)")
    .action(session.action((file: string | undefined, options: LogOptions) => verify(file, options, session)));
  verifyingCommand(log, 'export', 'Download the whole audit log, verify it, and write it to a file.')
    .argument('<file>', 'file to write the log to')
    .option('--without-archive', 'omit the archived entries, which releases before 0.4.0 cannot verify')
    .action(session.action((file: string, options: ExportOptions) => exportLog(file, options, session)));
  verifyingCommand(
    log,
    'import',
    'Verify an exported audit log, and restore it into the data directory of a stopped memory logger.',
  )
    .argument('<file>', 'exported log')
    .requiredOption('--data <folder>', "the memory logger's DATA_DIR")
    .option('--log-key <file>', "the memory logger's LOG_KEY_FILE (default: log-key in its data directory)")
    .action(session.action((file: string, options: ImportOptions) => importLog(file, options, session)));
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
  if (file === undefined) return printVerdict(await fetchLog(loggerOf(options, session), trust), session);
  return withExport(file, (first, rest) =>
    isTicketList(first)
      ? verifyTicketList(parsedValues(first, rest), trust, options, session)
      : printVerdict(checkLog(parseLog(file, first, rest), trust), session),
  );
}

interface ExportOptions extends LogOptions {
  readonly withoutArchive?: boolean;
}

async function exportLog(file: string, options: ExportOptions, session: Session): Promise<ExitCode> {
  const trust = await trustOf(options, session);
  const { withoutArchive } = options;
  const body = new ExportBody(file, { output: session.output, supersedes: supersedesLog });
  try {
    return printVerdict(await fetchLog(loggerOf(options, session), trust, { withoutArchive, body }), session);
  } finally {
    body.close();
  }
}

interface ImportOptions extends LogOptions {
  readonly data: string;
  readonly logKey?: string;
}

const importLog = (file: string, options: ImportOptions, session: Session): Promise<ExitCode> =>
  withExport(file, (first, rest) => restore(parseLog(file, first, rest), options, session));

async function restore({ header, items }: OpenLog, options: ImportOptions, session: Session): Promise<ExitCode> {
  const trust = await trustOf(options, session);
  const { data: folder, logKey = join(folder, 'log-key') } = options;
  try {
    const check = new FileCheck(header, trust, true);
    const added = await restoreAuditLog(
      { folder, hash: nativeHash, readKey: () => readLogKey(logKey) },
      { receipts: header.receipts, items: check.verified(items) },
    );
    const verdict = check.finish();
    session.output.result(
      { ...verdict, added },
      () =>
        `${folder} now contains the log of ${verdict.log}: ${added} entries were added.\nIf the members have witnessed later entries, the logger records them as lost when it starts. Import any newer export before that.`,
    );
    return EXIT.done;
  } catch (thrown) {
    if (thrown instanceof OtherLog || thrown instanceof LogDamage || thrown instanceof FolderInUse)
      throw new CliError(EXIT.no, 'IMPORT_REFUSED', `${thrown.message}.`, { cause: thrown });
    return printVerdict(refusalFor(thrown), session);
  }
}

async function prove(index: string, options: LogOptions, session: Session): Promise<ExitCode> {
  const entryIndex = integer(0, Number.MAX_SAFE_INTEGER)(index);
  const { genesis, across, witnessed } = await trustOf(options, session);
  const proof = await loggerOf(options, session).call('prove_log_entry', { index: entryIndex });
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
  return EXIT.done;
}

function printVerdict(verdict: ReturnType<typeof checkLog>, session: Session): ExitCode {
  session.output.result(verdict, () =>
    verdict.holds ? describeLog(verdict) : `The log is invalid: ${verdict.reason}.`,
  );
  return verdict.holds ? EXIT.done : EXIT.no;
}
