import { spawnSync } from 'node:child_process';
import { readlinkSync } from 'node:fs';
import { constants } from 'node:os';
import { basename } from 'node:path';
import { type Surroundings } from '../output/output';
import { descriptorTarget } from './descriptors';
import { procFile } from './process-table';

// A program normally inherits the set of ignored signals. Node.js resets this set before any script runs, and again in
// each child. This file infers the set from the parent process, and starts the command through a system program that
// ignores those signals again.

/**
 * If the parent process ignores one of these signals, assume that this process was also started with the signal
 * ignored. That assumption is wrong for other signals: shells, `system(3)` and language runtimes ignore those only for
 * themselves, and restore them for a child.
 */
const FROM_ANY_PARENT: readonly NodeJS.Signals[] = ['SIGHUP', 'SIGUSR1', 'SIGUSR2'];
/**
 * If the parent is a shell script that ignores one of these signals, assume that this process was also started with the
 * signal ignored. A script ignores these signals only after `trap ''` or because its own parent did, and in both cases
 * its children ignore them too.
 */
const FROM_SCRIPT: readonly NodeJS.Signals[] = [
  ...FROM_ANY_PARENT,
  'SIGINT',
  'SIGQUIT',
  'SIGTERM',
  'SIGPIPE',
  'SIGALRM',
];
const SHELL_PROGRAM = /^(a|ba|da|k|z)?sh$/;

/**
 * Infers which signals were ignored when this process started, from the parent process (on Linux) and the `_`
 * environment variable.
 */
export function ignoredSignals(env: Surroundings['env']): NodeJS.Signals[] {
  if (process.platform === 'win32') return [];
  const status = procFile(process.ppid, 'status');
  const mask = BigInt(`0x${/^SigIgn:\t(\w+)$/m.exec(status)?.[1] ?? 0}`);
  const isIgnored = (signal: NodeJS.Signals): boolean => ((mask >> BigInt(constants.signals[signal] - 1)) & 1n) === 1n;
  const parent = parentProgram();
  // An interactive shell ignores SIGTSTP for its job control.
  const isScript = SHELL_PROGRAM.test(parent) && !isIgnored('SIGTSTP');
  const ignored = new Set((isScript ? FROM_SCRIPT : FROM_ANY_PARENT).filter(isIgnored));
  // Shells other than dash may ignore SIGQUIT only for themselves. Count SIGQUIT as inherited only if SIGINT is ignored
  // too, as it is in a background job.
  if (parent !== 'dash' && !ignored.has('SIGINT')) ignored.delete('SIGQUIT');
  if (isStartedByNohup(env)) ignored.add('SIGHUP');
  return [...ignored];
}

function parentProgram(): string {
  try {
    return basename(readlinkSync(`/proc/${process.ppid}/exe`));
  } catch {
    return '';
  }
}

/** Detects a start through nohup. nohup replaces itself with its command, so it can only be detected indirectly. */
function isStartedByNohup({ _: program = '' }: Surroundings['env']): boolean {
  const ofParent = (file: string): string[] => procFile(process.ppid, file).split('\0');
  // bash and zsh set the variable `_` to the program that they start. If the parent's environment has the same value,
  // nohup started an ancestor and not this process.
  if (basename(program) === 'nohup' && !ofParent('environ').includes(`_=${program}`)) return true;
  // A parent such as `timeout 1h nohup concordat ...` has `nohup` in its arguments, directly before this process's
  // command line.
  const argv = ofParent('cmdline');
  const isOwn = (argument = ''): boolean =>
    [process.argv0, process.argv[1] ?? ''].some((own) => basename(own) === basename(argument));
  if (argv.some((argument, index) => basename(argument) === 'nohup' && isOwn(argv[index + 1]))) return true;
  // GNU nohup replaces a terminal on standard input with /dev/null, opened for writing only.
  return descriptorTarget('self', 0) === '/dev/null' && /^flags:\t\d*1$/m.test(procFile(process.pid, 'fdinfo/0'));
}

/** Returns a command line that ignores `signals` and then executes the command in the same process. */
export function withIgnoredSignals(argv: readonly string[], signals: readonly NodeJS.Signals[]): string[] {
  const names = signals.map((signal) => signal.slice('SIG'.length));
  const option = `--ignore-signal=${names.join()}`;
  // Prefer GNU env to a shell, because a shell adds environment variables and drops those with unusual names. env
  // cannot be used if the command's name contains `=`, because env would read the name as a variable assignment.
  const canUseEnv = !/=|^-$/.test(argv[0] ?? '') && spawnSync('/usr/bin/env', [option, '--version']).status === 0;
  if (canUseEnv) return ['/usr/bin/env', option, '--', ...argv];
  return ['/bin/sh', '-c', `trap '' ${names.join(' ')}; exec "$@"`, 'sh', ...argv];
}
