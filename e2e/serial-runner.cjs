const { default: TestRunner } = require('jest-runner');
const runState = require('./run-state.cjs');

/** A Jest runner that runs suites one at a time in one process, and then stops the swarm that they have shared. */
module.exports = class SerialRunner extends TestRunner {
  isSerial = true;

  async runTests(...args) {
    try {
      await super.runTests(...args);
    } finally {
      await runState.swarm?.stop();
      delete runState.swarm;
    }
  }
};
