const { on } = require('node:events');
const { default: TestRunner } = require('jest-runner');
const PatchingRuntime = require('./runtime.cjs');

/** Returns the part of a suite's result that the parent process needs. */
const runOf = ({ testExecError, failureMessage, testResults }) => ({
  fault: testExecError === undefined && testResults.length > 0 ? undefined : (failureMessage ?? 'no tests'),
  tests: testResults.map(({ title, status, duration, failureMessages }) => ({
    title,
    status,
    durationMs: duration ?? 0,
    failure: failureMessages[0] ?? '',
  })),
});

/**
 * A Jest runner that runs the spec files which the parent process requests, until that process disconnects. All
 * requests share one Jest run, because finding, resolving and reading the files takes longer than most of these tests.
 */
module.exports = class {
  constructor(globalConfig, runnerContext) {
    this.globalConfig = globalConfig;
    this.runnerContext = runnerContext;
  }

  async runTests([{ context }], watcher) {
    process.once('disconnect', () => process.exit());
    for await (const [{ patches, path, pattern }] of on(process, 'message')) {
      PatchingRuntime.patches = patches;
      const runner = new TestRunner({ ...this.globalConfig, testNamePattern: pattern }, this.runnerContext);
      runner.on('test-file-success', ([, result]) => process.send(runOf(result)));
      runner.on('test-file-failure', ([, error]) => process.send({ fault: String(error?.message ?? error) }));
      await runner.runTests([{ context, path }], watcher, { serial: true });
    }
  }
};
