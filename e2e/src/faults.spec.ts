import { until } from '@concordat/until';
import { signersOf } from './testing/certificates';
import { expectAllThere, Load } from './testing/load';
import { Swarm } from './testing/swarm';
import { logOnDisk, oneLog, settledSequence } from './testing/swarm-checks';

/** Waits until the clients have received more than the given number of decisions. */
const loaded = (load: Load, decisions: number): Promise<true> =>
  until('load runs', () => load.acknowledged.length > decisions);

/** Kills a member while clients propose at other members. Returns the milliseconds until decisions resume. */
async function gapAfterKill(swarm: Swarm, index: number, load: Load): Promise<number> {
  const killedAt = Date.now();
  await swarm.member(index).end('SIGKILL');
  const before = load.acknowledged.length;
  const next = await until('decisions go on', () =>
    load.acknowledged.slice(before).find((each) => each.at > killedAt + 100),
  );
  return next.at - killedAt;
}

/** Kills a member, and returns the longest time without a decision during the next `ms` milliseconds. */
async function longestGap(swarm: Swarm, index: number, load: Load, ms: number): Promise<number> {
  const from = Date.now();
  const before = load.acknowledged.length;
  await swarm.member(index).end('SIGKILL');
  const since = await until(
    'decisions go on',
    () => {
      const times = load.acknowledged.slice(before).map(({ at }) => at);
      return (times.at(-1) ?? 0) > from + ms ? times : undefined;
    },
    10_000 + ms,
  );
  return Math.max(...since.map((at, place) => at - (since[place - 1] ?? from)));
}

describe('member crashes', () => {
  let swarm: Swarm;
  const loads: Load[] = [];
  const propose = (...args: ConstructorParameters<typeof Load>): Load => {
    const load = new Load(...args);
    loads.push(load);
    return load;
  };
  afterEach(async () => {
    await Promise.all([swarm.stop(), ...loads.splice(0).map((load) => load.stop())]);
  });

  it('PBFT resumes within 2 s of a leader crash, loses no decision, and the restarted member votes', async () => {
    swarm = await Swarm.start();
    const leader = await swarm.leader();
    const others = swarm.members.filter((_, index) => index !== leader);
    const load = propose(others);
    await loaded(load, 50);
    expect(await gapAfterKill(swarm, leader, load)).toBeLessThan(2000 * busyness());
    swarm.member(leader).start();
    await swarm.member(leader).healthy();
    await until('the restarted member votes again', async () => {
      const decided = await others[0]?.decide('does it vote?');
      return decided !== undefined && signersOf(decided).includes(`node-${String(leader)}`) ? true : undefined;
    });
    await load.stop();
    // A member can execute a decision later than the member that acknowledged it.
    await settledSequence(swarm);
    await Promise.all(swarm.members.map((member) => expectAllThere(member, load.acknowledged.slice(-200))));
    await expectAllThere(swarm.member(leader), load.acknowledged);
  });

  it('seven members keep deciding after two successive leaders are killed', async () => {
    swarm = await Swarm.start({ nodes: 7 });
    const witness = swarm.member(6);
    await witness.decide('before');
    for (const _ of [1, 2]) {
      const leader = await swarm.leader(6);
      await swarm.member(leader).end('SIGKILL');
      const decided = await until('decisions go on', () => witness.decide({ after: leader }));
      expect(signersOf(decided)).not.toContain(`node-${String(leader)}`);
    }
    const lost = await until('both are missed', async () => {
      const { body } = await witness.get('/api/v1/cluster/status');
      return body['healthy_nodes'] === 5 ? body : undefined;
    });
    expect(lost).toMatchObject({ total_nodes: 7, byzantine_threshold: 2, quorum: 5 });
    expect(lost).toMatchObject({ consensus_possible: true, can_tolerate_more_failures: false });
  });

  it("HotStuff resumes within 2 s of each member's crash, loses no decision, and the member votes again", async () => {
    swarm = await Swarm.start({ engine: 'hotstuff' });
    const load = propose(swarm.members, 1);
    const gaps: number[] = [];
    for (const [index, member] of swarm.members.entries()) {
      await loaded(load, load.acknowledged.length + 20);
      // Within 1.5 s every member gets a turn as leader, so the measurement includes the killed member's turn.
      gaps.push(await longestGap(swarm, index, load, 1_500));
      member.start();
      await member.healthy();
      // While the next member is frozen, a quorum requires the vote of the restarted member.
      const other = swarm.member((index + 1) % swarm.members.length);
      other.freeze();
      const decided = await until('decisions need its vote', () =>
        swarm.member((index + 2) % swarm.members.length).decide({ after: member.name }),
      );
      expect(signersOf(decided)).toContain(member.name);
      other.thaw();
    }
    await load.stop();
    console.log(`longest time without a decision, in ms: ${gaps.join(', ')}`);
    expect(Math.max(...gaps)).toBeLessThan(2000 * busyness());
    await settledSequence(swarm);
    for (const member of swarm.members) await expectAllThere(member, load.acknowledged.slice(-200));
    await expectAllThere(swarm.member(0), load.acknowledged);
    await Promise.all(swarm.members.map((member) => member.end('SIGTERM')));
    expect(swarm.members.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
    expect(oneLog(await Promise.all(swarm.members.map((member) => logOnDisk(swarm, member)))).length).toBeGreaterThan(
      200,
    );
  });
});

describe.each(['pbft', 'hotstuff'] as const)('loss of the quorum, with %s', (engine) => {
  let swarm: Swarm;
  beforeAll(async () => {
    swarm = await Swarm.start({ engine });
  });
  afterAll(() => swarm.stop());

  it('the swarm keeps every acknowledged decision and resumes after all members are killed at once', async () => {
    const load = new Load(swarm.members);
    try {
      await loaded(load, 100);
      await Promise.all(swarm.members.map((member) => member.end('SIGKILL')));
    } finally {
      await load.stop();
    }
    for (const member of swarm.members) member.start();
    await swarm.healthy();
    await until('decisions go on', () => swarm.member(2).decide('after'));
    for (const member of swarm.members) await expectAllThere(member, load.acknowledged);
  });

  it('a member rejects proposals while two of four are down, and decides again when they return', async () => {
    await swarm.member(0).decide('before');
    await Promise.all([1, 2].map((index) => swarm.member(index).end('SIGKILL')));
    await until('node-3 says partitioned', async () => {
      const { body } = await swarm.member(3).get('/api/v1/health');
      return body['status'] === 'partitioned';
    });
    expect((await swarm.member(3).post('/api/v1/propose', { value: 1 })).status).toBe(503);
    for (const index of [1, 2]) swarm.member(index).start();
    await swarm.healthy();
    await until('decisions go on', () => swarm.member(3).decide('after'));
  });
});
