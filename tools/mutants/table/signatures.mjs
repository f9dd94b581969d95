import { patch, test } from './build.mjs';

/** @import { Mutant } from '../types' */

/**
 * Returns a check that detects a mutant by running the test case `name` against every Ed25519 backend.
 *
 * @param {string} name the title of the test case
 */
const row = (name) => test('crypto/ed25519/backends', name);

/**
 * Mutants of the rules for signature validity, in the edge cases on which libraries differ.
 *
 * @type {readonly Mutant[]}
 */
export const SIGNATURES = [
  {
    name: 'signature-malleable',
    section: '0.4',
    rule: 'The scalar S of an Ed25519 signature must be below the group order.',
    patches: [patch('crypto/ed25519/rule', 'isBelowL(signature) &&', '')],
    killers: [row('accepts a signature only if it passes strict verification (case: S + 1L, accepted: false)')],
  },
  {
    name: 'small-order-commitment',
    section: '0.4',
    rule: 'The point R of an Ed25519 signature must not have small order.',
    patches: [patch('crypto/ed25519/rule', '&& !isSmallOrder(signature)', '')],
    killers: [
      row(
        'accepts a signature only if it passes strict verification (case: R of small order, encoding 0, accepted: false)',
      ),
    ],
  },
  {
    name: 'key-of-any-order',
    section: '0.4',
    rule: 'An Ed25519 public key must be a point of prime order.',
    patches: [patch('crypto/ed25519/backend', '|| !raw.isPrimeOrderPoint(publicKey)', '')],
    killers: [
      row(
        'accepts a signature only if it passes strict verification (case: a key of mixed order, torsion 1, accepted: false)',
      ),
    ],
  },
  {
    name: 'portable-key-unproven',
    section: '0.6',
    rule: 'The portable BLS verifier also requires a proof of possession for each key.',
    patches: [patch('crypto/bls/portable', '|| !verifySignature(key, possessionBytes(publicKey), possession)', '')],
    killers: [test('crypto/bls/portable', 'rejects a key with an invalid proof of possession')],
  },
  {
    name: 'local-not-in-swarm-id',
    section: '2.5',
    rule: 'The swarm id covers the genesis field `local`, so an existing swarm cannot be made local.',
    patches: [
      patch(
        'protocol/epochs/genesis',
        'genesis.local === true ? Uint8Array.of(1) : new Uint8Array(0),',
        'new Uint8Array(0),',
      ),
    ],
    killers: [test('protocol/epochs/genesis')],
  },
  {
    name: 'attacks-any-swarm',
    section: '2.3',
    rule: '`concordat lab attack` runs only against a local swarm.',
    patches: [patch('lab/attack/local-attack', 'if (genesis.local !== true) {', 'if (genesis.swarm === undefined) {')],
    killers: [test('cli/commands/lab/attack')],
  },
];
