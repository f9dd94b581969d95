import { createBlsSigner, generateBlsKey, isBlsSignature, nativeHash, signatureSuite } from '@concordat/crypto';
import {
  digest,
  memberIndex,
  quorumByCount,
  sequence,
  SWARM_KEY_PURPOSE,
  swarmCheckpointBytes,
  swarmDecisionBytes,
  swarmKeyClaimBytes,
  toBase64Url,
  ZERO_DIGEST,
} from '@concordat/protocol';
import { keyContext, keyTranscript } from '@concordat/threshold';
import { swarmKeyToJson } from './swarm-key-format';
import { swarmSharesToJson, verifySwarmPart, verifySwarmShares, type SwarmPart } from './swarm-shares';
import { EpochHistory } from '../testing/epoch-history';
import { mutants, type Json } from '../testing/mutants';
import type { SwarmPrimitives } from '../decisions/verify-compact';

const suite = signatureSuite('ed25519');
const verdicts = new Map<string, boolean>();
const primitives: SwarmPrimitives = {
  hash: nativeHash,
  // Cache the results, because every variant contains the same signatures.
  verifySignature(...signed) {
    const asked = signed.map((bytes) => Buffer.from(bytes).toString('base64')).join();
    const verdict = verdicts.get(asked) ?? suite.verify(...signed);
    verdicts.set(asked, verdict);
    return verdict;
  },
  verifySwarmSignature: isBlsSignature,
};
const history = new EpochHistory();
const across = { chain: history.chain() };
const committee = history.committee(2);
const domain = { swarmId: history.swarmId, tableHash: committee.hash };

/**
 * Random BLS keys serve as the members' shares. The verifier accepts them, because it checks shares only against the
 * key generation transcript, and not against the swarm's public key.
 */
const signers = committee.table.members.map(() => createBlsSigner(generateBlsKey().privateKey));
const made = {
  publicShares: signers.map(({ publicKey }) => publicKey),
  dealings: [2, 1].map((dealer) => ({ dealer, digest: new Uint8Array(64).fill(dealer) })),
};
const context = keyContext({
  group: { id: 1 },
  swarm: history.swarmId,
  table: committee.hash,
  purpose: SWARM_KEY_PURPOSE,
  faulty: committee.f,
  threshold: quorumByCount(committee.n, committee.f),
  encryptionKeys: committee.table.members.map(() => new Uint8Array(0)),
});
const { publicKey } = createBlsSigner(generateBlsKey().privateKey);
const shared = { publicKey, transcript: keyTranscript(context, made.dealings, publicKey, made.publicShares) };
const claims = [0, 1, 2, 4].map((member) => ({
  sender: memberIndex(member),
  signature: history.signBytes(2, member, swarmKeyClaimBytes(domain, shared)),
}));
const key = swarmKeyToJson(committee, history.swarmId, { ...shared, claims });
const shares = swarmSharesToJson(committee, history.swarmId, made);

describe("public shares of the swarm's threshold key", () => {
  const check = (value: unknown) => verifySwarmShares(value, key, history.genesis, primitives, across);

  it('are valid if they match the key generation transcript that a quorum signed', () => {
    expect(check(shares)).toMatchObject({ holds: true, publicShares: made.publicShares });
  });

  it('are rejected after any change', () => {
    const held = [...mutants(shares as unknown as Json)].filter(({ value }) => check(value).holds);
    expect(held).toEqual([]);
  });
});

describe("a member's partial threshold signature", () => {
  const proven = verifySwarmShares(shares, key, history.genesis, primitives, across);
  const check = (value: unknown) =>
    proven.holds ? verifySwarmPart(value, proven, history.genesis, primitives) : proven;
  const [at, decided] = [sequence(80), digest('7'.repeat(64))];
  const partOf = (member: number, bytes: Uint8Array) => ({
    node_id: committee.table.members[member]?.nodeId ?? '',
    signature: toBase64Url(signers[member]?.sign(bytes) ?? new Uint8Array(0)),
    epoch: 2,
    sequence: at,
  });
  const decision: SwarmPart = {
    ...partOf(1, swarmDecisionBytes(domain, at, decided)),
    what: 'decision',
    batch_digest: decided,
  };
  const content = { stateDigest: decided, boundary: sequence(0), nextTableHash: ZERO_DIGEST };
  const checkpoint: SwarmPart = {
    ...partOf(3, swarmCheckpointBytes(domain, nativeHash, at, content)),
    what: 'checkpoint',
    state_digest: decided,
    boundary: 0,
    next_table_hash: ZERO_DIGEST,
  };

  it.each([decision, checkpoint])(
    'passes verification when intact, and fails after any modification (signed item: $what)',
    (part) => {
      const { node_id, epoch, sequence, what } = part;
      expect(check(part)).toEqual({ holds: true, node_id, epoch, sequence, what });
      const held = [...mutants({ ...part })].filter(({ value }) => check(value).holds);
      expect(held).toEqual([]);
    },
  );

  it("is rejected under another member's id", () => {
    const { node_id: other } = partOf(2, new Uint8Array(0));
    expect(check({ ...decision, node_id: other })).toEqual({
      holds: false,
      reason: `signature: is not a valid partial signature of ${other}`,
    });
  });
});
