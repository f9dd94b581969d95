// `npm run release [-- --no-images]` builds and checks all release artifacts, and prints the commands that publish
// them. It does not publish anything.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { OPTIONS } from '../tools/jest/surroundings.cjs';
import { ROOT, SetupError, withSetupErrors } from './ensure.mjs';
import { imageRegistry } from './packages/archives.mjs';
import { ARCHIVES, PACKED, VERSION } from './packages/manifest.mjs';
import { output } from './packages/programs.mjs';
import { readTestPlan } from './test-plan.mjs';
import { DEFAULT_SEED } from './test-run.mjs';

const packed = (name) => join(ROOT, PACKED, name);

function step(what, [command, ...args], env = {}) {
  console.log(`== ${what}`);
  const { status } = spawnSync(command, args, { cwd: ROOT, stdio: 'inherit', env: { ...process.env, ...env } });
  if (status !== 0) throw new SetupError(`The release stopped, because this step failed: ${what}.`);
}

/**
 * Returns the commit to release, and throws if the working tree has uncommitted changes. The archives are built from
 * the working tree, and must contain the same code as an installation from the commit's git URL.
 */
function cleanRevision() {
  const changes = output('git', ['status', '--porcelain']).trimEnd();
  if (changes !== '')
    throw new SetupError(`A release needs a clean working tree: commit or remove these changes first.\n${changes}`);
  return output('git', ['rev-parse', 'HEAD']).trim();
}

/** Throws unless every check of `.ci/full` has passed with the inputs that it has now. */
async function requireChecks() {
  const { parts, passes } = await readTestPlan({ CONCORDAT_SEED: DEFAULT_SEED });
  const open = parts.filter(({ checks }) => !checks.every((check) => passes.has(check))).map(({ name }) => name);
  if (open.length === 0) return;
  // A pass counts only with the default options.
  const unset = OPTIONS.filter((name) => process.env[name]).map((name) => `-u ${name} `);
  const command = `${unset.length > 0 ? 'env ' : ''}${unset.join('')}.ci/full`;
  throw new SetupError(`A release requires every check to pass. Run \`${command}\` first, for ${open.join(', ')}.`);
}

async function imagesOf(registry, revision) {
  // Imported lazily, because a fresh clone has no node_modules.
  const { BUNDLES } = await import('../rolldown.config.mjs');
  return Object.keys(BUNDLES).map((path) => {
    const app = basename(path);
    const name = `${registry}/${app}:${VERSION}`;
    return {
      name,
      build: ['docker', 'build', `--build-arg=APP=${app}`, `--build-arg=REVISION=${revision}`, `--tag=${name}`, '.'],
    };
  });
}

function writeSbomsAndChecksums() {
  copyFileSync(join(ROOT, 'dist/sbom.cdx.json'), packed(`concordat-${VERSION}.cdx.json`));
  copyFileSync(join(ROOT, 'dist/client/sbom.cdx.json'), packed(`concordat-client-${VERSION}.cdx.json`));
  const line = (name) =>
    `${createHash('sha256')
      .update(readFileSync(packed(name)))
      .digest('hex')}  ${name}\n`;
  writeFileSync(packed('SHA256SUMS'), readdirSync(packed('.')).sort().map(line).join(''));
}

/**
 * Returns the publishing commands in order. Images come first, because the chart and the compose file refer to them.
 * The git tag comes last, after all artifacts are published.
 */
function publishingCommands(images, registry, revision) {
  const file = (kind) => `./${PACKED}/${ARCHIVES[kind]}`;
  // Docker assumes Docker Hub for a name without a host, but Helm requires the host.
  const charts = /^(localhost(\/|$)|[^/]*[.:])/.test(registry) ? registry : `registry-1.docker.io/${registry}`;
  return [
    ...images.map(({ name }) => `docker push ${name}`),
    `helm push ${file('chart')} oci://${charts}`,
    `npm publish ${file('client')} --access public`,
    `npm publish ${file('command')}`,
    `twine upload ${file('wheel')} ${file('sdist')}`,
    `git tag --annotate v${VERSION} --message v${VERSION} ${revision}`,
    `git push origin v${VERSION}`,
    `gh release create v${VERSION} --verify-tag --notes-from-tag ${PACKED}/*`,
  ];
}

await withSetupErrors(async () => {
  const options = process.argv.slice(2);
  const unknown = options.find((option) => option !== '--no-images');
  if (unknown !== undefined) throw new SetupError(`unknown option ${unknown}: the only option is --no-images.`);
  const buildsImages = options.length === 0;
  const registry = imageRegistry();
  const revision = cleanRevision();
  await requireChecks();
  if (buildsImages && spawnSync('docker', ['info']).status !== 0)
    throw new SetupError(
      'No Docker engine responds: start one, or run `npm run release -- --no-images` to print the build commands instead.',
    );

  rmSync(join(ROOT, 'dist'), { recursive: true, force: true });
  step('build, pack, and install from the archives and from git', [process.execPath, 'e2e/installed/run.mjs'], {
    INSTALL_FROM_GIT: `git+${pathToFileURL(ROOT).href.replace(/\/$/, '')}#${revision}`,
  });
  const images = await imagesOf(registry, revision);
  if (buildsImages) for (const { name, build } of images) step(`build ${name}`, build);
  writeSbomsAndChecksums();

  const unbuilt = buildsImages ? [] : images.map(({ build }) => build.join(' '));
  console.log(
    `\nConcordat ${VERSION} is in ${PACKED}. Nothing has been published. Once the package names are reserved (docs/releasing.md), run:\n`,
  );
  console.log([...unbuilt, ...publishingCommands(images, registry, revision)].join('\n'));
});
