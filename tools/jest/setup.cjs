// Set the timeout here, because Jest ignores a project's `testTimeout` when several projects run together.
jest.setTimeout(globalThis.testTimeoutMs);

// Property tests use a fixed seed unless CONCORDAT_SEED is set. The factory runs only in suites that import fast-check.
jest.doMock('fast-check', () => {
  const fastCheck = jest.requireActual('fast-check');
  fastCheck.configureGlobal({ seed: Number(process.env.CONCORDAT_SEED || 1) });
  return fastCheck;
});
