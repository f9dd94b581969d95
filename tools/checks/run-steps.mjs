import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { addReports, EMPTY_REPORT, withFailure } from './report.mjs';
import { runStep } from './run-step.mjs';

/** @import { Report, Step } from './types' */

/** @param {Step} step @param {string} root @param {NodeJS.ProcessEnv} env @returns {Promise<Report>} */
async function runInBackground(step, root, env) {
  const script = join(root, 'tools/checks/background-step.mjs');
  const child = fork(script, [JSON.stringify(step)], { cwd: root, env, execArgv: [] });
  let report = withFailure(EMPTY_REPORT, `${step.name}: the step ended without a report`);
  child.on('message', (message) => (report = /** @type {Report} */ (message)));
  await once(child, 'close');
  return report;
}

/**
 * Starts the steps in order, also after a failure, and returns the sum of their reports.
 *
 * @param {readonly Step[]} steps
 * @param {string} root the repository's root
 * @param {NodeJS.ProcessEnv} env
 * @param {(step: Step) => void} onStart
 * @returns {Promise<Report>}
 */
export async function runSteps(steps, root, env, onStart) {
  const reports = steps.map((step) => {
    onStart(step);
    return step.background ? runInBackground(step, root, env) : runStep(step, root, env);
  });
  return (await Promise.all(reports)).reduce(addReports, EMPTY_REPORT);
}
