import { FakeServer } from '@concordat/tooling/testing';
import { type KnownSwarm } from './known-swarms';
import { Target } from './target';

function running(id: string, urls: readonly string[]): KnownSwarm {
  const nodes = urls.map((url, index) => ({ node_id: `node-${index}`, url }));
  const addresses = { swarm: id, swarm_id: id, pid: 2, ready: true, nats_url: null, nodes, guards: [] };
  return { name: id, id, folder: '', isHere: true, state: 'running', addresses };
}

describe('the member address list of a local swarm', () => {
  const servers: FakeServer[] = [];
  afterEach(() => Promise.all(servers.splice(0).map((server) => server.close())));

  async function member(swarmId: string, ready: boolean): Promise<string> {
    const server = await FakeServer.listen({
      'GET /api/v1/cluster/status': () => ({ body: { swarm_id: swarmId } }),
      'GET /readyz': () => ({ status: ready ? 200 : 503, body: { ready, reasons: [] } }),
    });
    servers.push(server);
    return server.url;
  }

  it('starts with a ready member, keeps the others for failover, and omits a member of another swarm', async () => {
    const foreign = await member('other', true);
    const starting = await member('own', false);
    const ready = await member('own', true);
    const last = await member('own', true);
    const target = new Target({ swarm: running('own', [foreign, starting, ready, last]) });
    await target.chooseMember(undefined);
    expect(target.urlsOf('member')).toEqual([ready, starting, last]);
  });

  it('includes an address that another cluster also claims only if the server at that address belongs to this cluster', async () => {
    const ready = await member('own', true);
    const lost = await member('other', true);
    const taken = await member('own', true);
    const swarm = running('own', [ready, lost, taken]);
    const target = new Target({ swarm, known: [swarm, running('other', [lost, taken])] });
    await target.chooseMember(undefined);
    expect(target.urlsOf('member')).toEqual([ready, taken]);
  });
});
