import { closeSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { clearInterval, setInterval } from 'node:timers';
import { stepsOf } from './parts.mjs';
import { addReports, EMPTY_REPORT } from './report.mjs';
import { forkStep } from './run-steps.mjs';

/** @import { Passes } from './passes.mjs' */
/** @import { Check, Part, Report, Step, Timing } from './types' */

/** @typedef {{ root: string, env: NodeJS.ProcessEnv, passes: Pick<Passes, 'add' | 'remove'> }} Run */

const POLL_INTERVAL_MS = 1_000;

/** Returns the file that receives a part's output. @param {string} root @param {Part} part */
export const logOf = (root, { name }) => join(root, '.concordat', 'checks', `${name}.log`);

/** Returns the complete lines of a progress file. @param {string} file @returns {Timing[]} */
const readProgress = (file) =>
  readFileSync(file, 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line));

/**
 * Runs a step, and stores each check's pass as soon as the step reports it.
 *
 * @param {Step} step @param {readonly Check[]} checks @param {Run} run
 * @param {{ output: number, progress: string }} files
 */
async function runChecks(step, checks, { root, env, passes }, { output, progress }) {
  const open = new Map(checks.map((check) => [check.spec ?? check.name, check]));
  function storePasses() {
    const passed = readProgress(progress).flatMap(({ name, wallMs }) => {
      const check = open.get(name);
      open.delete(name);
      return check === undefined ? [] : { check, wallMs };
    });
    passes.add(passed);
  }

  // An earlier pass must not hide a failure of this run.
  passes.remove(checks);
  writeFileSync(progress, '');
  const timer = setInterval(storePasses, POLL_INTERVAL_MS);
  const report = await forkStep(step, root, { ...env, TEST_PROGRESS: progress }, output);
  clearInterval(timer);
  storePasses();
  rmSync(progress);

  // A script reports no progress, and passes with its step.
  const wallMs = report.steps.at(-1)?.wallMs ?? 0;
  if (report.failed === 0) passes.add([...open.values()].map((check) => ({ check, wallMs })));
  // If the step failed outside its checks, the next run would otherwise skip it.
  else if (open.size === 0) passes.remove(checks);
  return report;
}

/**
 * Runs all steps of a part, also after a failure, with their output in the part's log.
 *
 * @param {Part} part @param {Run} run @returns {Promise<Report>}
 */
export async function runPart(part, run) {
  const log = logOf(run.root, part);
  mkdirSync(dirname(log), { recursive: true });
  const files = { output: openSync(log, 'w'), progress: `${log}.progress` };
  let report = EMPTY_REPORT;
  for (const { step, checks } of stepsOf(part)) report = addReports(report, await runChecks(step, checks, run, files));
  closeSync(files.output);
  return report;
}
