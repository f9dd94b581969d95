const { delimiter, join } = require('node:path');

// Jest sets NODE_ENV only if the variable is unset. If the shell had set NODE_ENV to `production`, some packages would
// not behave as the tests expect.
process.env.NODE_ENV = 'test';
// `nx run nats:fetch-broker` links the nats-server that it downloads into this directory.
process.env.PATH += delimiter + join(__dirname, '.concordat/tools/nats-server/usr/sbin');

/** Runs all projects with one summary: `npx jest`, or `npx jest --selectProjects consensus storage`. */
module.exports = {
  projects: ['libs/*/*', 'apps/*', 'tools/*', 'observability', 'releases', 'e2e'].map(
    (folder) => `<rootDir>/${folder}/jest.config.cjs`,
  ),
  maxWorkers: 2,
};
