const { jestProject } = require('../../jest.preset.cjs');

/** This project is not part of `npx jest`, because it needs the earlier releases that run.mjs finds in git. */
module.exports = jestProject('released', __dirname, { testMatch: ['<rootDir>/*.spec.ts'], testTimeoutMs: 600_000 });
