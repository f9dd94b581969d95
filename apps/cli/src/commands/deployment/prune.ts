import { nativeHash } from '@concordat/crypto';
import {
  FolderInUse,
  pruneDecisions,
  type Pruned,
  prunePages,
  StorageCorruption,
  StorageFailure,
} from '@concordat/storage';
import { EXIT, type ExitCode, renderFields, usageError } from '@concordat/tooling';
import { type Command } from 'commander';
import { integer } from '../../arguments/options';
import { type Session } from '../../session';

interface PruneOptions {
  readonly data: string;
  readonly keep: number;
  readonly dryRun?: boolean;
}

/** Registers `concordat member prune`. */
export function registerPrune(program: Command, session: Session): void {
  program
    .command('prune')
    .description(
      "Delete a stopped member's old decisions and unused pages to free disk space. Works on a full disk, and keeps the member's votes and the shared state.",
    )
    .requiredOption('--data <dir>', "the member's data directory")
    .requiredOption(
      '--keep <n>',
      'minimum number of sequences to keep up to the stable checkpoint',
      integer(1, 2 ** 52),
    )
    .option('--dry-run', 'show the result without deleting anything')
    .action(session.action((options: PruneOptions) => run(options, session)));
}

async function run({ data, keep, dryRun = false }: PruneOptions, session: Session): Promise<ExitCode> {
  const explain = (error: unknown): never => {
    if (error instanceof FolderInUse) throw usageError(`${error.message}: stop the member first.`);
    if (!(error instanceof StorageCorruption || error instanceof StorageFailure)) throw error;
    const cause = error instanceof StorageCorruption ? `${error.path}: ${error.reason}` : error.message;
    throw usageError(`cannot prune ${data}: ${cause}. Check that --data is the member's DATA_DIR.`);
  };
  const pruned = await pruneDecisions(data, { keep, dryRun }).catch(explain);
  const pageBytes = await prunePages(data, nativeHash, { dryRun }).catch(explain);
  const { files, bytes, oldestSequence, checkpoint } = pruned;
  const value = {
    dry_run: dryRun,
    files,
    bytes,
    page_bytes: pageBytes,
    oldest_sequence: oldestSequence,
    stable_sequence: checkpoint,
  };
  session.output.result(value, () =>
    renderFields([
      [dryRun ? 'would delete' : 'deleted', describeFiles(pruned)],
      ['unused pages', `${Math.round(pageBytes / 2 ** 20)} MiB ${dryRun ? 'would be freed' : 'freed'}`],
      ['oldest sequence', oldestSequence],
      ['stable checkpoint', checkpoint],
    ]),
  );
  return EXIT.done;
}

function describeFiles({ files, bytes }: Pruned): string {
  if (files === 0) return 'no decisions: every file contains one to keep. Lower --keep, or enlarge the disk';
  return `${files} ${files === 1 ? 'file' : 'files'}, ${Math.round(bytes / 2 ** 20)} MiB`;
}
