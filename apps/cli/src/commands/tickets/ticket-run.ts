import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { fileStore, StateError, type SwarmTickets, type TicketRequest, type TicketStore } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { stateFolder } from '@concordat/crypto';
import { CliError, EXIT, messageOf, systemCode, usageError, type ExitCode } from '@concordat/tooling';
import { type Command } from 'commander';
import { checkVariableBytes } from '../../arguments/input-encoding';
import { exitCodeOfSignal, onFatalSignal } from '../../lock/wrapper-process';
import { type Session } from '../../session';
import { stateOptions, withSwarm } from '../../state/connection';
import { sameSwarmCommand } from '../../state/same-swarm';
import { withAgain } from '../../ticket/request-ticket';
import { askOf, askOptions, type AskOptions, waitOption } from '../../ticket/user-input';
import { Effect } from '../../ticket/run-command';
import { Run } from '../../ticket/run-once';
import { visible } from '../../ticket/text';
import { ticketLinks } from '../../ticket/links';

interface RunOptions extends AskOptions {
  readonly once?: string;
  readonly reuse?: boolean;
  readonly wait?: number;
  readonly store?: string;
}

interface Job {
  readonly ask: TicketRequest;
  readonly args: readonly string[];
  readonly store: TicketStore;
  readonly options: RunOptions;
}

/** The error codes with which the swarm refuses to approve or start an action. Some of the refusals are temporary. */
const NOT_GRANTED_CODES = [
  'NOT_PERMITTED',
  'NO_POLICY',
  'HALTED',
  'TOO_FEW_APPROVERS',
  'OVER_BUDGET',
  'KEY_REUSED',
  'WRONG_STATE',
];

const HELP = `\nThe ticket's arguments are {"command":[...]}. The command receives CONCORDAT_TICKET and FENCE in its environment.\nThe exit code is that of the command (or of an earlier run with the same --once), or 128 + n after signal n,\nor one of these:\n  ${EXIT.stillWaiting}   the time in --wait has passed\n  ${EXIT.noLeave}   the command was not approved\n  ${EXIT.unsure}   the ticket is unsure: the command was started, but its outcome is unknown\n  ${EXIT.notRunnable}  the command cannot be executed\n  ${EXIT.notFound}  the command was not found`;

/** Registers `concordat ticket run -- COMMAND...`, which exits with the exit code of the command. */
export function registerTicketRun(ticket: Command, session: Session): void {
  const command = askOptions(ticket.command('run'))
    .description('Request approval to run a command, wait for the approval, and run the command at most once.')
    .usage('--kind <kind> [options] -- <command...>')
    .argument('<command...>', 'the program and its arguments, run without a shell')
    .option(
      '--once <key>',
      'ticket key: your name for this action, such as release-1.2; a second run with the same name does not run the command again (default: a random name)',
    )
    .option(
      '--reuse',
      'run the command again if the swarm has forgotten the key of --once, and only the store remembers it',
    )
    .addOption(waitOption())
    .option(
      '--store <dir>',
      'directory in which this machine records the commands it has run (default: ~/.local/state/concordat/tickets)',
    )
    .addHelpText('after', HELP);
  stateOptions(command).action(
    session.action(async (args: readonly string[], options: RunOptions) => {
      checkDashes(session.args, args);
      checkVariableBytes(session.env);
      const ask = askOf(options, options.once ?? randomUUID(), { command: args });
      const job = { ask, args, options, store: await openStore(options, session) };
      return withSwarm(options, session, (swarm) =>
        untilInterrupted((signal) => askAndRun(job, swarm, signal, session)),
      );
    }),
  );
}

/**
 * Checks that `--` directly precedes the user's command. Without `--`, concordat could parse the command's flags as its
 * own, or run a stray argument as the command.
 */
function checkDashes(args: readonly string[], commandArgs: readonly string[]): void {
  if (args.at(-commandArgs.length - 1) !== '--')
    throw usageError('put only options before --, and the command after it.');
  if (commandArgs[0] === '') throw usageError('the command is empty.');
}

/**
 * Opens the local store in which this executor records the tickets that it has run. By default, the store is in the
 * user's state directory and not in the cache, because it must survive crashes and cache cleanup.
 */
async function openStore({ store }: RunOptions, { env }: Session): Promise<TicketStore> {
  const home = stateFolder(env);
  const folder = store ?? (home && join(home, 'tickets'));
  if (!folder)
    throw usageError('no directory is available for recording executed commands: pass --store, or set HOME.');
  return fileStore(folder).catch((thrown: unknown) => {
    const reason = systemCode(thrown) ?? messageOf(thrown);
    throw usageError(
      `the directory ${folder} cannot be used to record executed commands (${reason}): choose another directory with --store.`,
      {
        cause: thrown,
      },
    );
  });
}

/**
 * Runs `work` with an AbortSignal that aborts when this process receives an operating system signal, such as SIGINT.
 * The first SIGINT only makes `work` stop waiting, so that the ticket's state can still be reported. A second SIGINT
 * terminates this process, unless the user's command is running. Other fatal signals, such as SIGTERM, behave in the
 * same way.
 */
async function untilInterrupted(work: (signal: AbortSignal) => Promise<ExitCode>): Promise<ExitCode> {
  const interrupted = new AbortController();
  const interrupt = (signal: NodeJS.Signals): void =>
    interrupted.abort(
      new CliError(
        exitCodeOfSignal(signal),
        'INTERRUPTED',
        `interrupted by ${signal}: this process did not run the command.`,
      ),
    );
  const stopListening = onFatalSignal(interrupt);
  try {
    return await work(interrupted.signal);
  } catch (thrown) {
    interrupted.signal.throwIfAborted();
    if (!(thrown instanceof StateError && NOT_GRANTED_CODES.includes(thrown.code))) throw thrown;
    throw new CliError(EXIT.noLeave, thrown.code, `${visible(thrown.message)}.`, { cause: thrown });
  } finally {
    stopListening();
  }
}

/**
 * Throws if the policy does not list this client as an executor. This check avoids asking the approvers about a ticket
 * that this client could never start.
 */
async function checkExecutor(
  tickets: SwarmTickets,
  { kind, timeoutMs }: RunOptions,
  signal: AbortSignal,
): Promise<void> {
  const policy = (await tickets.policies({ timeoutMs, signal })).find(({ kinds }) => kinds.includes(kind));
  const { id = '' } = tickets;
  if (policy?.executors.includes(id) === false)
    throw new StateError(
      'NOT_PERMITTED',
      `the policy "${policy.name}" does not list your client id ${id} as an executor`,
    );
}

async function askAndRun(job: Job, swarm: StateClient, signal: AbortSignal, session: Session): Promise<ExitCode> {
  const { ask, args, store, options } = job;
  const linkOf = ticketLinks(options, session);
  await checkExecutor(swarm.tickets, options, signal);
  return new Run({
    ...{ swarm, args, store, signal, linkOf },
    request: await withAgain(swarm.tickets, ask, options),
    isNamed: options.once !== undefined,
    reuse: options.reuse,
    effect: new Effect(session.env, signal),
    waitMs: options.wait,
    timeoutMs: options.timeoutMs,
    command: sameSwarmCommand(options, session),
    output: session.output,
  }).toEnd();
}
