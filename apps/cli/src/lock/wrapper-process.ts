import { closeSync, constants as files, openSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { isatty } from 'node:tty';
import { type ExitCode } from '@concordat/tooling';
import { keepBlocking } from '../output/standard-output';
import { recordDescriptors } from './descriptors';
import { ignoredSignals } from './ignored-signals';

// `lock` and `ticket run` wrap a user's command. This module keeps the state of such a wrapper process, and makes
// Node.js behave like flock(1) at startup and exit.

/** The file descriptors and ignored signals that this process inherited, and passes on to the command. */
export interface Inheritance {
  readonly descriptors: () => readonly number[];
  readonly ignored: readonly NodeJS.Signals[];
}

/**
 * The signals that end a process by default, and that Node.js can handle. SIGPIPE and SIGXFSZ are left out, because this process's own writes
 * raise them.
 */
export const FATAL_SIGNALS: readonly NodeJS.Signals[] = (
  [
    ...['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGUSR1', 'SIGUSR2', 'SIGALRM', 'SIGVTALRM', 'SIGPROF'],
    ...['SIGXCPU', 'SIGIO', 'SIGPWR', 'SIGSTKFLT', 'SIGABRT', 'SIGTRAP', 'SIGSYS'],
  ] as NodeJS.Signals[]
).filter((signal) => signal in constants.signals);

let inherited: Inheritance = { descriptors: () => [], ignored: [] };
const received = new Set<NodeJS.Signals>();

/** Returns the inherited descriptors and ignored signals. Both are empty until `prepareWrapper` has run. */
export const inheritance = (): Inheritance => inherited;

/** Returns the exit code that a shell reports for a process that was killed by a signal. */
export const exitCodeOfSignal = (signal: NodeJS.Signals): ExitCode => 128 + constants.signals[signal];

/**
 * Returns true if the arguments may be those of `lock` or `ticket run`. This is an estimate, because it is needed
 * before the command line is parsed.
 */
export function mayWrapCommand(args: readonly string[]): boolean {
  const own = args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
  return own.includes('lock') || (own.includes('ticket') && own.includes('run'));
}

/** Makes this process ignore the given signals. Unlike with SIG_IGN, other listeners still receive them. */
export function ignoreSignals(signals: readonly NodeJS.Signals[]): void {
  for (const signal of signals) process.on(signal, () => undefined);
}

/**
 * Restores the system's default action for a signal. Node.js does this when the signal's last listener is removed, so
 * this function adds a listener and removes all listeners.
 */
function restoreDefaultAction(signal: NodeJS.Signals): void {
  process.on(signal, () => undefined).removeAllListeners(signal);
}

/**
 * Closes the standard descriptors that are terminals. Otherwise Node.js restores their modes at exit, which would undo
 * the command's `stty` changes.
 */
function keepTerminalModes(terminals: readonly number[]): void {
  if (terminals.length === 0 || process.platform === 'win32') return;
  try {
    // Keep the terminal open until exit, because closing the last descriptor of a pseudo-terminal causes a hangup.
    openSync('/dev/tty', files.O_RDONLY | files.O_NONBLOCK);
  } catch {
    // Without a controlling terminal there is no hangup.
  }
  for (const descriptor of terminals) closeSync(descriptor);
}

/** Prepares this process to wrap a command. Call it before the process opens any file or stream. */
export function prepareWrapper(args: readonly string[]): void {
  // By default, Node.js opens a debugger port on SIGUSR1. Disable that, because this process has a private key in
  // memory.
  if (FATAL_SIGNALS.includes('SIGUSR1')) restoreDefaultAction('SIGUSR1');
  inherited = { descriptors: recordDescriptors(args), ignored: ignoredSignals(process.env) };
  ignoreSignals(inherited.ignored.filter((signal) => FATAL_SIGNALS.includes(signal)));
  keepBlocking(process.stdout);
  keepBlocking(process.stderr);
  const terminals = [0, 1, 2].filter((descriptor) => isatty(descriptor));
  process.once('exit', (exitCode) => {
    keepTerminalModes(terminals);
    endBySignal(exitCode);
  });
}

/** Records that this process received a signal and deferred its default action. */
export const noteSignal = (signal: NodeJS.Signals): void => void received.add(signal);

/**
 * Calls `listener` on the first occurrence of each signal that would terminate this process. Returns a function that
 * stops listening.
 */
export function onFatalSignal(listener: (signal: NodeJS.Signals) => void): () => void {
  const signals = FATAL_SIGNALS.filter((signal) => !inherited.ignored.includes(signal));
  const handle = (signal: NodeJS.Signals): void => {
    noteSignal(signal);
    listener(signal);
  };
  for (const signal of signals) process.once(signal, handle);
  return () => {
    for (const signal of signals) process.removeListener(signal, handle);
  };
}

/**
 * If the exit code corresponds to a signal that this process received, terminates the process with that signal. A shell
 * shows the same `$?` as for a normal exit, but the difference matters in two cases:
 *
 * - After Ctrl-C, a shell stops its script only if the child was terminated by SIGINT.
 * - systemd counts exit code 143 as a failure, but termination by SIGTERM as a clean stop.
 */
function endBySignal(exitCode: ExitCode): void {
  const signal = [...received].find((each) => exitCodeOfSignal(each) === exitCode);
  if (signal === undefined || process.platform === 'win32') return;
  try {
    writeFileSync('/proc/self/coredump_filter', '0');
  } catch {
    // Only Linux has `coredump_filter`, which keeps memory, including the private key, out of a core dump.
  }
  restoreDefaultAction(signal);
  process.kill(process.pid, signal);
}
