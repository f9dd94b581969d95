import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT, ensureHelm, ensureNatsServer, withSetupErrors } from '../../scripts/ensure.mjs';
import { imageRegistry, pack } from '../../scripts/packages/archives.mjs';

/**
 * `npx nx run e2e:installed`: packs the packages, then installs and tests them in empty directories. Set
 * `INSTALL_FROM_GIT=git+file://...` to also test an installation from git.
 */
await withSetupErrors(async () => {
  const specs = process.argv.slice(2).filter((argument) => argument.endsWith('.spec.ts'));
  // The gate's specs need only the two npm packages, and no Helm.
  const isGate = specs.length > 0 && specs.every((path) => path.endsWith('.gate.spec.ts'));
  await pack(isGate ? ['command', 'client'] : []);
  const env = {
    ...process.env,
    NATS_SERVER_BIN: ensureNatsServer(),
    ...(isGate ? {} : { HELM_BIN: ensureHelm() }),
    CONCORDAT_REGISTRY: imageRegistry(),
    SHARED_INSTALLATION: mkdtempSync(join(tmpdir(), 'concordat-installed-')),
  };
  const jest = join(ROOT, 'node_modules/jest/bin/jest.js');
  const args = [jest, '--config', 'e2e/installed/jest.config.cjs', '--runInBand', ...process.argv.slice(2)];
  process.exitCode = spawnSync(process.execPath, args, { cwd: ROOT, stdio: 'inherit', env }).status ?? 1;
  rmSync(env.SHARED_INSTALLATION, { recursive: true, force: true });
});
