import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT, ensureHelm, ensureNatsServer, ensurePython, withSetupErrors } from '../../scripts/ensure.mjs';
import { imageRegistry, pack } from '../../scripts/packages/archives.mjs';

/**
 * `npx nx run e2e:installed`: packs the packages, then installs and tests them in empty directories. Set
 * `INSTALL_FROM_GIT=git+file://...` to also test an installation from git.
 */
await withSetupErrors(async () => {
  const specs = process.argv.slice(2).filter((argument) => argument.endsWith('.spec.ts'));
  // The specs of other platforms need only the two npm packages, and no Helm.
  const isNpmOnly = specs.length > 0 && specs.every((path) => path.includes('installed/platforms/'));
  await pack(isNpmOnly ? ['command', 'client'] : []);
  if (!isNpmOnly) ensurePython();
  const env = {
    ...process.env,
    NATS_SERVER_BIN: ensureNatsServer(),
    ...(isNpmOnly ? {} : { HELM_BIN: ensureHelm() }),
    CONCORDAT_REGISTRY: imageRegistry(),
    SHARED_INSTALLATION: mkdtempSync(join(tmpdir(), 'concordat-installed-')),
  };
  const jest = join(ROOT, 'node_modules/jest/bin/jest.js');
  const args = [jest, '--config', 'e2e/installed/jest.config.cjs', '--runInBand', ...process.argv.slice(2)];
  // These specs need Debian, and run only if they are named.
  if (specs.length === 0) args.push('--testPathIgnorePatterns=/installed/platforms/');
  process.exitCode = spawnSync(process.execPath, args, { cwd: ROOT, stdio: 'inherit', env }).status ?? 1;
  rmSync(env.SHARED_INSTALLATION, { recursive: true, force: true });
});
