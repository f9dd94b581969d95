import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, type SwarmClient } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { metric } from './testing/metrics';
import { ROOT, Swarm } from './testing/swarm';

describe('locks in a swarm of real processes', () => {
  let swarm: Swarm;
  const clients: SwarmClient[] = [];

  beforeAll(async () => (swarm = await Swarm.start({})));
  afterEach(() => Promise.all(clients.splice(0).map((client) => client.close())));
  afterAll(() => swarm.stop());

  async function lock(servers: string, name: string) {
    const client = await connect({ servers, genesis: genesisToJson(swarm.genesis) });
    clients.push(client);
    return client.state.lock(name, { ttlMs: 6_000 });
  }

  /** A slow member can force a renewal to be ordered, so this waits for four keep-alives in a row. */
  async function renewalsWithoutWrites() {
    const running = swarm.members.slice(0, 3);
    let since = { sequence: -1, renewals: 0 };
    await until('keep-alives without an ordered request', async () => {
      const counts = await Promise.all(running.map((each) => metric(each, 'state_keep_alives_total{result="ok"}')));
      const renewals = counts.reduce((sum, count) => sum + count);
      const sequence = await metric(swarm.member(0), 'consensus_executed_sequence');
      if (sequence !== since.sequence) since = { sequence, renewals };
      return renewals >= since.renewals + 4;
    });
  }

  it('are renewed by the Python client without writes', async () => {
    const args = [join(__dirname, 'testing/lock-holder.py'), join(swarm.folder, 'genesis.json'), '6'];
    const env = { ...process.env, PYTHONPATH: join(ROOT, 'clients/python'), PYTHONDONTWRITEBYTECODE: '1' };
    const holding = promisify(execFile)('python3', [...args, swarm.member(0).url], { env });
    const renewing = renewalsWithoutWrites().finally(() => holding.child.stdin?.end());
    const [{ stdout }] = await Promise.all([holding, renewing]);
    expect(stdout).toBe('held\n');
  });

  it('are renewed over HTTP and NATS without writes, although one member has restarted and another is down', async () => {
    const locks = await Promise.all([lock(swarm.member(0).url, 'http'), lock(swarm.nats.url, 'nats')]);
    await renewalsWithoutWrites();
    await swarm.member(2).end('SIGKILL');
    swarm.member(2).start();
    await swarm.member(2).serving();
    await swarm.member(3).end('SIGKILL');
    await renewalsWithoutWrites();
    expect(locks.map(({ signal }) => signal.aborted)).toEqual([false, false]);
  });
});
