import { connect } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { BrokerCluster, serversOf, VOTES } from './testing/broker-cluster';
import { concordat } from './testing/command-line';
import { untilQuiet } from './testing/quiet';
import type { MemberProcess } from './testing/swarm';

describe('a swarm with PBFT on three NATS servers', () => {
  let cluster: BrokerCluster;
  let guard: MemberProcess;
  beforeAll(async () => {
    cluster = await BrokerCluster.start('pbft');
    guard = await cluster.swarm.startValidator();
  });
  afterAll(() => cluster.swarm.stop());
  const onFirst = (): MemberProcess[] => [cluster.swarm.member(0), cluster.swarm.member(1), guard];
  const untilOnFirst = (isOn: boolean): Promise<boolean> =>
    until(`all are ${isOn ? 'on' : 'off'} the first server`, () =>
      onFirst().every((each) => (serversOf(each).at(-1) === cluster.first) === isOn),
    );

  it('moves its connections to other servers and decides requests after one server is cut off during an idle period', async () => {
    await untilOnFirst(true);
    await untilQuiet(cluster.first, cluster.swarm.genesis);
    await cluster.drop({ routed: ['bft.>', '_INBOX.>'] });
    expect(await cluster.decides()).toBe('decided');
    await untilOnFirst(false);
    await cluster.swarm.healthy();
  });

  it('answers the SDK and the CLI even if they first connect to a NATS server that is cut off from the others', async () => {
    const client = await connect({ servers: cluster.first, genesis: genesisToJson(cluster.swarm.genesis) });
    try {
      expect((await client.decide('through another server')).value).toBe('through another server');
    } finally {
      await client.close();
    }
    const asked = await concordat('lab', 'req', 'bft.e2e.api.health', '--nats', cluster.first);
    expect(asked).toMatchObject({ exitCode: 0, body: { total_nodes: 4 } });
  });

  it('reconnects to its first-choice NATS server once that server is no longer cut off from the others', async () => {
    await cluster.drop({});
    await untilOnFirst(true);
    expect((await cluster.swarm.member(0).decide(2))['status']).toBe('decided');
  });

  it('switches to another NATS server and keeps deciding if its current server forwards heartbeats but drops votes', async () => {
    await cluster.drop({ local: VOTES });
    expect([await cluster.decides(), cluster.isFirstLeft]).toEqual(['decided', true]);
  });
});

it('a HotStuff swarm switches to another NATS server and keeps deciding if its current server forwards heartbeats but drops votes', async () => {
  const cluster = await BrokerCluster.start('hotstuff');
  try {
    await cluster.drop({ local: VOTES });
    expect([await cluster.decides(), cluster.isFirstLeft]).toEqual(['decided', true]);
  } finally {
    await cluster.swarm.stop();
  }
});
