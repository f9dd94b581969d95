import { join } from 'node:path';
import { openSwarmState } from '@concordat/local-swarm';
import { COMMON_DEFAULTS, configureGuard, GUARD_SETTINGS } from '@concordat/service';
import { EXIT, makeKey } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { overriding, run, type Captured } from '../../testing/captured';

const ADDRESSES = { ...COMMON_DEFAULTS, NATS_URL: 'nats://127.0.0.1:4222', HTTP_PORT: '0' };

describe('`concordat guard appoint` (an operator authorizes a monitoring service)', () => {
  const folder = temporaryFolder();
  afterAll(folder.remove);
  const file = (name: string): string => join(folder.path, name);

  beforeAll(() => {
    openSwarmState({ folder: file('swarm'), swarm: 'local', nodes: 1 });
    makeKey(file('guard.json'), 'ed25519');
    makeKey(file('stranger.json'), 'ed25519');
  });

  const appoint = (...args: string[]): Promise<Captured> =>
    run(
      overriding(
        [
          ...['guard', 'appoint', '--role', 'memory-logger', '--until', '2999-01-01', '--key-file', file('guard.json')],
          ...['--genesis', file('swarm/genesis.json'), '--operator-key', file('swarm/operator.json')],
          ...['--out', file('appointment.json')],
        ],
        args,
      ),
    );
  const take = (): string => {
    const env = {
      GENESIS_FILE: file('swarm/genesis.json'),
      KEY_FILE: file('guard.json'),
      APPOINTMENT_FILE: file('appointment.json'),
    };
    return configureGuard(GUARD_SETTINGS, ADDRESSES, env, 'memory-logger').identity.nodeId;
  };

  it('writes an authorization file that the service accepts at startup', async () => {
    const { exitCode, out } = await appoint('--node-id', 'log-1', '--json');
    expect(exitCode).toBe(EXIT.done);
    expect(JSON.parse(out)).toMatchObject({
      node_id: 'log-1',
      role: 'memory-logger',
      until: '2999-01-01T00:00:00.000Z',
    });
    expect(take()).toBe('log-1');
  });

  it('rejects a key that does not belong to an operator', async () => {
    const { exitCode, err } = await appoint('--operator-key', file('stranger.json'));
    expect(exitCode).toBe(EXIT.usage);
    expect(err).toContain('is not the key of an operator');
  });

  it.each([
    [['--until', '2001-01-01'], 'must be in the future'],
    [['--until', 'soon'], 'must be a date'],
    [['--public-key', 'AAAA'], 'pass exactly one of --public-key and --key-file'],
    [['--role', 'king'], 'security-monitor, memory-logger, orchestrator'],
    [['--out', '/no/such/folder/x'], '/no/such/folder/x cannot be written (ENOENT)'],
  ])('rejects the invalid options %j with a usage error', async (args, says) => {
    const { exitCode, err } = await appoint(...args);
    expect(exitCode).toBe(EXIT.usage);
    expect(err).toContain(says);
  });
});
