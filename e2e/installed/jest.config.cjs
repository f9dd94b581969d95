const { jestProject } = require('../../jest.preset.cjs');

/** Not among the projects of `npx jest`: it needs the archives, which run.mjs packs. An installation from git takes minutes. */
module.exports = jestProject('installed', __dirname, { testMatch: ['<rootDir>/*.spec.ts'], testTimeoutMs: 600_000 });
