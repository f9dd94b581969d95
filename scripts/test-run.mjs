// The set-up and the summary that `npm test`, `.ci/run`, `.ci/full` and `.ci/affected` share.
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EMPTY_REPORT, summaryOf, withFailure } from '../tools/checks/report.mjs';
import { startStopwatch } from '../tools/testing/stopwatch.cjs';
import { ROOT, SetupError, ensureBuilt, ensureDependencies, ensureNatsServer, ensureNode } from './ensure.mjs';
import { givenSetting } from './given.mjs';

/** @import { Report } from '../tools/checks/types' */

const SEED_MAX = 2 ** 31 - 1;
const BYTECODE_CACHE = join(ROOT, '.concordat', 'checks', 'bytecode');
export const DEFAULT_SEED = '1';

/** @type {import('../tools/checks/gate-plan.mjs').Setting} */
export const SETTING = { reporter: join(ROOT, 'tools/jest/reporter.cjs') };

/** @returns {string} */
export function chosenSeed() {
  const seed = givenSetting('CONCORDAT_SEED') || DEFAULT_SEED;
  if (!/^\d+$/.test(seed) || Number(seed) > SEED_MAX)
    throw new SetupError(`CONCORDAT_SEED is ${seed}, but must be a whole number from 0 to ${SEED_MAX}.`);
  return seed;
}

/**
 * Installs and builds once, and then calls `run` with the variables for its steps.
 *
 * @param {(env: NodeJS.ProcessEnv) => Promise<Report>} run
 * @returns {Promise<Report>}
 */
export async function withSetUp(run) {
  const seed = chosenSeed();
  const elapsed = startStopwatch();
  ensureNode();
  ensureDependencies();
  ensureBuilt();
  const natsServer = ensureNatsServer();
  // The tests start the same bundles thousands of times. Cached bytecode saves a third of each start.
  const cache = process.env.NODE_COMPILE_CACHE ?? BYTECODE_CACHE;
  const env = { ...process.env, NATS_SERVER_BIN: natsServer, NODE_COMPILE_CACHE: cache, CONCORDAT_SEED: seed };
  const report = await run(env);
  // An interrupted run leaves the cache to the next run, because its steps write to it until they have ended.
  if (process.env.NODE_COMPILE_CACHE === undefined) rmSync(cache, { recursive: true, force: true, maxRetries: 3 });
  return { ...report, steps: [...report.steps, { name: 'total, with set-up', ...elapsed() }] };
}

/**
 * Calls `main`, and ends with the summary of its report, if it returns one. An error counts as a failed test.
 *
 * @param {() => Promise<Report | undefined>} main
 */
export async function withSummary(main) {
  const report = await main().catch((error) => {
    if (!(error instanceof SetupError)) console.error(error);
    return withFailure(EMPTY_REPORT, error.message);
  });
  if (report === undefined) return;
  // As a step of another run, this run leaves the summary to that run.
  if (process.env.TEST_REPORT) writeFileSync(process.env.TEST_REPORT, JSON.stringify(report));
  else console.log(summaryOf(report));
  process.exitCode = report.failed > 0 ? 1 : 0;
}
