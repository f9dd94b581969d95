import { hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { type HeldLock, StateError } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { BOUNDS } from '@concordat/shared-state';
import { cellText, CliError, cliMain, EXIT, messageOf, usageError, type ExitCode } from '@concordat/tooling';
import { type Command, Option } from 'commander';
import { checkVariableBytes } from '../../arguments/input-encoding';
import { prepareSpawn } from '../../lock/command-process';
import { runHeld } from '../../lock/run-held';
import { startSupervisor, type Supervisor } from '../../lock/supervisor';
import { exitCodeOfSignal, onFatalSignal } from '../../lock/wrapper-process';
import { integer } from '../../arguments/options';
import { type Session } from '../../session';
import { stateOptions, type StateOptions, withSwarm } from '../../state/connection';
import { check, ttl } from '../../state/user-input';
import { claimText } from '../../state/claim-text';
import { duration } from '../../arguments/duration';
import { namesIn } from '../../clients/shown-names';

interface LockOptions extends StateOptions {
  readonly ttl: number;
  readonly wait?: number;
  readonly permits: number;
  readonly value?: string;
  readonly quiet?: boolean;
}

interface Job {
  readonly name: string;
  readonly args: readonly string[];
  readonly value: string;
  readonly options: LockOptions;
}

const TTL_MS = 10_000;
/** The maximum for `--wait`: 20 days. Node.js timers cannot exceed about 24 days. */
const WAIT_MS_MAX = 480 * 3_600_000;
/**
 * The time to wait for a lock before the CLI looks up and prints its current holders. Acquiring a free lock takes less
 * time, so the lookup is skipped in that case.
 */
const QUIET_MS = 250;
const HOLDERS_NAMED = 3;

const HELP = `\nThe command receives FENCE, CONCORDAT_LOCK and CONCORDAT_LEASE in its environment.\nThe exit code is that of the command, or 128 + n after signal n, or one of these:\n  ${EXIT.lockBusy}   the lock was not acquired within --wait\n  ${EXIT.lockLost}   the lock was lost, and the command was stopped\n  ${EXIT.notRunnable}  the command cannot be executed\n  ${EXIT.notFound}  the command was not found`;

/** Registers `concordat lock NAME -- COMMAND...`, which exits with the exit code of the command. */
export function registerLock(program: Command, session: Session): void {
  const command = program
    .command('lock')
    .description(
      'Acquire a distributed lock, run a command, and release the lock when the command exits. If the lock is lost, the command is stopped.',
    )
    .usage('[options] <lock> -- <command...>')
    .argument('<lock>', 'name of the lock')
    .argument('<command...>', 'the program and its arguments, run without a shell')
    .option(
      '--wait <time>',
      'maximum time to wait for the lock, such as 10s; 0 fails unless the lock is free (default: no limit, even during an outage)',
      duration(0, WAIT_MS_MAX),
    )
    .addOption(
      new Option('--ttl <time>', 'time after which the lock is released if its holder stops renewing it')
        .argParser(ttl)
        .default(TTL_MS, '10s'),
    )
    .option('--permits <n>', 'number of holders allowed at the same time', integer(1, BOUNDS.permits), 1)
    .option('--value <text>', 'description of this holder that other clients see (default: its process id and host)')
    .option('-q, --quiet', 'print nothing about waiting or a busy lock, as cron jobs need; failures are still printed')
    .addHelpText('after', HELP);
  stateOptions(command).action(
    session.action(async (name: string, args: readonly string[], options: LockOptions) => {
      checkDashes(session.args, args);
      checkVariableBytes(session.env);
      const { value = `process ${process.pid} on ${hostname()}` } = options;
      check({ op: 'acquire', name, lease: 1, value });
      const supervisor = startSupervisor(cliMain);
      prepareSpawn();
      const job = { name, args, value, options };
      return withSwarm(options, session, (swarm) => lockAndRun(job, swarm, supervisor, session)).finally(
        supervisor.close,
      );
    }),
  );
}

/**
 * Checks that the lock's name comes before `--`. Without this check, `lock $EMPTY -- make test` would acquire the lock
 * `make` and run `test`.
 */
function checkDashes(args: readonly string[], commandArgs: readonly string[]): void {
  const dashes = args.indexOf('--');
  if (dashes >= 0 && args.length - dashes - 1 !== commandArgs.length)
    throw usageError("put only the lock's name before --, and the command after it.");
  if (commandArgs[0] === '') throw usageError('the command is empty.');
}

async function lockAndRun(job: Job, swarm: StateClient, supervisor: Supervisor, session: Session): Promise<ExitCode> {
  const { name, args, options } = job;
  if (!(await supervisor.ready))
    throw new CliError(EXIT.no, 'INTERNAL', 'the process that watches the command did not start.');
  const held = await acquire(job, swarm, session);
  if (held === undefined) return EXIT.lockBusy;
  if (typeof held === 'string') return exitCodeOfSignal(held);
  const { fence, lease, signal } = held;
  if (session.output.json && !options.quiet) session.output.event({ event: 'acquired', lock: name, fence, lease }, '');
  const hold = { name, fence, lease, signal, ttlMs: options.ttl, leftMs: () => held.leftMs() };
  const exitCode = await runHeld(hold, args, supervisor, session.env).catch((thrown: unknown) => {
    // The swarm may be unreachable. Closing the client waits only briefly for this release.
    held.release().catch(() => undefined);
    throw thrown;
  });
  await held.release({ timeoutMs: Math.min(options.timeoutMs, options.ttl) }).catch(() => {
    // Only warn, so that the command's exit code is preserved.
    const human = `concordat: the release of ${cellText(name)} was not confirmed. The lock becomes free when its lease expires.`;
    session.output.event({ event: 'not_released', lock: name }, human);
  });
  return exitCode;
}

/**
 * Acquires the lock. Returns the signal's name instead if a signal interrupted the wait, and undefined if the lock
 * stayed busy with `--quiet`.
 */
async function acquire(job: Job, swarm: StateClient, session: Session): Promise<HeldLock | NodeJS.Signals | undefined> {
  const { name, value, options } = job;
  const { ttl: ttlMs, wait: waitMs, permits, timeoutMs, quiet = false } = options;
  const [interrupted, over] = [new AbortController(), new AbortController()];
  const interrupt = (signal: NodeJS.Signals): void => interrupted.abort(signal);
  const stopListening = onFatalSignal(interrupt);
  const timer = quiet ? undefined : setTimeout(() => void printHolders(job, swarm, session, over.signal), QUIET_MS);
  const { signal } = interrupted;
  try {
    const held = await swarm.state.semaphore(name, permits, { ttlMs, waitMs, value, timeoutMs, signal });
    if (!signal.aborted) return held;
    await held.release();
    return signal.reason as NodeJS.Signals;
  } catch (thrown) {
    if (signal.aborted) return signal.reason as NodeJS.Signals;
    if (!(thrown instanceof StateError)) throw thrown;
    if (thrown.code === 'LEASE_ENDED')
      throw new CliError(EXIT.lockLost, 'LOCK_LOST', `the command was not started: ${cellText(thrown.message)}.`);
    if (thrown.code === 'UNKNOWN_OUTCOME') {
      const message = `the command was not started, because the swarm did not confirm the request for the lock: ${cellText(messageOf(thrown.cause))}.`;
      throw new CliError(EXIT.unreachable, thrown.code, message, { cause: thrown });
    }
    if (thrown.code !== 'LOCK_TIMEOUT') throw thrown;
    if (quiet) {
      // The wait also times out during an outage, which must be reported. This read then fails.
      await swarm.state.holders(name, { timeoutMs });
      return undefined;
    }
    const message = `the lock ${cellText(name)} was not free within ${(waitMs ?? 0) / 1000} s: see \`${session.target.commandLine('proposal', 'why', '--lock', name)}\`.`;
    throw new CliError(EXIT.lockBusy, thrown.code, message, { cause: thrown });
  } finally {
    clearTimeout(timer);
    over.abort();
    stopListening();
  }
}

/**
 * Prints the lock's holders once this client is in the queue. The message is only informational, so one member's
 * unverified response is enough.
 */
async function printHolders(
  { name, value }: Job,
  swarm: StateClient,
  { output }: Session,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const answer = await swarm.call('explain_lock', { name }, { signal }).catch(() => undefined);
    const { holders = [], waiters = [], held = 0, waiting = 0 } = answer?.lock ?? {};
    const isQueued = waiting > waiters.length || waiters.some((claim) => claim.value === value);
    const named = holders.slice(0, HOLDERS_NAMED);
    const names = isQueued ? await namesIn(swarm, named, output) : {};
    if (isQueued && !hasAborted(signal)) {
      const others = held > HOLDERS_NAMED ? ` and ${held - HOLDERS_NAMED} more` : '';
      const who = `${named.map((claim) => claimText(claim, names)).join(', ')}${others}`;
      const human = `concordat: waiting for ${cellText(name)}, held by ${who}; ${waiting} in the queue`;
      output.event({ event: 'waiting', lock: name, holders, waiting }, human);
      return;
    }
    await pause(QUIET_MS, undefined, { signal }).catch(() => undefined);
  }
}

const hasAborted = (signal: AbortSignal): boolean => signal.aborted;
