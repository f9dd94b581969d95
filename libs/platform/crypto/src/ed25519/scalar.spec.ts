import { integerOf, isThresholdRefusal, ristrettoGroup as group, ristrettoOfEd25519 } from '@concordat/threshold';
import { TORSION_ENCODINGS } from '../testing/edwards';
import { fastestEd25519 } from './fastest';
import { ed25519Scalar } from './scalar';

const { publicKeyOf } = fastestEd25519();

it('converts an Ed25519 key pair to a matching ristretto255 key pair', () => {
  for (let value = 0; value < 16; value++) {
    const seed = new Uint8Array(32).fill(value);
    const point = group.scale(group.base, integerOf(ed25519Scalar(seed)));
    expect(ristrettoOfEd25519(publicKeyOf(seed), 'a key')).toEqual(group.encode(point));
  }
});

it('refuses to convert a small-order Ed25519 public key to ristretto255', () => {
  for (const encoding of TORSION_ENCODINGS)
    expect(isThresholdRefusal(ristrettoOfEd25519(encoding, 'a key', 3))).toBe(true);
});

it('rejects an Ed25519 seed that is shorter than 32 bytes', () => {
  expect(() => ed25519Scalar(new Uint8Array(31))).toThrow(RangeError);
});
