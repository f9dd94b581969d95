const { default: TestRunner } = require('jest-runner');
const runState = require('./run-state.cjs');

/** A Jest runner that runs suites one at a time in one process, and then stops the swarm that they have shared. */
module.exports = class SerialRunner extends TestRunner {
  isSerial = true;

  async runTests(tests, ...rest) {
    // The quick tests need no Python.
    if (tests.some(({ path }) => !path.endsWith('.quick.spec.ts'))) {
      const { ensurePython } = await import('../scripts/ensure.mjs');
      const { exclusively } = await import('../scripts/setup-lock.mjs');
      exclusively(ensurePython);
    }
    try {
      await super.runTests(tests, ...rest);
    } finally {
      await runState.swarm?.stop();
      delete runState.swarm;
    }
  }
};
