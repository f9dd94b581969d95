import { execFileSync } from 'node:child_process';
import { createPublicKey, verify } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import nacl from 'tweetnacl';
import {
  approve,
  asciiBytes,
  canonicalJson,
  encodeSystemRequest,
  fromHex,
  genesisFromJson,
  joinProofBytes,
  operationBytes,
  portableHash,
  provenKey,
  swarmId,
  toBase64Url,
  utf8Text,
  type Epoch,
  type EpochTable,
  type NodeId,
  type Operation,
  type Sequence,
} from '@concordat/protocol';
import { Membership } from './membership';

/*
 * Golden system requests, for authors of clients in other languages. They use the same swarm as the protocol library's
 * golden files. After a deliberate format change, run: UPDATE_GOLDEN=1 npx jest --selectProjects consensus
 */
const LIBS = join(__dirname, '../../../..');
const FOLDER = join(LIBS, 'core/consensus', 'golden');
const UPDATE = process.env['UPDATE_GOLDEN'] === '1';

const read = (file: string): unknown => JSON.parse(readFileSync(file, 'utf8'));
const { fields } = read(join(LIBS, 'core/protocol', 'golden', 'genesis.json')) as { fields: unknown };
const genesis = genesisFromJson(fields);
const SWARM_ID = swarmId(portableHash, genesis);

const pairOf = (name: string) =>
  nacl.sign.keyPair.fromSeed(portableHash(asciiBytes(`concordat golden key of ${name}`)));
const signerOf = (name: string) => (bytes: Uint8Array) => nacl.sign.detached(bytes, pairOf(name).secretKey);
/** Verifies with Node.js, which is a different implementation from the one that signs. */
const holds = (publicKey: Uint8Array, bytes: Uint8Array, signature: Uint8Array): boolean =>
  verify(
    null,
    bytes,
    createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x: toBase64Url(publicKey) }, format: 'jwk' }),
    signature,
  );

const QUORUM = ['n0', 'n2', 'n3'];
const claim = {
  epoch: 0 as Epoch,
  stableSequence: 8 as Sequence,
  nodeId: 'n4' as NodeId,
  publicKey: pairOf('n4').publicKey,
};
const joining: Operation = {
  kind: 'join',
  nonce: 1,
  ...provenKey(SWARM_ID, claim, signerOf('n4')),
  capabilities: ['planning', 'gpu'],
  initial_reputation: 0.5,
};
const scoring: Operation = {
  kind: 'reputation',
  nonce: 2,
  node_id: 'n1',
  behavior_score: 0.1,
  reason: 'säumig: "late" 12×',
};

/** Returns a golden file with each intermediate value that a client in another language must compute. */
const goldenOf = (name: string, description: string, operation: Operation, more: object) => ({
  name,
  description,
  operation,
  ...more,
  canonical: canonicalJson(operation),
  signing_bytes: operationBytes(SWARM_ID, operation).toHex(),
  signers: QUORUM,
  value: utf8Text(
    encodeSystemRequest({
      operation,
      approvals: QUORUM.map((signer) => approve(SWARM_ID, operation, pairOf(signer).publicKey, signerOf(signer))),
    }),
  ),
});
type Golden = ReturnType<typeof goldenOf>;

const goldens: [file: string, golden: Golden][] = [
  [
    'system-request-join.json',
    goldenOf('join', 'n4 joins, as a quorum of the members approved; executed at sequence 9.', joining, {
      new_key: {
        seed: portableHash(asciiBytes('concordat golden key of n4')).toHex(),
        public_key: claim.publicKey.toHex(),
      },
      proof_bytes: joinProofBytes(SWARM_ID, claim).toHex(),
    }),
  ],
  [
    'system-request-reputation.json',
    goldenOf('reputation', 'n1 behaved badly: its reputation falls from 1 to 0.73.', scoring, {}),
  ],
];

beforeAll(() => {
  if (!UPDATE) return;
  mkdirSync(FOLDER, { recursive: true });
  for (const [file, golden] of goldens) writeFileSync(join(FOLDER, file), JSON.stringify(golden, null, 2));
  const prettier = join(LIBS, '..', 'node_modules', 'prettier', 'bin', 'prettier.cjs');
  execFileSync(process.execPath, [prettier, '--log-level', 'warn', '--write', FOLDER]);
});

it('the directory of golden membership requests contains exactly the expected files', () =>
  expect(readdirSync(FOLDER).sort()).toEqual(goldens.map(([file]) => file).sort()));

it.each(goldens)('golden file %s matches the generated request', (file, golden) =>
  expect(read(join(FOLDER, file))).toEqual(golden),
);

it.each(goldens)('golden file %s has valid signatures', (file) => {
  const golden = read(join(FOLDER, file)) as Golden;
  const { approvals } = JSON.parse(golden.value) as { approvals: { key: string; signature: string }[] };
  expect(approvals.map(({ key }) => key)).toEqual(golden.signers.map((name) => toBase64Url(pairOf(name).publicKey)));
  for (const { key, signature } of approvals) {
    const [publicKey, bytes] = [key, signature].map((text) => new Uint8Array(Buffer.from(text, 'base64url')));
    expect(holds(publicKey!, fromHex(golden.signing_bytes), bytes!)).toBe(true);
  }
});

it('executing the golden join and reputation requests produces the expected membership configuration', () => {
  const membership = new Membership({
    hash: portableHash,
    swarmId: SWARM_ID,
    table: genesis.table,
    verify: holds,
    possesses: () => false,
    proves: () => false,
  });
  for (const [file] of goldens) {
    const value = new TextEncoder().encode((read(join(FOLDER, file)) as Golden).value);
    expect(membership.execute(9 as Sequence, value)).toMatchObject({ accepted: true, boundary: 32, epoch: 1 });
  }
  const { members, f } = membership.next as EpochTable;
  expect(f).toBe(1);
  expect(members.map(({ nodeId, reputation }) => `${nodeId} ${String(reputation)}`)).toEqual([
    'n0 1000000',
    'n1 730000',
    'n2 1000000',
    'n3 1000000',
    'n4 500000',
  ]);
});
