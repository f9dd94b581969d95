import { readCommitCertificate, writeCommitCertificate } from './certificate-codec';
import { checkCommitCertificate, type CommitCertificate } from './certificates';
import { decodeFrame, decodePayload, encodeMessage } from '../messages/codec';
import { portableHash } from '../portable-hash';
import { sequence, view } from '../ids';
import { wireLimits } from '../limits';
import type { LastVote, Signed } from '../messages/messages';
import { isRejection } from '../messages/rejection';
import { createSwarm, someDigest, type TestSwarm } from '../testing/swarm';
import { checkContent } from '../messages/validity';
import { Reader, Writer } from '../wire';

const fast = createSwarm({ table: { protocol: 2 } });
// With four members, member 1 leads view 5.
const slot = { view: view(5), sequence: sequence(16), digest: someDigest('batch') };

function unanimous(swarm: TestSwarm, senders: readonly number[]): CommitCertificate {
  const kindOf = (sender: number) => (sender === swarm.committee.leaderOf(slot.view) ? 'prePrepare' : 'prepare');
  const signatures = senders.flatMap((sender) => swarm.votes(kindOf(sender), slot, [sender]));
  return { ...slot, signatures, unanimous: true };
}
const faultOf = (swarm: TestSwarm, certificate: CommitCertificate): string | undefined =>
  checkCommitCertificate(swarm.committee, portableHash, certificate, swarm.context)?.reason;

describe('a PBFT fast-path certificate (unanimous votes instead of a COMMIT phase)', () => {
  const whole = unanimous(fast, [0, 1, 2, 3]);
  const { unanimous: _, ...unmarked } = whole;

  it('is valid only with the votes of all members that are not excluded as Byzantine', () => {
    const six = createSwarm({ n: 6, isolated: [4], table: { protocol: 2 } });
    expect([faultOf(fast, whole), faultOf(six, unanimous(six, [0, 1, 2, 3, 5]))]).toEqual([undefined, undefined]);
    expect(faultOf(six, unanimous(six, [0, 1, 2, 3, 4]))).toMatch(/member 5 has not signed/);
  });

  it.each([
    ['the votes of only a quorum', unanimous(fast, [0, 1, 2]), /member 3 has not signed/],
    ['no vote of the leader', unanimous(fast, [0, 2, 3]), /member 1 has not signed/],
    ['a duplicate signer', unanimous(fast, [0, 1, 2, 2]), /appears twice/],
    [
      'a PREPARE of the leader',
      { ...whole, signatures: fast.votes('prepare', slot, [0, 1, 2, 3]) },
      /member 1 is invalid/,
    ],
    ['COMMIT signatures', { ...whole, signatures: fast.votes('commit', slot, [0, 1, 2, 3]) }, /member 0 is invalid/],
    ['an altered view', { ...whole, view: view(9) }, /is invalid/],
    ['the unanimous flag removed', unmarked, /commit certificate: signature of member 0 is invalid/],
  ])('is rejected with %s', (_name, certificate, reason) =>
    expect(faultOf(fast, certificate) ?? 'it holds').toMatch(reason),
  );

  it.each([
    ['protocol 1', createSwarm()],
    ['HotStuff', createSwarm({ engine: 'hotstuff', table: { protocol: 2 } })],
    ['aggregate certificates', createSwarm({ table: { protocol: 2, certificateForm: 'bls-aggregate' } })],
  ])('is rejected if the cluster has no fast path because it uses %s', (_name, swarm) =>
    expect(faultOf(swarm, unanimous(swarm, [0, 1, 2, 3]))).toMatch(/this epoch has no fast path/),
  );

  it('is encoded like a commit certificate, with the top bit of the signature count set', () => {
    const [marked, plain] = [whole, unmarked].map((certificate) => {
      const writer = new Writer();
      writeCommitCertificate(writer, certificate);
      return writer.bytes();
    });
    expect(marked).toEqual(plain!.with(48, 0x80));
    expect(readCommitCertificate(new Reader(marked!), wireLimits(fast.committee.table))).toEqual(whole);
  });
});

describe('the past votes that a member reports in its PBFT VIEW-CHANGE', () => {
  const limits = wireLimits(fast.committee.table);
  const vote = (at: number, inView = 5): LastVote => ({ ...slot, view: view(inView), sequence: sequence(at) });
  const asking = (votes: readonly LastVote[], swarm = fast, prepared = []): Signed =>
    swarm.signMessage(2, {
      kind: 'viewChange',
      view: view(6),
      sequence: sequence(0),
      stable: undefined,
      prepared,
      votes,
    });
  const read = (bytes: Uint8Array) => {
    const frame = decodeFrame(bytes, limits);
    return isRejection(frame) ? frame : decodePayload(portableHash, frame, limits);
  };

  it('are encoded after the certificates, and omitted if there are none', () => {
    const [none, two] = [asking([]), asking([vote(1), vote(16, 0)])];
    expect(read(encodeMessage(two))).toEqual(two);
    expect(read(encodeMessage(none))).not.toHaveProperty('votes');
    const told = new Writer().u32(2).u64(5).u64(1).digest(slot.digest).u64(0).u64(16).digest(slot.digest).bytes();
    expect(encodeMessage(two).slice(encodeMessage(none).length)).toEqual(told);
  });

  it.each([
    ['two are for the same sequence', encodeMessage(asking([vote(1), vote(1, 4)])), /not in ascending order/],
    ['one is above the high watermark', encodeMessage(asking([vote(17)])), /not in ascending order within the window/],
    ['one is for the requested view', encodeMessage(asking([vote(1, 6)])), /only earlier views are allowed/],
    ['encoded as an empty list', Uint8Array.of(...encodeMessage(asking([])), 0, 0, 0, 0), /must be omitted/],
  ])('are rejected if %s', (_name, bytes, reason) =>
    expect(read(bytes)).toMatchObject({ reason: expect.stringMatching(reason) as string }),
  );

  it('are rejected in an epoch without the fast path', () => {
    const older = createSwarm();
    expect(checkContent(fast.context, asking([vote(1)]))).toBeUndefined();
    expect(checkContent(older.context, asking([vote(1)], older))?.reason).toMatch(/without the fast path/);
  });

  it('fit within the message size limit, together with the maximum number of prepared certificates', () => {
    const swarm = createSwarm({ n: 40, table: { protocol: 2, batchBytesMax: 4096, windowSize: 256 } });
    const places = Array.from({ length: 256 }, (_, index) => index + 1);
    const { signatures, leaderSignature } = swarm.preparedCertificate(
      slot,
      swarm.committee.voters.filter((one) => one !== 5),
    );
    const prepared = places.map((at) => ({ ...vote(at), signatures, leaderSignature }));
    const { length } = encodeMessage(
      asking(
        places.map((at) => vote(at)),
        swarm,
        prepared as never,
      ),
    );
    const { messageBytesMax } = wireLimits(swarm.committee.table);
    expect(length / messageBytesMax).toBeGreaterThan(0.95);
    expect(length).toBeLessThanOrEqual(messageBytesMax);
  });
});
