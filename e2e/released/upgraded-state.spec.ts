import { connect, type SwarmClient } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Changes } from '../src/testing/changes';
import { DirectLoad } from '../src/testing/direct-load';
import { expectAllThere } from '../src/testing/load';
import { ready } from '../src/testing/readiness';
import { Swarm, type MemberProcess } from '../src/testing/swarm';
import { settledSequence } from '../src/testing/swarm-checks';
import { programOf, RELEASES } from './builds';
import { recordUpgrade, UPGRADE_TIMEOUTS } from './upgrades';

const WITHOUT_STATE = RELEASES.filter(({ protocol }) => protocol === 1);

describe.each(WITHOUT_STATE)(
  'upgrade of a $version swarm with ballots (polls among clients) and an added member',
  (release) => {
    let swarm: Swarm;
    let agent: SwarmClient;
    let load: DirectLoad | undefined;
    const before = { closed: '', open: '', decision: '', record: {} as unknown };

    const ask = (question: string): Promise<string> =>
      agent.ballots.open({
        question,
        choices: ['yes', 'no'],
        secrecy: 'open',
        voters: [agent.publicKey!],
        duration_ms: 3_600_000,
      });
    const restart = async (member: MemberProcess, signal: NodeJS.Signals): Promise<void> => {
      await member.end(signal);
      member.install();
      member.start();
      await ready(member);
    };

    beforeAll(async () => {
      const program = programOf(release, 'consensus-node');
      swarm = await Swarm.start({ program, protocol: 1, environment: UPGRADE_TIMEOUTS });
      const joining = await swarm.add('node-4');
      joining.install(program);
      joining.start();
      expect((await new Changes(swarm).join(swarm.member(0), joining)).body).toMatchObject({ status: 'effective' });
      await ready(joining);
      agent = await connect({ servers: swarm.members.map(({ url }) => url), genesis: genesisToJson(swarm.genesis) });
      before.decision = (await agent.decide('of a client')).proposalId;
      before.closed = await ask('Before?');
      await settledSequence(swarm);
      await agent.ballots.vote(before.closed, 'yes', { open: true });
      before.record = await agent.ballots.outcome(before.closed);
      before.open = await ask('Across?');
    });
    afterAll(async () => {
      await load?.stop();
      await agent.close();
      await swarm.stop();
    });

    it('loses no request, and enables the key-value store only when all members are upgraded', async () => {
      load = new DirectLoad(swarm.members, 1);
      for (const member of swarm.members) {
        await load.more();
        await restart(member, 'SIGTERM');
        load.forgetResetsOf(member);
      }
      for (const member of swarm.members) {
        const { body } = await member.post('/api/v1/state/put', { key: 'early', value: 'no' });
        expect(body).toMatchObject({ error: { code: 'NOT_SUPPORTED' } });
        await recordUpgrade(swarm, member);
      }
      await until('a first key', () => agent.state.create('first', 'yes'));
      await load.more();
      await load.stop();
      expect(load.unanswered).toEqual([]);
    });

    it('preserves decisions, ballots and keys when all members are killed after a checkpoint', async () => {
      const { revision } = await agent.state.get('first');
      expect(await agent.state.get('first', { read: 'proven', atLeast: revision })).toMatchObject({
        entry: { value: 'yes' },
      });
      await Promise.all(swarm.members.map((member) => member.end('SIGKILL')));
      await Promise.all(swarm.members.map((member) => restart(member, 'SIGKILL')));
      await swarm.healthy();
      await settledSequence(swarm);
      for (const member of swarm.members) {
        await expectAllThere(member, load!.acknowledged);
        expect((await member.get('/api/v1/state/keys')).body).toMatchObject({
          entries: [{ key: 'first', value: 'yes' }],
        });
      }
      expect((await agent.decision(before.decision)).value).toBe('of a client');
      expect(await agent.ballots.outcome(before.closed)).toEqual(before.record);
      await agent.ballots.vote(before.open, 'no', { open: true });
      expect(await agent.ballots.outcome(before.open)).toMatchObject({ holds: true, ballot: before.open });
      expect(swarm.members.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
    });
  },
);
