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
        'return by.verifyAggregate(merged(fields, { epoch: committee.epoch }), signatures)',
        'return signatures.signature.length > 0',
      ),
    ],
    killers: [
      test('protocol/certificates/quorum-signatures', 'is rejected if it lists a wrong signer'),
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
    killers: [test('protocol/certificates/quorum-signatures', 'cannot be replaced with a signature list')],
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
    killers: [test('protocol/certificates/quorum-signatures', 'is rejected with an altered view')],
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
    killers: [test('protocol/certificates/quorum-signatures', 'is rejected if signed for another phase')],
  },
  {
    name: 'shares-trusted',
    section: '0.6',
    rule: 'A member verifies the aggregate after it combines signature shares.',
    patches: [
      patch('crypto/bls/aggregates', 'const signers = keys.verifyAggregate(message, sum);', 'const signers = [];'),
    ],
    killers: [
      test('crypto/bls/aggregates', 'are reported as invalid during aggregation if they are signed by another member'),
    ],
  },
  {
    name: 'spoiled-votes-stand',
    section: '0.6',
    rule: 'A vote that was dropped for an invalid signature share is accepted when it arrives again.',
    patches: [patch('member/context', 'forget(vote.sender);', '')],
    killers: [
      test(
        'consensus/attack/shares',
        'a member counts a resent COMMIT after the BLS signature share of the first copy was corrupted in transit',
      ),
      test(
        'consensus/attack/shares',
        'a member counts a resent HotStuff vote after the BLS signature share of the first copy was corrupted in transit',
      ),
    ],
  },
  {
    name: 'liars-add-up',
    section: '0.6',
    rule: 'Shares from a member that once sent an invalid share are verified separately from the others.',
    patches: [patch('member/certifier', 'this.suspects.has(sender)', 'this.suspects.has(-1 as typeof sender)')],
    killers: [
      test(
        'consensus/member/certifier',
        'verifies a share apart from the others if its sender has sent an invalid share before',
      ),
    ],
  },
  {
    name: 'bls-key-unproven',
    section: '7',
    rule: 'A new BLS key requires a proof of possession of its secret key.',
    patches: [patch('consensus/membership/change-rules', '!possesses(bls.bls)', 'bls.bls.possession.length === 0')],
    killers: [test('consensus/membership/bls-keys', 'rejects an invalid BLS proof of possession')],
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
    killers: [test('consensus/membership/bls-keys', "rejects a join with another member's BLS key")],
  },
  {
    name: 'bls-key-kept',
    section: '7',
    rule: 'A member that rotates its signing key must also rotate its BLS key.',
    patches: [patch('consensus/membership/change', '(keepsBlsKey(member, operation)', '(member.weight === 0')],
    killers: [
      test('consensus/membership/bls-keys', 'rejects a key rotation without a BLS key'),
      test('consensus/membership/bls-keys', 'rejects a key rotation that keeps the old BLS key'),
    ],
  },
  {
    name: 'spoiled-votes-unsaid',
    section: '0.6',
    rule: 'A vote with an invalid signature share still counts as evidence if its sender later signs a conflicting vote.',
    patches: [patch('member/context', 'this.signedVotes.onForgotten(vote);', '')],
    killers: [
      test('consensus/attack/shares', 'a member reports a double vote even if the first vote had an invalid BLS share'),
    ],
  },
];
