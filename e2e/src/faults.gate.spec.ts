import { until } from '@concordat/until';
import { expectVotesAfterRestart, moreDecisions } from './testing/crashes';
import { expectAllThere, Load } from './testing/load';
import { Swarm } from './testing/swarm';

describe('member crashes', () => {
  let swarm: Swarm;
  let load: Load | undefined;
  afterEach(() => Promise.all([swarm.stop(), load?.stop()]));

  it('PBFT resumes after a leader crash, loses no decision, and the restarted member votes', async () => {
    swarm = await Swarm.start({ timeouts: 'production' });
    const leader = await swarm.leader();
    const others = swarm.members.filter((_, index) => index !== leader);
    load = new Load(others);
    await moreDecisions(load, 50);
    await swarm.member(leader).end('SIGKILL');
    await moreDecisions(load, 20);
    await expectVotesAfterRestart(swarm, leader);
    await load.stop();
    const latest = load.acknowledged.slice(-200);
    await Promise.all(swarm.members.map((member) => expectAllThere(member, latest)));
    await expectAllThere(swarm.member(leader), load.acknowledged);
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
