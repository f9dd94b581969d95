/** The state that all suites of one Jest run share. src/testing/run-state.ts describes it. */
module.exports = {};
