import { encodeG1, encodeG2, flipped, hex, integer, bigEndian, keyPoint, member, P } from '../testing/bls';
import { scalarOf, signWith, strayG1, strayG2, text, torsionG1, torsionG2, vote } from '../testing/bls';
import { loadBlsCommittee, type BlsCommittee, type BlsMember } from './committee';
import { readPublicKey } from './point';
import { checkBlsPossession } from './possession';
import { isBlsRefusal } from './refusal';

const MESSAGE = text('a message');
const HONEST = member(0);
const SIGNATURE = encodeG2(signWith(scalarOf(0), MESSAGE));

function committee(members: readonly BlsMember[]): BlsCommittee {
  const loaded = loadBlsCommittee(members);
  if (isBlsRefusal(loaded)) throw new Error(loaded.reason);
  return loaded;
}
const one = committee([HONEST]);

const keyCode = (publicKey: Uint8Array): string => checkBlsPossession(publicKey, HONEST.possession)?.code ?? 'accepted';
const signatureCode = (signature: Uint8Array): string => one.verify(MESSAGE, vote(0, signature))?.code ?? 'accepted';
const signers = Uint8Array.of(1);
function aggregateCode(signature: Uint8Array): string {
  const verdict = one.verifyAggregate(MESSAGE, { signers, signature });
  return isBlsRefusal(verdict) ? verdict.code : 'accepted';
}

it('accepts a valid BLS key, proof of possession and signature', () => {
  expect(keyCode(HONEST.publicKey)).toBe('accepted');
  expect(signatureCode(SIGNATURE)).toBe('accepted');
  expect(aggregateCode(SIGNATURE)).toBe('accepted');
});

it('accepts BLS inputs that are subarrays of larger buffers', () => {
  const shifted = (bytes: Uint8Array): Uint8Array => Uint8Array.from([9, 9, 9, ...bytes, 9]).subarray(3, -1);
  expect(checkBlsPossession(shifted(HONEST.publicKey), shifted(HONEST.possession!))).toBeUndefined();
  expect(one.verify(shifted(MESSAGE), vote(0, shifted(SIGNATURE)))).toBeUndefined();
  expect(one.verify(Buffer.from(MESSAGE), vote(0, Buffer.from(SIGNATURE)))).toBeUndefined();
});

describe('BLS public key validation', () => {
  const [y, x] = [keyPoint(0).toAffine().y, keyPoint(0).toAffine().x];
  /**
   * The index of a public key with a small x coordinate. For this key, the non-canonical value x + p still fits into
   * the 381 bits that encode x.
   */
  const roomy = Array.from({ length: 64 }, (_, who) => who).find((who) => keyPoint(who).toAffine().x + P < 1n << 381n)!;
  const roomyBytes = encodeG1(keyPoint(roomy));

  it.each([
    { name: 'the identity point', bytes: hex(`c0${'00'.repeat(47)}`), code: 'identity_point' },
    { name: 'the identity with the sign bit', bytes: hex(`e0${'00'.repeat(47)}`), code: 'malformed' },
    { name: 'the identity with trailing bits', bytes: hex(`c0${'00'.repeat(46)}01`), code: 'malformed' },
    { name: 'x equal to the field modulus p', bytes: bigEndian(P | (1n << 383n), 48), code: 'malformed' },
    { name: 'the non-canonical coordinate x + p', bytes: bigEndian(integer(roomyBytes) + P, 48), code: 'malformed' },
    { name: 'an x that is not on the curve', bytes: bigEndian(1n | (1n << 383n), 48), code: 'not_on_curve' },
    { name: 'a point outside the subgroup', bytes: encodeG1(strayG1()), code: 'outside_subgroup' },
    { name: 'a point of order 3', bytes: encodeG1(torsionG1()), code: 'outside_subgroup' },
    { name: 'a key plus a point of order 3', bytes: encodeG1(keyPoint(0).add(torsionG1())), code: 'outside_subgroup' },
    { name: 'the uncompressed encoding', bytes: bigEndian((x << 384n) | y, 96), code: 'malformed' },
    { name: 'a missing compression flag', bytes: flipped(HONEST.publicKey, 7), code: 'malformed' },
    { name: 'a wrong infinity flag', bytes: flipped(HONEST.publicKey, 6), code: 'malformed' },
    { name: 'a signature', bytes: SIGNATURE, code: 'malformed' },
    { name: '1 MiB', bytes: new Uint8Array(1 << 20), code: 'malformed' },
    { name: '47 bytes', bytes: HONEST.publicKey.subarray(1), code: 'malformed' },
    { name: 'empty input', bytes: new Uint8Array(), code: 'malformed' },
    { name: 'a flipped sign bit', bytes: flipped(HONEST.publicKey, 5), code: 'bad_possession' },
  ])('rejects an invalid key ($name) with the error code $code', ({ bytes, code }) => {
    expect(keyCode(bytes)).toBe(code);
    expect(loadBlsCommittee([member(3), { ...HONEST, publicKey: bytes }])).toMatchObject({
      refused: true,
      code,
      member: 1,
    });
  });

  it('accepts a canonically encoded key, even if a non-canonical encoding of the same key exists', () => {
    expect(isBlsRefusal(readPublicKey(roomyBytes))).toBe(false);
  });

  it('rejects a key with any bit flipped', () => {
    for (let bit = 0; bit < 384; bit++) expect(keyCode(flipped(HONEST.publicKey, bit))).not.toBe('accepted');
  });
});

describe('BLS signature validation', () => {
  const { x, y } = signWith(scalarOf(0), MESSAGE).toAffine();
  const uncompressed = [x.c1, x.c0, y.c1, y.c0].flatMap((part) => [...bigEndian(part, 48)]);
  const rows = [
    { name: 'the identity point', bytes: hex(`c0${'00'.repeat(95)}`), code: 'identity_point' },
    { name: 'the identity with the sign bit', bytes: hex(`e0${'00'.repeat(95)}`), code: 'malformed' },
    { name: 'the identity with trailing bits', bytes: hex(`c0${'00'.repeat(94)}01`), code: 'malformed' },
    { name: 'a non-canonical real part', bytes: bigEndian(integer(SIGNATURE) + P, 96), code: 'malformed' },
    { name: 'a non-canonical imaginary part', bytes: bigEndian((P << 384n) | (1n << 767n), 96), code: 'malformed' },
    { name: 'a flag on the real part', bytes: flipped(SIGNATURE, 8 * 48 + 7), code: 'malformed' },
    { name: 'an x that is not on the curve', bytes: bigEndian(1n | (1n << 767n), 96), code: 'not_on_curve' },
    { name: 'a point outside the subgroup', bytes: encodeG2(strayG2()), code: 'outside_subgroup' },
    { name: 'a point of order 13', bytes: encodeG2(torsionG2()), code: 'outside_subgroup' },
    {
      name: 'a signature plus a point of order 13',
      bytes: encodeG2(signWith(scalarOf(0), MESSAGE).add(torsionG2())),
      code: 'outside_subgroup',
    },
    { name: 'the uncompressed encoding', bytes: Uint8Array.from(uncompressed), code: 'malformed' },
    { name: 'a missing compression flag', bytes: flipped(SIGNATURE, 7), code: 'malformed' },
    { name: 'a wrong infinity flag', bytes: flipped(SIGNATURE, 6), code: 'malformed' },
    { name: '95 bytes', bytes: SIGNATURE.subarray(1), code: 'malformed' },
    { name: '97 bytes', bytes: Uint8Array.from([...SIGNATURE, 0]), code: 'malformed' },
    { name: 'empty input', bytes: new Uint8Array(), code: 'malformed' },
    { name: 'a flipped sign bit', bytes: flipped(SIGNATURE, 5), code: 'bad_signature' },
    { name: "another key's signature", bytes: encodeG2(signWith(scalarOf(1), MESSAGE)), code: 'bad_signature' },
    {
      name: 'a signature of another message',
      bytes: encodeG2(signWith(scalarOf(0), text('b message'))),
      code: 'bad_signature',
    },
    {
      name: 'a signature with another domain separation tag',
      bytes: encodeG2(signWith(scalarOf(0), MESSAGE, 'BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_NUL_')),
      code: 'bad_signature',
    },
  ];

  it.each(rows)('rejects an invalid signature ($name) with the error code $code', ({ bytes, code }) => {
    expect(signatureCode(bytes)).toBe(code);
    expect(aggregateCode(bytes)).toBe(code);
    expect(one.findBad(MESSAGE, [vote(0, bytes)])).toMatchObject([{ code, member: 0, part: 'signature' }]);
  });

  it.each(rows)(
    "rejects an invalid signature that is presented as a key's proof of possession: $name",
    ({ bytes, code }) => {
      expect(checkBlsPossession(HONEST.publicKey, bytes)).toMatchObject({
        part: 'proof of possession',
        code: code === 'bad_signature' ? 'bad_possession' : code,
      });
    },
  );

  it('rejects a signature or message with any bit flipped', () => {
    for (let bit = 0; bit < 768; bit++) expect(signatureCode(flipped(SIGNATURE, bit))).not.toBe('accepted');
    for (let bit = 0; bit < 8 * MESSAGE.length; bit++) {
      expect(one.verify(flipped(MESSAGE, bit), vote(0, SIGNATURE))).toMatchObject({ code: 'bad_signature' });
    }
  });
});
