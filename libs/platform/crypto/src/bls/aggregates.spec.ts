import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  genesisFromJson,
  memberIndex,
  MESSAGE_KINDS,
  view,
  type AggregateSignature,
  type BlsKey,
  type Digest,
  type QuorumCertificate,
  type SharedStatement,
  type Signed,
  type VoteSignature,
} from '@concordat/protocol';
import { bigEndian, encodeG2, hex, integer, signWith, strayG2, text, type G2Point } from '../testing/bls';
import { someDigest, TestSwarm } from '../testing/swarm';
import { verifyReason } from '../testing/verdicts';
import { createShareAdder, createShareSigner, readBlsKeys, verifyAggregateByKeys } from './aggregates';
import { deriveBlsKey } from './signer';

const swarm = new TestSwarm('ed25519', 4, 'aggregates', 'hotstuff', 'bls-aggregate');
const domain = { swarmId: swarm.id, tableHash: swarm.committee.hash };
const block = {
  view: view(5),
  sequence: swarm.statement('vote', 0, { sequence: 9 }).sequence,
  digest: someDigest('block'),
};
const said: SharedStatement = { kind: 'vote', epoch: swarm.committee.epoch, ...block };

/** Returns the bytes that all members sign for an aggregate, implemented independently from specification §2.5. */
const bytesOf = (
  { kind, epoch, view: inView, sequence, digest }: SharedStatement,
  swarmId: Digest = swarm.id,
): Uint8Array =>
  Uint8Array.from([
    ...text('concordat/1 shared statement\n'),
    ...hex(swarmId),
    ...hex(swarm.committee.hash),
    MESSAGE_KINDS[kind],
    ...bigEndian(BigInt(epoch), 8),
    ...bigEndian(BigInt(inView), 8),
    ...bigEndian(BigInt(sequence), 8),
    ...hex(digest),
  ]);

/**
 * The BLS private keys of all members. The tests use them to forge signatures with a BLS implementation that is
 * independent of the code under test.
 */
const scalars = swarm.keys.map(({ privateKey }) => integer(deriveBlsKey(privateKey)));
const forged = (signer: number, bytes = bytesOf(said)): G2Point => signWith(scalars[signer]!, bytes);
const sumOf = (signers: readonly number[], bytes?: Uint8Array): Uint8Array =>
  encodeG2(signers.map((signer) => forged(signer, bytes)).reduce((a, b) => a.add(b)));
const aggregate = (signers: readonly number[], signature = sumOf(signers)): AggregateSignature => ({
  signers: signers.map(memberIndex),
  signature,
});

describe('verification of a quorum certificate created by an independent BLS implementation', () => {
  const rows: readonly [string, AggregateSignature, string][] = [
    ['signed by a quorum', aggregate([0, 1, 3]), 'accepted'],
    [
      'one signer short of a quorum',
      aggregate([0, 3]),
      'quorum certificate: the signers have a total weight of 2, which is below the quorum of 3',
    ],
    [
      'that lists a non-member',
      { ...aggregate([0, 1, 2]), signers: [0, 1, 4].map(memberIndex) },
      'a member set contains an index that is outside the member table',
    ],
    [
      'that counts a member twice',
      aggregate([0, 1, 2], sumOf([0, 1, 1])),
      'quorum certificate: the aggregate signature is invalid',
    ],
    [
      'of another block',
      aggregate([0, 1, 2], sumOf([0, 1, 2], bytesOf({ ...said, digest: someDigest('other') }))),
      'quorum certificate: the aggregate signature is invalid',
    ],
    [
      'of another swarm',
      aggregate([0, 1, 2], sumOf([0, 1, 2], bytesOf(said, someDigest('other')))),
      'quorum certificate: the aggregate signature is invalid',
    ],
    [
      'with a point outside the subgroup',
      aggregate([0, 1, 2], encodeG2(forged(0).add(strayG2()))),
      'quorum certificate: the aggregate signature is invalid',
    ],
    [
      'that is not a curve point',
      aggregate([0, 1, 2], new Uint8Array(96)),
      'quorum certificate: the aggregate signature is invalid',
    ],
  ];
  it.each(rows)(
    'succeeds only if the aggregate signature is valid and from a quorum (case: an aggregate %s)',
    (_, signatures, verdict) => {
      const justify: QuorumCertificate = { ...block, signatures };
      const sync = swarm.signMessage(2, {
        kind: 'syncInfo',
        view: view(6),
        sequence: swarm.statement('vote', 0, {}).sequence,
        justify,
        timeouts: undefined,
      });
      expect(verifyReason(swarm.messageVerifier(), sync as Signed)).toBe(verdict);
    },
  );
});

describe('BLS signature shares', () => {
  const add = createShareAdder(swarm.committee, domain);
  const shareOf = (signer: number): VoteSignature => ({
    sender: memberIndex(signer),
    signature: createShareSigner(swarm.keys[signer]!.privateKey, domain)(said),
  });

  it('match those of an independent BLS implementation', () => {
    for (const signer of [0, 1, 2, 3]) expect(shareOf(signer).signature).toEqual(encodeG2(forged(signer)));
  });

  it('combine into the same aggregate signature that an independent BLS implementation computes', () =>
    expect(add(said, [0, 1, 3].map(shareOf))).toEqual(aggregate([0, 1, 3])));

  const wrong: readonly [string, Uint8Array][] = [
    ['signed by another member', encodeG2(forged(2))],
    ['of another block', encodeG2(forged(1, bytesOf({ ...said, digest: someDigest('other') })))],
    ['of another phase', encodeG2(forged(1, bytesOf({ ...said, kind: 'commit' })))],
    ['outside the subgroup', encodeG2(forged(1).add(strayG2()))],
    ['not a curve point', new Uint8Array(96)],
  ];
  it.each(wrong)('are reported as invalid during aggregation if they are %s', (_, signature) =>
    expect(add(said, [shareOf(0), { sender: memberIndex(1), signature }, shareOf(3)])).toEqual([1]),
  );
});

it('BLS verification accepts the signatures in test vectors that another implementation produced', () => {
  const golden = (file: string): Record<string, unknown> =>
    JSON.parse(readFileSync(join(__dirname, '../../../../core/protocol/golden', file), 'utf8')) as Record<
      string,
      unknown
    >;
  const { members } = genesisFromJson(golden('genesis-aggregate.json')['fields']).table;
  const keysOf = (...signers: readonly number[]): BlsKey[] => signers.flatMap((signer) => members[signer]?.bls ?? []);
  const certificate = golden('certificate-commit-aggregate.json');
  const signing = hex(certificate['signing_bytes'] as string);
  const { signatures } = certificate['fields'] as { signatures: { signers: number[]; signature: string } };
  expect(verifyAggregateByKeys(keysOf(...signatures.signers), signing, hex(signatures.signature))).toBe(true);
  expect(verifyAggregateByKeys(keysOf(2), signing, hex(golden('message-commit-share.json')['payload'] as string))).toBe(
    true,
  );
});

describe("the members' BLS public keys", () => {
  const keys = swarm.committee.table.members.flatMap(({ bls }) => bls ?? []);

  it("verify an aggregate signature only if they are exactly the signers' keys and each has a valid proof of possession", () => {
    const signature = sumOf([0, 2]);
    expect(verifyAggregateByKeys([keys[0]!, keys[2]!], bytesOf(said), signature)).toBe(true);
    expect(verifyAggregateByKeys([keys[0]!, keys[1]!], bytesOf(said), signature)).toBe(false);
    expect(verifyAggregateByKeys([], bytesOf(said), signature)).toBe(false);
    const unproven = { ...keys[2]!, possession: keys[0]!.possession };
    expect(verifyAggregateByKeys([keys[0]!, unproven], bytesOf(said), signature)).toBe(false);
  });

  it('fail to load if one of them is invalid, with an error that identifies the member', () => {
    const members = [{ bls: keys[0]! }, { bls: { ...keys[1]!, possession: keys[0]!.possession } }];
    expect(readBlsKeys(members)).toMatchObject({ code: 'bad_possession', member: 1 });
    expect(readBlsKeys([{}])).toMatchObject({ code: 'malformed', member: 0 });
  });
});
