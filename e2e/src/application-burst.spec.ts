import { join } from 'node:path';
import { connect, type SwarmClient } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { metric } from './testing/metrics';
import { Swarm } from './testing/swarm';

const CALLS = 500;
const TIMEOUT_MS = 60_000;
const CODE = `export const calls = {
  work(_, { store }) {
    for (let round = 0; round < 14_000; round++);
    store.put('n', (store.get('n') ?? 0) + 1);
    return store.get('n');
  },
};`;

describe.each(['pbft', 'hotstuff'] as const)('500 parallel calls of 20,000 steps on a %s swarm', (engine) => {
  let swarm: Swarm;
  let client: SwarmClient;

  const routes: Record<string, (app: string, index: number) => Promise<unknown>> = {
    client: (app) => client.app(app).call('work', {}, { timeoutMs: TIMEOUT_MS }),
    async rest(app, index) {
      const response = await fetch(`${swarm.member(index % 4).url}/api/v1/apps/call`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ app, function: 'work', timeout_ms: TIMEOUT_MS }),
      });
      return ((await response.json()) as { output: unknown }).output;
    },
  };
  const ordered = (): Promise<number> => metric(swarm.member(0), 'consensus_requests_total{outcome="decided"}');

  beforeAll(async () => {
    swarm = await Swarm.start({ timeouts: 'production', engine });
    const keyFile = join(swarm.folder, 'operator.json');
    client = await connect({ servers: swarm.nats.url, genesis: genesisToJson(swarm.genesis), keyFile });
  });
  afterAll(async () => {
    await client.close();
    await swarm.stop();
  });

  it.each(Object.entries(routes))(
    'each run once, with at most 1.2 ordered requests per call (%s)',
    async (app, call) => {
      await client.apps.deploy(app, CODE, { callers: 'anybody' });
      const before = await ordered();
      const counts = Array.from({ length: CALLS }, (_, index) => index + 1);
      expect(new Set(await Promise.all(counts.map((index) => call(app, index))))).toEqual(new Set(counts));
      expect((await ordered()) - before).toBeLessThanOrEqual(1.2 * CALLS);
    },
    2 * TIMEOUT_MS,
  );
});
