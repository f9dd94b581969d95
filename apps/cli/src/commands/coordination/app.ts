import { APP_BOUNDS } from '@concordat/shared-state';
import { EXIT } from '@concordat/tooling';
import { type Command } from 'commander';
import type { DeployOptions } from '../../applications/deploy';
import { invoke, type InvokeOptions } from '../../applications/invoke';
import type { RemoveOptions } from '../../applications/remove';
import type { ShowOptions } from '../../applications/views';
import { integer, repeated } from '../../arguments/options';
import { size, sizeText } from '../../arguments/size';
import { CLIENT_FORMS } from '../../clients/client-arguments';
import { type Session } from '../../session';
import { keyOption, operatorOptions, stateOptions, type StateOptions } from '../../state/connection';
import { registerRepairs } from './app-repairs';

const NAME = 'name of the application';
const DEPLOY_HELP = `\n<clients> is "anybody", "none", or a list with commas. A client is ${CLIENT_FORMS}.\nAn upgrade keeps the data, and the callers, readers, quota and sandbox that you omit. A list replaces the earlier list.`;

/** Registers `concordat app`. Scripts run `call` and `query` often, so the other subcommands load their code on use. */
export function registerApp(program: Command, session: Session): void {
  const app = program
    .command('app')
    .description('Deploy and call applications: JavaScript modules that every member runs.');
  registerChanges(app, session);
  registerRepairs(app, session);
  for (const [kind, description] of [
    ['call', 'Run a function that may change the data, and print its result as JSON. Exits with 1 if it throws.'],
    ['query', 'Run a function that only reads the data, and print its result as JSON. Exits with 1 if it throws.'],
  ] as const) {
    const command = app.command(kind).option('--from <file>', 'read the input from this file, or - for standard input');
    if (kind === 'call')
      command.option('--idempotency-key <text>', 'for 24 hours, your repeat with this text prints the first result');
    stateOptions(command)
      .description(description)
      .argument('<name>', NAME)
      .argument('<function>', `name of the ${kind}`)
      .argument('[json]', 'the input (default: {})')
      .action(
        session.action((appName: string, name: string, json: string | undefined, options: InvokeOptions) =>
          invoke({ kind, app: appName, name, json }, options, session),
        ),
      );
  }
  stateOptions(app.command('list'))
    .description('List the applications. A removed application is listed until all of its data is deleted.')
    .action(
      session.action(async (options: StateOptions) =>
        (await import('../../applications/views')).list(options, session),
      ),
    );
  stateOptions(app.command('show').option('--code', 'print only the code; a pipe receives the exact bytes'))
    .description(`Show an application's functions, hash and terms. Exits with ${EXIT.absent} if it is not deployed.`)
    .argument('<name>', NAME)
    .action(
      session.action(async (name: string, options: ShowOptions) =>
        (await import('../../applications/views')).show(name, options, session),
      ),
    );
}

function registerChanges(app: Command, session: Session): void {
  const deploy = app
    .command('deploy')
    .description("Check a module, and create or upgrade an application with it. Requires an operator's key.")
    .argument('<name>', NAME)
    .argument(
      '<file>',
      `one ES module in UTF-8 of at most ${sizeText(APP_BOUNDS.largeCodeBytes)}, or - for standard input`,
    )
    .option(
      '--callers <clients>',
      'clients that may call; required for a new application (default on a local swarm: anybody)',
      repeated,
    )
    .option('--readers <clients>', 'restricted clients that may query, read and watch (default: none)', repeated)
    .option('--quota <size>', `maximum size of the data (default: ${sizeText(APP_BOUNDS.defaultQuotaBytes)})`, size)
    .option(
      '--sandbox <version>',
      'version of the globals and limits (default: 2, or that of the deployed version)',
      integer(1, 2),
    )
    .option('--lone-pause', 'let one operator pause the application alone')
    .option('--no-lone-pause', "require the operators' threshold for a pause (default for a new application)")
    .addHelpText('after', DEPLOY_HELP);
  operatorOptions(keyOption(deploy)).action(
    session.action(async (name: string, file: string, options: DeployOptions) =>
      (await import('../../applications/deploy')).deploy(name, file, options, session),
    ),
  );
  operatorOptions(
    keyOption(app.command('remove').option('--force', 'confirm the deletion if the application has data')),
  )
    .description("Remove an application, and permanently delete its data. Requires an operator's key.")
    .argument('<name>', NAME)
    .action(
      session.action(async (name: string, options: RemoveOptions) =>
        (await import('../../applications/remove')).remove(name, options, session),
      ),
    );
}
