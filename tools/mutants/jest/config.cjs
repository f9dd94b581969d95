const { resolve } = require('node:path');
const { jestProject } = require('../../../jest.preset.cjs');

const ROOT = resolve(__dirname, '../../..');

/** The configuration of a Jest process that runs any spec of `libs` and `apps` on request, with a mutant's patches. */
module.exports = {
  // The timeout is long, because the mutants may run at the lowest priority on a busy machine.
  ...jestProject('mutants', ROOT, {
    testTimeoutMs: 600_000,
    testMatch: ['<rootDir>/{libs/*,apps}/*/src/**/*.spec.ts'],
  }),
  roots: ['<rootDir>/libs', '<rootDir>/apps'],
  runner: resolve(__dirname, 'runner.cjs'),
  runtime: resolve(__dirname, 'runtime.cjs'),
  testEnvironment: resolve(__dirname, 'environment.cjs'),
  // Only a failed test kills a mutant, and such a test may leave sockets open.
  testEnvironmentOptions: { reportsLeaks: false },
  globalTeardown: undefined,
  reporters: [],
  noStackTrace: true,
};
