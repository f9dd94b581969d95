import { patch, test } from './build.mjs';

/** Mutants of the shared state's WebSocket API, which the live page also uses. */
export const STATE_FRAMES = [
  {
    name: 'readers-write-by-frames',
    section: '14',
    rule: 'A WebSocket frame for the shared state requires the role that the table of operations specifies.',
    patches: [patch('node/live/state-calls', 'checkPermission(caller, operation);', '')],
    killers: [
      test(
        'node/live/live-server',
        "check the caller's role, and respond in the same format as the HTTP API (operation: put_key)",
      ),
    ],
  },
  {
    name: 'socket-watch-skips',
    section: '14',
    rule: 'A WebSocket watch continues from the revision at which its last frame ended.',
    patches: [patch('node/live/state-watches', 'watch.after = found.revision', 'watch.after = view.revision')],
    killers: [test('node/live/state-watches')],
  },
  {
    name: 'socket-watch-hides-gap',
    section: '14',
    rule: 'A WebSocket watch ends with COMPACTED if changes that it has not yet sent were compacted.',
    patches: [
      patch(
        'node/live/state-watches',
        'view.changes(question)',
        'view.changes({ ...question, after: Math.max(after, view.usage.compacted) })',
      ),
    ],
    killers: [test('node/live/state-watches')],
  },
];
