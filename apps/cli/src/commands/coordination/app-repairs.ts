import { type Command } from 'commander';
import type { ExportOptions } from '../../applications/export';
import type { RestoreOptions } from '../../applications/restore';
import { type Session } from '../../session';
import { keyOption, type OfflineOptions, operatorOptions, stateOptions } from '../../state/connection';

const NAME = 'name of the application';

/** Registers the subcommands of `concordat app` that undo a bad deployment. */
export function registerRepairs(app: Command, session: Session): void {
  const repair = (command: Command, description: string): Command =>
    operatorOptions(keyOption(command))
      .description(`${description} Requires an operator's key.`)
      .argument('<name>', NAME);
  repair(app.command('rollback'), 'Deploy the previous code again, and keep the data and the terms.').action(
    session.action(async (name: string, options: OfflineOptions) =>
      (await import('../../applications/rollback')).rollback(name, options, session),
    ),
  );
  for (const [action, description] of [
    ['pause', "Refuse an application's calls. Its queries continue."],
    ['resume', "End an application's pause."],
  ] as const)
    repair(app.command(action), description).action(
      session.action(async (name: string, options: OfflineOptions) =>
        (await import('../../applications/pause')).pauseOrResume(action, name, options, session),
      ),
    );
  stateOptions(
    app
      .command('export')
      .option('--out <file>', 'write to this file instead of standard output')
      .option('--force', 'write to an existing file, and replace an earlier export of this application'),
  )
    .description("Export an application's data at one revision, as JSON lines with a checksum.")
    .argument('<name>', NAME)
    .action(
      session.action(async (name: string, options: ExportOptions) =>
        (await import('../../applications/export')).exportData(name, options, session),
      ),
    );
  repair(
    app
      .command('restore')
      .option('--force', 'accept a file without a checksum, as from `concordat state export`')
      .option('--again', 'repeat the latest completed restore, which discards the writes since then'),
    "Replace all of an application's data with an export, or continue an interrupted restore.",
  )
    .argument('<file>', 'the export, or - for standard input')
    .action(
      session.action(async (name: string, file: string, options: RestoreOptions) =>
        (await import('../../applications/restore')).restore(name, file, options, session),
      ),
    );
}
