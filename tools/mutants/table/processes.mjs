import { patch, test } from './build.mjs';

/** Mutants of the rules for child processes, non-UTF-8 arguments and platform differences. */
export const PROCESSES = [
  {
    name: 'unnamed-signal-counts-as-success',
    section: '15',
    rule: 'A command that is killed by a real-time signal does not count as a success.',
    patches: [patch('cli/lock/command-process', 'waitStatus & SIGNAL_BITS', '0')],
    killers: [
      test('cli/ticket/run-command', 'has no known outcome when the command is killed by a signal without a name'),
    ],
  },
  {
    name: 'orphan-without-variable-outlives-lock',
    section: '14',
    rule: "The command's descendants are ended with the lock, even if they have cleared their environment.",
    patches: [patch('cli/lock/process-tree', '?.includes(mark) === true', '=== mark')],
    killers: [test('cli/lock/supervisor')],
  },
  {
    name: 'unmarked-child-outlives-signal',
    section: '14',
    rule: 'An unmarked child process is ended before the lock is released, even if a forwarded signal has ended its parent.',
    patches: [patch('cli/lock/forwarding', 'this.tree?.remember()', 'this.tree?.toString()')],
    killers: [
      test(
        'cli/ticket/run-command',
        'leaves no child running after SIGTERM, even one that inherited no environment or descriptors',
      ),
    ],
  },
  {
    name: 'invalid-argument-bytes-are-replaced',
    section: '14',
    rule: 'An argument that is not valid UTF-8 is rejected, so that two different keys never become the same key.',
    patches: [patch('cli/arguments/input-encoding', 'args.entries()', '[]')],
    killers: [test('cli/arguments/input-encoding')],
  },
  {
    name: 'directory-sync-error-is-ignored',
    section: '6',
    rule: 'A failed directory sync is an error, unless the file system does not support directory syncs.',
    patches: [patch('files/sync-folder', '!isUnsupported(error)', 'false')],
    killers: [test('storage/platforms')],
  },
  {
    name: 'reservation-stays-in-drive-cache',
    section: '6',
    rule: "On macOS a reserved number is used only after the drive's cache is flushed.",
    patches: [patch('storage/level', "process.platform !== 'darwin'", "process.platform !== 'aix'")],
    killers: [test('storage/platforms')],
  },
];
