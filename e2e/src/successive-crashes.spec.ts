import { until } from '@concordat/until';
import { signersOf } from './testing/certificates';
import { expectVotesAfterRestart, moreDecisions } from './testing/crashes';
import { expectAllThere, Load } from './testing/load';
import { Swarm, type MemberProcess } from './testing/swarm';
import { logOnDisk, oneLog, settledSequence } from './testing/swarm-checks';

describe('successive crashes of members', () => {
  let swarm: Swarm;
  let load: Load | undefined;
  afterEach(() => Promise.all([swarm.stop(), load?.stop()]));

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

  it('HotStuff keeps deciding and loses no decision as its leaders are killed one at a time, and each votes again once restarted', async () => {
    swarm = await Swarm.start({ timeouts: 'production', engine: 'hotstuff' });
    load = new Load(swarm.members, 1);
    for (let kills = 0; kills < swarm.members.length; kills++) {
      await moreDecisions(load, 20);
      const index = await swarm.leader();
      await swarm.member(index).end('SIGKILL');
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
