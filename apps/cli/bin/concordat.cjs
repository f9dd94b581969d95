#!/usr/bin/env node
const { existsSync } = require('node:fs');
const { resolve } = require('node:path');

const main = resolve(__dirname, '../../../dist/apps/cli/main.cjs');
if (existsSync(main)) {
  require(main);
} else {
  const isClone = existsSync(resolve(__dirname, '../src'));
  console.error(
    isClone
      ? 'concordat is not built yet: run `npm start` or `npm run build` at the repository root.'
      : 'concordat was installed without being built: install the tarball of a release, or install from git again with scripts allowed.',
  );
  process.exitCode = 1;
}
