import { join } from 'node:path';
import { openSwarmState } from '@concordat/local-swarm';
import { createGenesis, createMemberKeys, EXIT, writeGenesisFile } from '@concordat/tooling';
import { startTestBroker, temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../../testing/captured';

describe('`concordat lab attack` (fault injection into a local cluster)', () => {
  const folder = temporaryFolder();
  const local = join(folder.path, 'local');
  const foreign = join(folder.path, 'foreign');

  beforeAll(() => {
    openSwarmState({ folder: local, swarm: 'local' });
    openSwarmState({ folder: join(folder.path, 'small'), swarm: 'local', nodes: 3 });
    const members = createMemberKeys(foreign, 4, 'ed25519', false);
    writeGenesisFile(join(foreign, 'genesis.json'), createGenesis({ swarm: 'local', members, scheme: 'ed25519' }));
  });
  afterAll(folder.remove);

  it.each([
    [
      'a swarm that is not local',
      ['flood', '--data', foreign],
      EXIT.usage,
      'only a swarm whose genesis is marked `local`',
    ],
    [
      'a folder without a swarm',
      ['flood', '--data', join(folder.path, 'missing')],
      EXIT.usage,
      'genesis.json cannot be read (ENOENT)',
    ],
    [
      'a swarm that is not running',
      ['flood', '--data', local],
      EXIT.unreachable,
      '`concordat up` is not running for the swarm in',
    ],
    ['an unknown attack', ['bribe', '--data', local], EXIT.usage, 'Allowed choices are flood, equivocate, withhold'],
    ['an attack strength above 1', ['flood', '--strength', '2'], EXIT.usage, 'a number above 0, at most 1'],
  ])('refuses to run when given %s', async (_, args, exitCode, says) => {
    const ended = await run(['lab', 'attack', ...args]);
    expect(ended).toMatchObject({ exitCode, out: '' });
    expect(ended.err).toContain(says);
  });

  it.each([
    ['an unknown member', ['--data', local, '--node-id', 'node-9'], 'there is no member node-9'],
    ['a swarm that tolerates no fault', ['--data', join(folder.path, 'small')], 'tolerates no faulty member'],
  ])('fails with a usage error if the target is %s', async (_, args, says) => {
    const broker = await startTestBroker();
    const ended = await run(['lab', 'attack', 'flood', '--nats', broker.url, ...args]);
    await broker.stop();
    expect(ended.exitCode).toBe(EXIT.usage);
    expect(ended.err).toContain(says);
  });

  it('refuses to attack a non-local broker, or to partition a cluster that `concordat up` did not start', async () => {
    const broker = await startTestBroker();
    // The command does not count 0.0.0.0 as local. If it connected anyway, it would reach only the test's own broker.
    const elsewhere = `nats://0.0.0.0:${new URL(broker.url).port}`;
    const flood = await run(['lab', 'attack', 'flood', '--data', local, '--nats', `${broker.url},${elsewhere}`]);
    const partition = await run(['lab', 'attack', 'partition', '--data', local, '--nats', broker.url]);
    await broker.stop();
    for (const ended of [flood, partition]) expect(ended).toMatchObject({ exitCode: EXIT.usage, out: '' });
    expect(flood.err).toContain('the broker is on 0.0.0.0, but attacks are allowed only on 127.0.0.1');
    expect(partition.err).toContain('the attack "partition" works only on a swarm that `concordat up` runs');
  });
});
