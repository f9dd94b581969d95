import { bls12_381 } from '@noble/curves/bls12-381.js';
import { blsKeyOf, checkBlsPossession, createBlsSigner, isBlsSignature } from '@concordat/crypto';
import { portablePrimitives } from '@concordat/crypto/portable';
import { equalBytes } from '@concordat/protocol';
import { blsGroup, decodeSignature, isThresholdRefusal, SIGNATURE_TAG } from '@concordat/threshold';
import { hex, nameOfTest, readWycheproof, type WycheproofTest } from './files';
import type { Implementation, Suite } from './suite';

/*
 * The blst binding hashes messages to the curve with one fixed domain separation tag. That tag belongs to the
 * proof-of-possession scheme, which Concordat uses, so the binding cannot verify signatures of other BLS schemes. For
 * the other schemes, the test suites check only which points the binding decodes, because implementations differ mainly
 * in decoding.
 */
const { hash: hashToG2, verifyBatch } = bls12_381.longSignatures;
const [NATIVE, PORTABLE] = ['@chainsafe/blst', '@noble/curves'];

interface HashTest extends WycheproofTest {
  readonly dst: string;
  readonly msg: string;
  readonly expected: string;
}

/** Returns the suite for hashing messages to points of G2. */
export function wycheproofHashToG2(folder: string): Suite<HashTest> {
  const accepts = ({ msg, dst, expected }: HashTest): boolean =>
    equalBytes(hashToG2(hex(msg), dst).toBytes(), hex(expected));
  return {
    name: 'Wycheproof BLS hash to G2',
    implementations: [{ name: PORTABLE, accepts }],
    cases: readWycheproof<{ dst: string }, HashTest>(folder, 'wycheproof_bls_hash_to_g2_test.json'),
    nameOf: nameOfTest,
    expected: ({ result }) => result === 'valid',
  };
}

/**
 * Returns a suite that hashes Wycheproof's messages to G2 with Concordat's domain separation tag, and compares the two
 * BLS libraries. The suite obtains the native library's hash by signing with the private key 1, because that signature
 * equals the hashed point.
 */
export function sameHashToG2(folder: string): Suite<HashTest> {
  const one = createBlsSigner(new Uint8Array(32).with(31, 1));
  const accepts = ({ msg }: HashTest): boolean =>
    equalBytes(one.sign(hex(msg)), hashToG2(hex(msg), SIGNATURE_TAG).toBytes());
  return {
    ...wycheproofHashToG2(folder),
    name: 'the same messages under our tag',
    implementations: [{ name: `${NATIVE} as ${PORTABLE}`, accepts }],
  };
}

interface Signed extends WycheproofTest {
  readonly ciphersuite: string;
  readonly keys: readonly Uint8Array[];
  readonly messages: readonly Uint8Array[];
  readonly signature: Uint8Array;
}
interface OneKey {
  readonly ciphersuite: string;
  readonly publicKey: { readonly pk: string };
}
interface OneSignature extends WycheproofTest {
  readonly msg: string;
  readonly sig: string;
}
interface Aggregated extends WycheproofTest {
  readonly pubkeys: readonly string[];
  readonly messages: readonly string[];
  readonly sig: string;
}

const signedByOne = (folder: string, scheme: 'basic' | 'pop'): Signed[] =>
  readWycheproof<OneKey, OneSignature>(folder, `wycheproof_bls_sig_g2_${scheme}_verify_test.json`).map((test) => ({
    ...test,
    keys: [hex(test.publicKey.pk)],
    messages: [hex(test.msg)],
    signature: hex(test.sig),
  }));

const signedBySome = (folder: string): Signed[] =>
  readWycheproof<{ ciphersuite: string }, Aggregated>(folder, 'wycheproof_bls_sig_g2_aggregate_verify_test.json').map(
    (test) => ({ ...test, keys: test.pubkeys.map(hex), messages: test.messages.map(hex), signature: hex(test.sig) }),
  );

/**
 * AggregateVerify of draft-irtf-cfrg-bls-signature §2.9 for any tag, using the production code to decode the points.
 */
const portableUnderAnyTag: Implementation<Signed> = {
  name: PORTABLE,
  accepts({ ciphersuite, keys, messages, signature }) {
    const point = decodeSignature(signature);
    const signers = keys.map((key) => blsGroup.decode(key, 'public key'));
    if (isThresholdRefusal(point) || signers.length === 0 || signers.length !== messages.length) return false;
    const items = signers.flatMap((publicKey, at) =>
      isThresholdRefusal(publicKey) ? [] : { publicKey, message: hashToG2(messages[at]!, ciphersuite) },
    );
    return items.length === signers.length && verifyBatch(point, items);
  },
};

const common = { nameOf: nameOfTest, expected: ({ result }: WycheproofTest) => result === 'valid' };

/** Returns the suite for single signatures of the basic scheme. */
export const wycheproofBlsBasic = (folder: string): Suite<Signed> => ({
  ...common,
  name: 'Wycheproof BLS basic verify',
  implementations: [portableUnderAnyTag],
  cases: signedByOne(folder, 'basic'),
});

/** Returns the suite for aggregate signatures, where each message has a different key. */
export const wycheproofBlsAggregate = (folder: string): Suite<Signed> => ({
  ...common,
  name: 'Wycheproof BLS aggregate',
  implementations: [portableUnderAnyTag],
  cases: signedBySome(folder),
});

/** Returns the suite for single signatures of the proof-of-possession scheme, which the protocol uses. */
export function wycheproofBlsPossession(folder: string): Suite<Signed> {
  const by = (name: string, verify: typeof isBlsSignature): Implementation<Signed> => ({
    name,
    accepts: ({ keys, messages, signature }) => verify(keys[0]!, messages[0]!, signature),
  });
  return {
    ...common,
    name: 'Wycheproof BLS proof of possession',
    implementations: [by(NATIVE, isBlsSignature), by(PORTABLE, portablePrimitives('ed25519').verifySwarmSignature)],
    cases: signedByOne(folder, 'pop'),
  };
}

/**
 * Maps a Wycheproof test flag to whether all points of the test case must decode successfully (Spec
 * §0.6). A flag that does not determine the result is not in the map.
 */
const READABLE: ReadonlyMap<string, boolean> = new Map([
  ...[
    'Valid',
    'ValidAggregate',
    'WrongMessage',
    'WrongKey',
    'WrongDST',
    'MismatchedCount',
    'SignatureMalleability',
  ].map((flag) => [flag, true] as const),
  ...['IdentityPoint', 'InvalidEncoding', 'InvalidFlags', 'NotInSubgroup', 'NotOnCurve', 'TruncatedSignature'].map(
    (flag) => [flag, false] as const,
  ),
]);

/** Returns the suite that checks which points each implementation decodes, across the signatures of all schemes. */
export function wycheproofBlsPoints(folder: string): Suite<Signed> {
  const honest = blsKeyOf(new Uint8Array(32)).publicKey;
  const native: Implementation<Signed> = {
    name: NATIVE,
    // `checkBlsPossession` returns these error codes only after it has decoded the points, so the codes show that
    // decoding succeeded.
    accepts: ({ keys, signature }) =>
      keys.every((key) => checkBlsPossession(key, undefined)?.code === 'no_possession') &&
      checkBlsPossession(honest, signature)?.code === 'bad_possession',
  };
  const portable: Implementation<Signed> = {
    name: PORTABLE,
    accepts: ({ keys, signature }) =>
      !keys.some((key) => isThresholdRefusal(blsGroup.decode(key, 'public key'))) &&
      !isThresholdRefusal(decodeSignature(signature)),
  };
  return {
    name: 'their points',
    implementations: [native, portable],
    cases: [...signedByOne(folder, 'basic'), ...signedByOne(folder, 'pop'), ...signedBySome(folder)],
    nameOf: (test) => `${test.ciphersuite} ${nameOfTest(test)}`,
    expected: ({ flags }) => READABLE.get(flags[0] ?? ''),
  };
}
