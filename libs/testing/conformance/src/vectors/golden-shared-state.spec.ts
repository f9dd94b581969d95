import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { keyProof } from '@concordat/client/internal';
import { verifyKeyProof } from '@concordat/client/verify';
import { Ledger, resultsOf } from '@concordat/consensus';
import { createEd25519Suite, createExecutionVerifier, nativeHash as hash, verifierPrimitives } from '@concordat/crypto';
import { sharedStateModule, STANDARD_MODULES } from '@concordat/modules';
import { versionLoader } from '@concordat/page-tree';
import {
  checkpointDigest,
  clientId,
  createBatch,
  encodeBatch,
  encodeEnvelopeBody,
  envelopeBodyHash,
  envelopeSigningBytes,
  Epochs,
  fromHex,
  genesisFromJson,
  genesisToJson,
  memberIndex,
  nodeId,
  purposeDigest,
  assembleEnvelope,
  statementBytes,
  swarmId as idOf,
  toBase64Url,
  view,
  Writer,
  type Envelope,
  type Millis,
  type Sequence,
  type Signer,
} from '@concordat/protocol';
import {
  attestedBytes,
  delegationBytes,
  encodeStateRequest,
  proveKey,
  type StateRequest,
} from '@concordat/shared-state';
import { GoldenSwarm } from '../fuzz/golden-swarm';

/*
 * Golden files for the shared state (Spec §14): results, tree pages, the state encoding (layout 6) and key proofs. They
 * are for implementations in other languages that execute the log or verify responses. After a deliberate format
 * change, run: UPDATE_GOLDEN=1 npx jest golden-shared-state
 */
const LIBS = join(__dirname, '../../../..');
const GOLDEN = join(LIBS, 'core/protocol', 'golden');
const FILE = join(LIBS, 'testing/conformance', 'golden', 'shared-state.json');
const read = (...path: string[]): unknown => JSON.parse(readFileSync(join(...path), 'utf8'));

const signers = new GoldenSwarm(GOLDEN, 'genesis.json');
const keys = read(GOLDEN, 'keys.json') as { fields: { public_key: string }[] };
const keyAt = (place: number): Uint8Array => fromHex(keys.fields[place]?.public_key ?? '');
const first = genesisFromJson((read(GOLDEN, 'genesis.json') as { fields: unknown }).fields);
const members = first.table.members.map((member) => ({ ...member, protocol: 2 }));
const genesis = { ...first, table: { ...first.table, members } };
const swarm = { swarmId: idOf(hash, genesis), epochs: new Epochs(hash, genesis.table) };
const { swarmId, epochs } = swarm;
const committee = epochs.at(1 as Sequence);

/** The index of the client's key in `keys.json`. The keys before it belong to members. */
const CLIENT = 4;
/**
 * The bytes that a client signs to let another client (here `CLIENT`) act on its behalf. The test reuses n3's signing
 * key as the key of the client that signs them.
 */
const delegated = delegationBytes(swarmId, clientId(hash, keyAt(CLIENT)));
const as = { key: toBase64Url(keyAt(3)), signature: toBase64Url(signers.sign(3, delegated)) };
const put = (key: string, value: string) => ({ op: 'put', key, value }) as const;
const EXPIRE = { op: 'expire', leases: [[4, 1]] } as const;

type Step = readonly [description: string, place: number, ...requests: StateRequest[]];
const LOG: readonly Step[] = [
  [
    'A write, a create that conflicts, and a read.',
    CLIENT,
    put('a', 'één'),
    { ...put('a', ''), if_revision: 0 },
    { op: 'get', key: 'a' },
  ],
  [
    'Two values at one revision: the tree gets a second level.',
    0,
    { op: 'txn', if: [{ key: 'a', version: 1 }], then: [put('b', 'b'.repeat(1400)), put('c', 'c'.repeat(1400))] },
  ],
  [
    'A client writes below the id of the key that it acts for.',
    CLIENT,
    { ...put(`~${clientId(hash, keyAt(3))}/x`, ''), as },
  ],
  [
    'Lease 4 gets a key and a lock, and is renewed.',
    CLIENT,
    { op: 'grant', ttl_ms: 1000 },
    { ...put('d', ''), lease: 4 },
    { op: 'acquire', name: 'l', lease: 4, value: 'me' },
    { op: 'renew', leases: [4, 9] },
  ],
  ['Lease 7 of a caller without a key waits.', 1, { op: 'grant', ttl_ms: 500 }, { op: 'acquire', name: 'l', lease: 7 }],
  ['One member calls lease 4 expired.', 0, EXPIRE],
  ['A second one does: its key goes, and lease 7 has the lock.', 2, EXPIRE, { op: 'get_lock', name: 'l' }],
  ['A list, and a request that is none.', CLIENT, { op: 'list', prefix: '', keys_only: true }, { op: 'get', key: '' }],
];

function envelopeOf(sequence: number, [, place, ...requests]: Step): Envelope {
  const signer: Signer =
    place === CLIENT
      ? { kind: 'client', publicKey: keyAt(place) }
      : { kind: 'gateway', nodeId: nodeId(`n${String(place)}`), acceptedView: view(0) };
  const common = { category: 'state', priority: 'normal', proposer: '', metadata: new Uint8Array(0) } as const;
  const expiresAt = 1_800_000_060_000 as Millis;
  const body = {
    signer,
    firstNonce: BigInt(10 * sequence),
    requests: requests.map((request) => ({ ...common, expiresAt, value: encodeStateRequest(request) })),
  };
  const bytes = encodeEnvelopeBody(body);
  return assembleEnvelope(
    hash,
    body,
    bytes,
    signers.sign(place, envelopeSigningBytes(swarmId, envelopeBodyHash(hash, bytes))),
  );
}

const createLedger = (): Ledger =>
  new Ledger({
    hash,
    ...swarm,
    committee,
    executionVerifier: createExecutionVerifier({ swarmId, hash, suite: createEd25519Suite() }),
    modules: STANDARD_MODULES,
  });

function execute(ledger: Ledger, step: Step) {
  const sequence = (ledger.executed + 1) as Sequence;
  const envelope = envelopeOf(sequence, step);
  const batch = createBatch(hash, 1_800_000_000_000 as Millis, [envelope]);
  const results = resultsOf(sharedStateModule, ledger.execute(sequence, batch))[0]?.results;
  return {
    sequence,
    description: step[0],
    batch: encodeBatch(batch).toHex(),
    envelope: envelope.id,
    results,
    attested_bytes: attestedBytes(hash, swarmId, { envelope: envelope.id }, results).toHex(),
    pages_root: ledger.pages()?.digest,
  };
}

function createGolden() {
  const ledger = createLedger();
  const log = LOG.map((step) => execute(ledger, step));
  const [{ content, tree }, version, sequence] = [ledger.checkpoint(), ledger.pages()!, ledger.executed];
  const { shape } = tree;
  const said = { kind: 'checkpoint', epoch: committee.epoch, view: view(0), sequence } as const;
  const signatures = [0, 1, 2].map(memberIndex).map((sender) => {
    const statement = { ...said, sender, digest: checkpointDigest(hash, sequence, content) };
    return {
      sender,
      signature: signers.sign(sender, statementBytes({ swarmId, tableHash: committee.hash }, statement)),
    };
  });
  const stable = { certificate: { sequence, content, signatures }, shape };
  const { revision } = ledger.moduleView(sharedStateModule);
  const question = { of: 'locks', prefix: '', after: 0, through: revision } as const;
  const answer = ledger.moduleView(sharedStateModule).changes(question);
  return {
    name: 'shared-state',
    description:
      'A log about keys, leases and locks, signed with libs/protocol/golden/keys.json, and its first checkpoint.',
    genesis: genesisToJson(genesis),
    delegation_bytes: delegated.toHex(),
    log,
    watch: { question, answer, attested_bytes: attestedBytes(hash, swarmId, question, answer).toHex() },
    state: {
      hex: tree.state.toHex(),
      digest_bytes: new Writer(80)
        .u64(shape.bytes)
        .digest(shape.root)
        .digest(version.digest)
        .u64(revision)
        .bytes()
        .toHex(),
      state_digest: content.stateDigest,
      pages: Object.fromEntries(version.pagesBeyond().map(({ digest, bytes }) => [digest, bytes.toHex()])),
    },
    proofs: ['a', 'd'].map((key) => ({
      entry: ledger.moduleView(sharedStateModule).get(key),
      proof: keyProof(swarm, stable, key, proveKey(version, key)),
    })),
  };
}

const stored = () => read(FILE) as ReturnType<typeof createGolden>;

beforeAll(() => {
  if (process.env['UPDATE_GOLDEN'] !== '1') return;
  writeFileSync(FILE, JSON.stringify(createGolden(), null, 2));
  const prettier = join(LIBS, '..', 'node_modules', 'prettier', 'bin', 'prettier.cjs');
  execFileSync(process.execPath, [prettier, '--log-level', 'warn', '--write', FILE]);
});

describe('the key-value test vector file shared-state.json', () => {
  const verify = (proof: unknown) => verifyKeyProof(proof, swarm, verifierPrimitives('ed25519'));

  it("matches the state machine's current output", () => {
    expect(createGolden()).toEqual(stored());
  });

  it('contains the bytes that hash to its state digest, and enough data to restore the state machine', () => {
    const { state, log } = stored();
    expect([state.hex.slice(0, 2), purposeDigest(hash, 'state', fromHex(state.digest_bytes))]).toEqual([
      '06',
      state.state_digest,
    ]);
    const ledger = createLedger();
    const load = versionLoader(hash, (digest) => fromHex(state.pages[digest] ?? ''));
    ledger.restore(fromHex(state.hex), load(log.at(-1)!.pages_root!));
    expect([ledger.checkpoint().content.stateDigest, ledger.moduleView(sharedStateModule).fenceOf('l', 7)]).toEqual([
      state.state_digest,
      9,
    ]);
  });

  it('contains valid Merkle proofs for a present key and an absent key', () => {
    expect(stored().proofs.map(({ proof }) => verify(proof))).toMatchObject([
      { holds: true, revision: 9, entry: { value: 'één' } },
      { holds: true, revision: 9, entry: null },
    ]);
  });

  it('has a Merkle proof that becomes invalid if its tree nodes are emptied or removed', () => {
    const { proof } = stored().proofs[0]!;
    const { bytes, root } = proof.state;
    const lies = [
      { pages: [...proof.pages.slice(0, -1), toBase64Url(Uint8Array.of(0))] },
      { pages: proof.pages.slice(0, -1) },
      { state: { bytes, root }, pages: [] },
    ];
    expect(lies.map((lie) => verify({ ...proof, ...lie }).holds)).toEqual([false, false, false]);
  });
});
