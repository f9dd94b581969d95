import { type Digest } from '@concordat/protocol';
import { createEd25519Suite, createExecutionVerifier, generateBlsKey, isBlsSignature, nativeHash } from '../index';
import { encodeG1, encodeG2, keyPoint, possessionMessage, scalarOf, signWith, text } from '../testing/bls';

jest.mock('@chainsafe/blst', () => {
  throw new Error('no binary');
});

it('without the native BLS library, BLS key generation names the missing package and Ed25519 still works', () => {
  const ed25519 = createEd25519Suite();
  const { publicKey, privateKey } = ed25519.generate();
  expect(ed25519.verify(publicKey, publicKey, ed25519.sign(privateKey, publicKey))).toBe(true);
  expect(() => generateBlsKey()).toThrow('BLS needs @chainsafe/blst, which does not load on this platform');
});

it('without the native BLS library, verifies signatures and proofs of possession in JavaScript', () => {
  const publicKey = encodeG1(keyPoint(1));
  const sign = (message: Uint8Array): Uint8Array => encodeG2(signWith(scalarOf(1), message));
  const signature = sign(text('signed'));
  expect(['signed', 'other'].map((each) => isBlsSignature(publicKey, text(each), signature))).toEqual([true, false]);
  const judge = createExecutionVerifier({ swarmId: '' as Digest, hash: nativeHash, suite: createEd25519Suite() });
  const proofs = [sign(possessionMessage(publicKey)), signature];
  expect(proofs.map((possession) => judge.possesses({ publicKey, possession }))).toEqual([true, false]);
});
