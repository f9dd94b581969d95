const circus = require('jest-circus/runner');
const { startStopwatch } = require('../testing/stopwatch.cjs');

/** Runs a suite with Jest's default test runner, and adds its wall and CPU time to the result. */
module.exports = async (...args) => {
  const elapsed = startStopwatch();
  const result = await (circus.default ?? circus)(...args);
  return { ...result, times: elapsed() };
};
