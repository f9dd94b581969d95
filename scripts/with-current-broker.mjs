// `node scripts/with-current-broker.mjs COMMAND...` runs a command whose tests start a current nats-server.
import { spawnSync } from 'node:child_process';
import { ensureCurrentNatsServer } from './current-broker.mjs';
import { SetupError, withSetupErrors } from './ensure.mjs';

await withSetupErrors(() => {
  const [program, ...args] = process.argv.slice(2);
  if (program === undefined) throw new SetupError('No command was given: add one, such as `npx jest PATH`.');
  const { path, version } = ensureCurrentNatsServer();
  console.log(`nats-server ${version}`);
  const { status, error } = spawnSync(program, args, {
    stdio: 'inherit',
    env: { ...process.env, NATS_SERVER_BIN: path },
  });
  if (error !== undefined) throw new SetupError(`${program} did not start: ${error.message}.`);
  process.exitCode = status ?? 1;
});
