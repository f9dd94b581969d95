import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ledger } from '@concordat/consensus';
import { createEd25519Suite, createExecutionVerifier, nativeHash as hash } from '@concordat/crypto';
import { STANDARD_MODULES } from '@concordat/modules';
import {
  createBatch,
  digestBytes,
  encodeBatch,
  encodeEnvelopeBody,
  envelopeBodyHash,
  envelopeSigningBytes,
  Epochs,
  fromHex,
  nodeId,
  NULL_DIGEST,
  purposeDigest,
  assembleEnvelope,
  utf8Bytes,
  Writer,
  type Batch,
  type Category,
  type Envelope,
  type Millis,
  type Request,
  type Sequence,
  type Signer,
  type View,
} from '@concordat/protocol';
import { GoldenSwarm } from '../fuzz/golden-swarm';

/*
 * Golden head and state digests (Spec §9.6, §9.7), for implementations in other languages that execute the log. After a
 * deliberate format change, run: UPDATE_GOLDEN=1 npx jest golden-state
 */
const LIBS = join(__dirname, '../../../..');
const FILE = join(LIBS, 'testing/conformance', 'golden', 'state.json');
const read = (...path: string[]): unknown => JSON.parse(readFileSync(join(...path), 'utf8'));

const swarm = new GoldenSwarm(join(LIBS, 'core/protocol', 'golden'), 'genesis.json');
const { committee } = swarm;
const { swarmId } = swarm.domain;
const keys = read(LIBS, 'core/protocol', 'golden', 'keys.json') as { fields: { public_key: string }[] };
const joining = read(LIBS, 'core/consensus', 'golden', 'system-request-join.json') as { value: string };

/** A signer, and the index of its key in `keys.json`. */
type Author = readonly [signer: Signer, place: number];
const CLIENT: Author = [{ kind: 'client', publicKey: fromHex(keys.fields[4]?.public_key ?? '') }, 4];
const gateway = (place: number): Author => [
  { kind: 'gateway', nodeId: nodeId(`n${String(place)}`), acceptedView: 0 as View },
  place,
];

const at = (seconds: number): Millis => (1_800_000_000_000 + 1000 * seconds) as Millis;
const batchAt = (seconds: number, ...envelopes: Envelope[]): Batch => createBatch(hash, at(seconds), envelopes);
const until = (seconds: number, category: Category = 'general', value = '{"go":true}'): Request => ({
  expiresAt: at(seconds),
  category,
  priority: 'normal',
  proposer: '',
  value: utf8Bytes(value),
  metadata: new Uint8Array(0),
});

function envelope([signer, place]: Author, firstNonce: bigint, ...requests: Request[]): Envelope {
  const body = { signer, firstNonce, requests };
  const bytes = encodeEnvelopeBody(body);
  const signature = swarm.sign(place, envelopeSigningBytes(swarmId, envelopeBodyHash(hash, bytes)));
  return assembleEnvelope(hash, body, bytes, signature);
}

type Step = readonly [description: string, batch?: Batch];
const NULL_BATCH: Step = ['The null batch.'];
const LOG: readonly Step[] = [
  [
    'A gateway uses nonce 1, a client 31 and 32: two words of its bitmap.',
    batchAt(0, envelope(gateway(1), 1n, until(60)), envelope(CLIENT, 31n, until(60), until(60))),
  ],
  NULL_BATCH,
  [
    'A used nonce, a deadline that has passed, and one too far ahead.',
    batchAt(2, envelope(CLIENT, 32n, until(60), until(1), until(123))),
  ],
  ['The batch has an earlier time: log time stands still.', batchAt(1, envelope(CLIENT, 100n, until(60)))],
  [
    'Nonce 4130 moves the window past 31 and 32; 31 is below it then.',
    batchAt(3, envelope(CLIENT, 4130n, until(60)), envelope(CLIENT, 31n, until(60))),
  ],
  [
    'An unreadable system request uses its nonce and moves `forget after`.',
    batchAt(4, envelope(CLIENT, 4131n, until(60, 'system'))),
  ],
  NULL_BATCH,
  NULL_BATCH,
  [
    'n4 joins (system-request-join.json): a table is pending.',
    batchAt(5, envelope(gateway(0), 1n, until(60, 'system', joining.value))),
  ],
  [
    'Log time passes `forget after` of the client and of n0: the next checkpoint drops the client alone.',
    batchAt(200, envelope(gateway(1), 2n, until(260))),
  ],
  ...Array.from({ length: 6 }, () => NULL_BATCH),
];

function createLedger(): Ledger {
  const executionVerifier = createExecutionVerifier({ swarmId, hash, suite: createEd25519Suite() });
  return new Ledger({
    hash,
    swarmId,
    epochs: new Epochs(hash, committee.table),
    committee,
    executionVerifier,
    modules: STANDARD_MODULES,
  });
}

function execute(ledger: Ledger, [description, batch]: Step) {
  const [sequence, before] = [(ledger.executed + 1) as Sequence, ledger.headDigest];
  const { logTime, outcomes, headDigest } = ledger.execute(sequence, batch);
  const batchDigest = batch?.digest ?? NULL_DIGEST;
  const outcomesBytes = new Writer(16).u64(logTime).raw(outcomes).bytes();
  const outcomesHash = purposeDigest(hash, 'outcomes', outcomesBytes);
  return {
    sequence,
    description,
    batch: batch === undefined ? null : encodeBatch(batch).toHex(),
    batch_digest: batchDigest,
    log_time: logTime,
    outcomes: [...outcomes],
    outcomes_bytes: outcomesBytes.toHex(),
    outcomes_hash: outcomesHash,
    head_bytes: new Writer(104).digest(before).u64(sequence).digest(batchDigest).digest(outcomesHash).bytes().toHex(),
    head_digest: headDigest,
  };
}

function stateOf(ledger: Ledger) {
  const { content, tree } = ledger.checkpoint();
  const { bytes, root } = tree.shape;
  return {
    sequence: ledger.executed,
    decided_requests: ledger.totalDecided,
    head_digest: ledger.headDigest,
    hex: tree.state.toHex(),
    length: bytes,
    root,
    digest_bytes: new Writer(40).u64(bytes).digest(root).bytes().toHex(),
    state_digest: content.stateDigest,
  };
}

function createGolden() {
  const ledger = createLedger();
  const states = [stateOf(ledger)];
  const log = LOG.map((step) => {
    const entry = execute(ledger, step);
    if (entry.sequence % committee.table.checkpointInterval === 0) states.push(stateOf(ledger));
    return entry;
  });
  const description =
    'A log of the swarm of libs/protocol/golden/genesis.json, and its state at genesis and at each checkpoint.';
  return { name: 'state', description, table_hash: committee.hash, log, states };
}

const stored = () => read(FILE) as ReturnType<typeof createGolden>;

beforeAll(() => {
  if (process.env['UPDATE_GOLDEN'] !== '1') return;
  writeFileSync(FILE, JSON.stringify(createGolden(), null, 2));
  const prettier = join(LIBS, '..', 'node_modules', 'prettier', 'bin', 'prettier.cjs');
  execFileSync(process.execPath, [prettier, '--log-level', 'warn', '--write', FILE]);
});

describe("the state machine's test vector file state.json", () => {
  it("matches the state machine's current output", () => {
    expect(createGolden()).toEqual(stored());
  });

  it('covers every request outcome', () => {
    expect(new Set(stored().log.flatMap(({ outcomes }) => outcomes))).toEqual(new Set([0, 1, 2, 3, 4]));
  });

  it('contains the input bytes of every history digest and state digest', () => {
    const { table_hash: tableHash, log, states } = stored();
    expect(purposeDigest(hash, 'history', digestBytes(tableHash))).toBe(states[0]?.head_digest);
    for (const entry of log) expect(purposeDigest(hash, 'history', fromHex(entry.head_bytes))).toBe(entry.head_digest);
    for (const state of states)
      expect(purposeDigest(hash, 'state', fromHex(state.digest_bytes))).toBe(state.state_digest);
  });

  it('contains snapshots that each lead to the same final state when the rest of the log is replayed', () => {
    const { states } = stored();
    for (const { sequence, hex } of states) {
      const ledger = createLedger();
      ledger.restore(fromHex(hex));
      for (const step of LOG.slice(sequence)) execute(ledger, step);
      expect(stateOf(ledger)).toEqual(states.at(-1));
    }
  });
});
