import { createBlsSigner, generateBlsKey, isBlsSignature, nativeHash, signatureSuite } from '@concordat/crypto';
import {
  digest,
  memberIndex,
  sequence,
  swarmCheckpointBytes,
  swarmDecisionBytes,
  swarmKeyClaimBytes,
  type SwarmKeyCertificate,
} from '@concordat/protocol';
import type { DecisionCertificate } from './decision-format';
import {
  checkpointProof,
  compactDecision,
  swarmKeyToJson,
  type CompactDecision,
  type SwarmKeyJson,
} from '../epochs/swarm-key-format';
import { EpochHistory } from '../testing/epoch-history';
import { mutants, type Json } from '../testing/mutants';
import {
  verifyCheckpointProof,
  verifyCompactDecision,
  verifySwarmSignedText,
  verifySwarmKey,
  type SwarmPrimitives,
} from './verify-compact';

const suite = signatureSuite('ed25519');
/**
 * A cache of signature verification results. It speeds up tests that verify many variants of one certificate, because
 * the variants share most of their signatures.
 */
const verdicts = new Map<string, boolean>();
const remembered =
  (verify: SwarmPrimitives['verifySignature']): SwarmPrimitives['verifySignature'] =>
  (...signed) => {
    const asked = signed.map((bytes) => Buffer.from(bytes).toString('base64')).join();
    const verdict = verdicts.get(asked) ?? verify(...signed);
    verdicts.set(asked, verdict);
    return verdict;
  };
const primitives: SwarmPrimitives = {
  hash: nativeHash,
  verifySignature: remembered((key, message, signature) => suite.verify(key, message, signature)),
  verifySwarmSignature: remembered(isBlsSignature),
};

const history = new EpochHistory();
const across = { chain: history.chain() };
const signer = createBlsSigner(generateBlsKey().privateKey);

/** Returns the swarm key of an epoch, certified by the members in `claimants`. */
function keyIn(of: number, claimants: readonly number[] = [0, 1, 2, 4], keysOf = of): SwarmKeyJson {
  const committee = history.committee(of);
  const key = { publicKey: signer.publicKey, transcript: new Uint8Array(64).fill(9) };
  const bytes = swarmKeyClaimBytes({ swarmId: history.swarmId, tableHash: committee.hash }, key);
  const claims = claimants.map((member) => ({
    sender: memberIndex(member),
    signature: history.signBytes(keysOf, member, bytes),
  }));
  const certificate: SwarmKeyCertificate = { ...key, claims };
  return swarmKeyToJson(committee, history.swarmId, certificate);
}

/** Returns a compact decision certificate, signed with the swarm key of an epoch. */
function signed(full: DecisionCertificate, of: number): CompactDecision {
  const domain = { swarmId: history.swarmId, tableHash: history.committee(of).hash };
  const bytes = swarmDecisionBytes(domain, sequence(full.sequence), digest(full.batch_digest));
  return compactDecision(full, of, signer.sign(bytes));
}

const verify = (certificate: unknown, key: unknown, more = across) =>
  verifyCompactDecision(certificate, key, history.genesis, primitives, more);
const reasonOf = (verdict: { readonly holds: boolean; readonly reason?: string }): string => verdict.reason ?? 'holds';

const key = keyIn(2);
const compact = signed(history.decision(2), 2);

describe("verification of the swarm's threshold public key", () => {
  it('accepts a key signed by a quorum of its epoch', () => {
    expect(verifySwarmKey(key, history.genesis, primitives, across)).toMatchObject({
      holds: true,
      epoch: 2,
      public_key: signer.publicKey,
      claimed_by: ['n0', 'n1', 'n2', 'n4'],
    });
  });

  const rows: readonly [string, SwarmKeyJson, string][] = [
    [
      'too few members signed it',
      keyIn(2, [0, 1, 2]),
      'swarm key: the signers have a total weight of 3, which is below the quorum of 4',
    ],
    [
      'a member signed it with a retired signing key',
      keyIn(2, [0, 1, 2, 3], 0),
      'swarm key: signature of member 1 is invalid',
    ],
    [
      'its epoch is unknown',
      { ...key, epoch: 9 },
      'epoch 9 of the swarm key is unknown to the verifier: no epoch chain leads to it from the trusted epoch',
    ],
    [
      'its epoch does not match its member table',
      { ...key, epoch: 1 },
      `table_hash does not match epoch 1, whose table hash is ${history.committee(1).hash}`,
    ],
  ];
  it.each(rows)('rejects the key when %s', (_, wrong, reason) => {
    expect(reasonOf(verifySwarmKey(wrong, history.genesis, primitives, across))).toBe(reason);
  });
});

describe('a compact (threshold-signed) decision certificate', () => {
  it("is valid for a decision from the key's epoch or an earlier epoch", () => {
    expect(verify(compact, key)).toMatchObject({ holds: true, epoch: 2, key_epoch: 2, decided_value: { epoch: 2 } });
    expect(verify(signed(history.decision(0), 2), key)).toMatchObject({ holds: true, epoch: 0, key_epoch: 2 });
  });

  const rows: readonly [string, CompactDecision, SwarmKeyJson, string][] = [
    [
      'the key is of another epoch',
      compact,
      keyIn(3),
      'the certificate is signed with the swarm key of epoch 2, but the given key is from epoch 3',
    ],
    [
      'the key is from an earlier epoch than the decision',
      signed(history.decision(3), 2),
      key,
      'the signing swarm key is from an earlier epoch than the decision',
    ],
    [
      'the signature covers another member table',
      { ...signed(history.decision(2), 3), key_epoch: 2 },
      key,
      'signature: is not a valid signature of the swarm key',
    ],
  ];
  it.each(rows)('is rejected when %s', (_, certificate, by, reason) => {
    expect(reasonOf(verify(certificate, by))).toBe(reason);
  });

  it('is rejected without the epoch chain that leads to its epoch', () => {
    expect(reasonOf(verifyCompactDecision(compact, key, history.genesis, primitives))).toMatch(
      /is unknown to the verifier/,
    );
  });

  it('is rejected after any change to the certificate or the key', () => {
    expect(reasonOf(verify(compact, key))).toBe('holds');
    const held: string[] = [];
    for (const { path, value } of mutants(compact as unknown as Json)) if (verify(value, key).holds) held.push(path);
    for (const { path, value } of mutants(key as unknown as Json)) if (verify(compact, value).holds) held.push(path);
    expect(held).toEqual([]);
  });

  it('is accepted with any JSON white space, but not with duplicate keys or invalid JSON', () => {
    const check = (text: string) => reasonOf(verifySwarmSignedText(text, key, history.genesis, primitives, across));
    expect(check(`${JSON.stringify(compact, null, 2)}\n`)).toBe('holds');
    expect(check(JSON.stringify(compact).replace(',', ', '))).toBe('holds');
    expect(check(JSON.stringify(compact).replace('{', '{"epoch":1,'))).toBe('epoch appears twice');
    expect(check('{')).toMatch(/^not JSON: .* at line 1, column 2$/);
  });
});

describe('a threshold-signed checkpoint proof', () => {
  const committee = history.committee(2);
  const checkpoint = {
    sequence: sequence(80),
    content: { stateDigest: digest('7'.repeat(64)), boundary: sequence(96), nextTableHash: history.committee(3).hash },
  };
  const domain = { swarmId: history.swarmId, tableHash: committee.hash };
  const bytes = swarmCheckpointBytes(domain, nativeHash, checkpoint.sequence, checkpoint.content);
  const proof = checkpointProof(committee, history.swarmId, checkpoint, signer.sign(bytes));
  const check = (value: unknown) => verifyCheckpointProof(value, key, history.genesis, primitives, across);

  it('is valid with the threshold public key of its epoch', () => {
    expect(check(proof)).toMatchObject({ holds: true, epoch: 2, sequence: 80, state_digest: '7'.repeat(64) });
    expect(verifySwarmSignedText(JSON.stringify(proof), key, history.genesis, primitives, across)).toEqual(
      check(proof),
    );
  });

  it('is rejected after any modification of its content', () => {
    const held = [...mutants(proof as unknown as Json)].filter(({ value }) => check(value).holds);
    expect(held).toEqual([]);
  });
});
