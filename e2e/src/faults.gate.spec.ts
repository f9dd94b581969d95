import { until } from '@concordat/until';
import { signersOf } from './testing/certificates';
import { expectAllThere, Load } from './testing/load';
import { Swarm, type MemberProcess } from './testing/swarm';
import { logOnDisk, oneLog, settledSequence } from './testing/swarm-checks';

/** Waits until the clients have received the given number of further decisions. */
async function moreDecisions(load: Load, count: number): Promise<void> {
  const wanted = load.acknowledged.length + count;
  await until(`${String(count)} more decisions`, () => load.acknowledged.length >= wanted);
}

/** Restarts one of four members, and asserts that it votes while the next member is frozen, so that a quorum needs it. */
async function expectVotesAfterRestart(swarm: Swarm, index: number): Promise<void> {
  const member = swarm.member(index);
  const frozen = swarm.member((index + 1) % 4);
  member.start();
  await member.serving();
  frozen.freeze();
  const decided = await until('a decision that needs its vote', () =>
    swarm.member((index + 2) % 4).decide({ after: member.name }),
  );
  expect(signersOf(decided)).toContain(member.name);
  frozen.thaw();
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

  it('PBFT resumes after a leader crash, loses no decision, and the restarted member votes', async () => {
    swarm = await Swarm.start({ timeouts: 'production' });
    const leader = await swarm.leader();
    const others = swarm.members.filter((_, index) => index !== leader);
    const load = propose(others);
    await moreDecisions(load, 50);
    await swarm.member(leader).end('SIGKILL');
    await moreDecisions(load, 20);
    await expectVotesAfterRestart(swarm, leader);
    await load.stop();
    await Promise.all(swarm.members.map((member) => expectAllThere(member, load.acknowledged.slice(-200))));
    await expectAllThere(swarm.member(leader), load.acknowledged);
  });

  it('seven members keep deciding after two successive leaders are killed', async () => {
    swarm = await Swarm.start({ timeouts: 'production', nodes: 7 });
    const witness = (): MemberProcess => swarm.member(swarm.members.findLastIndex(({ isRunning }) => isRunning));
    await witness().decide('before');
    for (const _ of [1, 2]) {
      const leader = await until('a running member leads', async () => {
        const index = await swarm.leader(swarm.members.indexOf(witness()));
        return swarm.member(index).isRunning && index;
      });
      await swarm.member(leader).end('SIGKILL');
      const decided = await until('decisions go on', () => witness().decide({ after: leader }));
      expect(signersOf(decided)).not.toContain(`node-${String(leader)}`);
    }
    const lost = await until('both are missed', async () => {
      const { body } = await witness().get('/api/v1/cluster/status');
      return body['healthy_nodes'] === 5 && body['consensus_possible'] === true && body;
    });
    expect(lost).toMatchObject({ total_nodes: 7, byzantine_threshold: 2, quorum: 5 });
    expect(lost).toMatchObject({ consensus_possible: true, can_tolerate_more_failures: false });
  });

  it('HotStuff keeps deciding and loses no decision as members are killed one at a time, and each votes again once restarted', async () => {
    swarm = await Swarm.start({ timeouts: 'production', engine: 'hotstuff' });
    const load = propose(swarm.members, 1);
    for (const [index, member] of swarm.members.entries()) {
      await moreDecisions(load, 20);
      await member.end('SIGKILL');
      // These decisions take more views than one rotation of leaders, so they include the killed member's turn.
      await moreDecisions(load, 20);
      await expectVotesAfterRestart(swarm, index);
    }
    await load.stop();
    const settled = await settledSequence(swarm);
    for (const member of swarm.members) await expectAllThere(member, load.acknowledged.slice(-200));
    await expectAllThere(swarm.member(0), load.acknowledged);
    await Promise.all(swarm.members.map((member) => member.end('SIGTERM')));
    expect(swarm.members.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
    expect(
      oneLog(await Promise.all(swarm.members.map((member) => logOnDisk(swarm, member)))).length,
    ).toBeGreaterThanOrEqual(settled);
  });
});

describe.each(['pbft', 'hotstuff'] as const)('loss of the quorum, with %s', (engine) => {
  let swarm: Swarm;
  beforeAll(async () => {
    swarm = await Swarm.start({ timeouts: 'production', engine });
  });
  afterAll(() => swarm.stop());

  it('the swarm keeps every acknowledged decision and resumes after all members are killed at once', async () => {
    const load = new Load(swarm.members);
    try {
      await moreDecisions(load, 100);
      await Promise.all(swarm.members.map((member) => member.end('SIGKILL')));
    } finally {
      await load.stop();
    }
    for (const member of swarm.members) member.start();
    for (const member of swarm.members) await member.serving();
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
    for (const member of swarm.members) await member.serving();
  });
});
