import { readFileSync } from 'node:fs';
import { connect, type ConnectOptions, getSwarmSecurityStatus, type SwarmSecurityStatus } from '@concordat/client';
import { until } from '@concordat/until';
import { PartySwarm } from './restricted/party-swarm';
import { LockedSwarm } from './testing/locked-swarm';
import { SWARM } from './testing/provisioned';
import { GENEROUS_TIMEOUTS } from './testing/timeouts';

const NO_ORCHESTRATOR = {
  name: 'RefusedRequest',
  code: 'NO_ORCHESTRATOR',
  message: expect.stringContaining('start one for this swarm') as string,
};

describe("the client's security status in a provisioned swarm", () => {
  let swarm: LockedSwarm;

  beforeAll(async () => {
    swarm = await LockedSwarm.start(GENEROUS_TIMEOUTS);
  });
  afterAll(() => swarm.stop());

  function optionsFor(transport: 'HTTPS' | 'NATS'): ConnectOptions {
    const { provisioned, authority } = swarm;
    const brokerFiles = { nkeyFile: provisioned.file('client', 'nats.nk'), caFile: authority };
    return transport === 'NATS'
      ? { servers: provisioned.natsUrl, swarm: SWARM, brokerFiles }
      : { servers: [0, 1, 2, 3].map((at) => swarm.urlOf(`node-${at}`)), ca: readFileSync(authority, 'utf8') };
  }

  async function statusOver(transport: 'HTTPS' | 'NATS'): Promise<SwarmSecurityStatus> {
    const client = await connect({ ...optionsFor(transport), unverified: true });
    return getSwarmSecurityStatus(client).finally(() => client.close());
  }

  it.each(['HTTPS', 'NATS'] as const)('comes from the orchestrator over %s', async (transport) => {
    const status = await until('the orchestrator responds', () => statusOver(transport));
    expect(status).toMatchObject({ swarm_id: SWARM, node_id: 'orchestrator', protection_level: 'standard' });
  });

  it('is rejected with NO_ORCHESTRATOR over both transports while the orchestrator hangs, and after it has ended', async () => {
    const orchestrator = swarm.processes.find(({ name }) => name === 'orchestrator');
    const bothFail = () =>
      Promise.all(
        (['HTTPS', 'NATS'] as const).map((each) => expect(statusOver(each)).rejects.toMatchObject(NO_ORCHESTRATOR)),
      );
    orchestrator?.freeze();
    await bothFail();
    await orchestrator?.end('SIGKILL');
    await bothFail();
  });
});

describe("the client's security status in a swarm of parties", () => {
  it('reaches the orchestrator with an admitted key, but not with a restricted one, which sees no observers', async () => {
    const parties = await PartySwarm.start();
    try {
      const reader = await parties.admit('node-0', 'reader', 'reader');
      const restricted = await parties.admit('node-1', 'restricted');
      await expect(reader.client.getSwarmSecurityStatus()).rejects.toMatchObject(NO_ORCHESTRATOR);
      const orchestrator = await parties.swarm.startGuard('orchestrator', parties.settings);
      expect(await until('it responds', () => reader.client.getSwarmSecurityStatus())).toMatchObject({
        node_id: orchestrator.name,
      });
      await expect(restricted.client.getSwarmSecurityStatus()).rejects.toMatchObject({ code: 'FORBIDDEN' });
      expect(await reader.client.status()).toHaveProperty('observers');
      expect(await restricted.client.status()).not.toHaveProperty('observers');
    } finally {
      await parties.stop();
    }
  });
});
