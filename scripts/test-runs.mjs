import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { join, relative, sep } from 'node:path';
import { ROOT } from './ensure.mjs';

/** @typedef {{ readonly passed: number, readonly failed: number, readonly skipped: number }} Counts */

const BROKEN = { passed: 0, failed: 1, skipped: 0 };

/** Runs a script of Node.js to its end, its report on stderr. */
const runScript = (args, env, stdout) =>
  spawnSync(process.execPath, args, { cwd: ROOT, stdio: ['ignore', stdout, 'inherit'], env }).status;

/** What a script left in `file`, in JSON. */
const reportIn = (file) => (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined);

/** No green line may mean less than it says: an exit code, or no test at all, counts as a failure too. */
const honest = ({ passed, failed, skipped }, status) =>
  failed === 0 && (status !== 0 || passed === 0) ? { passed, failed: 1, skipped } : { passed, failed, skipped };

/** @typedef {{ readonly specs: readonly string[], readonly script?: string, readonly args?: readonly string[], readonly env: object, readonly report: string }} SpecsRun */

/** @param {SpecsRun} run */
const commandOf = ({ specs, script = 'node_modules/jest/bin/jest.js', args = [], report }) => [
  join(ROOT, script),
  '--ci',
  ...args,
  '--json',
  `--outputFile=${report}`,
  '--runTestsByPath',
  ...specs,
];

/**
 * Runs specs with jest, or with a script that starts it. jest prints its report on stderr, and the same JSON that it writes to the file on stdout.
 *
 * @param {SpecsRun} run
 * @returns {Counts}
 */
export const runSpecs = (run) => countsOf(run, runScript(commandOf(run), run.env, 'ignore'));

/**
 * Starts specs that measure no time, at the lowest priority: they take what the runs after them leave of the processor.
 *
 * @param {SpecsRun} run
 * @returns {Promise<Counts>}
 */
export async function runSpecsBeside(run) {
  const child = spawn(process.execPath, commandOf(run), {
    cwd: ROOT,
    stdio: ['ignore', 'ignore', 'inherit'],
    env: run.env,
  });
  if (child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_LOW);
  const [status] = await once(child, 'exit');
  return countsOf(run, status);
}

/** What keeps specs from running (a suite that does not load or that jest does not find, a crash) counts as a failure. */
function countsOf({ specs, report }, status) {
  const results = reportIn(report);
  if (results === undefined) return BROKEN;
  const ran = new Set(results.testResults.map(({ name }) => relative(ROOT, name).split(sep).join('/')));
  const missed = specs.filter((spec) => !ran.has(spec));
  for (const spec of missed) console.error(`${spec} did not run`);
  const failed = results.numFailedTests + results.numRuntimeErrorTestSuites + missed.length;
  const skipped = results.numPendingTests + results.numTodoTests;
  return honest({ passed: results.numPassedTests, failed, skipped }, status);
}

/**
 * Runs the mutants: each one that is not killed by an assertion or a broken rule counts as a failure.
 *
 * @returns {Counts}
 */
export function runMutants({ args = [], env, report }) {
  const status = runScript(
    [join(ROOT, 'libs/simulator/mutants/main.mjs'), '--report', report, ...args],
    env,
    'inherit',
  );
  const counts = reportIn(report);
  return counts === undefined ? BROKEN : honest({ ...counts, skipped: 0 }, status);
}

/**
 * Runs a script that says by its exit code whether all is well: one test.
 *
 * @returns {Counts}
 */
export const runCheck = ({ script, env }) =>
  runScript([join(ROOT, script)], env, 'inherit') === 0 ? { passed: 1, failed: 0, skipped: 0 } : BROKEN;
