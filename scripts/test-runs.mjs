import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { join, relative, sep } from 'node:path';
import { ROOT } from './ensure.mjs';

/** @typedef {{ readonly passed: number, readonly failed: number, readonly skipped: number }} Counts */

const BROKEN = { passed: 0, failed: 1, skipped: 0 };

/** Runs a Node.js script and returns its exit code. The script's standard error is passed through. */
const runScript = (args, env, stdout) =>
  spawnSync(process.execPath, args, { cwd: ROOT, stdio: ['ignore', stdout, 'inherit'], env }).status;

/** Reads a script's JSON report, or returns undefined if there is none. */
const reportIn = (file) => (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined);

/** Counts one failure if a run exited with an error or passed no tests, so that a summary never hides a broken run. */
const withHiddenFailures = ({ passed, failed, skipped }, status) =>
  failed === 0 && (status !== 0 || passed === 0) ? { passed, failed: 1, skipped } : { passed, failed, skipped };

/** @typedef {{ readonly specs: readonly string[], readonly flags?: readonly string[], readonly script?: string, readonly args?: readonly string[], readonly env: object, readonly report: string }} SpecsRun */

/** @param {SpecsRun} run */
const commandOf = ({ specs, flags = [], script = 'node_modules/jest/bin/jest.js', args = [], report }) => [
  ...flags,
  join(ROOT, script),
  '--ci',
  ...args,
  '--json',
  `--outputFile=${report}`,
  '--runTestsByPath',
  ...specs,
];

/**
 * Runs specs with Jest, or with a script that starts Jest. Standard output is ignored, because Jest prints its report
 * to standard error and only repeats the JSON file on standard output.
 *
 * @param {SpecsRun} run
 * @returns {Counts}
 */
export const runSpecs = (run) => countsOf(run, runScript(commandOf(run), run.env, 'ignore'));

/**
 * Starts Jest in the background at the lowest CPU priority, so that it uses only the CPU time that other test runs
 * leave idle. The specs must not depend on timing.
 *
 * The duration is taken from Jest's report, because this process notices the exit only after the foreground runs.
 *
 * @param {SpecsRun} run
 * @returns {Promise<Counts & { readonly durationMs?: number }>}
 */
export async function runSpecsBeside(run) {
  const child = spawn(process.execPath, commandOf(run), {
    cwd: ROOT,
    stdio: ['ignore', 'ignore', 'inherit'],
    env: run.env,
  });
  if (child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_LOW);
  const [status] = await once(child, 'exit');
  const results = reportIn(run.report);
  return { ...countsOf(run, status), durationMs: results && durationMsOf(results) };
}

const durationMsOf = ({ startTime, testResults }) =>
  Math.max(startTime, ...testResults.map(({ endTime }) => endTime)) - startTime;

/** Counts the results of a Jest run. A suite that fails to load or is not found, and a crash, count as failures. */
function countsOf({ specs, report }, status) {
  const results = reportIn(report);
  if (results === undefined) return BROKEN;
  const ran = new Set(results.testResults.map(({ name }) => relative(ROOT, name).split(sep).join('/')));
  const missed = specs.filter((spec) => !ran.has(spec));
  for (const spec of missed) console.error(`${spec} did not run`);
  const failed = results.numFailedTests + results.numRuntimeErrorTestSuites + missed.length;
  const skipped = results.numPendingTests + results.numTodoTests;
  return withHiddenFailures({ passed: results.numPassedTests, failed, skipped }, status);
}

/**
 * Runs a script that writes its numbers of passed and failed checks to the file given by `--report`.
 *
 * @returns {Counts}
 */
export function runCounted({ script, args = [], env, report }) {
  const status = runScript([join(ROOT, script), '--report', report, ...args], env, 'inherit');
  const counts = reportIn(report);
  return counts === undefined ? BROKEN : withHiddenFailures({ ...counts, skipped: 0 }, status);
}

/**
 * Runs a script as one test, which passes if the exit code is 0.
 *
 * @returns {Counts}
 */
export const runCheck = ({ script, env }) =>
  runScript([join(ROOT, script)], env, 'inherit') === 0 ? { passed: 1, failed: 0, skipped: 0 } : BROKEN;
