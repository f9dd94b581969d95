import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import {
  ROOT,
  ensureBuilt,
  ensureDependencies,
  ensureHelm,
  ensureNode,
  withSetupErrors,
} from '../../scripts/ensure.mjs';

/** `npx nx run k8s:check` renders the chart with Helm for several values files, and checks the resulting objects. */
await withSetupErrors(() => {
  ensureNode();
  ensureDependencies();
  ensureBuilt();
  const jest = join(ROOT, 'node_modules', 'jest', 'bin', 'jest.js');
  const args = ['--config', join(import.meta.dirname, 'jest.config.cjs'), ...process.argv.slice(2)];
  const env = { ...process.env, HELM_BIN: ensureHelm() };
  process.exitCode = spawnSync(process.execPath, [jest, ...args], { cwd: ROOT, stdio: 'inherit', env }).status ?? 1;
});
