import { epochSeeds, patch, seeds, test } from './build.mjs';

/** @import { Mutant } from '../types' */

/** Options for a slow disk, with a vote log that starts a new file at each stable checkpoint. */
const SLOW_DISK = { syncMinMs: 5, syncMaxMs: 20, tornRate: 0.5, segmentRecordsMax: 1, unflushedMax: 1000 };

/**
 * Mutants of the host's rules: the order of disk writes and sends, event-loop turns, the handover between epochs, and
 * startup.
 *
 * @type {readonly Mutant[]}
 */
export const HOST = [
  {
    name: 'vote-before-its-sync',
    section: '6',
    rule: 'A vote is sent only after it is durable.',
    patches: [patch('host/effect-runner', "message.kind === 'proposal' ? reserved : commits.position", 'reserved')],
    killers: [seeds(10, ['durable-first']), seeds(10, ['durable-first'], { engine: 'hotstuff' })],
  },
  {
    name: 'block-before-its-reservation',
    section: '6',
    rule: 'A block is sent only after the reservation of its view is durable.',
    patches: [patch('host/effect-runner', 'const reserved = commits.position;', 'const reserved = 0;')],
    killers: [seeds(10, ['durable-first'], { engine: 'hotstuff' })],
  },
  {
    name: 'sends-before-durable',
    section: '6',
    rule: 'A message is sent only after the records on which it depends are durable.',
    patches: [patch('host/effect-runner', 'this.options.commits.whenDurable(act);', 'act();')],
    killers: [test('host/order')],
  },
  {
    name: 'sync-covers-what-came-later',
    section: '6',
    rule: 'A sync covers only the records that were appended before it began.',
    patches: [patch('host/group-commit', 'this.durable = appended;', 'this.durable = this.appended;')],
    killers: [seeds(10, ['durable-first', 'durable-content'])],
  },
  {
    name: 'failed-sync-tried-again',
    section: '6',
    rule: 'A host stops after a failed sync, because a retry could succeed although the data is lost.',
    patches: [
      patch(
        'host/group-commit',
        'if (error !== undefined) throw new StoragePortError(error);',
        'if (error !== undefined) return this.whenDone(begin, settle);',
      ),
    ],
    killers: [seeds(60, ['durable-first', 'durable-content'])],
  },
  {
    name: 'checkpoint-before-decisions',
    section: '3',
    rule: 'A CHECKPOINT is sent only after every decision below it is durable.',
    patches: [patch('host/group-commit', 'this.decisionsFirst ||= entry.kind', 'this.decisionsFirst &&= entry.kind')],
    killers: [seeds(10, ['durable-content']), test('host/stable')],
  },
  {
    name: 'base-without-votes-under-way',
    section: '6',
    rule: 'A new vote log file also contains the votes that the host has not yet returned to the replica.',
    patches: [patch('host/effect-runner', '[...votes, ...this.underWay]', '[...votes]')],
    killers: [seeds(400, ['log-base'], { disk: SLOW_DISK })],
  },
  {
    name: 'turn-without-drained',
    section: '6',
    rule: 'Every turn that stepped the replica ends with a `drained` event.',
    patches: [patch('host/replica-host', 'if (stepped) this.step(', 'if (stepped && inbox.size < 0) this.step(')],
    killers: [seeds(10, ['liveness'])],
  },
  {
    name: 'epoch-begun-before-durable',
    section: '7',
    rule: 'The next epoch begins only after the end of the previous epoch is durable.',
    patches: [
      patch(
        'host/replica-host',
        'this.shared.commits.whenDurable(() => (this.hosted.next = change));',
        'this.hosted.next = change;',
      ),
    ],
    killers: [epochSeeds(20, ['durable-content'], { disk: SLOW_DISK })],
  },
  {
    name: 'envelopes-lost-between-epochs',
    section: '7',
    rule: 'An envelope that is submitted while an epoch ends is passed to the next epoch.',
    patches: [
      patch(
        'host/replica-host',
        'if (refused === undefined) this.enqueue(submission);',
        'if (refused === undefined) continue;',
      ),
    ],
    killers: [test('host/epochs')],
  },
  {
    name: 'closed-gap-kept',
    section: '6',
    rule: 'If a transferred state did not become durable, the member resumes below the gap that it had recorded.',
    patches: [patch('host/recovery', 'decisions.reopenGap(next, finish);', 'finish();')],
    killers: [test('node/member/gap-behind')],
  },
  {
    name: 'own-block-taken-for-an-echo',
    section: '4',
    rule: 'A leader that crashed after sending its block but before syncing it accepts that block from its peers.',
    patches: [patch('host/inbox', "sender === runtime.self && kind !== 'proposal'", 'sender === runtime.self')],
    killers: [
      test(
        'simulator/attack/linear.gate',
        'recovers the block from its peers, and decides while another member is down',
      ),
    ],
  },
];
