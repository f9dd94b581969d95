import { patch, test } from './build.mjs';

/** @import { Mutant } from '../types' */

const COMPARISON = 'member/state-comparison';

/**
 * Returns a mutant with one patch, which one spec file must detect.
 *
 * @param {string} name @param {string} rule @param {string} spec @param {[string, string, string]} change
 * @returns {Mutant}
 */
const mutant = (name, rule, spec, change) => ({
  name,
  section: '3',
  rule,
  patches: [patch(...change)],
  killers: [test(spec)],
});

/** Mutants of the rules for members that compute different states. */
export const SPLIT_STATES = [
  mutant('split-by-one-liar', 'Byzantine members alone cannot prove a split.', COMPARISON, [
    COMPARISON,
    'committee.hasHonest(opponents) && ',
    '',
  ]),
  mutant('split-despite-possible-quorum', 'A split is proven only if no state can get a quorum.', COMPARISON, [
    COMPARISON,
    ' && !committee.isQuorum(possible)',
    '',
  ]),
  mutant('split-below-stable-checkpoint', 'A stable checkpoint ends every earlier split.', COMPARISON, [
    COMPARISON,
    'sequence > stable && ',
    'stable >= 0 && sequence > 0 && ',
  ]),
  mutant('state-digest-in-older-protocol', 'A STATUS has no state digest before protocol 6.', COMPARISON, [
    COMPARISON,
    ' && isServed(context.committee.table)',
    '',
  ]),
  mutant(
    'unready-without-proven-split',
    'One Byzantine member cannot make an honest member unready.',
    'node/member/split-report',
    ['node/member/unready', " || split.kind === 'blocked'", ''],
  ),
  mutant(
    'second-checkpoint-after-restart',
    'A member signs one CHECKPOINT for a sequence, also after a restart with another build.',
    'member/one-checkpoint',
    ['member/checkpoints', ' || this.sent.has(sequence)', ''],
  ),
  {
    name: 'transfer-below-own-checkpoint',
    section: '3',
    rule: 'A state transfer never returns a member to a sequence for which it has signed a CHECKPOINT.',
    patches: [
      patch('member/transfer/snapshot-fetch', ' || statement.sequence <= this.context.ledger.executed', ''),
      patch('member/transfer/snapshot-fetch', 'if (sequence <= ledger.executed) return false;', ''),
      patch('member/transfer/installer', 'sequence > context.ledger.executed,', 'sequence > 0,'),
    ],
    killers: [test('member/one-checkpoint')],
  },
];
