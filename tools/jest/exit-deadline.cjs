const EXIT_WAIT_MS = 5_000;

/**
 * Jest's global teardown. It fails a run whose process does not exit, for example because of a leaked interval timer,
 * which environment.cjs can detect but not cancel.
 *
 * @param {{ watch: boolean, watchAll: boolean }} globalConfig
 */
module.exports = ({ watch, watchAll }) => {
  if (watch || watchAll) return;
  setTimeout(() => {
    const open = process.getActiveResourcesInfo().join(', ');
    console.error(`Jest still runs ${EXIT_WAIT_MS} ms after the last suite, because these are open: ${open}.`);
    process.exit(1);
  }, EXIT_WAIT_MS).unref();
};
