// `npm run soak [-- MINUTES [OPTION...]]` runs the simulator with fresh seeds, for 30 minutes by default. Without
// options for `concordat lab simulate`, it divides the time among all workloads and both engines, and then runs all
// Twins scenarios and the attacks on seven real members. It stops at the first failure.
import { spawnSync } from 'node:child_process';
import {
  ROOT,
  SetupError,
  ensureBuilt,
  ensureDependencies,
  ensureNatsServer,
  ensureNode,
  withSetupErrors,
} from './ensure.mjs';

const ENGINES = ['pbft', 'hotstuff'];

/**
 * Returns the options of each run, and its share of the time. The mix of all workloads gets half.
 *
 * @returns {Promise<{ options: string[], share: number }[]>}
 */
async function allRuns() {
  // Imported lazily, because a fresh clone has no node_modules.
  const { bundled } = await import('./bundled.mjs');
  const { MIXABLE_WORKLOADS, WORKLOADS } = await bundled('libs/testing/simulator', 'src/index.ts');
  const mix = MIXABLE_WORKLOADS.map(({ flag }) => flag);
  const singles = [[], ...WORKLOADS.map(({ flag }) => [flag])];
  return [{ flags: mix, share: 0.5 }, ...singles.map((flags) => ({ flags, share: 0.5 / singles.length }))].flatMap(
    ({ flags, share }) =>
      ENGINES.map((engine) => ({ options: ['--engine', engine, ...flags], share: share / ENGINES.length })),
  );
}

/** Runs a Node.js script, and takes over its exit code. @param {string} script @param {string[]} args */
function passes(script, args, env = process.env) {
  process.exitCode = spawnSync(process.execPath, [script, ...args], { cwd: ROOT, stdio: 'inherit', env }).status ?? 1;
  return process.exitCode === 0;
}

await withSetupErrors(async () => {
  const [minutes = '30', ...given] = process.argv.slice(2);
  if (!(Number(minutes) > 0))
    throw new SetupError(`the first argument is ${minutes}, but must be a number of minutes.`);
  ensureNode();
  ensureDependencies();
  ensureBuilt();
  for (const { options, share } of given.length > 0 ? [{ options: given, share: 1 }] : await allRuns()) {
    const args = ['lab', 'simulate', '--duration', `${Number((Number(minutes) * share).toPrecision(4))}m`, ...options];
    console.log(`== concordat ${args.join(' ')}`);
    if (!passes('dist/apps/cli/main.cjs', args)) return;
  }
  if (given.length > 0) return;
  const specs = ['libs/testing/simulator/src/twins/twins.full.spec.ts', 'e2e/src/attacks.spec.ts'];
  const env = { ...process.env, TWINS_STRIDE: '1', ATTACKED_NODES: '7', NATS_SERVER_BIN: ensureNatsServer() };
  passes('node_modules/jest/bin/jest.js', ['--runInBand', '--runTestsByPath', ...specs], env);
});
