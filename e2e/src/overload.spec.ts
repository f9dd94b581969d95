import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { metric } from './testing/metrics';
import { Swarm } from './testing/swarm';

const READERS = 800;
const TTL_MS = 6_000;

describe.each(['pbft', 'hotstuff'] as const)('a %s swarm in which 800 readers list 1,000 keys', (engine) => {
  let swarm: Swarm;
  beforeAll(async () => (swarm = await Swarm.start({ timeouts: 'production', engine })));
  afterAll(() => swarm.stop());

  it('serves or refuses each read without ordering it, while another client writes and keeps its lock', async () => {
    const client = await connect({
      servers: swarm.members.map(({ url }) => url),
      genesis: genesisToJson(swarm.genesis),
    });
    const { state } = client;
    await Promise.all(Array.from({ length: 1_000 }, (_, index) => state.put(`jobs/${index}`, 'x'.repeat(100))));
    const lock = await state.lock('deploy', { ttlMs: TTL_MS });
    const endMs = performance.now() + 2 * TTL_MS;
    const urls = swarm.members.map(({ url }) => `${url}/api/v1/state/keys?prefix=jobs/`);
    // The readers have their own process, so that they do not delay the lock's holder.
    const args = [join(__dirname, 'testing/busy-readers.mjs'), String(READERS), String(2 * TTL_MS), ...urls];
    const write = async (): Promise<void> => {
      while (performance.now() < endMs) await state.put('progress', 'x');
    };
    try {
      const [{ stdout }] = await Promise.all([promisify(execFile)(process.execPath, args), write()]);
      expect(lock.signal.reason).toBeUndefined();
      expect(stdout.split('\n').filter((outcome) => outcome !== '429 1')).toEqual(['200 null']);
      for (const member of swarm.members)
        expect(await metric(member, 'state_unordered_reads_total{result="no_quorum"}')).toBe(0);
    } finally {
      await client.close();
    }
  });
});
