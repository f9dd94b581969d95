import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect, type SwarmClient } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { until } from '@concordat/until';
import { metric } from './testing/metrics';
import { Swarm } from './testing/swarm';

const CALLERS = 64;
/**
 * Only one member runs a local query, so each member needs its own callers. A member rejects a query that has waited for
 * two seconds, and a fast machine runs 64 loops in that time.
 */
const LOCAL_CALLERS = 256;
const TTL_MS = 4_000;
const FLOOD_MS = 2 * TTL_MS;
const LOOP =
  'const loop = () => { for (;;); }; export const calls = { loop }; export const queries = { loop, local: loop };';
/** The array makes the module's memory large, and each call must restore that memory. */
const GREEDY = `
const table = new Uint8Array(3 << 20).fill(1);
export const calls = {
  loop() { for (;;); },
  exhaust() { for (const kept = [table]; ; ) kept.push(new Uint8Array(1 << 20).fill(1)); },
  largest: () => 'x'.repeat(65_534),
};`;
const COUNTER = `
export const calls = { add: (_, { store }) => store.put('n', (store.get('n') ?? 0) + 1) };
export const queries = { total: (_, { store }) => store.get('n') };`;

describe.each(['pbft', 'hotstuff'] as const)('a %s swarm with faulty applications', (engine) => {
  let swarm: Swarm;
  let client: SwarmClient;
  let total = 0;

  const viewChanges = (): Promise<number[]> =>
    Promise.all(swarm.members.map((member) => metric(member, 'byzantine_view_changes')));

  async function work(endMs: number): Promise<void> {
    while (performance.now() < endMs) {
      const revision = await client.state.put('progress', 'x');
      expect(await client.state.get('progress')).toMatchObject({ revision });
      const call = await swarm.member(total % 4).post('/api/v1/apps/call', { app: 'counter', function: 'add' });
      expect(call).toMatchObject({ status: 200 });
      expect(await client.app('counter').query('total')).toBe(++total);
    }
  }

  beforeAll(async () => {
    swarm = await Swarm.start({ timeouts: 'production', engine });
    client = await connect({
      servers: swarm.members.map(({ url }) => url),
      genesis: genesisToJson(swarm.genesis),
      keyFile: join(swarm.folder, 'operator.json'),
    });
    await client.apps.deploy('broken', LOOP, { callers: 'anybody' });
    await client.apps.deploy('counter', COUNTER, { callers: 'anybody' });
  });
  afterAll(async () => {
    await client.close();
    await swarm.stop();
  });

  it.each([
    ['unordered queries', 'query', { function: 'loop' }],
    ['local queries', 'query', { function: 'local', read: 'any' }],
    ['calls', 'call', { function: 'loop', timeout_ms: 4_000 }],
  ])('keeps its leader and its locks, and serves others while many callers loop (%s)', async (name, route, fields) => {
    const lock = await client.state.lock(name, { ttlMs: TTL_MS });
    const before = await viewChanges();
    const urls = swarm.members.map(({ url }) => `${url}/api/v1/apps/${route}`);
    const callers = 'read' in fields ? LOCAL_CALLERS * urls.length : CALLERS;
    const args = [join(__dirname, 'testing/busy-readers.mjs'), String(callers), String(FLOOD_MS), ...urls];
    const env = { BODY: JSON.stringify({ app: 'broken', ...fields }) };
    const [{ stdout }] = await Promise.all([
      promisify(execFile)(process.execPath, args, { env }),
      work(performance.now() + FLOOD_MS),
    ]);
    expect(await viewChanges()).toEqual(before);
    expect(lock.signal.reason).toBeUndefined();
    expect(stdout.split('\n').sort()).toEqual(['422 null', '429 1']);
  });

  it('keeps its leader and its locks while 40 clients loop, exhaust memory or get the largest results', async () => {
    await client.apps.deploy('greedy', GREEDY, { callers: 'anybody' });
    const genesis = genesisToJson(swarm.genesis);
    const lock = await client.state.lock('greedy', { ttlMs: TTL_MS });
    const before = await viewChanges();
    const outcomes = new Set<string>();
    const end = new AbortController();
    const flood = async (_: unknown, index: number): Promise<void> => {
      const name = ['loop', 'exhaust', 'largest'][index % 3] ?? '';
      const caller = await connect({ servers: [swarm.member(index % 4).url], genesis });
      while (!end.signal.aborted)
        await caller
          .app('greedy')
          .call(name, {}, { signal: end.signal })
          .then(
            () => outcomes.add(`${name}: ok`),
            (thrown: unknown) => outcomes.add(`${name}: ${(thrown as { code: string }).code}`),
          );
      await caller.close();
    };
    const working = work(performance.now() + FLOOD_MS).finally(() => end.abort());
    await Promise.all([working, ...Array.from({ length: 40 }, flood)]);
    expect(await viewChanges()).toEqual(before);
    expect(lock.signal.reason).toBeUndefined();
    expect([...outcomes]).toEqual(expect.arrayContaining(['loop: APP_LIMIT', 'exhaust: APP_LIMIT', 'largest: ok']));
  });

  it('lets a killed member run the loops again and continue', async () => {
    const member = swarm.member(3);
    const call = { app: 'broken', function: 'loop' };
    const fails = async (): Promise<boolean> => (await member.post('/api/v1/apps/call', call)).status === 422;
    for (let count = 0; count < 8; count++) await until('a call reaches its limit', fails);
    await member.end('SIGKILL');
    member.start();
    await member.healthy();
    await until('a call reaches its limit after the restart', fails);
  });
});
