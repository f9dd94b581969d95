import { OBSERVER } from '@concordat/protocol';
import { CALM, type ScheduleOptions } from '../index';
import { cutOff, lost, Scene } from '../testing/scene';

const MEMBERSHIP = CALM.membership;
/** Options for a checkpoint every two sequences, a window of four, and one observer. */
const CHANGING: Partial<ScheduleOptions> = {
  checkpointInterval: 2,
  windowSize: 4,
  membership: { ...MEMBERSHIP, observers: 1 },
};

describe('simulated membership changes', () => {
  it('a node that joins gains voting rights, and a member that leaves keeps replicating the log', () => {
    const scene = new Scene(CHANGING);
    scene.run(50);
    expect(scene.hasVote(4)).toBe(false);
    scene.change({ kind: 'join', node: 4 });
    scene.untilEpoch(1, 0, 1, 2, 3, 4);
    expect(scene.hasVote(4)).toBe(true);
    scene.change({ kind: 'leave', node: 1 });
    scene.untilEpoch(2, 0, 1, 2, 3, 4);
    expect(scene.hasVote(1)).toBe(false);
    scene.decide(3, 2);
    scene.settle();
    expect(scene.executed(1)).toBe(scene.executed(2));
  });

  it.each(['leaves', 'crashes'] as const)(
    'a request is lost if the only member that knows it %s, but completes when resubmitted to another member',
    (end) => {
      const scene = new Scene(CHANGING);
      scene.change({ kind: 'join', node: 4 });
      scene.untilEpoch(1, 0, 1, 2, 3, 4);
      // Every message in which member 3 could pass on the request is lost.
      scene.impose(lost({ from: [3], kinds: ['requests', 'status', 'prePrepare'] }));
      const envelope = scene.submit(3);
      scene.until(() => scene.cluster.admissions.admittedCount > 0);
      if (end === 'crashes') scene.cluster.crash(3, 100);
      else {
        scene.change({ kind: 'leave', node: 3 });
        scene.untilEpoch(2, 0, 1, 2, 3, 4);
        expect(scene.cluster.member(3).runtime?.self).toBe(OBSERVER);
      }
      scene.run(1500);
      const { requests, admissions } = scene.cluster;
      expect(requests.hasOutcome(envelope)).toBe(false);
      expect(admissions.open(() => false).filter((owed) => owed.envelope.id === envelope.id)).toEqual([]);
      scene.cluster.submit(0, envelope);
      scene.until(() => requests.hasOutcome(envelope));
      expect(requests.hasOutcome(envelope)).toBe(true);
      scene.settle();
    },
  );

  it('a member and an observer catch up after missing ten epochs', () => {
    const scene = new Scene(CHANGING);
    for (const node of [3, 4]) scene.cluster.crash(node, 'for-good');
    for (let epoch = 1; epoch <= 10; epoch++) {
      scene.change({ kind: 'reputation', node: 2, score: epoch % 2 });
      scene.untilEpoch(epoch, 0, 1, 2);
    }
    scene.cluster.heal();
    scene.until(() => scene.epoch(3) === 10 && scene.epoch(4) === 10, 7_000);
    expect([scene.executed(3), scene.executed(4)]).toEqual([scene.executed(0), scene.executed(0)]);
  });

  it('a member that left can rejoin only with a new key', () => {
    const scene = new Scene(CHANGING);
    scene.change({ kind: 'join', node: 4 });
    scene.untilEpoch(1, 0, 1, 2, 3, 4);
    scene.change({ kind: 'leave', node: 1 });
    scene.untilEpoch(2, 0, 1, 2, 3, 4);
    scene.change({ kind: 'join', node: 1, oldKey: true });
    scene.run(500);
    expect(scene.cluster.history.epochs.newest.epoch).toBe(2);
    expect(scene.hasVote(1)).toBe(false);
    scene.change({ kind: 'join', node: 1 });
    scene.untilEpoch(3, 0, 1, 2, 3, 4);
    expect(scene.hasVote(1)).toBe(true);
    scene.decide(2, 0);
    scene.settle();
    expect(scene.signedVotes.some(({ member, message }) => member === 1 && message.epoch === 3)).toBe(true);
  });

  it("no member votes beyond the epoch's last sequence, even with pipelining and two view changes", () => {
    const scene = new Scene({ ...CHANGING, replica: { ...CALM.replica, batchSize: 1, pipelineDepth: 8 } });
    scene.decide(1, 2);
    scene.change({ kind: 'reputation', node: 2, score: 0.5 });
    for (let count = 0; count < 12; count++) scene.submit(count % 4);
    const boundary = (): number => Math.max(...[0, 1, 2, 3].map((member) => scene.state(member)?.boundary ?? 0));
    scene.until(() => boundary() > 0);
    const end = boundary();
    // Two consecutive leaders propose, but too few members receive the proposals to decide them.
    scene.impose(
      lost({ from: [0], to: [2, 3], kinds: ['prePrepare'] }),
      lost({ from: [1], to: [0, 3], kinds: ['prePrepare', 'newView'] }),
    );
    scene.untilEpoch(1, 0, 1, 2, 3);
    const last = scene.blocks(2).find(({ sequence }) => sequence === end);
    expect(last?.certificate.view).toBeGreaterThanOrEqual(2);
    expect(scene.signedVotes.some(({ message }) => message.epoch === 0 && message.sequence > end)).toBe(false);
    scene.cluster.network.heal();
    scene.decide(1, 2);
    expect(scene.signedVotes.some(({ message }) => message.epoch === 1 && message.kind === 'commit')).toBe(true);
    scene.settle();
  });

  it('concurrent requests to revoke voting rights succeed against two Byzantine members, but not against an honest one', () => {
    const scene = new Scene({
      ...CHANGING,
      members: 7,
      f: 2,
      liars: [
        { member: 2, strategy: 'double-voter' },
        { member: 5, strategy: 'double-voter' },
      ],
    });
    scene.decide(3, 0);
    scene.until(() => [2, 5].every((liar) => [...scene.cluster.conduct.accusedMembers].some((node) => node === liar)));
    scene.change({ kind: 'isolate', node: 2 });
    scene.change({ kind: 'isolate', node: 5 });
    scene.change({ kind: 'isolate', node: 0 });
    scene.untilEpoch(1, 0, 1, 3, 4, 6);
    const { newest } = scene.cluster.history.epochs;
    expect(newest.table.members.filter(({ isolated }) => isolated).map(({ nodeId }) => nodeId)).toEqual([
      'node-2',
      'node-5',
    ]);
    expect(newest.quorumWeight).toBe(5);
    // Two of the seven members are isolated, so a quorum now needs the votes of all five other members.
    scene.decide(3, 1);
    scene.settle();
  });

  it('a member that missed two epochs recovers by state transfer and votes again', () => {
    const scene = new Scene({
      ...CHANGING,
      membership: { ...MEMBERSHIP, observers: 1, retain: 2 },
      replica: { ...CALM.replica, snapshotGap: 6 },
    });
    scene.decide(2, 0);
    scene.cluster.crash(3, 'for-good');
    scene.change({ kind: 'join', node: 4 });
    scene.untilEpoch(1, 0, 1, 2, 4);
    scene.change({ kind: 'rotate', node: 1 });
    scene.untilEpoch(2, 0, 1, 2, 4);
    scene.decide(20, 0);
    const before = scene.cluster.epochs.takeovers;
    scene.settle();
    expect(scene.cluster.epochs.takeovers).toBeGreaterThan(before);
    expect(scene.hasVote(3)).toBe(true);
    const { epoch } = scene.cluster.history.epochs.newest;
    expect(scene.signedVotes.some(({ member, message }) => member === 3 && message.epoch === epoch)).toBe(true);
  });

  it('three members decide if they have the quorum weight, and three with less weight do not', () => {
    const scene = new Scene({ membership: { ...MEMBERSHIP, observers: 1, weights: [2, 2, 2, 1, 1] }, members: 5 });
    // The total weight is 8 and faulty members may have weight 2, so a quorum needs weight 6. The three members of
    // weight 2 are a quorum. The two members of weight 1 plus one member of weight 2 have only weight 4.
    scene.impose(...cutOff(3), ...cutOff(4));
    scene.submit(0);
    scene.until(() => scene.executed(0) === 1);
    expect(scene.executed(0)).toBe(1);
    scene.cluster.network.heal();
    scene.until(() => scene.executed(4) === 1);
    scene.impose(...cutOff(1), ...cutOff(2));
    scene.submit(0);
    scene.run(1000);
    expect(scene.executed(0)).toBe(1);
    scene.settle();
  });
});
