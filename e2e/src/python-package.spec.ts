import { join } from 'node:path';
import { ensuredTestPythons } from './testing/ensured';
import { printed } from './testing/python-package';
import { sharedSwarm, type SwarmAccess } from './testing/shared-swarm';
import { ROOT } from './testing/swarm';

it.each(['oldest', 'latest'] as const)('the Python unit tests pass with the %s tested versions', async (versions) => {
  const output = await printed(ensuredTestPythons()[versions], '-m', 'unittest', 'discover', '-s', 'tests', '-t', '.');
  expect(output).toMatch(/Ran [1-9]\d* tests.*\s+OK\n/);
});

describe('Python threads that share a client', () => {
  let swarm: SwarmAccess;
  let genesis: string;
  let urls: string[];
  beforeAll(async () => {
    swarm = await sharedSwarm();
    genesis = join(swarm.folder, 'genesis.json');
    urls = swarm.members.map(({ url }) => url);
  });

  it('get each valid proposal decided exactly once, even though their proposals are batched together and some are invalid', async () => {
    const told = await printed('python3', join(__dirname, 'testing/threaded-agents.py'), genesis, ...urls);
    const refused = { 20: 'MALFORMED_ENVELOPE', 40: 'INVALID_FIELD', 60: 'INVALID_FIELD' };
    expect(JSON.parse(told)).toEqual({ refused, total: 198, shared: true });
  });

  it.each(['--threads=8', '--unsigned'])(
    'complete the throughput benchmark with no failed proposal (benchmark option: %s)',
    async (option) => {
      const told = await printed(
        process.execPath,
        join(ROOT, 'tools/bench/main.mjs'),
        'python',
        urls.join(),
        genesis,
        '--seconds=1',
        option,
      );
      expect(told).toMatch(/decisions\/s: [1-9]\d* decided, 0 failed/);
    },
  );
});
