const { writeFileSync } = require('node:fs');
const { relative, resolve, sep } = require('node:path');
const { stripVTControlCharacters } = require('node:util');

const PROGRESS_INTERVAL_MS = 10_000;

/** @param {string} path */
const nameOf = (path) => relative(resolve(__dirname, '../..'), path).split(sep).join('/');

/** Prints progress and failures, and writes the totals and the time of each suite to the file TEST_REPORT. */
module.exports = class {
  #printedMs = performance.now();

  onTestResult({ path }, { failureMessage, console: logged = [] }, { testResults, numTotalTestSuites }) {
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
