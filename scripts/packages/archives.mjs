import { copyFileSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ensureBuilt, ensureDependencies, ensureNode, npm, ROOT, SetupError } from '../ensure.mjs';
import { givenSetting } from '../given.mjs';
import { checkFileList } from './file-lists.mjs';
import { ARCHIVES, PACKED, readText, REGISTRY } from './manifest.mjs';
import { inTemporaryFolder, output } from './programs.mjs';
import { buildPython } from './python.mjs';
import { versionedFiles } from './versioned-files.mjs';

/** Returns the image registry for this release: `CONCORDAT_REGISTRY`, or the default in package.json. */
export function imageRegistry() {
  const registry = givenSetting('CONCORDAT_REGISTRY') || REGISTRY;
  if (/^[a-z\d][a-z\d._-]*(:\d+)?(\/[a-z\d][a-z\d._-]*)*$/.test(registry)) return registry;
  throw new SetupError(
    'CONCORDAT_REGISTRY must be the start of an image name in lower case, such as registry.example.org/team.',
  );
}

const npmPack = (cwd, target) => npm(['pack', '--ignore-scripts', '--pack-destination', target], output, { cwd });

function packDeployment(kind, stage, work) {
  const folder = join(work, 'concordat');
  stage(folder, imageRegistry());
  copyFileSync(join(ROOT, 'LICENSE'), join(folder, 'LICENSE'));
  // Without COPYFILE_DISABLE, tar on macOS adds a hidden metadata file for each file.
  output('tar', ['-czf', ARCHIVES[kind], 'concordat'], { cwd: work, env: { ...process.env, COPYFILE_DISABLE: '1' } });
}

/**
 * The function that creates each package. Each function writes its archives into an empty directory. Modules that need
 * node_modules are imported lazily, because a fresh clone has no node_modules.
 */
const PACKERS = {
  command: (work) => npmPack(ROOT, work),
  client: async (work) => {
    await (await import('./client.mjs')).stageClient(work);
    npmPack(work, work);
  },
  python: buildPython,
  chart: async (work) => packDeployment('chart', (await import('./deployments.mjs')).stageChart, work),
  compose: async (work) => packDeployment('compose', (await import('./deployments.mjs')).stageCompose, work),
};

function checkBefore(names) {
  const unknown = names.find((name) => !Object.hasOwn(PACKERS, name));
  if (unknown !== undefined)
    throw new SetupError(`unknown package ${unknown}: choose from ${Object.keys(PACKERS).join(', ')}.`);
  imageRegistry();
  const [stale] = versionedFiles().find(([path, text]) => readText(path) !== text) ?? [];
  if (stale)
    throw new SetupError(`the version or registry in ${stale} differs from package.json: run \`npm run generate\`.`);
}

/**
 * Builds and packs the named packages, or all. An archive is copied to PACKED only if it contains exactly the expected
 * files.
 */
export async function pack(names = []) {
  checkBefore(names);
  ensureNode();
  ensureDependencies();
  ensureBuilt();
  const target = join(ROOT, PACKED);
  if (names.length === 0) rmSync(target, { recursive: true, force: true });
  mkdirSync(target, { recursive: true });
  for (const name of names.length === 0 ? Object.keys(PACKERS) : names)
    await inTemporaryFolder(async (work) => {
      await PACKERS[name](work);
      for (const kind of name === 'python' ? ['wheel', 'sdist'] : [name]) {
        checkFileList(kind, join(work, ARCHIVES[kind]));
        copyFileSync(join(work, ARCHIVES[kind]), join(target, ARCHIVES[kind]));
        console.log(`${PACKED}/${ARCHIVES[kind]}`);
      }
    });
}
