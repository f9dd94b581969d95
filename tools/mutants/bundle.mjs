import { readFile } from 'node:fs/promises';
import { relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';
import { WRITE_QUICKJS } from '../../scripts/packages/quickjs-file.mjs';
import patchModule from './patch.cjs';

/** The repository's root directory. */
export const ROOT = fileURLToPath(new URL('../../', import.meta.url));

/**
 * Bundles a source file and its imports with the given patches applied, without changing the work tree. Rejects if a
 * patched file does not parse, or if the bundle does not load a patched file, because that patch would have no effect.
 *
 * @param {{ readonly name: string, readonly project: string, readonly file: string }} entry
 * @param {readonly import('./types').Patch[]} patches
 * @param {string} folder the output directory
 * @returns {Promise<string>} the path of the bundle
 */
export async function bundlePatched({ name, project, file: input }, patches, folder) {
  const used = new Set();
  const bundle = await rolldown({
    cwd: ROOT,
    input: `${project}/${input}`,
    platform: 'node',
    tsconfig: resolve(ROOT, project, 'tsconfig.json'),
    transform: { target: 'node26' },
    logLevel: 'silent',
    plugins: [
      WRITE_QUICKJS,
      {
        name: 'mutant',
        async load(id) {
          const file = relative(ROOT, id);
          if (!patches.some((patch) => patch.file === file)) return null;
          used.add(file);
          return { code: patchModule.patched(file, await readFile(id, 'utf8'), patches), moduleType: 'ts' };
        },
      },
    ],
  });
  try {
    await bundle.write({ dir: folder, format: 'cjs', entryFileNames: `${name}.cjs`, keepNames: true });
  } finally {
    await bundle.close();
  }
  const unused = patches.filter(({ file }) => !used.has(file));
  if (unused.length > 0) throw new Error(`the ${name} does not load ${unused.map(({ file }) => file).join(', ')}`);
  return resolve(folder, `${name}.cjs`);
}

/**
 * Bundles the simulator and the production engine with the given patches applied.
 *
 * @param {readonly import('./types').Patch[]} patches
 * @param {string} folder the output directory
 */
export const bundleSimulator = (patches, folder) =>
  bundlePatched({ name: 'simulator', project: 'libs/testing/simulator', file: 'src/index.ts' }, patches, folder);
