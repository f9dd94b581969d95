import { join } from 'node:path';
import type { SwarmClient } from '@concordat/client';
import { until } from '@concordat/until';
import { concordat } from '../testing/command-line';
import { Swarm } from '../testing/swarm';
import { connectTo, TASK_BOARD } from './app-swarm';

describe('a swarm of protocol 3', () => {
  let swarm: Swarm;
  let operator: SwarmClient;

  beforeAll(async () => {
    swarm = await Swarm.start({ protocol: 3 });
    operator = await connectTo(swarm.folder, swarm.member(0).url, swarm.operator.privateKey);
  });
  afterAll(async () => {
    await operator.close();
    await swarm.stop();
  });

  it('refuses applications until `concordat upgrade` has run for its last member', async () => {
    const deploy = (): Promise<unknown> => operator.apps.deploy('board', TASK_BOARD, { callers: 'anybody' });
    const post = { app: 'board', function: 'post', input: { title: 'first' } };
    for (const member of swarm.members) {
      await expect(deploy()).rejects.toThrow('applications require protocol 4');
      expect(JSON.stringify((await member.post('/api/v1/apps/call', post)).body['error'])).toContain('protocol 4');
      const upgrade = await concordat(
        'upgrade',
        '--server',
        member.url,
        '--genesis',
        join(swarm.folder, 'genesis.json'),
      );
      expect(upgrade).toMatchObject({ exitCode: 0, body: { status: 'effective' } });
      await swarm.decideEverywhere('catch up');
    }
    expect(await deploy()).toMatchObject({ version: 1 });
    // A member that has stalled for a second refuses the call until the next heartbeats arrive.
    const posted = await until('a quorum', async () => {
      const { body } = await swarm.member(1).post('/api/v1/apps/call', post);
      return (body['error'] as { code: string } | undefined)?.code === 'NO_QUORUM' ? undefined : body;
    });
    expect(posted).toMatchObject({ output: { id: 1 } });
    expect(await operator.app('board').call('claim', { id: 1 })).toMatchObject({ state: 'claimed' });
  });
});
