import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { SwarmClient } from '@concordat/client';
import { APP_BOUNDS } from '@concordat/shared-state';
import { ROOT, Swarm } from '../testing/swarm';
import { connectTo } from './app-swarm';

const bundler = join(ROOT, 'node_modules/rolldown/bin/cli.mjs');
const bundle = execFileSync(process.execPath, [bundler, join(__dirname, 'ledger.mjs'), '--log-level', 'silent']);
const code = bundle.toString() + ' '.repeat(APP_BOUNDS.largeCodeBytes - bundle.length);

describe('an unminified bundle of the largest size, with 64 zod schemas and a hash', () => {
  let swarm: Swarm;
  let operator: SwarmClient;

  beforeAll(async () => {
    swarm = await Swarm.start();
    operator = await connectTo(swarm.folder, swarm.member(0).url, swarm.operator.privateKey);
    await operator.apps.deploy('ledger', code, { callers: 'anybody' });
  });
  afterAll(async () => {
    await operator.close();
    await swarm.stop();
  });

  it('can be read again, and runs on a restarted member', async () => {
    expect(await operator.apps.get('ledger')).toMatchObject({ code, sandbox: 2 });
    const member = swarm.member(3);
    await member.end('SIGKILL');
    member.start();
    await member.serving();
    const call = { app: 'ledger', function: 'credit', input: { id: 'é', cents: 5 } };
    const output = createHash('sha256').update('é').digest('hex');
    expect(await member.post('/api/v1/apps/call', call)).toMatchObject({ body: { output } });
  });

  it('fails instead of calling a valid URL invalid', async () => {
    await expect(operator.app('ledger').call('isUrl', 'https://example.com')).rejects.toThrow('does not support URL');
  });

  it('is refused in version 1, with a pointer to version 2', async () => {
    await expect(operator.apps.deploy('old', code, { callers: 'anybody', sandbox: 1 })).rejects.toThrow('sandbox 2');
  });
});
