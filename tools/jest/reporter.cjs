const { appendFileSync, writeFileSync } = require('node:fs');
const { relative, resolve, sep } = require('node:path');
const { stripVTControlCharacters } = require('node:util');

const PROGRESS_INTERVAL_MS = 10_000;

/** @param {string} path */
const nameOf = (path) => relative(resolve(__dirname, '../..'), path).split(sep).join('/');

/** Returns true if the suite has tests, and all of them have passed. */
const hasPassed = ({ testExecError, failureMessage, testResults: tests }) =>
  !testExecError && !failureMessage && tests.length > 0 && tests.every(({ status }) => status === 'passed');

/**
 * Prints progress and failures, and writes the totals and the time of each suite to the file TEST_REPORT. It appends
 * each suite to the file TEST_PROGRESS as soon as it has passed.
 */
module.exports = class {
  #printedMs = performance.now();
  #progressFile = process.env.TEST_PROGRESS;

  onTestResult({ path }, result, { testResults, numTotalTestSuites }) {
    const { failureMessage, console: logged = [], times } = result;
    if (this.#progressFile && hasPassed(result))
      appendFileSync(this.#progressFile, `${JSON.stringify({ name: nameOf(path), ...times })}\n`);
    if (failureMessage) {
      const text = [`FAIL ${nameOf(path)}`, failureMessage, ...logged.map(({ message }) => message)].join('\n');
      console.log(process.stdout.isTTY ? text : stripVTControlCharacters(text));
    }
    if (performance.now() - this.#printedMs < PROGRESS_INTERVAL_MS) return;
    this.#printedMs = performance.now();
    console.log(`${testResults.length} of ${numTotalTestSuites} suites`);
  }

  onRunComplete(_contexts, { numPassedTests, testResults }) {
    const failures = testResults.flatMap(({ testFilePath, testExecError, testResults: tests }) => [
      ...(testExecError ? [`${nameOf(testFilePath)}: the suite failed outside its tests`] : []),
      // A skipped test counts as a failure.
      ...tests
        .filter(({ status }) => status !== 'passed')
        .map(
          ({ fullName, status }) => `${nameOf(testFilePath)}: ${fullName}${status === 'failed' ? '' : ' (skipped)'}`,
        ),
    ]);
    const suites = testResults.map(({ testFilePath, times }) => ({
      name: nameOf(testFilePath),
      wallMs: 0,
      cpuMs: 0,
      ...times,
    }));
    const report = { passed: numPassedTests, failed: failures.length, failures, suites };
    writeFileSync(process.env.TEST_REPORT, JSON.stringify(report));
  }
};
