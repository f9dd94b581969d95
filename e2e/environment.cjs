const Environment = require('../tools/jest/environment.cjs');
const runState = require('./run-state.cjs');

/** Passes the state of the run to each suite, because a suite has its own copy of every module that it imports. */
module.exports = class extends Environment {
  constructor(config, context) {
    super(config, context);
    this.global.getRunState = () => runState;
    this.global.keepForLaterSuites = () => this.keepForLaterSuites();
  }
};
