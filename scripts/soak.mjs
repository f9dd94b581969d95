// `npm run soak [-- MINUTES [OPTION...]]` searches for faults with fresh seeds. docs/testing.md describes what it runs.
import { join } from 'node:path';
import {
  ROOT,
  SetupError,
  ensureBuilt,
  ensureDependencies,
  ensureNatsServer,
  ensureNode,
  withSetupErrors,
} from './ensure.mjs';

const LOG_FILE = join(ROOT, '.concordat', 'soak.log');

await withSetupErrors(async () => {
  const [minutes = '30', ...options] = process.argv.slice(2);
  if (!(Number(minutes) > 0))
    throw new SetupError(`the first argument is ${minutes}, but must be a number of minutes.`);
  const own = options.find((option) => /^--(seed|count|duration|minutes|messages)(=|$)/.test(option));
  if (own !== undefined)
    throw new SetupError(`a soak run chooses its own schedules: pass ${own} to \`npx concordat lab simulate\`.`);
  ensureNode();
  ensureDependencies();
  ensureBuilt();
  if (options.length === 0) process.env.NATS_SERVER_BIN = ensureNatsServer();
  // Imported lazily, because a fresh clone has no node_modules.
  const { bundled } = await import('./bundled.mjs');
  const { soak } = await bundled('e2e', 'src/soak/soak.ts');
  console.log(`Each command and its seeds are recorded in ${LOG_FILE}.`);
  try {
    soak({ root: ROOT, logFile: LOG_FILE, minutes: Number(minutes), options }, console.log);
  } catch (error) {
    throw new SetupError(`${error.message}\nThe last line of ${LOG_FILE} has the last command.`);
  }
});
