import { NULL_DIGEST, signMessage, ZERO_DIGEST, type MemberIndex, type Sequence, type View } from '@concordat/protocol';
import { FORGED_NEW_VIEWS } from '../framing/forged-new-views';
import { FORGED_STATEMENTS } from '../framing/forged-statements';
import { quickHash } from '../keys/quick-hash';
import { lost, Scene } from '../testing/scene';
import { FramingChecker, SAMPLE } from './framing';

const WAYS = [...Object.keys(FORGED_STATEMENTS), ...Object.keys(FORGED_NEW_VIEWS)].sort();

describe('a forged proof that an honest member misbehaved', () => {
  it('is rejected for every forgery method that the simulator tries', () => {
    const scene = new Scene();
    const { cluster } = scene;
    // Cause one view change for each way to forge a NEW-VIEW, so that every way is tried.
    for (let view = 0; view < WAYS.length; view++) {
      scene.impose(lost({ kinds: ['prePrepare'], view }));
      scene.submit(0);
      scene.until(() => cluster.correctMembers.every(({ index }) => scene.view(index) > view), 60_000);
    }
    scene.decide(60, 0);
    expect([...cluster.framing.tried.keys()].sort()).toEqual(WAYS);
    expect(cluster.framing.forged.size).toBe(4);
    expect(cluster.violations).toEqual([]);
  });

  it('is reported as an invariant violation if a defective verifier accepts it', () => {
    const { committee, history, signatures } = new Scene().cluster;
    const found: string[] = [];
    const sign = (): Uint8Array => new Uint8Array(32);
    const checker = new FramingChecker(
      {
        blame: (rule, member) => void found.push(`${rule} ${String(member)}`),
        history,
        isCorrect: (node) => node !== 3,
        hash: quickHash,
        signers: { against: () => ({ accomplice: sign, elsewhere: sign, underAnotherTable: sign }), liarsOwn: sign },
        verifyProof: (evidence) => ({ holds: true, accused: committee.table.members[0]!.nodeId, evidence }),
      },
      0,
    );
    for (const sender of [2, 3] as MemberIndex[])
      for (let at = 1; at <= 2 * SAMPLE; at++) {
        const place = { view: 0 as View, sequence: at as Sequence, digest: at === 1 ? ZERO_DIGEST : NULL_DIGEST };
        checker.received(0 as MemberIndex, signMessage(signatures.signerOf(sender), { kind: 'prepare', ...place }));
      }
    expect(found).toEqual(['framing 2']);
  });
});
