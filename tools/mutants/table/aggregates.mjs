import { patch, seeds, test } from './build.mjs';

/** @import { Mutant } from '../types' */

/**
 * Returns a check that detects a mutant by running the simulator with up to `max` seeds, in swarms that use BLS
 * aggregates as certificates.
 *
 * @param {number} max
 * @param {readonly string[]} rules
 * @param {object} options
 */
const aggregated = (max, rules, options) => seeds(max, rules, { certificateForm: 'bls-aggregate', ...options });

/**
 * Mutants of the rules for BLS aggregates and their keys.
 *
 * @type {readonly Mutant[]}
 */
export const AGGREGATES = [
  {
    name: 'aggregate-unchecked',
    section: '0.6',
    rule: 'An aggregate signature is verified against the keys of all members that it lists as signers.',
    patches: [
      patch(
        'protocol/certificates/quorum-signatures',
        'return by.verifyAggregate({ ...fields, epoch: committee.epoch }, signatures)',
        'return signatures.signature.length > 0',
      ),
    ],
    killers: [
      test('protocol/certificates/quorum-signatures'),
      aggregated(300, ['certificate'], { members: 4, f: 1, liars: [{ member: 1, strategy: 'bad-supplier' }] }),
    ],
  },
  {
    name: 'aggregate-in-any-form',
    section: '0.6',
    rule: 'A certificate must have the form that the member table specifies.',
    patches: [
      patch(
        'protocol/certificates/quorum-signatures',
        "if (isAggregate(signatures) !== (certificateForm === 'bls-aggregate'))",
        'if (certificateForm.length === 0)',
      ),
    ],
    killers: [test('protocol/certificates/quorum-signatures')],
  },
  {
    name: 'view-not-shared',
    section: '0.6',
    rule: 'A signature share is valid only in the view for which it was signed.',
    patches: [
      patch(
        'protocol/messages/statement',
        '.u8(MESSAGE_KINDS[statement.kind])\n    .u64(statement.epoch)\n    .u64(statement.view)\n    .u64(statement.sequence)\n    .digest(statement.digest)',
        '.u8(MESSAGE_KINDS[statement.kind])\n    .u64(statement.epoch)\n    .u64(0)\n    .u64(statement.sequence)\n    .digest(statement.digest)',
      ),
    ],
    killers: [test('protocol/certificates/quorum-signatures')],
  },
  {
    name: 'kind-not-shared',
    section: '0.6',
    rule: 'A signature share for one message kind is invalid for any other kind.',
    patches: [
      patch(
        'protocol/messages/statement',
        '.u8(MESSAGE_KINDS[statement.kind])\n    .u64(statement.epoch)',
        '.u8(0)\n    .u64(statement.epoch)',
      ),
    ],
    killers: [test('protocol/certificates/quorum-signatures')],
  },
  {
    name: 'shares-trusted',
    section: '0.6',
    rule: 'A member verifies the aggregate after it combines signature shares.',
    patches: [
      patch('crypto/bls/aggregates', 'const signers = keys.verifyAggregate(message, sum);', 'const signers = [];'),
    ],
    killers: [test('crypto/bls/aggregates')],
  },
  {
    name: 'spoiled-votes-stand',
    section: '0.6',
    rule: 'A vote that was dropped for an invalid signature share is accepted when it arrives again.',
    patches: [patch('member/context', 'forget(vote.sender);', '')],
    killers: [test('consensus/attack/shares')],
  },
  {
    name: 'liars-add-up',
    section: '0.6',
    rule: 'Shares from a member that once sent an invalid share are verified separately from the others.',
    patches: [patch('member/certifier', 'this.suspects.has(sender)', 'this.suspects.has(-1 as typeof sender)')],
    killers: [test('consensus/member/certifier')],
  },
  {
    name: 'bls-key-unproven',
    section: '7',
    rule: 'A new BLS key requires a proof of possession of its secret key.',
    patches: [patch('consensus/membership/change-rules', '!possesses(bls.bls)', 'bls.bls.possession.length === 0')],
    killers: [test('consensus/membership/bls-keys')],
  },
  {
    name: 'bls-key-copied',
    section: '2',
    rule: "Two members cannot have the same BLS key, because one member's signature would then count for both.",
    patches: [
      patch(
        'protocol/epochs/epoch-table',
        "if (owners.has(key)) throw new EpochTableError(field, violation('table_repeats_value'));",
        '',
      ),
    ],
    killers: [test('consensus/membership/bls-keys')],
  },
  {
    name: 'bls-key-kept',
    section: '7',
    rule: 'A member that rotates its signing key must also rotate its BLS key.',
    patches: [patch('consensus/membership/change', '(keepsBlsKey(member, operation)', '(member.weight === 0')],
    killers: [test('consensus/membership/bls-keys')],
  },
  {
    name: 'spoiled-votes-unsaid',
    section: '0.6',
    rule: 'A vote with an invalid signature share still counts as evidence if its sender later signs a conflicting vote.',
    patches: [patch('member/context', 'this.signedVotes.onForgotten(vote);', '')],
    killers: [test('consensus/attack/shares')],
  },
];
