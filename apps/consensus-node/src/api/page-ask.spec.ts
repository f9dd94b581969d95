import { asciiBytes } from '@concordat/protocol';
import { FakeMember } from '../testing/fake-member';
import { askFor } from './page-ask';

describe("a request from a member's web dashboard", () => {
  const asked: string[] = [];
  const bus = {
    request(subject: string) {
      asked.push(subject);
      return Promise.resolve({ bytes: asciiBytes('{"heard":true}') });
    },
  };
  beforeEach(() => asked.splice(0));

  it('is answered without the broker if the member has the data', async () => {
    const member = new FakeMember();
    member.decidesAtOnce = false;
    const ask = askFor(member, bus);
    expect(await ask('cluster.status')).toMatchObject({ swarm: 'fake', total_nodes: 4, oldest_waiting: null });
    expect(await ask('history', { limit: 5 })).toMatchObject({ total_decisions: 0 });
    expect(await ask('cluster.log-heads')).toMatchObject({ log_heads: [] });
    const { proposal_id: id } = (await ask('propose', { value: 1 })) as { readonly proposal_id: string };
    expect(await ask('cluster.status')).toMatchObject({ oldest_waiting: id });
    expect(await ask('why', { proposal_id: id })).toMatchObject({ proposal_id: id, status: 'active' });
    for (const verb of ['state.usage', 'state.locks', 'state.leases'] as const)
      expect(await ask(verb)).toMatchObject({ revision: 0 });
    expect(await ask('state.list', { read: 'any' })).toEqual({ revision: 0, entries: [], more: false });
    expect(await ask('state.get', { key: 'a', read: 'any' })).toEqual({ revision: 0, entry: null });
    expect(await ask('state.clients')).toEqual({ revision: 0, clients: [], next: null });
    expect(await ask('state.quotas')).toMatchObject({ closed: false });
    expect(await ask('state.apps', { read: 'any' })).toEqual({ revision: 0, apps: [] });
    await expect(ask('state.app', { app: 'a', read: 'any' })).rejects.toMatchObject({ code: 'UNKNOWN_APP' });
    expect(asked).toEqual([]);
  });

  it('goes through the message broker if it is addressed to a monitoring service or another member', async () => {
    const ask = askFor(new FakeMember(), bus);
    await ask('threats.list');
    await ask('cluster.status', {}, { node: 'n2' });
    expect(asked).toEqual(['bft.fake.api.threats.list', 'bft.fake.api.cluster.status.n2']);
  });

  it('fails with the same status codes as over REST', async () => {
    const ask = askFor(new FakeMember(), bus);
    await expect(ask('why', { proposal_id: 'n1:2:99' })).rejects.toMatchObject({ status: 404 });
    await expect(ask('history', { limit: 0 })).rejects.toMatchObject({ status: 400 });
  });
});
