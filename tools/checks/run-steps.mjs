import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { addReports, EMPTY_REPORT, withFailure } from './report.mjs';

/** @import { Report, Step } from './types' */

/**
 * Runs a step without blocking this process.
 *
 * @param {Step} step @param {string} root @param {NodeJS.ProcessEnv} env
 * @param {number} [log] the file descriptor of a log. The step then has no terminal, and its own process group.
 * @returns {Promise<Report>}
 */
export async function forkStep(step, root, env, log) {
  const output = log ?? 'inherit';
  const hasOwnGroup = log !== undefined;
  const script = join(root, 'tools/checks/forked-step.mjs');
  const child = fork(script, {
    cwd: root,
    env,
    execArgv: [],
    detached: hasOwnGroup,
    stdio: ['ignore', output, output, 'ipc'],
  });
  let report = withFailure(EMPTY_REPORT, `${step.name}: the step ended without a report`);
  child.on('message', (message) => (report = /** @type {Report} */ (message)));
  child.send({ step, hasOwnGroup });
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
  /** @type {Promise<Report>[]} */
  const reports = [];
  for (const step of steps) {
    onStart(step);
    const report = forkStep(step, root, env);
    reports.push(report);
    if (!step.background) await report;
  }
  return (await Promise.all(reports)).reduce(addReports, EMPTY_REPORT);
}
