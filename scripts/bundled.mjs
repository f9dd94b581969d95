import { createRequire } from 'node:module';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { ROOT } from './ensure.mjs';

/** Packages that are not bundled, because they load their own files at run time or are large. */
const LEFT_OUT = [
  /^node:/,
  'sodium-native',
  '@chainsafe/blst',
  'classic-level',
  'nats',
  'playwright-core',
  'zod',
  /^@nestjs\//,
];

/**
 * Bundles a project's current source file with its imports, loads the bundle, and returns its exports. Used by
 * developer tools; `bundle.mjs` builds the shipped bundles.
 *
 * @param {string} project the project's directory, relative to the repository root
 * @param {string} file the source file, relative to the project
 * @param {Record<string, string>} [define] global names to replace with expressions
 */
export async function bundled(project, file, define = {}) {
  const folder = join(ROOT, project);
  const output = join(ROOT, 'node_modules/.cache/concordat-tools', `${join(project, file).replaceAll(/\W/g, '-')}.cjs`);
  const bundle = await rolldown({
    input: join(folder, file),
    platform: 'node',
    external: LEFT_OUT,
    tsconfig: join(ROOT, 'tsconfig.check.json'),
    transform: { target: 'node26', define },
    logLevel: 'silent',
  });
  await bundle.write({ file: output, format: 'cjs', codeSplitting: false });
  await bundle.close();
  return createRequire(import.meta.url)(output);
}
