// `node scripts/test.mjs` runs the quick tests. `.ci/run` passes `--gate`, and `.ci/full` passes `--full [PART...]`.
import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { addReports, EMPTY_REPORT, summaryOf, withFailure } from '../tools/checks/report.mjs';
import { recordRun } from '../tools/checks/results.mjs';
import { runSteps } from '../tools/checks/run-steps.mjs';
import { startStopwatch } from '../tools/testing/stopwatch.cjs';
import { ROOT, SetupError, ensureBuilt, ensureDependencies, ensureNatsServer, ensureNode } from './ensure.mjs';
import { givenSetting } from './given.mjs';
import { readTestPlan } from './test-plan.mjs';

/** @import { Report, Step } from '../tools/checks/types' */

const SEED_MAX = 2 ** 31 - 1;

/** @param {readonly string[]} args @returns {[name: string, steps: Step[]][]} */
function selectRuns([option, ...parts]) {
  const { quick, gate, full } = readTestPlan();
  if (option === undefined) return [['quick', quick]];
  if (option === '--gate') return [['gate', gate]];
  if (option !== '--full')
    throw new SetupError(`unknown option ${option}: to run single suites, use \`npx jest PATH\`.`);
  const unknown = parts.find((part) => !Object.hasOwn(full, part));
  if (unknown !== undefined)
    throw new SetupError(`there is no part ${unknown}: choose from ${Object.keys(full).join(', ')}.`);
  return parts.length === 0 ? Object.entries(full) : parts.map((part) => [part, full[part]]);
}

/** @param {boolean} isFresh whether the default is a random seed @returns {string} */
function chooseSeed(isFresh) {
  const seed = givenSetting('CONCORDAT_SEED') || String(isFresh ? randomInt(SEED_MAX) : 1);
  if (!/^\d+$/.test(seed) || Number(seed) > SEED_MAX)
    throw new SetupError(`CONCORDAT_SEED is ${seed}, but must be a whole number from 0 to ${SEED_MAX}.`);
  return seed;
}

/** Installs and builds once, and then runs all steps. @param {string[]} args @returns {Promise<Report>} */
async function runTests(args) {
  const runs = selectRuns(args);
  const isFull = args[0] === '--full';
  const seed = chooseSeed(isFull);
  const elapsed = startStopwatch();
  ensureNode();
  ensureDependencies();
  ensureBuilt();
  const natsServer = ensureNatsServer();
  // The tests start the same bundles thousands of times. From Node.js 22 on, cached bytecode saves a third of each start.
  const cache = mkdtempSync(join(tmpdir(), 'concordat-bytecode-'));
  const env = { ...process.env, NATS_SERVER_BIN: natsServer, NODE_COMPILE_CACHE: cache, CONCORDAT_SEED: seed };
  const announce = ({ name }) => console.log(`== ${name}${isFull ? ` (CONCORDAT_SEED=${seed})` : ''}`);
  try {
    let report = EMPTY_REPORT;
    for (const [run, steps] of runs) {
      const named = steps.map((step) => ({ ...step, name: `${run}: ${step.name}` }));
      report = addReports(report, await recordRun(ROOT, run, () => runSteps(named, ROOT, env, announce)));
    }
    return { ...report, steps: [...report.steps, { name: 'total, with set-up', ...elapsed() }] };
  } finally {
    rmSync(cache, { recursive: true, force: true });
  }
}

/** @param {Report} report */
function finish(report) {
  // As a step of the gate, `npm test` leaves the summary to the gate.
  if (process.env.TEST_REPORT) writeFileSync(process.env.TEST_REPORT, JSON.stringify(report));
  else console.log(summaryOf(report));
  process.exitCode = report.failed > 0 ? 1 : 0;
}

const args = process.argv.slice(2);
try {
  if (args.includes('--list')) console.log(Object.keys(readTestPlan().full).join('\n'));
  else finish(await runTests(args));
} catch (error) {
  if (!(error instanceof SetupError)) console.error(error);
  finish(withFailure(EMPTY_REPORT, error.message));
}
