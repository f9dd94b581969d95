import { connect, type SwarmClient } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { metric } from './testing/metrics';
import { Swarm } from './testing/swarm';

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

  it('are renewed over HTTP and NATS without writes, although one member has restarted and another is down', async () => {
    const locks = await Promise.all([lock(swarm.member(0).url, 'http'), lock(swarm.nats.url, 'nats')]);
    await renewalsWithoutWrites();
    await swarm.member(2).end('SIGKILL');
    await swarm.member(2).start();
    await swarm.member(2).serving();
    await swarm.member(3).end('SIGKILL');
    await renewalsWithoutWrites();
    expect(locks.map(({ signal }) => signal.aborted)).toEqual([false, false]);
  });
});
