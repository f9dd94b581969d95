const { resolve } = require('node:path');
const { jestProject } = require('../../jest.preset.cjs');

const ROOT = resolve(__dirname, '../..');

/** A jest configuration that can run any spec in `libs` and `apps`. Each run adds the patches of its mutant. */
module.exports = {
  // The timeout is short, because some mutants make their test wait forever.
  ...jestProject('mutants', ROOT, { testTimeoutMs: 20_000, testMatch: ['<rootDir>/{libs/*,apps}/*/src/**/*.spec.ts'] }),
  // Only a failed test kills a mutant, and such a test may leave sockets open.
  testEnvironmentOptions: { reportsLeaks: false },
  // The process waits for its next run.
  globalTeardown: undefined,
  roots: ['<rootDir>/libs', '<rootDir>/apps'],
};
