import { CALM } from '../index';
import { cutOff, lost, Scene } from '../testing/scene';

describe('liveness scenarios', () => {
  it('a request sent to a non-leader is decided without a view change', () => {
    const scene = new Scene();
    scene.submit(2);
    scene.until(() => [0, 1, 2, 3].every((member) => scene.executed(member) >= 1));
    expect([0, 1, 2, 3].map((member) => scene.promisedView(member))).toEqual([0, 0, 0, 0]);
    scene.settle();
  });

  it('a leader that omits one request is replaced, although it decides others', () => {
    const scene = new Scene();
    // Every member except the leader knows the request, while the leader keeps deciding its own clients' requests.
    scene.impose(lost({ to: [0], kinds: ['requests', 'status'] }), lost({ from: [0], kinds: ['fetch'] }));
    scene.submit(2);
    const censored = (): boolean => [1, 2, 3].every((member) => scene.view(member) === 0);
    // Complaints about its pace would also replace this leader, so check that the timer keeps running.
    const timerStarts = new Set<number | undefined>();
    for (let round = 0; round < 40 && censored(); round++) {
      if (round > 0) timerStarts.add(scene.state(2)?.timer?.startedAt);
      scene.submit(0);
      scene.run(50);
    }
    expect(scene.cluster.elapsedMs).toBeLessThan(2000);
    expect(censored()).toBe(false);
    expect([...timerStarts]).toEqual([expect.any(Number)]);
    scene.settle();
  });

  it('a request that a HotStuff leader censors is ordered by the next leader', () => {
    const scene = new Scene({ engine: 'hotstuff', liars: [{ member: 0, strategy: 'censor' }] });
    const isCensored = (): boolean => scene.state(2)?.leader === 0;
    for (let round = 0; round < 6; round++) {
      // Another client keeps submitting requests, so that views advance until the censoring member leads again.
      for (let tries = 0; tries < 50 && !isCensored(); tries++) {
        scene.submit(1 + (tries % 3), 1);
        scene.run(3);
      }
      expect(isCensored()).toBe(true);
      const from = scene.view(2);
      const { id } = scene.submit(2);
      scene.submit(3, 1);
      const served = () => scene.blocks(2).find(({ batch }) => batch?.envelopes.some((one) => one.id === id));
      scene.until(() => served() !== undefined, 1000);
      const view = served()?.certificate.view ?? Infinity;
      expect(view).toBeLessThanOrEqual(from + 3);
      // Each of the four members leads two consecutive views.
      expect(Math.floor(view / 2) % 4).not.toBe(0);
    }
    scene.settle();
  });

  it('a member that alone requests a view change does not move on to higher views', () => {
    const scene = new Scene();
    scene.impose(lost({ from: [2], kinds: ['requests', 'status'] }), lost({ to: [2], kinds: ['fetch'] }));
    scene.submit(2);
    scene.run(3000);
    expect(scene.promisedView(2)).toBe(1);
    scene.settle();
  });

  it('the view timeout grows after each failed view until a slow network can decide', () => {
    const scene = new Scene({
      network: { ...CALM.network, latencyMinMs: 150, latencyMaxMs: 200 },
      replica: { ...CALM.replica, phaseTimeoutMs: 100, viewChangeTimeoutMs: 100, viewChangeTimeoutMaxMs: 6400 },
    });
    scene.submit(0);
    scene.until(() => [0, 1, 2, 3].every((member) => scene.executed(member) >= 1), 20_000);
    expect(scene.view(0)).toBeGreaterThan(0);
    scene.settle();
  });

  it('the view timeout does not keep growing across separate leader failures', () => {
    const scene = new Scene({ replica: { ...CALM.replica, viewChangeTimeoutMaxMs: 100_000 } });
    const outages: number[] = [];
    for (let round = 0; round < 8; round++) {
      const leader = scene.view(0) % 4;
      const other = (leader + 2) % 4;
      const executed = scene.executed(other);
      const before = scene.cluster.elapsedMs;
      scene.impose(lost({ from: [leader], kinds: ['prePrepare'] }));
      scene.submit(other);
      scene.until(() => scene.executed(other) > executed, 60_000);
      outages.push(scene.cluster.elapsedMs - before);
      scene.cluster.network.heal();
      scene.until(() => [0, 1, 2, 3].every((member) => scene.executed(member) === scene.executed(other)));
    }
    // Each outage lasts one failed view, so the timeout does not keep doubling.
    expect(Math.max(...outages)).toBeLessThan(1000);
    scene.settle();
  });

  it('lost VIEW-CHANGEs are resent until the view starts', () => {
    const scene = new Scene();
    const rule = lost({ kinds: ['viewChange'] });
    scene.impose(rule, lost({ from: [0], kinds: ['prePrepare'] }));
    scene.submit(1);
    scene.until(() => [0, 1, 2, 3].every((member) => scene.promisedView(member) === 1));
    scene.lift(rule);
    scene.until(() => [0, 1, 2, 3].every((member) => scene.view(member) === 1), 1000);
    scene.settle();
  });

  it('a lost NEW-VIEW is resent to the member that lacks it', () => {
    const scene = new Scene();
    const rule = lost({ to: [3], kinds: ['newView'] });
    scene.impose(rule, lost({ from: [0], kinds: ['prePrepare'] }));
    scene.submit(1);
    scene.until(() => [1, 2].every((member) => scene.view(member) === 1));
    scene.lift(rule);
    scene.until(() => scene.view(3) === 1, 1000);
    expect(scene.promisedView(3)).toBe(1);
    scene.settle();
  });

  it('lost CHECKPOINTs are resent until the checkpoint is stable', () => {
    const scene = new Scene({ replica: { ...CALM.replica, batchSize: 1 } });
    const rule = lost({ kinds: ['checkpoint'] });
    scene.impose(rule);
    scene.decide(4, 0);
    scene.run(50);
    scene.lift(rule);
    scene.until(() => [0, 1, 2, 3].every((member) => scene.stable(member) === 4), 1000);
    scene.settle();
  });

  it.each([
    { name: 'one member', decides: true, rules: cutOff(3) },
    { name: 'the leader', decides: true, rules: cutOff(0) },
    {
      name: 'half of the members',
      decides: false,
      rules: [lost({ from: [0, 1], to: [2, 3] }), lost({ from: [2, 3], to: [0, 1] })],
    },
    { name: "a member's incoming traffic", decides: true, rules: [lost({ to: [2] })] },
    { name: "the leader's outgoing traffic", decides: true, rules: [lost({ from: [0] })] },
  ])(
    'during a partition, requests are decided only if a quorum stays connected, and all members agree afterwards (cut off: $name)',
    ({ rules, decides }) => {
      const scene = new Scene();
      scene.impose(...rules);
      scene.submit(1);
      scene.run(4000);
      expect(scene.cluster.agreement.length > 0).toBe(decides);
      scene.lift(...rules);
      scene.until(() => [0, 1, 2, 3].every((member) => scene.executed(member) >= 1), 5000);
      scene.settle();
    },
  );

  it('all members agree after a flapping partition heals', () => {
    const scene = new Scene();
    for (let round = 0; round < 8; round++) {
      const rules = cutOff(round % 4);
      scene.impose(...rules);
      scene.submit((round + 1) % 4);
      scene.run(120);
      scene.lift(...rules);
      scene.run(60);
    }
    scene.settle();
    expect(scene.cluster.requests.decidedCount).toBeGreaterThanOrEqual(8);
  });

  it('a member that was down through many checkpoints catches up and votes again', () => {
    // Use a timeout that is longer than the catch-up takes. Otherwise the lagging member would request a view change,
    // which is not the subject of this test.
    const scene = new Scene({ replica: { ...CALM.replica, batchSize: 1, phaseTimeoutMs: 10_000 } });
    scene.cluster.crash(3, 'for-good');
    scene.decide(45, 0);
    expect(scene.stable(0)).toBe(44);
    expect(scene.slots(0)).toBeLessThanOrEqual(scene.cluster.committee.table.windowSize);
    scene.cluster.member(3).start();
    scene.until(() => scene.executed(3) === 45 && scene.stable(3) === 44, 3000);
    scene.decide(1, 0);
    scene.until(() => scene.votes('commit', 3, 0).some(({ sequence }) => sequence === 46));
    scene.settle();
  });

  it('lost COMMITs are resent, and the batch is decided without a view change', () => {
    const scene = new Scene({ replica: { ...CALM.replica, phaseTimeoutMs: 10_000 } });
    const rule = lost({ kinds: ['commit'] });
    scene.impose(rule);
    scene.submit(0);
    scene.until(() => [0, 1, 2, 3].every((member) => scene.votes('commit', member, 0).length === 1));
    scene.run(20);
    scene.lift(rule);
    scene.until(() => [0, 1, 2, 3].every((member) => scene.executed(member) === 1), 1000);
    expect([0, 1, 2, 3].map((member) => scene.promisedView(member))).toEqual([0, 0, 0, 0]);
    scene.settle();
  });

  it('a request that was lost while being forwarded to the leader is still decided without a view change', () => {
    const scene = new Scene({ replica: { ...CALM.replica, phaseTimeoutMs: 10_000 } });
    const rule = lost({ kinds: ['requests'] });
    scene.impose(rule);
    scene.submit(2);
    scene.run(20);
    scene.lift(rule);
    scene.until(() => [0, 1, 2, 3].every((member) => scene.executed(member) === 1), 1000);
    expect([0, 1, 2, 3].map((member) => scene.promisedView(member))).toEqual([0, 0, 0, 0]);
    scene.settle();
  });
});

it.each([
  ['is a violation once the network is stable', true, ['wait']],
  ['is no violation while faults last', false, []],
])('a wait above the bound %s', (_, isStable, rules) => {
  const scene = new Scene({ waitMaxMs: 50, liars: [{ member: 0, strategy: 'slow-leader' }] });
  if (isStable) scene.cluster.heal();
  scene.submit(2);
  scene.run(300);
  expect(scene.cluster.violations.map(({ rule }) => rule)).toEqual(rules);
});
