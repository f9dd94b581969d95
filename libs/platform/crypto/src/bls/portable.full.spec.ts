import { bls12_381 } from '@noble/curves/bls12-381.js';
import type { BlsKey } from '@concordat/protocol';
import { encodeG1, encodeG2, flipped, hex, keyPoint, member, possessionMessage, R } from '../testing/bls';
import { scalarOf, signWith, strayG1, strayG2, text, torsionG1, torsionG2 } from '../testing/bls';
import { verifyAggregateByKeys } from './aggregates';
import { isPortableBlsSignature, verifyPortableAggregate } from './portable';
import { isBlsSignature } from './verify';

const MESSAGE = text('a message');
const KEY = encodeG1(keyPoint(0));
const SIGNATURE = encodeG2(signWith(scalarOf(0), MESSAGE));

it.each([
  { name: 'a valid signature', accepted: true },
  { name: 'another message', message: text('b message') },
  { name: 'another key', key: encodeG1(keyPoint(1)) },
  { name: 'a flipped sign bit', signature: flipped(SIGNATURE, 5) },
  { name: 'a missing compression flag', signature: flipped(SIGNATURE, 7) },
  { name: 'a signature of 95 bytes', signature: SIGNATURE.subarray(1) },
  { name: 'a key of 47 bytes', key: KEY.subarray(1) },
  { name: 'the identity as signature', signature: hex(`c0${'00'.repeat(95)}`) },
  {
    name: 'the identity as key and signature',
    key: hex(`c0${'00'.repeat(47)}`),
    signature: hex(`c0${'00'.repeat(95)}`),
  },
  { name: 'a key outside the subgroup', key: encodeG1(strayG1()) },
  { name: 'a key plus torsion', key: encodeG1(keyPoint(0).add(torsionG1())) },
  { name: 'a point outside the subgroup', signature: encodeG2(strayG2()) },
  { name: 'a signature plus torsion', signature: encodeG2(signWith(scalarOf(0), MESSAGE).add(torsionG2())) },
  {
    name: 'a proof of possession as if it were a signature',
    message: possessionMessage(KEY),
    signature: encodeG2(signWith(scalarOf(0), possessionMessage(KEY))),
  },
])(
  'native and JavaScript BLS verification agree on $name',
  ({ key = KEY, message = MESSAGE, signature = SIGNATURE, accepted }) => {
    const verdict = accepted === true;
    expect(isBlsSignature(key, message, signature)).toBe(verdict);
    expect(isPortableBlsSignature(key, message, signature)).toBe(verdict);
  },
);

describe('native and JavaScript BLS aggregate verification', () => {
  const owner = (who: number): BlsKey => member(who) as BlsKey;
  const sumOf = (...signers: readonly number[]): Uint8Array =>
    encodeG2(signers.map((who) => signWith(scalarOf(who), MESSAGE)).reduce((a, b) => a.add(b)));
  const negated = R - scalarOf(0);
  const opposite = encodeG1(bls12_381.G1.Point.BASE.multiply(negated));
  const cancels = { publicKey: opposite, possession: encodeG2(signWith(negated, possessionMessage(opposite))) };
  const unproven = { ...owner(1), possession: owner(0).possession };
  const long = { publicKey: new Uint8Array(1 << 20), possession: new Uint8Array(96) };

  it.each<[string, readonly BlsKey[], Uint8Array, boolean]>([
    ['accepts an aggregate of all listed signers', [owner(0), owner(1), owner(2)], sumOf(0, 1, 2), true],
    ['accepts an aggregate of previously seen keys', [owner(2), owner(0)], sumOf(0, 2), true],
    ['rejects an aggregate that lacks one signer', [owner(0), owner(1), owner(2)], sumOf(0, 1), false],
    ['rejects a key with an invalid proof of possession', [owner(0), unproven], sumOf(0, 1), false],
    ['rejects a duplicate key', [owner(0), owner(0)], sumOf(0, 0), false],
    ['rejects keys that cancel out', [owner(0), cancels], sumOf(1), false],
    ['rejects an oversized key', [owner(0), long], sumOf(0), false],
    ['rejects an empty signer list', [], sumOf(0), false],
  ])('%s', (_, keys, signature, accepted) => {
    expect(verifyAggregateByKeys(keys, MESSAGE, signature)).toBe(accepted);
    expect(verifyPortableAggregate(keys, MESSAGE, signature)).toBe(accepted);
  });

  it('rejects a correctly signed message if the message has the format reserved for proofs of key possession', () => {
    const message = possessionMessage(KEY);
    const signature = encodeG2(signWith(scalarOf(0), message));
    expect(verifyAggregateByKeys([owner(0)], message, signature)).toBe(false);
    expect(verifyPortableAggregate([owner(0)], message, signature)).toBe(false);
  });
});
