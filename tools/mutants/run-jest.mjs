import { clearTimeout, setTimeout } from 'node:timers';
import { fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { ROOT } from './bundle.mjs';

/** @import { ChildProcess } from 'node:child_process' */
/** @import { Patch, TestRun } from './types' */

/**
 * The time limit of a test run. A mutant that causes an endless loop reaches this limit, and is reported as broken
 * instead of killed.
 */
const TIMEOUT_MS = 600_000;
/** A worker process is replaced after this many runs, because its cache of transformed sources keeps growing. */
const RUNS_MAX = 25;

/** The idle worker processes, each with its number of runs. @type {{ child: ChildProcess, runs: number }[]} */
const idle = [];

/** Returns true if a suite has failed outside its tests. @param {TestRun} run */
const hasSuiteFault = ({ suites }) => suites.some(({ fault }) => fault !== undefined);

function startWorker() {
  const child = fork(fileURLToPath(new URL('jest-child.cjs', import.meta.url)), {
    cwd: ROOT,
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  });
  return { child, runs: 0 };
}

/**
 * Runs tests against the patched sources in a worker process.
 *
 * @param {readonly Patch[]} patches
 * @param {readonly string[]} files
 * @param {string} pattern a regular expression for the test titles
 * @returns {Promise<TestRun>}
 */
export async function runJest(patches, files, pattern) {
  const request = { patches, files, pattern };
  const used = idle.pop();
  if (used?.child.connected) {
    const run = await runIn(used, request);
    // An earlier mutant's failed test can leave work behind, whose error ends the worker or fails this suite.
    if (used.child.exitCode === null && !hasSuiteFault(run)) return run;
  }
  return runIn(startWorker(), request);
}

/** @param {(typeof idle)[number]} worker @param {object} request @returns {Promise<TestRun>} */
function runIn(worker, request) {
  const { child } = worker;
  return new Promise((done) => {
    const end = (/** @type {TestRun} */ run) => {
      clearTimeout(timer);
      child.removeAllListeners();
      if (run.fault !== undefined || hasSuiteFault(run) || ++worker.runs >= RUNS_MAX) child.kill('SIGKILL');
      else idle.push(worker);
      done(run);
    };
    const timer = setTimeout(() => end({ fault: `timed out after ${TIMEOUT_MS} ms`, suites: [] }), TIMEOUT_MS);
    child.once('message', (message) =>
      end(/** @type {TestRun} */ ({ suites: [], .../** @type {object} */ (message) })),
    );
    child.once('exit', (code) => end({ fault: `the test process exited with code ${code}`, suites: [] }));
    child.send(request);
  });
}

/** Kills the idle worker processes. */
export function endJest() {
  for (const { child } of idle.splice(0)) child.kill('SIGKILL');
}
