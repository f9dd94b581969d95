import { join } from 'node:path';
import { describeRange, isCovered, limitRanges } from '@concordat/audit-log';
import { nativeHash } from '@concordat/crypto';
import {
  FolderInUse,
  isLogFolder,
  LogDamage,
  openLogKey,
  OtherLog,
  restoreAuditLog,
  type Restored,
} from '@concordat/storage';
import { CliError, EXIT, type ExitCode, usageError } from '@concordat/tooling';
import { type Command } from 'commander';
import { FileCheck, refusalFor } from '../../log/check-log';
import { type OpenLog, parseLog, withExport } from '../../log/open-log';
import { type Session } from '../../session';
import { type LogOptions, trustOf, verifyingCommand } from './log-options';
import { printVerdict } from './log-verdict';

interface ImportOptions extends LogOptions {
  readonly data: string;
  readonly logKey?: string;
  readonly withoutExport?: boolean;
}

const LATER_ENTRIES =
  'If the members have witnessed later entries, the logger records them as lost when it starts. Import any newer export before that.';

/** Registers `concordat audit log import`. */
export function registerLogImport(log: Command, session: Session): void {
  verifyingCommand(
    log,
    'import',
    'Verify an exported audit log, and restore it into the data directory of a stopped memory logger. Damaged entries that it cannot restore remain as a gap.',
  )
    .argument('[file]', 'exported log')
    .requiredOption('--data <folder>', "the memory logger's DATA_DIR")
    .option('--log-key <file>', "the memory logger's LOG_KEY_FILE (default: log-key in its data directory)")
    .option('--without-export', 'continue with what the directory still has, and accept the loss of the rest')
    .action(session.action((file: string | undefined, options: ImportOptions) => importLog(file, options, session)));
}

async function importLog(file: string | undefined, options: ImportOptions, session: Session): Promise<ExitCode> {
  if ((file === undefined) !== (options.withoutExport === true))
    throw usageError('pass the latest export of the log, or --without-export if there is none.');
  try {
    if (file === undefined) return await acceptLoss(options, session);
    return await withExport(file, (first, rest) => restore(parseLog(file, first, rest), options, session));
  } catch (thrown) {
    if (thrown instanceof OtherLog || thrown instanceof LogDamage || thrown instanceof FolderInUse)
      throw new CliError(EXIT.no, 'IMPORT_REFUSED', `${thrown.message}.`, { cause: thrown });
    return printVerdict(refusalFor(thrown), session);
  }
}

/** With a new key, no existing line would be valid, and the import would treat the whole log as lost. */
function targetOf({ data: folder, logKey }: ImportOptions): Parameters<typeof restoreAuditLog>[0] {
  const keyFile = logKey ?? join(folder, 'log-key');
  const readKey = async (): Promise<Uint8Array> => {
    const { key, isLost } = await openLogKey({ folder, keyFile, hash: nativeHash });
    if (!isLost) return key;
    throw new OtherLog(
      `${keyFile} is not the key of the log in ${folder}: pass the logger's LOG_KEY_FILE with --log-key. If the key is lost, first start the logger, which recovers the witnessed entries. If it cannot, move the key and the files entries-*.log away`,
    );
  };
  return { folder, hash: nativeHash, readKey };
}

async function restore({ header, items }: OpenLog, options: ImportOptions, session: Session): Promise<ExitCode> {
  const check = new FileCheck(header, await trustOf(options, session), true);
  const restored = await restoreAuditLog(targetOf(options), {
    receipts: header.receipts,
    items: check.verified(items),
    damaged: header.damage?.value.ranges,
  });
  const verdict = check.finish();
  const headline = `${options.data} now contains the log of ${verdict.log}: ${restored.added} entries were added.`;
  return report(verdict, restored, headline, session);
}

async function acceptLoss(options: ImportOptions, session: Session): Promise<ExitCode> {
  if (!isLogFolder(options.data))
    throw usageError(`${options.data} has no log: check --data, or start the logger once if its data was deleted.`);
  const restored = await restoreAuditLog(targetOf(options));
  return report(
    { size: restored.size },
    restored,
    `The logger can continue from the ${restored.size} entries in ${options.data}.`,
    session,
  );
}

function report(
  verdict: object,
  { added, found, damaged, cut }: Restored,
  headline: string,
  session: Session,
): ExitCode {
  const repaired = limitRanges(found.filter(({ from, through }) => !isCovered(damaged, from, through)));
  const left = limitRanges(damaged);
  const lines = [
    headline,
    ...(cut === undefined ? [] : [`The directory's own log ended at this damage: ${cut}.`]),
    ...repaired.map((range) => {
      const isWhole = !damaged.some(({ from, through }) => from <= range.through && range.from <= through);
      return `Restored ${isWhole ? '' : 'a part of '}${describeRange(range)}.`;
    }),
    ...left.map((range) => `The log keeps a gap: ${describeRange(range)}.`),
    ...(found.length > 0 || cut !== undefined ? ['Any damaged files are kept in its subdirectory `damaged`.'] : []),
    LATER_ENTRIES,
  ];
  session.output.result({ ...verdict, added, damaged_ranges: left }, () => lines.join('\n'));
  return EXIT.done;
}
