const { jestProject } = require('../jest.preset.cjs');

module.exports = jestProject('e2e', __dirname, {
  runner: '<rootDir>/serial-runner.cjs',
  testEnvironment: '<rootDir>/environment.cjs',
  testTimeoutMs: 300_000,
});
