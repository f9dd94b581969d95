import { patch, test } from './build.mjs';

/** What wrapped commands, argument bytes and other platforms must not break. */
export const PROCESSES = [
  {
    name: 'unnamed-signal-counts-as-success',
    section: '15',
    rule: 'A command that dies of a real-time signal has failed.',
    patches: [patch('cli/lock/command-process', '(status ?? 0) & SIGNAL_BITS', '0')],
    killers: [
      test('cli/ticket/run-command', 'leaves its exit code in the ticket when it is killed by a signal without a name'),
    ],
  },
  {
    name: 'orphan-without-variable-outlives-lock',
    section: '14',
    rule: 'A descendant of the command ends with the lock, also after it has cleared its environment.',
    patches: [patch('cli/lock/family', '?.includes(mark) === true', '=== mark')],
    killers: [test('cli/lock/warden', 'finds an orphan without the variable by the descriptor that it inherited')],
  },
  {
    name: 'unmarked-child-outlives-signal',
    section: '14',
    rule: 'A child without marks ends before the lock is freed, also if a forwarded signal has ended its parent.',
    patches: [patch('cli/lock/forwarding', 'this.family?.remember()', 'this.family?.toString()')],
    killers: [
      test('cli/ticket/run-command', 'does not leave a child without marks behind when a forwarded signal ends it'),
    ],
  },
  {
    name: 'invalid-argument-bytes-are-replaced',
    section: '14',
    rule: 'An argument that is not UTF-8 is refused, so that two keys never become one.',
    patches: [patch('cli/given-bytes', '?.equals(Buffer.from(argument)) === true', '!== undefined')],
    killers: [test('cli/given-bytes', 'is refused if it stands for an invalid byte')],
  },
  {
    name: 'directory-sync-error-is-ignored',
    section: '6',
    rule: 'A failed directory sync is an error, except where the file system has no such call.',
    patches: [
      patch('storage/node-file-system', '!SYNC_UNSUPPORTED.includes((error as NodeJS.ErrnoException).code)', 'false'),
    ],
    killers: [test('storage/platforms', 'fails after EIO')],
  },
  {
    name: 'reservation-stays-in-drive-cache',
    section: '6',
    rule: "On macOS a reserved number is used only after the drive's cache is flushed.",
    patches: [patch('storage/level', "process.platform !== 'darwin'", "process.platform !== 'aix'")],
    killers: [test('storage/platforms', "a reserved number counts only after the drive's cache is flushed")],
  },
];
