/** Runs all projects with one summary: `npx jest`, or `npx jest --selectProjects consensus storage`. */
module.exports = {
  projects: ['libs/*/*', 'apps/*', 'tools/*', 'observability', 'releases', 'e2e'].map(
    (folder) => `<rootDir>/${folder}/jest.config.cjs`,
  ),
  maxWorkers: 2,
};
