import { randomBytes } from 'node:crypto';
import { accessSync, closeSync, constants, openSync, statSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { cellText, CliError, EXIT, messageOf, systemCode, type ExitCode } from '@concordat/tooling';
import { type Surroundings } from '../output/output';
import { type CommandProcess, spawnProcess } from './command-process';
import { ProcessTree, type ProcessMarks } from './process-tree';
import { SignalForwarder } from './forwarding';
import { withIgnoredSignals } from './ignored-signals';
import { processTable, terminalStatus } from './process-table';
import { inheritance } from './wrapper-process';

// Runs a user's command transparently: the command inherits this process's file descriptors, receives its signals, and
// determines its exit code.

/**
 * The lowest file descriptor for the marker file, which the command's processes inherit so that they can be found
 * later. Shell scripts usually choose lower numbers for their own files.
 */
const MARK_DESCRIPTOR_MIN = 64;
/** The directories that execvp(3) searches when PATH is not set. */
const DEFAULT_PATH = '/usr/bin:/bin';

/** A command that was started. */
export interface RunningCommand {
  readonly pid: number;
  readonly family: ProcessTree;
  /** Resolves when the command exits. `wasInterrupted` is true if a signal ended the command early. */
  readonly exit: Promise<{ readonly exitCode: ExitCode; readonly wasInterrupted: boolean }>;
  readonly stopForwarding: () => void;
}

/** Returns the error for a command that could not be spawned. */
export function notStarted(file: string, thrown: unknown): CliError {
  const code = systemCode(thrown);
  if (code === 'ENOENT') return new CliError(EXIT.notFound, 'COMMAND_NOT_FOUND', `${cellText(file)} was not found.`);
  const message = `${cellText(file)} cannot be run (${code ?? messageOf(thrown)}).`;
  return new CliError(EXIT.notRunnable, 'COMMAND_NOT_RUNNABLE', message, { cause: thrown });
}

/**
 * Creates the markers by which the processes of the next command can be found later: an environment variable and a file
 * descriptor. The markers are unique, so a command under two nested `concordat lock` calls carries the markers of both.
 */
export function newProcessMarks(): ProcessMarks {
  const mark = `CONCORDAT_HOLD_${randomBytes(8).toString('hex')}`;
  let markDescriptor = MARK_DESCRIPTOR_MIN;
  while (inheritance().descriptors().includes(markDescriptor)) markDescriptor++;
  const outsiders = (processTable() ?? []).filter(({ group }) => group === process.pid).map(({ pid }) => pid);
  return { mark, markDescriptor, ...(outsiders.length > 0 && { sharedGroup: { id: process.pid, outsiders } }) };
}

/**
 * Creates an empty file with the name `mark`, opens it and deletes it. A process that inherits the descriptor can be
 * recognized by that name. Returns undefined if the file cannot be created, and on systems other than Linux, which do
 * not show other processes' open files.
 */
function openMarkFile(mark: string): number | undefined {
  if (process.platform !== 'linux') return undefined;
  try {
    const path = join(tmpdir(), mark);
    const descriptor = openSync(path, constants.O_RDONLY | constants.O_CREAT | constants.O_EXCL, 0o400);
    unlinkSync(path);
    return descriptor;
  } catch {
    return undefined;
  }
}

function isRunnable(file: string, { PATH: path = DEFAULT_PATH }: Surroundings['env']): boolean {
  const candidates = file.includes('/') ? [file] : path.split(delimiter).map((directory) => join(directory, file));
  return candidates.some((candidate) => {
    try {
      accessSync(candidate, constants.X_OK);
      return statSync(candidate).isFile();
    } catch {
      return false;
    }
  });
}

async function spawnCommand(
  argv: readonly string[],
  env: Surroundings['env'],
  marks: ProcessMarks,
): Promise<CommandProcess> {
  const { descriptors, ignored } = inheritance();
  // To pass on ignored signals, start the command through `env` or `sh`. If the command is not executable, spawn it
  // directly instead: `env` or `sh` would report the failure as an exit code, which looks as if the command had run.
  const isIndirect = ignored.length > 0 && isRunnable(argv[0] ?? '', env);
  const commandLine = isIndirect ? withIgnoredSignals(argv, ignored) : argv;
  const passed = new Map([0, 1, 2, ...descriptors()].map((descriptor) => [descriptor, descriptor]));
  const markFile = openMarkFile(marks.mark);
  if (markFile !== undefined && marks.markDescriptor !== undefined) passed.set(marks.markDescriptor, markFile);
  const stdio = Array.from({ length: Math.max(...passed.keys()) + 1 }, (_, index) => passed.get(index) ?? 'ignore');
  // Only Linux can find the command's children by their environment or open files. On other systems, the command needs
  // its own process group for this. Node.js creates a group only together with a new session, which detaches the
  // command from the terminal. The command therefore gets its own group only if there is no terminal.
  const detached = process.platform !== 'linux' && terminalStatus() === 'none';
  try {
    return await spawnProcess(commandLine, { stdio, env: { ...env, [marks.mark]: '1' }, detached });
  } finally {
    if (markFile !== undefined) closeSync(markFile);
  }
}

/**
 * Starts a command, and forwards signals to it until `stopForwarding` is called. Rejects with a CliError if the command
 * cannot start.
 */
export async function startCommand(
  argv: readonly string[],
  env: Surroundings['env'],
  marks: ProcessMarks,
): Promise<RunningCommand> {
  const forwarder = new SignalForwarder();
  const command = await spawnCommand(argv, env, marks).catch((thrown: unknown) => {
    forwarder.stop();
    throw notStarted(argv[0] ?? '', thrown);
  });
  const tree = new ProcessTree(marks, command.pid);
  forwarder.forwardTo(command, tree);
  return {
    pid: command.pid,
    family: tree,
    exit: command.ended.then((end) => ({ exitCode: end.exitCode, wasInterrupted: forwarder.hasInterrupted(end) })),
    stopForwarding: () => forwarder.stop(),
  };
}
