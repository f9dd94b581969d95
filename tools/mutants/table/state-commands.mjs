import { patch, test } from './build.mjs';

/** Mutants of the guarantees of `concordat lock` and `concordat state`. */
export const STATE_COMMANDS = [
  {
    name: 'command-outlives-its-holder',
    section: '14',
    rule: 'A command that runs under a lock is ended when the process that holds the lock is killed.',
    patches: [
      patch('cli/lock/supervisor', 'mark !== undefined && !isDone', 'orders.termAtMs === 0 && mark !== undefined'),
    ],
    killers: [test('cli/lock/supervisor')],
  },
  {
    name: 'command-never-killed',
    section: '14',
    rule: 'A command that ignores SIGTERM is killed, together with its children.',
    patches: [patch('cli/lock/process-tree', "this.signalAll('SIGKILL')", "this.signalAll('SIGTERM')")],
    killers: [test('cli/lock/supervisor')],
  },
  {
    name: 'command-killed-after-its-lease',
    section: '14',
    rule: 'A command that runs under a lock is killed before any member can report its lease as expired.',
    patches: [patch('cli/lock/run-held', '- Math.min(ttlMs / 20, MARGIN_MS_MAX)', '+ ttlMs / 5')],
    killers: [test('cli/lock/supervisor')],
  },
  {
    name: 'export-of-several-revisions',
    section: '14',
    rule: 'An export contains the keys as of a single revision.',
    patches: [patch('cli/state/listing', 'if (change.revision > revision) break;', '')],
    killers: [test('cli/state/listing')],
  },
];
