/** @import { Report, Timing } from './types' */

const SLOWEST_SUITES = 10;

/** @type {Report} */
export const EMPTY_REPORT = { passed: 0, failed: 0, failures: [], suites: [], steps: [] };

/** @param {Report} a @param {Report} b @returns {Report} */
export const addReports = (a, b) => ({
  passed: a.passed + b.passed,
  failed: a.failed + b.failed,
  failures: [...a.failures, ...b.failures],
  suites: [...a.suites, ...b.suites],
  steps: [...a.steps, ...b.steps],
});

/** @param {Report} report @param {string} failure */
export const withFailure = (report, failure) => addReports(report, { ...EMPTY_REPORT, failed: 1, failures: [failure] });

/** @param {string} title @param {readonly Timing[]} rows */
function timeTable(title, rows) {
  if (rows.length === 0) return [];
  const seconds = (/** @type {number} */ ms) => (ms / 1000).toFixed(1).padStart(8);
  const lines = rows.map(({ name, wallMs, cpuMs }) => `${seconds(wallMs)}${seconds(cpuMs)}  ${name}`);
  return [`  wall s   CPU s  ${title}`, ...lines, ''];
}

/** Returns the text that ends a run. Its last line is `N passed, N failed`. @param {Report} report */
export function summaryOf({ passed, failed, failures, suites, steps }) {
  const slowest = [...suites].sort((a, b) => b.wallMs - a.wallMs).slice(0, SLOWEST_SUITES);
  return [
    '',
    ...timeTable('slowest suites', slowest),
    ...timeTable('steps', steps),
    ...failures.map((failure) => `failed: ${failure}`),
    `${passed} passed, ${failed} failed`,
  ].join('\n');
}
