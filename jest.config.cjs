/** Runs all projects with one summary: `npx jest`, or `npx jest --selectProjects consensus storage`. */
module.exports = {
  projects: ['libs/*/*', 'apps/*', 'tools/*', 'observability', 'releases', 'e2e'].map(
    (folder) => `<rootDir>/${folder}/jest.config.cjs`,
  ),
  maxWorkers: 2,
  // On a busy machine, a worker needs more than the default of 500 ms to exit, and Jest would then warn of a leak.
  workerGracefulExitTimeout: 5_000,
};
