import { connect } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { Swarm } from './testing/swarm';

let swarm: Swarm;
beforeAll(async () => {
  swarm = await Swarm.start({ clientsMax: 1 });
});
afterAll(() => swarm.stop());

it('an operator can still pause all tickets and remove a member when the swarm has reached its maximum number of clients', async () => {
  const options = { servers: swarm.members.map(({ url }) => url), genesis: genesisToJson(swarm.genesis) };
  const [unsigned, agent, operator] = await Promise.all([
    connect({ servers: options.servers, unverified: true }),
    connect(options),
    connect({ ...options, privateKey: swarm.operator.privateKey }),
  ]);
  try {
    await unsigned.state.put('key', 'the gateway takes the only entry');
    await expect(agent.state.put('key', 'rejected', { timeoutMs: 2_000 })).rejects.toThrow();
    // An unordered read needs no entry in the client table.
    await expect(agent.state.get('key')).resolves.toMatchObject({
      entry: { value: 'the gateway takes the only entry' },
    });
    await expect(operator.tickets.halt('all')).resolves.toMatchObject({ scope: 'all' });
    await expect(operator.changes.approve({ kind: 'leave', node_id: 'node-3', f: 0 })).resolves.toMatchObject({
      status: 'applied',
    });
  } finally {
    await Promise.all([unsigned, agent, operator].map((client) => client.close()));
  }
});
