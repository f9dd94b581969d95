import { execFile } from 'node:child_process';
import { devNull } from 'node:os';
import { join } from 'node:path';
import { ensuredPythonTools } from './testing/ensured';
import { sharedSwarm, type SwarmAccess } from './testing/shared-swarm';
import { ROOT } from './testing/swarm';

const PACKAGE = join(ROOT, 'clients/python');
const BENCH = join(ROOT, 'tools/bench/python_client.py');
const TOOLS_TIMEOUT_MS = 300_000;

/**
 * Runs a program in the package's directory and returns all of its output. If the program fails, rejects with that
 * output.
 */
function printed(command: string, ...args: readonly string[]): Promise<string> {
  const env = { ...process.env, PYTHONPATH: PACKAGE, PYTHONDONTWRITEBYTECODE: '1' };
  return new Promise((resolve, reject) => {
    execFile(command, args, { cwd: PACKAGE, env }, (failure, stdout, stderr) => {
      if (failure) reject(new Error(`${failure.message}${stdout}`));
      else resolve(stdout + stderr);
    });
  });
}

describe('the sources of the Python package', () => {
  let python: string;
  beforeAll(() => {
    python = ensuredPythonTools();
  }, TOOLS_TIMEOUT_MS);

  it.each([
    ['ruff check --no-cache --config pyproject.toml', /All checks passed/, ['.', BENCH]],
    ['ruff format --check --no-cache --config pyproject.toml', /\d+ files already formatted/, ['.', BENCH]],
    [`mypy --strict --cache-dir=${devNull}`, /no issues found/, ['.', BENCH]],
    ['unittest discover -s tests -t .', /Ran [1-9]\d* tests.*\s+OK\n/, []],
  ])(
    'pass the check `%s`',
    async (line, said, paths) => {
      expect(await printed(python, '-m', ...line.split(' '), ...paths)).toMatch(said);
    },
    TOOLS_TIMEOUT_MS,
  );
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
