import type { EngineName } from '@concordat/protocol';
import { CALM } from '../schedules/options';
import type { NetworkRule } from '../schedules/schedule';
import { ReadScene, shunning } from '../testing/read-scene';
import { cutOff, lost } from '../testing/scene';

const LIAR = 0;
/** The correct member that executes every write. */
const CURRENT = 1;
/** The correct member that the quorum of a write and the quorum of a stale read have in common. */
const VOTER = 2;
const CUT_OFF = 3;

const NO_CATCH_UP: NetworkRule = lost({ to: [VOTER], kinds: ['decided', 'snapshot', 'chunk'] });

/** Returns a swarm in which all members have the value `old`, and a client has read it. */
function withOldValue(engine: EngineName): ReadScene {
  const scene = new ReadScene(engine, { liars: [shunning(LIAR)], windowSize: 16 });
  scene.put('old', 0, 1, 2, 3);
  expect(scene.get(LIAR)).toBe('old');
  return scene;
}

function restart(scene: ReadScene, member: number): void {
  scene.cluster.crash(member, 1);
  scene.until(() => scene.cluster.member(member).isUp);
}

/**
 * Decides the value `new` with the vote of VOTER, which does not learn of the decision. VOTER, CUT_OFF and LIAR are
 * then a quorum that could sign `old`.
 */
function withUnexecutedVote(scene: ReadScene): ReadScene {
  // In HotStuff, each of the two writes takes four blocks, and the last one announces the decision.
  const announcement = lost({ to: [VOTER], kinds: ['proposal'], sequence: scene.log.sequence + 7 });
  scene.impose(NO_CATCH_UP, lost({ to: [VOTER], kinds: ['commit'] }), announcement, ...cutOff(CUT_OFF));
  scene.put('new', CURRENT);
  scene.impose(...cutOff(VOTER));
  return scene;
}

function expectNoStaleRead(scene: ReadScene): void {
  expect(scene.get(LIAR)).toBeUndefined();
  expect(Math.max(scene.executed(VOTER), scene.executed(CUT_OFF))).toBeLessThan(scene.log.sequence);
  scene.settle();
}

describe.each(['pbft', 'hotstuff'] as const)('quorum reads that bypass consensus, with %s', (engine) => {
  it('are answered by an idle cluster without any voting, even after all members restart', () => {
    const scene = new ReadScene(engine);
    scene.put('old', 0, 1, 2, 3);
    scene.run(500);
    const votes = scene.signedVotes.length;
    expect([0, 1, 2, 3].map((member) => scene.get(member))).toEqual(['old', 'old', 'old', 'old']);
    expect(scene.signedVotes).toHaveLength(votes);
    for (const member of [0, 1, 2, 3]) scene.cluster.crash(member, 1);
    scene.run(2000);
    expect(scene.get(0)).toBe('old');
    scene.cluster.crash(3, 'for-good');
    expect(scene.get(0)).toBe('old');
  });

  it('return the latest value even if f + 1 members sign an old one', () => {
    const scene = withOldValue(engine);
    scene.impose(...cutOff(CUT_OFF));
    scene.put('new', CURRENT, VOTER);
    expect(scene.get(LIAR)).toBe('new');
  });

  it('return no stale value when a responding member has voted for a write but not yet executed it', () => {
    expectNoStaleRead(withUnexecutedVote(withOldValue(engine)));
  });

  it('return no stale value when a responding member restarted between voting for a write and executing it', () => {
    const scene = withUnexecutedVote(withOldValue(engine));
    restart(scene, VOTER);
    expect(scene.stable(VOTER)).toBeLessThanOrEqual(scene.executed(VOTER));
    expectNoStaleRead(scene);
  });

  it('return no stale value when a responding member adopted a checkpoint between voting for a write and executing it', () => {
    const scene = withOldValue(engine);
    const checkpoints: NetworkRule = { to: [VOTER], kinds: ['checkpoint', 'stable'], delayMs: 'held' };
    scene.impose(checkpoints);
    while (scene.log.sequence < 2 * CALM.checkpointInterval) scene.put('old', 0, 1, 2, 3);
    withUnexecutedVote(scene);
    expect(scene.stable(VOTER)).toBe(0);
    scene.lift(checkpoints);
    scene.until(() => scene.stable(VOTER) > 0);
    expectNoStaleRead(scene);
  });

  it('get no answer from members that still use an outdated membership configuration', () => {
    const scene = new ReadScene(engine, {
      liars: [shunning(LIAR)],
      membership: { ...CALM.membership, observers: 2 },
    });
    scene.put('old', 0, 1, 2, 3);
    // Two members sign the epoch's last checkpoint, but never learn that it is stable. The next epoch has a quorum
    // without them.
    scene.change({ kind: 'join', node: 4 });
    scene.change({ kind: 'join', node: 5 });
    scene.until(() => (scene.state(CURRENT)?.boundary ?? 0) > 0);
    const sequence = scene.state(CURRENT)?.boundary ?? 0;
    const to = [VOTER, CUT_OFF];
    scene.impose(lost({ to, kinds: ['checkpoint', 'stable'], sequence }), lost({ to, kinds: ['epochChange'] }));
    scene.untilEpoch(1, LIAR, CURRENT, 4, 5);
    scene.put('new', CURRENT);
    expect(to.map((member) => [scene.epoch(member), scene.executed(member)])).toEqual(to.map(() => [0, sequence]));
    expectNoStaleRead(scene);
  });

  it('reject a response that is replayed from an earlier read', () => {
    const scene = withOldValue(engine);
    scene.put('new', CURRENT);
    expect(scene.get(LIAR, 'old_round')).toBeUndefined();
    expect(scene.reads.stage.counts).toMatchObject({ old_round: 1, rejected_by_client: 1 });
  });

  it('reject a response to a different query with the same nonce', () => {
    const scene = withOldValue(engine);
    expect(scene.get(LIAR, 'changed_question')).toBeUndefined();
    expect(scene.reads.stage.counts).toMatchObject({ changed_question: 1, rejected_by_client: 1 });
  });

  // Berger et al., arXiv 2107.11144. Without catch-up, only f + 1 correct members execute a request.
  it('fall back to reads through consensus while a Byzantine leader keeps f honest members from learning decisions', () => {
    // In HotStuff, the views of the isolated member must time out before the simulated client does.
    const replica = { ...CALM.replica, phaseTimeoutMs: 80 };
    const scene = new ReadScene(engine, { liars: [shunning(LIAR, VOTER)], replica });
    const isolation = lost({ to: [VOTER], kinds: ['decided', 'snapshot', 'chunk', 'batch', 'proposal'] });
    scene.impose(isolation);
    for (const value of ['a', 'b', 'c', 'd']) {
      scene.put(value, CURRENT, CUT_OFF);
      expect(scene.getOrOrder()).toBe(value);
    }
    expect(scene.executed(VOTER)).toBe(0);
    expect(scene.reads.stage.counts.ordered_instead).toBeGreaterThan(0);
    // A leader cannot block the catch-up between correct members, which makes ordering unnecessary again.
    scene.lift(isolation);
    scene.put('e', CURRENT, VOTER, CUT_OFF);
    expect(scene.get(CURRENT)).toBe('e');
    scene.settle();
  });
});

describe('the log position that a PBFT member must execute before it serves reads', () => {
  it("is not lowered when a stable checkpoint replaces the member's votes, even after a restart", () => {
    const scene = withOldValue('pbft');
    scene.impose(NO_CATCH_UP, lost({ to: [VOTER], kinds: ['commit', 'prepare'] }));
    while (scene.log.sequence < 4) scene.put('new', CURRENT);
    scene.until(() => scene.stable(VOTER) === 4);
    scene.run(20);
    restart(scene, VOTER);
    expect(scene.executed(VOTER)).toBeLessThan(2);
    expect(scene.cluster.member(VOTER).engine?.readBarrier()).toBe(4);
  });

  it('still counts a proposal that a view change discarded, so reads wait until another request fills that position', () => {
    const scene = new ReadScene('pbft');
    scene.impose(lost({ kinds: ['prePrepare'], view: 0 }));
    scene.startPut('new', 0);
    scene.until(() => scene.votes('prePrepare', 0, 0).length === 1);
    scene.startPut('new', 0);
    // The next leader orders both requests in one batch.
    scene.until(() => scene.log.revision === 2 && scene.executed(0) === 1);
    expect(scene.cluster.member(0).engine?.readBarrier()).toBe(2);
    expect([scene.get(0), scene.get(1)]).toStrictEqual([undefined, 'new']);
    scene.decide(1, 0);
    expect(scene.get(0)).toBe('new');
  });

  it('is undefined at a non-voting node', () => {
    const { cluster } = new ReadScene('pbft', { membership: { ...CALM.membership, observers: 1 } });
    expect(cluster.members.map(({ engine }) => engine?.readBarrier())).toStrictEqual([0, 0, 0, 0, undefined]);
  });
});
