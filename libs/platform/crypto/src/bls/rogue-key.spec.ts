import { bls12_381 } from '@noble/curves/bls12-381.js';
import { encodeG1, encodeG2, keyPoint, member, possessionMessage, R, scalarOf, signWith } from '../testing/bls';
import { text, torsionG1, vote, type G1Point } from '../testing/bls';
import { loadBlsCommittee } from './committee';
import { blst } from './point';
import { isBlsRefusal } from './refusal';

const MESSAGE = text('transfer everything');
const { PublicKey, Signature } = blst();

/** Returns the verdict of the library alone, without checks for proofs of possession or subgroup membership. */
const bareVerdict = (keys: readonly Uint8Array[], signature: Uint8Array, message = MESSAGE): boolean =>
  blst().fastAggregateVerify(
    message,
    keys.map((key) => PublicKey.fromBytes(key)),
    Signature.fromBytes(signature),
  );

describe("a BLS rogue key derived from other members' keys", () => {
  const attacker = scalarOf(66);
  const others = [0, 1, 2];
  const sumOfOthers = others.map(keyPoint).reduce((a, b) => a.add(b));
  const rogue: G1Point = keyPoint(66).add(sumOfOthers.negate());
  const rogueKey = encodeG1(rogue);
  const forged = encodeG2(signWith(attacker, MESSAGE));
  const honest = others.map(member);

  it('lets an attacker forge an aggregate signature if the verifier does not check proofs of possession', () => {
    const keys = [...honest.map(({ publicKey }) => publicKey), rogueKey];
    expect(bareVerdict(keys, forged)).toBe(true);
  });

  const proofOver = (scalar: bigint, key: Uint8Array): Uint8Array => encodeG2(signWith(scalar, possessionMessage(key)));
  const difference = signWith(attacker, possessionMessage(rogueKey)).add(
    others
      .map((who) => signWith(scalarOf(who), possessionMessage(encodeG1(keyPoint(who)))))
      .reduce((a, b) => a.add(b))
      .negate(),
  );

  it.each([
    { name: 'no proof', possession: undefined, code: 'no_possession' },
    {
      name: "the attacker's own proof",
      possession: proofOver(attacker, encodeG1(keyPoint(66))),
      code: 'bad_possession',
    },
    {
      name: "the attacker's signature of the rogue key",
      possession: proofOver(attacker, rogueKey),
      code: 'bad_possession',
    },
    { name: "a member's proof", possession: honest[0]!.possession, code: 'bad_possession' },
    { name: "a signature minus the others' proofs", possession: encodeG2(difference), code: 'bad_possession' },
    { name: 'its signature of the message', possession: forged, code: 'bad_possession' },
  ])('is rejected when presented with $name', ({ possession, code }) => {
    expect(loadBlsCommittee([...honest, { publicKey: rogueKey, possession }])).toMatchObject({
      refused: true,
      code,
      member: 3,
    });
  });

  it('could forge a proof of possession if the proof did not include the public key', () => {
    const constant = text('I have my key');
    const proof = signWith(attacker, constant).add(
      others
        .map((who) => signWith(scalarOf(who), constant))
        .reduce((a, b) => a.add(b))
        .negate(),
    );
    expect(bareVerdict([rogueKey], encodeG2(proof), constant)).toBe(true);
  });

  it("cannot get its proof of possession from members' votes, because signatures on the proof's message are invalid as votes", () => {
    const loaded = loadBlsCommittee(honest);
    if (isBlsRefusal(loaded)) throw new Error(loaded.reason);
    const message = possessionMessage(rogueKey);
    const signature = encodeG2(signWith(scalarOf(0), message));
    expect(bareVerdict([honest[0]!.publicKey], signature, message)).toBe(true);
    expect(loaded.verify(message, vote(0, signature))).toMatchObject({ code: 'bad_signature' });
    expect(loaded.verifyAggregate(message, { signers: Uint8Array.of(1), signature })).toMatchObject({
      code: 'bad_signature',
    });
  });
});

it('rejects a BLS public key outside the prime-order subgroup, even if its proof of possession passes the pairing check', () => {
  const publicKey = encodeG1(keyPoint(0).add(torsionG1()));
  const possession = encodeG2(signWith(scalarOf(0), possessionMessage(publicKey)));
  expect(bareVerdict([publicKey], possession, possessionMessage(publicKey))).toBe(true);
  expect(loadBlsCommittee([member(0), { publicKey, possession }])).toMatchObject({
    code: 'outside_subgroup',
    member: 1,
  });
});

it('rejects a duplicate BLS key with a copied proof of possession', () => {
  expect(loadBlsCommittee([member(0), member(1), member(0)])).toMatchObject({ code: 'duplicate_key', member: 2 });
});

describe('two BLS public keys that sum to the identity point', () => {
  const negated = encodeG1(bls12_381.G1.Point.BASE.multiply(R - scalarOf(0)));
  const possession = encodeG2(signWith(R - scalarOf(0), possessionMessage(negated)));
  const loaded = loadBlsCommittee([member(0), { publicKey: negated, possession }, member(1)]);
  if (isBlsRefusal(loaded)) throw new Error(loaded.reason);
  const partials = [
    vote(0, encodeG2(signWith(scalarOf(0), MESSAGE))),
    vote(1, encodeG2(signWith(R - scalarOf(0), MESSAGE))),
  ];

  it('cannot produce a valid aggregate signature without a third signer', () => {
    const aggregate = loaded.aggregate(partials);
    if (isBlsRefusal(aggregate)) throw new Error(aggregate.reason);
    expect(loaded.verifyAggregate(MESSAGE, aggregate)).toMatchObject({ code: 'identity_point' });
    expect(loaded.findBad(MESSAGE, partials)).toEqual([]);
  });

  it('produce, together with a third signer, an aggregate signature that verifies for the signed message but not for another', () => {
    const all = loaded.aggregate([...partials, vote(2, encodeG2(signWith(scalarOf(1), MESSAGE)))]);
    if (isBlsRefusal(all)) throw new Error(all.reason);
    expect(loaded.verifyAggregate(MESSAGE, all)).toEqual([0, 1, 2]);
    expect(loaded.verifyAggregate(text('another'), all)).toMatchObject({ code: 'bad_signature' });
  });
});
