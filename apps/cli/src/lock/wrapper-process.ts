import { closeSync, constants as files, openSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { isatty } from 'node:tty';
import { type ExitCode } from '../errors';
import { recordDescriptors } from './descriptors';
import { ignoredSignals } from './ignored-signals';

// `lock` and `ticket run` wrap a user's command. This module holds the state of such a process, and undoes what Node.js does differently from a
// program such as flock(1) when it starts and ends.

/** What this process was started with, and passes on to the command. */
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

/** Empty before `prepareWrapper`. */
export const inheritance = (): Inheritance => inherited;

/** The exit code that a shell reports for a process that a signal has ended. */
export const exitCodeOfSignal = (signal: NodeJS.Signals): ExitCode => 128 + constants.signals[signal];

/** Whether a command line may be that of `lock` or `ticket run`. It is needed before the command line is parsed. */
export function mayWrapCommand(args: readonly string[]): boolean {
  const own = args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
  return own.includes('lock') || (own.includes('ticket') && own.includes('run'));
}

/** Has this process ignore signals. Unlike with SIG_IGN, other listeners still get them. */
export function ignoreSignals(signals: readonly NodeJS.Signals[]): void {
  for (const signal of signals) process.on(signal, () => undefined);
}

/** Node.js restores the system's default action when the last listener is removed. */
function restoreDefaultAction(signal: NodeJS.Signals): void {
  process.on(signal, () => undefined).removeAllListeners(signal);
}

/** Node.js makes a pipe non-blocking, and that flag is shared with every other process that writes to the pipe. */
function keepBlocking(stream: NodeJS.WriteStream): void {
  (stream as { _handle?: { setBlocking?: (isBlocking: boolean) => void } })._handle?.setBlocking?.(true);
}

/** At its exit Node.js restores the modes of each terminal on a standard descriptor, which would undo the command's `stty`. */
function keepTerminalModes(terminals: readonly number[]): void {
  if (terminals.length === 0 || process.platform === 'win32') return;
  try {
    // Stays open until the exit. Closing the last descriptor of a pseudo-terminal makes its owner hang up.
    openSync('/dev/tty', files.O_RDONLY | files.O_NONBLOCK);
  } catch {
    // Without a controlling terminal there is no hangup.
  }
  for (const descriptor of terminals) closeSync(descriptor);
}

/** Call it before this process opens any file or stream. */
export function prepareWrapper(args: readonly string[]): void {
  // Otherwise SIGUSR1 opens a debugger port into a process that holds a private key.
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

/** Records that this process has received a signal and has put off its default action. */
export const noteSignal = (signal: NodeJS.Signals): void => void received.add(signal);

/** Calls `listener` at the first signal of each kind that would end this process. Returns a function that stops listening. */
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
 * Ends this process by a signal that it received, if the exit code stands for that signal. `$?` is the same either way, but a shell stops its
 * script after Ctrl-C only if the child died of SIGINT, and systemd counts exit code 143 as a failure.
 */
function endBySignal(exitCode: ExitCode): void {
  const signal = [...received].find((each) => exitCodeOfSignal(each) === exitCode);
  if (signal === undefined || process.platform === 'win32') return;
  try {
    writeFileSync('/proc/self/coredump_filter', '0');
  } catch {
    // Only Linux can keep the memory, with the private key, out of a core dump.
  }
  restoreDefaultAction(signal);
  process.kill(process.pid, signal);
}
