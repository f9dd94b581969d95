import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import {
  ROOT,
  ensureBuilt,
  ensureDependencies,
  ensureNatsServer,
  ensureNode,
  ensurePython,
  withSetupErrors,
} from '../../scripts/ensure.mjs';

/**
 * `npx nx run e2e:released`: tests this version with the members, examples and stored data of releases. A release is
 * built from the git history when a suite first uses it.
 */
await withSetupErrors(() => {
  ensureNode();
  ensureDependencies();
  ensureBuilt();
  ensurePython();
  const env = { ...process.env, NATS_SERVER_BIN: ensureNatsServer() };
  const jest = join(ROOT, 'node_modules', 'jest', 'bin', 'jest.js');
  const args = ['--config', join(import.meta.dirname, 'jest.config.cjs'), '--runInBand', ...process.argv.slice(2)];
  process.exitCode = spawnSync(process.execPath, [jest, ...args], { cwd: ROOT, stdio: 'inherit', env }).status ?? 1;
});
