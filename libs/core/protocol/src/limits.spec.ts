import { createBatch, encodeBatch, type Batch } from './log/batch';
import { blockDigest } from './log/block';
import { BROKER_PAYLOAD_BYTES } from './transport/broker';
import { UNDECIDED_MAX } from './certificates/certificates';
import { HEADER_BYTES } from './messages/wire-limits';
import { decodeFrame, decodePayload, encodeMessage } from './messages/codec';
import { createEpochTable } from './epochs/genesis';
import { portableHash } from './portable-hash';
import { NULL_DIGEST } from './hash';
import { millis, nodeId, sequence, view } from './ids';
import { wireLimits } from './limits';
import type { Signed } from './messages/messages';
import { timeoutDigest } from './certificates/quorum-certificates';
import type { Draft } from './messages/sign-message';
import { proposalOf } from './testing/linear-samples';
import {
  createSwarm,
  memberNames,
  someContent,
  someDigest,
  someRequest,
  toyKeys,
  type TestSwarm,
} from './testing/swarm';

/** Returns a batch of exactly the maximum size in bytes. */
function fullBatch(swarm: TestSwarm): Batch {
  const ofLength = (metadata: number): Batch => {
    const request = someRequest('a', { metadata: new Uint8Array(metadata).fill(0x20) });
    return createBatch(portableHash, millis(1), [swarm.clientEnvelope('client', 1n, [request])]);
  };
  const room = swarm.limits.batchBytesMax - encodeBatch(ofLength(0)).length;
  const batch = ofLength(room);
  expect(encodeBatch(batch)).toHaveLength(swarm.limits.batchBytesMax);
  return batch;
}

describe.each([4, 31, 100])('HotStuff message sizes in a cluster of %s members', (n) => {
  const swarm = createSwarm({ n, engine: 'hotstuff', table: { batchBytesMax: 1024 } });
  const { limits } = swarm;
  const everybody = Array.from({ length: n }, (_, index) => index);
  const block = { view: 5, sequence: 9, digest: someDigest('block') };
  const highest = { view: view(5), digest: block.digest };
  const proof = {
    justify: swarm.quorumCertificate(block, everybody),
    timeouts: swarm.timeoutCertificate(
      8,
      everybody.map((sender) => [sender, highest]),
    ),
  };
  const batch = fullBatch(swarm);
  const proposal = proposalOf({ view: view(9), sequence: sequence(10), parent: highest, ...proof, batch });
  const above = Array.from({ length: UNDECIDED_MAX }, (_, i) => ({ view: 6 + i, batch: someDigest(String(i)) }));
  const decided = { view: 5, sequence: 9, digest: batch.digest };
  const drafts: Draft[] = [
    proposal,
    { kind: 'vote', view: view(9), sequence: sequence(10), digest: proposal.digest },
    {
      kind: 'timeout',
      view: view(9),
      sequence: sequence(0),
      highest,
      digest: timeoutDigest(portableHash, highest),
      ...proof,
    },
    { kind: 'syncInfo', view: view(9), sequence: sequence(0), ...proof },
    {
      kind: 'stable',
      view: view(0),
      sequence: sequence(8),
      certificate: swarm.checkpointCertificate(8, someContent('8'), everybody),
    },
    {
      kind: 'decided',
      view: view(5),
      sequence: sequence(9),
      certificate: swarm.chainCertificate(decided, everybody, { above }),
      batch,
    },
  ];
  const sealed = drafts.map((draft): [string, Signed] => [
    draft.kind,
    swarm.signMessage(draft.kind === 'proposal' ? swarm.committee.leaderOf(view(9)) : 1, draft),
  ]);

  it.each(sealed)(
    'stay within the size limit in the worst case, which still decodes correctly (message: %s)',
    (_, message) => {
      const bytes = encodeMessage(message);
      expect(bytes.length).toBeLessThanOrEqual(limits.messageBytesMax);
      const frame = decodeFrame(bytes, limits);
      if (!('payload' in frame)) throw new Error(frame.reason);
      expect(decodePayload(portableHash, frame, limits)).toEqual(message);
    },
  );

  it('reach the size limit exactly for the largest possible message', () =>
    expect(Math.max(...sealed.map(([, message]) => encodeMessage(message).length))).toBe(limits.messageBytesMax));

  it('match the size formula for a proposal with a full batch, a quorum certificate and a timeout certificate', () => {
    const signature = 2 + 64;
    const certificates = 1 + (48 + 2 + n * (2 + signature)) + (8 + 2 + n * (2 + 40 + signature));
    expect(encodeMessage(sealed[0]![1])).toHaveLength(HEADER_BYTES + signature + 40 + 32 + certificates + 1024);
    expect(blockDigest(portableHash, { ...proposal, batch: batch.digest })).toBe(proposal.digest);
  });

  it("stay within the message broker's payload limit when the default batch size is used", () => {
    const members = memberNames(n).map((name) => ({ nodeId: nodeId(name), publicKey: toyKeys.publicKey(name) }));
    const { messageBytesMax } = wireLimits(createEpochTable({ engine: 'hotstuff', members }));
    expect(messageBytesMax).toBeLessThanOrEqual(BROKER_PAYLOAD_BYTES);
  });
});

// These maximum message sizes were set before HotStuff was added. They must not grow, because operators have configured
// their brokers' payload limits for them.
it.each([
  [1, 524_532],
  [4, 524_736],
  [31, 526_572],
  [100, 531_264],
])('the default PBFT message size limit grows with the cluster (%s members: %s bytes)', (n, bytes) => {
  const members = memberNames(n).map((name) => ({ nodeId: nodeId(name), publicKey: toyKeys.publicKey(name) }));
  expect(wireLimits(createEpochTable({ members }))).toMatchObject({ messageBytesMax: bytes, chained: false });
});

it('encoding a proposal throws if the batch named in its header is missing', () => {
  const swarm = createSwarm({ engine: 'hotstuff' });
  const draft = proposalOf({
    view: view(1),
    sequence: sequence(1),
    parent: swarm.root,
    justify: undefined,
    timeouts: undefined,
    batch: undefined,
  });
  const named = { ...draft, batchDigest: someDigest('batch') };
  expect(() => encodeMessage(swarm.signMessage(0, named))).toThrow('batch does not match its header');
  expect(draft.batchDigest).toBe(NULL_DIGEST);
  expect(encodeMessage(swarm.signMessage(0, draft)).length).toBeGreaterThan(HEADER_BYTES);
});
