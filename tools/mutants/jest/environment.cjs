const Environment = require('../../jest/environment.cjs');
const { kindOfFailure } = require('../failure.cjs');

/** The tests' usual environment, which skips the rest of a suite after a failed assertion or a timeout. */
module.exports = class extends Environment {
  #hasEnded = false;

  async handleTestEvent(event, state) {
    if (this.#hasEnded && event.name === 'run_describe_start') event.describeBlock.mode = 'skip';
    if (this.#hasEnded && event.name === 'test_start') event.test.mode = 'skip';
    if (event.name === 'test_done' && event.test.errors.length > 0) {
      // Jest stores an error either alone, or in a pair with the place where the test was defined.
      const [error] = event.test.errors.flat();
      this.#hasEnded ||= kindOfFailure(String(error?.stack ?? error)) !== 'accident';
    }
    await super.handleTestEvent(event, state);
  }
};
