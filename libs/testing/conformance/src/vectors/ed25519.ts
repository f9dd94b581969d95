import { execFileSync } from 'node:child_process';
import { nodeBackend, portableBackend, sodiumBackend, type Ed25519Backend } from '@concordat/crypto';
import { hex, nameOfTest, readVectors, readWycheproof, type WycheproofTest } from './files';
import type { Implementation, Suite } from './suite';

/** A signature to verify with every backend. */
export interface SignatureCase {
  readonly publicKey: Uint8Array;
  readonly message: Uint8Array;
  readonly signature: Uint8Array;
}

/**
 * Returns all Ed25519 backends that the product ships. Throws if one fails to load, so that it is not silently left
 * untested.
 */
export function ed25519Backends(): readonly Ed25519Backend[] {
  const sodium = sodiumBackend();
  if (sodium === undefined) throw new Error('sodium-native does not load on this platform');
  return [sodium, nodeBackend(), portableBackend()];
}

const IN_PYTHON = `
import json, sys
from concordat_client.ed25519 import signed_by
print(json.dumps([signed_by(*map(bytes.fromhex, each)) for each in json.load(sys.stdin)]))`;

/** Verifies all cases with the Python client, in one process of the program that CLIENT_PYTHON names. */
function pythonClient(cases: readonly SignatureCase[]): Implementation<SignatureCase> {
  const input = JSON.stringify(
    cases.map((each) => [each.publicKey, each.message, each.signature].map((bytes) => bytes.toHex())),
  );
  const python = process.env['CLIENT_PYTHON'] ?? 'python3';
  const printed = execFileSync(python, ['-B', '-c', IN_PYTHON], { cwd: 'clients/python', input, encoding: 'utf8' });
  const verdicts = JSON.parse(printed) as readonly boolean[];
  return { name: 'python', accepts: (each) => verdicts[cases.indexOf(each)] === true };
}

const withImplementations = <Case extends SignatureCase>(
  cases: readonly Case[],
): Pick<Suite<Case>, 'cases' | 'implementations'> => ({
  cases,
  implementations: [
    ...ed25519Backends().map(({ name, verify }) => ({
      name,
      accepts: ({ publicKey, message, signature }: Case) => verify(publicKey, message, signature),
    })),
    pythonClient(cases),
  ],
});

interface KeyGroup {
  readonly publicKey: { readonly pk: string };
}
interface SignatureTest extends WycheproofTest {
  readonly msg: string;
  readonly sig: string;
}

/** Returns the suite of Project Wycheproof's Ed25519 signatures. */
export function wycheproofEd25519(folder: string): Suite<SignatureCase & WycheproofTest> {
  const tests = readWycheproof<KeyGroup, SignatureTest>(folder, 'wycheproof_ed25519_test.json');
  return {
    name: 'Wycheproof Ed25519',
    ...withImplementations(
      tests.map((test) => ({
        ...test,
        publicKey: hex(test.publicKey.pk),
        message: hex(test.msg),
        signature: hex(test.sig),
      })),
    ),
    nameOf: nameOfTest,
    expected: ({ result }) => result === 'valid',
  };
}

/** For each CCTV flag, the number of the acceptance rule (Spec §0.4) that rejects such a signature. */
const REFUSED_BY: ReadonlyMap<string, number> = new Map([
  ['non_canonical_R', 3],
  ['low_order_R', 3],
  ['non_canonical_A', 4],
  ['low_order_A', 4],
  ['low_order_component_A', 4],
  // If the public key A has prime order L and R has a small-order component, the verification equation cannot be true
  // without multiplication by the cofactor.
  ['low_order_component_R', 5],
  // For these signatures, the verification equation is true only after multiplication by the cofactor.
  ['low_order_residue', 5],
  // For these signatures, the verification equation is true only if the hash k is computed from a re-encoded R or A
  // instead of the received bytes.
  ['reencoded_k', 5],
]);

/**
 * Returns whether the specification accepts a signature with exactly these flags. Throws for a flag that is not in
 * `REFUSED_BY`.
 */
export function acceptedByFlags(flags: readonly string[]): boolean {
  for (const flag of flags) if (!REFUSED_BY.has(flag)) throw new Error(`no rule is known for the flag ${flag}`);
  return flags.length === 0;
}

interface EdgeCase {
  readonly number: number;
  readonly key: string;
  readonly sig: string;
  readonly msg: string;
  readonly flags: readonly string[] | null;
}

/**
 * Returns the suite of CCTV's edge cases: small-order points and encodings on which verifiers are known to disagree.
 */
export function cctvEd25519(folder: string): Suite<SignatureCase & EdgeCase> {
  return {
    name: 'CCTV Ed25519',
    ...withImplementations(
      (readVectors(folder, 'cctv_ed25519.json') as EdgeCase[]).map((edge) => ({
        ...edge,
        publicKey: hex(edge.key),
        message: new Uint8Array(Buffer.from(edge.msg)),
        signature: hex(edge.sig),
      })),
    ),
    nameOf: ({ number, flags }) => `${String(number)} ${flags?.join(' ') ?? 'without flags'}`,
    expected: ({ flags }) => acceptedByFlags(flags ?? []),
  };
}
