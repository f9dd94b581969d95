import { VERSION } from '@concordat/api';
import { CliError, EXIT, messageOf, type ExitCode } from '@concordat/tooling';
import { Command, CommanderError } from 'commander';
import { loadCommandsFor } from './commands/command-table';
import { contextOption } from './contexts/selection';
import { addSwarmDiscovery } from './discovery/swarm-option';
import { acceptDashedIds } from './arguments/dashed-ids';
import { assignStandardStreams } from './arguments/file-arguments';
import { checkArgumentBytes, requireValidPaths } from './arguments/input-encoding';
import { addHelp, HELP_LAYOUT } from './help/help';
import { withFullNames } from './help/unknown-command';
import { normalizeArguments } from './arguments/normalized-arguments';
import { Output, type Surroundings } from './output/output';
import { Session, type Register } from './session';

/** Runs one command line (without `node` and the script) and returns its exit code. Never rejects. */
export async function runCli(
  args: readonly string[],
  surroundings: Surroundings,
  commands?: readonly Register[],
): Promise<ExitCode> {
  // Look for --json before parsing, so that parse errors are also printed as JSON.
  const end = args.indexOf('--');
  const session = new Session(
    new Output(surroundings, args.slice(0, end < 0 ? args.length : end).includes('--json')),
    args,
  );
  surroundings.redirectWarnings?.((message) => session.output.warning(message));
  let failure: unknown;
  try {
    const program = createProgram(session, commands ?? (await loadCommandsFor(args)));
    checkArgumentBytes(args);
    await program.parseAsync(args, { from: 'user' });
  } catch (thrown) {
    failure = thrown;
    session.exitCode = reportFailure(thrown, session.output);
  }
  try {
    await surroundings.finishOut?.();
  } catch (thrown) {
    const isReported = failure instanceof CliError && [failure, failure.cause].includes(thrown);
    const exitCode = isReported ? EXIT.usage : reportFailure(thrown, session.output);
    if (session.exitCode === EXIT.done) return exitCode;
  }
  return session.exitCode;
}

/** Creates the CLI with the given commands, and its options and help. */
export function createProgram(session: Session, commands: readonly Register[]): Command {
  const program = new Command('concordat')
    .description(
      'Concordat lets agents share decisions, keys, locks and single-use approvals through a swarm: servers that stay correct even if some of them fail or lie.',
    )
    .version(session.output.json ? JSON.stringify({ version: VERSION }) : VERSION, '--version', 'print the version')
    .option('--json', 'print results as JSON on standard output, and errors as JSON on standard error')
    .addOption(contextOption())
    .helpOption('-h, --help', 'show this help')
    .configureHelp(HELP_LAYOUT)
    .exitOverride()
    .configureOutput({
      writeOut: (text) => session.surroundings.out(text),
      // Commander writes a command's help here if its subcommand is missing.
      writeErr: (text) => (session.output.json ? undefined : session.surroundings.err(text)),
      // Errors are printed once, by reportFailure.
      outputError: () => undefined,
    });
  for (const register of commands) register(program, session);
  addSwarmDiscovery(program, session);
  acceptDashedIds(program);
  normalizeArguments(program);
  requireValidPaths(program, session.env);
  assignStandardStreams(program, session);
  addHelp(program);
  return program;
}

/** Prints an error, and returns its exit code. */
function reportFailure(thrown: unknown, output: Output): ExitCode {
  if (thrown instanceof CommanderError) {
    if (thrown.exitCode === 0) return EXIT.done;
    const bare = thrown.code === 'commander.help';
    if (bare && !output.json) output.surroundings.err('\n');
    const message = bare ? 'specify a command.' : withFullNames(thrown.message.replace(/^error: /, ''));
    output.failure({ code: 'USAGE', message });
    return EXIT.usage;
  }
  if (thrown instanceof CliError) {
    const { code, message } = thrown;
    if (thrown.exitCode === EXIT.done) output.result({ code, message }, () => message);
    else output.failure(thrown);
    return thrown.exitCode;
  }
  output.failure({ code: 'INTERNAL', message: messageOf(thrown) });
  return EXIT.no;
}
