const { jestProject } = require('../../jest.preset.cjs');

/** A plain `npx jest` does not run this project, because it needs a browser, which run.mjs finds or installs. */
module.exports = jestProject('browser', __dirname, {
  testMatch: ['<rootDir>/*.spec.ts'],
  // Screenshots need a longer timeout, because they wait until the charts are full.
  testTimeoutMs: process.env.PICTURES_DIR ? 600_000 : 300_000,
});
