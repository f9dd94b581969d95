import { connect, type ConnectOptions, type SwarmClient } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Swarm } from './testing/swarm';

describe.each(['pbft', 'hotstuff'] as const)('reads that bypass consensus in a %s swarm', (engine) => {
  let swarm: Swarm;
  const clients: SwarmClient[] = [];

  beforeAll(async () => (swarm = await Swarm.start({ timeouts: 'production', engine })));
  afterEach(() => Promise.all(clients.splice(0).map((client) => client.close())));
  afterAll(() => swarm.stop());

  async function clientOf(options: Partial<ConnectOptions> = {}): Promise<SwarmClient> {
    const client = await connect({ servers: swarm.member(0).url, genesis: genesisToJson(swarm.genesis), ...options });
    clients.push(client);
    return client;
  }

  async function executed(): Promise<string> {
    const metrics = await (await fetch(`${swarm.member(0).url}/metrics`)).text();
    return /^state_requests_total\{.*result="ok".*\} (\d+)$/m.exec(metrics)![1]!;
  }

  /** A member that is slow on a busy machine can force a read to be ordered, so this repeats until none is. */
  async function expectUnordered(options: Partial<ConnectOptions>): Promise<void> {
    const revision = await (await clientOf()).state.put('a', 'ü');
    const { state, tickets } = await clientOf(options);
    const attempts: Promise<unknown>[] = [];
    await until('reads that execute no request', async () => {
      const before = await executed();
      const reading = Promise.all([state.get('a'), state.list('a'), state.holders('l'), tickets.list()]);
      attempts.push(reading);
      await reading;
      // This read makes member 0 execute any ordered read that another member has answered.
      await swarm.member(0).get('/api/v1/state/key?key=a');
      return (await executed()) === before;
    });
    for (const results of await Promise.all(attempts))
      expect(results).toMatchObject([
        { revision, entry: { value: 'ü' } },
        { revision, entries: [{ key: 'a' }] },
        { held: 0 },
        { tickets: [] },
      ]);
  }

  it.each<[string, () => Partial<ConnectOptions>]>([
    ['HTTP', () => ({})],
    ['NATS', () => ({ servers: swarm.nats.url })],
    ['HTTP without a genesis', () => ({ genesis: undefined, unverified: true })],
  ])('succeed without adding an entry to the replicated log (transport: %s)', (_, options) =>
    expectUnordered(options()),
  );

  it('return the latest write at a member that was paused during that write', async () => {
    const paused = swarm.member(3);
    const writer = await clientOf();
    const reader = await clientOf({ servers: paused.url });
    await reader.state.get('b');
    paused.freeze();
    const revision = await writer.state.put('b', 'new');
    const reading = Promise.all([reader.state.get('b'), reader.state.get('other')]);
    paused.thaw();
    expect(await reading).toMatchObject([{ revision, entry: { value: 'new' } }, { revision }]);
  });

  it('succeed without adding an entry to the replicated log, even while one member is down', async () => {
    await swarm.member(3).end('SIGKILL');
    await expectUnordered({});
  });
});
