const { jestProject } = require('../../jest.preset.cjs');

/**
 * This project is not part of `npx jest`, because it needs the archives that run.mjs packs. The timeout is long because
 * installing from git takes minutes.
 */
module.exports = jestProject('installed', __dirname, { testMatch: ['<rootDir>/**/*.spec.ts'], testTimeoutMs: 600_000 });
