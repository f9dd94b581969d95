import { patch, test } from './build.mjs';

/** @import { Mutant } from '../types' */

const record = (/** @type {string} */ title) => test('client/ballots/verify-ballot', title);

/**
 * Mutants of the rules that prevent a secret vote from being copied, counted more than once, or revealed.
 *
 * @type {readonly Mutant[]}
 */
export const BALLOTS = [
  {
    name: 'ciphertexts-not-hashed',
    section: 'F',
    rule: "A proof's challenge hash covers the ciphertexts.",
    patches: [
      patch(
        'ballots/encrypt-choice',
        'group.encode(key), head);',
        'group.encode(key), head.subarray(2 + 64 * (head[1] ?? 0)));',
      ),
    ],
    killers: [test('ballots/attack/forged-choices')],
  },
  {
    name: 'commitments-not-hashed',
    section: 'F',
    rule: "A proof's challenge hash covers the commitments.",
    patches: [
      patch(
        'ballots/encrypt-choice',
        'group.encode(key), head);',
        'group.encode(key), head.subarray(0, 2 + 64 * (head[1] ?? 0)));',
      ),
    ],
    killers: [test('ballots/attack/forged-choices')],
  },
  {
    name: 'bits-unproven',
    section: 'F',
    rule: 'A vote proves that each ciphertext encrypts 0 or 1.',
    patches: [patch('ballots/check-choice', 'const [a, b, c, d] = weights(at);', 'const [a, b, c, d] = NO_WEIGHTS;')],
    killers: [test('ballots/attack/forged-choices')],
  },
  {
    name: 'sum-unproven',
    section: 'F',
    rule: 'A vote proves that it selects exactly one choice.',
    patches: [
      patch(
        'ballots/check-choice',
        'const [sumOnBase, sumOnKey] = weights(bits.length);',
        'const [sumOnBase, sumOnKey] = NO_WEIGHTS;',
      ),
    ],
    killers: [test('ballots/attack/forged-choices')],
  },
  {
    name: 'weights-known',
    section: 'F',
    rule: 'Batch verification gives each equation a different weight, so that two errors cannot cancel out.',
    patches: [
      patch('ballots/check-choice', 'return [weight(0), weight(1), weight(2), weight(3)];', 'return [1n, 1n, 1n, 1n];'),
    ],
    killers: [test('ballots/attack/forged-choices')],
  },
  {
    name: 'voter-not-bound',
    section: 'F',
    rule: 'An encrypted vote is bound to its voter, so another voter cannot cast a copy.',
    patches: [patch('ballots/vote', '.u16(voter).raw(voterKey)', '')],
    killers: [test('ballots/attack/copied-votes')],
  },
  {
    name: 'ballot-not-bound',
    section: 'F',
    rule: 'An encrypted vote is valid only in its own ballot.',
    patches: [patch('ballots/vote', '.digest(ballot).u16(voter)', '.u16(voter)')],
    killers: [test('ballots/attack/copied-votes')],
  },
  {
    name: 'question-not-bound',
    section: 'F',
    rule: 'A vote is bound to the swarm, the epoch, the swarm key, the ballot and the question.',
    patches: [
      patch(
        'protocol/log/ballot',
        '    digestBytes(tableHash),\n    transcript,\n    new Writer(question.length + 128).text(id).long(question).bytes(),',
        '    new Writer(question.length + 128).text(id).bytes(),',
      ),
    ],
    killers: [test('ballots/attack/copied-votes')],
  },
  {
    name: 'parts-unchecked',
    section: 'F',
    rule: "A member's decryption share requires a valid proof.",
    patches: [
      patch(
        'threshold/decryption',
        'if (challengeOf(key, index, ciphertext, point, nonces) !== challenge)',
        'if (challenge < 0n)',
      ),
    ],
    killers: [test('ballots/attack/forged-parts')],
  },
  {
    name: 'votes-left-out',
    section: 'F',
    rule: "The members' signatures on a ballot record cover all votes that were cast.",
    patches: [
      patch(
        'client/ballots/ballot-signatures',
        'must(signed, `signatures: the signature of member ${String(sender)} is invalid for these casts`',
        'must(bytes.length > 0, `signatures: the signature of member ${String(sender)} is invalid for these casts`',
      ),
    ],
    killers: [record('rejects the record of a secret poll with a vote left out')],
  },
  {
    name: 'record-of-few',
    section: 'F',
    rule: 'A client requires the signatures of a quorum on a ballot record.',
    patches: [patch('client/ballots/ballot-signatures', 'must(isQuorum,', 'must(claims.length > 0,')],
    killers: [record('rejects the record of a secret poll with too few signatures')],
  },
  {
    name: 'vote-not-signed',
    section: 'F',
    rule: "A client verifies each voter's signature in a ballot record.",
    patches: [
      patch(
        'client/ballots/ballot-signatures',
        'must(signed, `casts: the signature of voter ${String(voter)} is invalid`',
        'must(vote.length > 0, `casts: the signature of voter ${String(voter)} is invalid`',
      ),
    ],
    killers: [record('rejects the record of a secret poll with a vote replaced')],
  },
  {
    name: 'result-believed',
    section: 'F',
    rule: "A client recomputes a ballot's result instead of trusting the result in the record.",
    patches: [
      patch('client/ballots/verify-ballot', 'must(sameJson(sums.result, read.result),', 'must(sums.result.length > 0,'),
    ],
    killers: [record('rejects the record of a secret poll with a changed tally')],
  },
  {
    name: 'key-believed',
    section: 'F',
    rule: 'A voter accepts a swarm key only with the key claims of a quorum.',
    patches: [
      patch(
        'client/decisions/verify-compact',
        'if (failed !== undefined) throw new CertificateError(failed.reason);',
        'if (failed?.reason === "") throw new CertificateError(failed.reason);',
      ),
    ],
    killers: [record('is rejected if it contains an encryption key that the members did not sign')],
  },
];
