import { createRequire } from 'node:module';
import { join } from 'node:path';
import { rolldown } from 'rolldown';

const ENTRY = 'virtual:sources';

/** @typedef {readonly [name: string, file: string, exported?: string]} Source */

/**
 * Bundles TypeScript modules of a checkout into one file, and loads it.
 *
 * @param {string} root the directory of the checkout
 * @param {string} bundleName the name of the cached file
 * @param {readonly Source[]} sources for each module, its name in the result, its file, and optionally a single export
 * @returns {Promise<Record<string, any>>}
 */
export async function loadSources(root, bundleName, sources) {
  const code = sources.map(([name, file, exported]) => {
    const from = JSON.stringify(join(root, file));
    return exported === undefined
      ? `export * as ${name} from ${from};`
      : `export { ${exported} as ${name} } from ${from};`;
  });
  const bundle = await rolldown({
    input: ENTRY,
    platform: 'node',
    external: [/^node:/, 'sodium-native', '@chainsafe/blst', 'classic-level', 'nats', 'pg', 'zod', /^@nestjs\//],
    tsconfig: join(root, 'tsconfig.check.json'),
    transform: { target: 'node26' },
    logLevel: 'silent',
    plugins: [
      {
        name: 'sources',
        resolveId: (id) => (id === ENTRY ? id : null),
        load: (id) => (id === ENTRY ? { code: code.join('\n'), moduleType: 'ts' } : null),
      },
    ],
  });
  const file = join(root, 'node_modules/.cache/concordat-tools', `${bundleName}.cjs`);
  await bundle.write({ file, format: 'cjs', codeSplitting: false, keepNames: true });
  await bundle.close();
  return createRequire(import.meta.url)(file);
}
