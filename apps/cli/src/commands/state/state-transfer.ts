import { type StateClient } from '@concordat/client/internal';
import { CliError, EXIT, type ExitCode, messageOf, STANDARD_STREAM } from '@concordat/tooling';
import { type Command, Option } from 'commander';
import { type Session } from '../../session';
import type { ExportedKeys } from '../../snapshot/snapshot-keys';
import { toCliError, stateOptions, type StateOptions, withSwarm } from '../../state/connection';
import { check } from '../../state/user-input';
import { groupsOf, type Pair, readImportFile } from '../../state/import-file';
import { currentKeys, writeExport } from '../../state/export-file';
import { TtlLeases } from '../../state/ttl-leases';
import { allowPartialOption, type PartialOptions, requireWhole } from '../../output/partial-result';

interface ExportOptions extends StateOptions, PartialOptions {
  readonly out?: string;
  readonly snapshot?: string;
}

interface ImportOptions extends StateOptions, PartialOptions {
  readonly prefix: string;
  readonly dryRun?: boolean;
}

/**
 * The number of import transactions that run concurrently. The client sends concurrent transactions in one envelope, so
 * the swarm orders them together.
 */
const IN_FLIGHT = 8;

/** Registers `concordat state export` and `import`, which transfer keys as JSON lines. */
export function registerStateTransfer(state: Command, session: Session): void {
  stateOptions(state.command('export'))
    .description(
      'Export the keys under a prefix as JSON lines, all at one revision. A quorum must confirm that the keys are current.',
    )
    .argument('[prefix]', 'key prefix; empty for all keys', '')
    .option('--out <file>', 'write to this file instead of standard output')
    .option('--snapshot <file>', 'read the keys offline, from this file of `concordat operator snapshot save`')
    .addOption(
      allowPartialOption(
        'without a quorum, read the keys from a single member: they are verified, but may be out of date',
      ),
    )
    .addOption(
      new Option('--require-quorum', 'fail unless a quorum confirms that the keys are current (the default)').conflicts(
        ['snapshot', 'allowPartial'],
      ),
    )
    .action(session.action((prefix: string, options: ExportOptions) => exportKeys(prefix, options, session)));
  stateOptions(state.command('import'))
    .description(
      'Validate a file from `concordat state export`, then write its keys. Keys that were attached to a lease are skipped. So are those of deployed applications, and the command then exits with 7.',
    )
    .argument('<file>', `JSON lines with "key" and "value"; ${STANDARD_STREAM} for standard input`)
    .option('--prefix <prefix>', 'import only the keys with this prefix', '')
    .option('--dry-run', 'validate the file without writing any key')
    .addOption(allowPartialOption('accept that the keys of applications are skipped'))
    .action(session.action((file: string, options: ImportOptions) => importKeys(file, options, session)));
}

/** Reads the keys through a quorum, or from a snapshot if the user has asked for that. */
async function readKeys(prefix: string, options: ExportOptions, session: Session): Promise<ExportedKeys> {
  const { timeoutMs, snapshot, allowPartial = false } = options;
  const fromSnapshot = async (): Promise<ExportedKeys> =>
    (await import('../../snapshot/snapshot-keys')).keysInSnapshot(prefix, options, session);
  if (snapshot !== undefined) return fromSnapshot();
  try {
    return await withSwarm(options, session, (swarm) => currentKeys(swarm, prefix, timeoutMs));
  } catch (thrown) {
    if (!(thrown instanceof CliError) || thrown.exitCode === EXIT.usage) throw thrown;
    if (!allowPartial) {
      const message = `${thrown.message} Nothing was exported. If the swarm has no quorum, --allow-partial exports the keys of a single member, which may be out of date.`;
      throw new CliError(thrown.exitCode, thrown.code, message, { cause: thrown });
    }
    return fromSnapshot().catch((cause: unknown) => {
      const message = `${thrown.message} Reading from a single member also failed: ${messageOf(cause)}`;
      throw new CliError(thrown.exitCode, thrown.code, message, { cause });
    });
  }
}

async function exportKeys(prefix: string, options: ExportOptions, session: Session): Promise<ExitCode> {
  check({ op: 'list', prefix });
  return writeExport(await readKeys(prefix, options, session), options.out, session);
}

/**
 * Writes all pairs, and resolves with the revision of the last write. The import takes several transactions, so an
 * error reports how many keys were written.
 */
async function writeAll(
  pairs: readonly Pair[],
  { state }: StateClient,
  timeoutMs: number,
): Promise<number | undefined> {
  // All writers share one generator. A writer that fails closes the generator, which stops the other writers.
  const groups = groupsOf(pairs);
  let written = 0;
  let revision: number | undefined;
  const writeOn = async (): Promise<void> => {
    for (const group of groups) {
      const done = await state.txn({ then: group.map((pair) => ({ op: 'put', ...pair })) }, { timeoutMs });
      written += group.length;
      revision = Math.max(revision ?? 0, done.revision);
    }
  };
  const outcomes = await Promise.allSettled(Array.from({ length: IN_FLIGHT }, writeOn));
  const failed = outcomes.find((outcome) => outcome.status === 'rejected');
  if (failed === undefined) return revision;
  const error = toCliError(failed.reason);
  if (!(error instanceof CliError)) throw error;
  const message = `${error.message} ${written} of ${pairs.length} keys are known to be written; it is safe to repeat the import.`;
  throw new CliError(error.exitCode, error.code, message, { cause: error });
}

async function importKeys(file: string, options: ImportOptions, session: Session): Promise<ExitCode> {
  const { prefix, dryRun = false, timeoutMs } = options;
  check({ op: 'list', prefix });
  const { pairs, leased } = await readImportFile(file, prefix);
  const left = leased === 0 ? '' : `; ${leased} skipped because they were attached to leases`;
  if (dryRun) {
    session.output.result({ checked: pairs.length, leased }, () => `${pairs.length} would be imported${left}`);
    return EXIT.done;
  }
  const { imported, revision } = await withSwarm(options, session, async (swarm) => {
    const writable = await (await import('../../applications/deployed')).withoutAppData(swarm, pairs, { timeoutMs });
    const last = await writeAll(writable, swarm, timeoutMs);
    await new TtlLeases(swarm, timeoutMs).releaseAll();
    return { imported: writable.length, revision: last };
  });
  session.output.result({ imported, leased, revision }, () => `${imported} imported${left}`);
  const skipped = `${pairs.length - imported} skipped, because only an application can write its own keys: use \`concordat app restore\`.`;
  return requireWhole(imported < pairs.length ? [skipped] : [], options, session.output);
}
