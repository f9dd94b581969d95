import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type LogFile, type LogProof, logText, readLogText, verifyEntry, verifyLogFile } from '@concordat/client';
import { nativeHash } from '@concordat/crypto';
import { FolderInUse, LogDamage, OtherLog, readLogKey, restoreAuditLog } from '@concordat/storage';
import {
  CliError,
  EXIT,
  type HttpApi,
  messageOf,
  primitivesOf,
  readGenesisFile,
  readText,
  renderFields,
  renderTable,
  shortened,
  systemCode,
  usageError,
  type ExitCode,
} from '@concordat/tooling';
import { type Command, Option } from 'commander';
import { genesisOption, PartOption } from '../../discovery/parts';
import { type EntryDescription, type UnverifiedEntry, describeEntry } from '../../log/entry-description';
import { fetchLog, LOG_BYTES_MAX, witnessedHead } from '../../log/fetch-log';
import { newestDistinct, newestOf } from '../../log/newest-entries';
import { httpUrl, integer } from '../../arguments/options';
import { apiAt } from '../../member-api';
import { type Session } from '../../session';

interface LogOptions {
  readonly server?: string;
  readonly genesis: string;
  readonly witness?: readonly string[];
}

/** Registers `concordat log`, which reads and verifies the memory logger's audit log. */
export function registerLog(program: Command, session: Session): void {
  const log = program
    .command('log')
    .description(
      'Read and verify the audit log: the tamper-evident record of decisions, tickets and threats that the memory logger keeps.',
    );
  const command = (name: string, description: string): Command =>
    log
      .command(name)
      .description(description)
      .addOption(new PartOption('memory-logger', '--server <url>', 'URL of the memory logger'));
  const verifyingCommand = (name: string, description: string): Command =>
    command(name, description)
      .addOption(genesisOption('trusted genesis file'))
      .addOption(
        new Option(
          '--witness <url>',
          'URL of a member that confirms the size and root hash of the log; repeat for at least f + 1 members',
        ).argParser((url: string, all: readonly string[] | undefined) => [...(all ?? []), httpUrl(url)]),
      );
  command('tail', 'Show the newest audit log entries: decisions, tickets, threats and the responses to threats.')
    .option('--limit <n>', 'maximum number of entries to show', integer(1, 256), 20)
    .option('--all', 'show the raw entries, including those that only repeat earlier ones')
    .action(session.action((options: TailOptions) => tail(options, session)));
  verifyingCommand(
    'verify',
    "Verify a whole audit log: an exported file, or the memory logger's log if no file is given. Exits with 1 if the log is invalid.",
  )
    .argument('[file]', "exported log (default: the memory logger's log)")
    .action(session.action((file: string | undefined, options: LogOptions) => verify(file, options, session)));
  verifyingCommand('export', 'Download the whole audit log, verify it, and write it to a file.')
    .argument('<file>', 'file to write the log to')
    .action(session.action((file: string, options: LogOptions) => exportLog(file, options, session)));
  verifyingCommand(
    'import',
    'Verify an exported audit log, and restore it into the data directory of a stopped memory logger.',
  )
    .argument('<file>', 'exported log')
    .requiredOption('--data <folder>', "the memory logger's DATA_DIR")
    .option('--log-key <file>', "the memory logger's LOG_KEY_FILE (default: log-key in its data directory)")
    .action(session.action((file: string, options: ImportOptions) => importLog(file, options, session)));
  verifyingCommand(
    'prove',
    'Fetch and verify the proof that an entry is in the audit log. Exits with 1 if the proof is invalid.',
  )
    .argument('<index>', 'index of the entry')
    .action(session.action((index: string, options: LogOptions) => prove(index, options, session)));
}

const loggerOf = ({ server }: LogOptions, session: Session): HttpApi =>
  apiAt(server ?? session.target.address('memory-logger'), session);

interface TailOptions extends LogOptions {
  readonly limit: number;
  readonly all?: boolean;
}

async function tail({ limit, all, ...options }: TailOptions, session: Session): Promise<ExitCode> {
  const api = loggerOf(options, session);
  const page = await (all === true ? newestOf(api, limit) : newestDistinct(api, limit));
  const rawEntry = ({ event: { kind, ...event } }: UnverifiedEntry): EntryDescription => ({
    about: kind,
    what: JSON.stringify(event),
  });
  session.output.result(page, () =>
    renderTable(
      ['entry', 'at', 'about', 'what'],
      page.entries.map((entry) => {
        const { about, what } = all === true ? rawEntry(entry) : describeEntry(entry);
        const { index, at, critical } = entry;
        return [index, new Date(at).toISOString(), critical ? `${about} (critical)` : about, shortened(what, 160)];
      }),
    ),
  );
  return EXIT.done;
}

/** Takes the context's members as witnesses, if the user names none and the context has f + 1 of them. */
function withContextWitnesses(options: LogOptions, { target: { context } }: Session): LogOptions {
  if (context === undefined || context.servers.length <= readGenesisFile(options.genesis).table.f) return options;
  return { witness: context.servers, ...options };
}

async function verify(file: string | undefined, given: LogOptions, session: Session): Promise<ExitCode> {
  const options = file === undefined ? withContextWitnesses(given, session) : given;
  const log = file === undefined ? await fetchLog(loggerOf(options, session)) : readLog(file);
  return printVerdict(await verifyLog(log, options, session), options, session);
}

async function exportLog(file: string, options: LogOptions, session: Session): Promise<ExitCode> {
  const log = await fetchLog(loggerOf(options, session));
  const verdict = await verifyLog(log, options, session);
  if (verdict.holds) write(file, logText(log));
  return printVerdict(verdict, options, session);
}

interface ImportOptions extends LogOptions {
  readonly data: string;
  readonly logKey?: string;
}

async function importLog(file: string, options: ImportOptions, session: Session): Promise<ExitCode> {
  const log = readLog(file);
  const verdict = await verifyLog(log, options, session);
  if (!verdict.holds) return printVerdict(verdict, options, session);
  const { data: folder, logKey = join(folder, 'log-key') } = options;
  try {
    const { header, entries: texts } = log;
    const key = readLogKey(logKey);
    const added = await restoreAuditLog(
      { folder, hash: nativeHash, key },
      { receipts: header.receipts, entries: texts },
    );
    session.output.result(
      { ...verdict, added },
      () => `${folder} now contains the log of ${verdict.log}: ${added} entries were added.`,
    );
    return EXIT.done;
  } catch (thrown) {
    if (thrown instanceof OtherLog || thrown instanceof LogDamage || thrown instanceof FolderInUse)
      throw new CliError(EXIT.no, 'IMPORT_REFUSED', `${thrown.message}.`, { cause: thrown });
    throw thrown;
  }
}

async function prove(index: string, options: LogOptions, session: Session): Promise<ExitCode> {
  const entryIndex = integer(0, Number.MAX_SAFE_INTEGER)(index);
  const genesis = readGenesisFile(options.genesis);
  const proof = await loggerOf(options, session).call('prove_log_entry', { index: entryIndex });
  const verdict = verifyEntry(proof, genesis, primitivesOf(genesis));
  if (!verdict.holds) return printVerdict(verdict, options, session);
  const { log, size, root, entry } = verdict;
  const known = options.witness && (await witnessedHead(apisOf(options.witness, session), log, genesis));
  if (known !== undefined && (known.size !== size || known.root !== root))
    return printVerdict(
      {
        holds: false,
        reason: `it does not match the log head that the members witnessed, which covers ${known.size} entries`,
      },
      options,
      session,
    );
  session.output.result({ ...verdict, proof }, () =>
    renderFields([
      ['entry', `${entryIndex} of ${size} in the log of ${log}`],
      ['root', root],
      ['witnessed', known === undefined ? 'not checked: specify members with --witness' : 'by f + 1 members'],
      ['content', JSON.stringify(entry.event)],
    ]),
  );
  return EXIT.done;
}

/** Creates one API client per distinct URL, so that a member that is listed twice counts once. */
const apisOf = (urls: readonly string[], session: Session): HttpApi[] =>
  [...new Set(urls)].map((url) => apiAt(url, session));

/** Verifies a log against the genesis, and against the log head that the `--witness` members report. */
async function verifyLog(log: LogFile, { genesis: path, witness }: LogOptions, session: Session): Promise<Verdict> {
  const genesis = readGenesisFile(path);
  const verdict = verifyLogFile(log, genesis, primitivesOf(genesis));
  if (!verdict.holds || witness === undefined) return verdict;
  const known = await witnessedHead(apisOf(witness, session), verdict.log, genesis);
  return verifyLogFile(log, genesis, primitivesOf(genesis), known === undefined ? [] : [known]);
}
type Verdict = ReturnType<typeof verifyLogFile>;

function printVerdict(verdict: Verdict, { witness }: LogOptions, session: Session): ExitCode {
  session.output.result(verdict, () =>
    verdict.holds ? describe(verdict, witness) : `The log is invalid: ${verdict.reason}.`,
  );
  return verdict.holds ? EXIT.done : EXIT.no;
}

const describe = ({ log, oldest, size, root }: LogProof, witness?: readonly string[]): string =>
  `The log is valid.\n${renderFields([
    ['log', log],
    ['entries', `${oldest} to ${size - 1}`],
    ['root', root],
    [
      'witnessed',
      witness === undefined
        ? 'not checked: specify members with --witness'
        : 'it matches the log head that the members witnessed',
    ],
  ])}`;

function readLog(file: string): LogFile {
  const read = readLogText(readText(file, 'log', LOG_BYTES_MAX));
  if ('header' in read) return read;
  throw new CliError(EXIT.no, 'NO_LOG', `${file} is not an exported log: ${read.reason}.`);
}

function write(path: string, text: string): void {
  try {
    writeFileSync(path, text);
  } catch (thrown) {
    throw usageError(`${path} cannot be written (${systemCode(thrown) ?? messageOf(thrown)}).`, { cause: thrown });
  }
}
