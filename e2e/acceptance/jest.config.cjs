const { jestProject } = require('../../jest.preset.cjs');

/** This project is not part of `npx jest`, because it needs the test host that run.mjs starts. */
module.exports = jestProject('acceptance', __dirname, { testMatch: ['<rootDir>/*.spec.ts'], testTimeoutMs: 900_000 });
