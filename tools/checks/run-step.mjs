import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import stopwatch from '../testing/stopwatch.cjs';
import { EMPTY_REPORT, withFailure } from './report.mjs';

/** @import { Report, Step } from './types' */

/**
 * Runs a step with its output passed through. A crash, a run without tests and a suite that did not run all count as
 * failures, so that the totals never hide a broken run.
 *
 * @param {Step} step
 * @param {string} root the repository's root
 * @param {NodeJS.ProcessEnv} env
 * @returns {Promise<Report>}
 */
export async function runStep({ name, command, reports = false, specs = [] }, root, env) {
  const [program = '', ...args] = command;
  const folder = mkdtempSync(join(tmpdir(), 'concordat-step-'));
  const file = join(folder, 'report.json');
  const elapsed = stopwatch.startStopwatch();
  const child = spawn(program === 'node' ? process.execPath : program, args, {
    cwd: root,
    stdio: ['ignore', 'inherit', 'inherit'],
    env: { ...env, TEST_REPORT: file },
  });
  const [status, reason] = await once(child, 'exit').catch((/** @type {unknown} */ error) => [null, String(error)]);
  const counts = existsSync(file)
    ? JSON.parse(readFileSync(file, 'utf8'))
    : { passed: Number(!reports && status === 0) };
  rmSync(folder, { recursive: true });

  /** @type {Report} */
  const report = { ...EMPTY_REPORT, ...counts, steps: [{ name, ...elapsed() }] };
  if (report.failed > 0) return report.failures.length > 0 ? report : { ...report, failures: [name] };
  if (status !== 0) return withFailure(report, `${name}: ${reason ?? `exit code ${status}`}`);
  if (report.passed === 0) return withFailure(report, `${name}: no test ran`);
  const missed = specs.filter((spec) => !report.suites.some((suite) => suite.name === spec));
  return missed.map((spec) => `${spec}: the suite did not run`).reduce(withFailure, report);
}
