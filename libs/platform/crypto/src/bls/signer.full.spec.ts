import {
  encodeG1,
  encodeG2,
  keyPoint,
  member,
  nobleVerifies,
  POSSESSION_PURPOSE,
  privateKeyOf,
  R,
} from '../testing/bls';
import { bigEndian, possessionMessage, scalarOf, signWith, text } from '../testing/bls';
import { checkBlsPossession } from './possession';
import { createBlsSigner, generateBlsKey } from './signer';

const MESSAGES = [new Uint8Array(), text('x'), text('a statement'), new Uint8Array(145).fill(7), new Uint8Array(4096)];

it.each([0, 1, 2])('creates the same BLS key, signatures and proof as @noble/curves (key %i)', (who) => {
  const signer = createBlsSigner(privateKeyOf(who));
  expect(signer.publicKey).toEqual(encodeG1(keyPoint(who)));
  expect(signer.provePossession()).toEqual(member(who).possession);
  for (const message of MESSAGES) {
    const signature = signer.sign(message);
    expect(signature).toEqual(encodeG2(signWith(scalarOf(who), message)));
    expect(nobleVerifies(signature, message, [signer.publicKey])).toBe(true);
  }
});

it('generates a new BLS key that a signer can load', () => {
  const { publicKey, privateKey } = generateBlsKey();
  const signer = createBlsSigner(privateKey);
  expect(signer.publicKey).toEqual(publicKey);
  expect(nobleVerifies(signer.provePossession(), possessionMessage(publicKey), [publicKey])).toBe(true);
  expect(checkBlsPossession(publicKey, signer.provePossession())).toBeUndefined();
  expect(generateBlsKey().privateKey).not.toEqual(privateKey);
});

it('a BLS signer still creates a correct proof of possession after a caller overwrites the public key bytes that it exposes', () => {
  const signer = createBlsSigner(privateKeyOf(0));
  signer.publicKey.fill(0);
  expect(signer.provePossession()).toEqual(member(0).possession);
});

it('a BLS signer refuses to sign a message that is reserved for proofs of possession', () => {
  const signer = createBlsSigner(privateKeyOf(0));
  expect(() => signer.sign(possessionMessage(signer.publicKey))).toThrow('proofs of possession');
  expect(() => signer.sign(text(POSSESSION_PURPOSE))).toThrow('proofs of possession');
  expect(signer.sign(text(POSSESSION_PURPOSE.slice(0, -1)))).toHaveLength(96);
});

it.each([
  { name: 'empty input', bytes: new Uint8Array() },
  { name: '31 bytes', bytes: new Uint8Array(31).fill(1) },
  { name: '33 bytes', bytes: new Uint8Array(33).fill(1) },
  { name: 'zero', bytes: new Uint8Array(32) },
  { name: 'the group order r', bytes: bigEndian(R, 32) },
  { name: 'the group order plus 1', bytes: bigEndian(R + 1n, 32) },
  { name: '2^256 - 1', bytes: new Uint8Array(32).fill(0xff) },
])('rejects $name as a BLS private key, without revealing the key in the error', ({ bytes }) => {
  let error: unknown;
  try {
    createBlsSigner(bytes);
  } catch (thrown) {
    error = thrown;
  }
  expect(error).toBeInstanceOf(RangeError);
  expect((error as Error).message).toBe('a BLS private key must be a 32-byte scalar from 1 to r - 1');
  expect((error as Error).cause).toBeUndefined();
});

it('accepts the largest BLS private key, r - 1', () => {
  expect(createBlsSigner(bigEndian(R - 1n, 32)).publicKey).toHaveLength(48);
});
