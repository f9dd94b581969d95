import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ADAPTERS, CLIENT_NATIVE } from '../../rolldown.config.mjs';
import { ROOT } from '../ensure.mjs';
import { declarationsOf } from './declarations.mjs';
import { moduleExports, typeExports } from './entry-files.mjs';
import { MANIFEST, readText, VERSION } from './manifest.mjs';
import { LICENSES, SBOM } from './third-party.mjs';

const BROWSER = { types: './browser.d.mts', default: './browser.mjs' };
const source = (name) => `libs/sdk/client/src/${name}`;
/** The entry file of each subpath. */
const ENTRIES = {
  ...Object.fromEntries(Object.entries(ADAPTERS).map(([name, { entry }]) => [name, source(entry)])),
  testing: 'apps/test-kit/src/index.ts',
};
const SUBPATHS = Object.keys(ENTRIES);
const PEERS = Object.values(ADAPTERS).flatMap(({ peers }) => peers);

const nodeExports = (name) => ({
  import: { types: `./${name}.d.mts`, default: `./${name}.mjs` },
  default: { types: `./${name}.d.cts`, default: `./${name}.cjs` },
});

/**
 * Returns the exports of a subpath that also runs without Node.js. `node` precedes the conditions of edge runtimes,
 * because a runtime that has both can load the whole client.
 */
const portableExports = (name, portable) => ({
  browser: portable,
  node: nodeExports(name),
  ...Object.fromEntries(['workerd', 'edge-light', 'worker'].map((condition) => [condition, portable])),
  ...nodeExports(name),
});

/** The exports of each subpath except the root. */
const EXPORTS = {
  ...Object.fromEntries(SUBPATHS.map((name) => [name, nodeExports(name)])),
  verify: portableExports('verify', { types: './browser-verify.d.mts', default: './browser-verify.mjs' }),
  browser: BROWSER,
};

const CLIENT_MANIFEST = {
  name: '@concordat/client',
  version: VERSION,
  description: 'Client for Concordat swarms: proposes, follows and verifies Byzantine-fault-tolerant decisions',
  keywords: MANIFEST.keywords,
  license: MANIFEST.license,
  repository: MANIFEST.repository,
  engines: MANIFEST.engines,
  sideEffects: false,
  main: './index.cjs',
  types: './index.d.cts',
  // TypeScript ignores `exports` with the module resolution `node10`.
  typesVersions: {
    '*': Object.fromEntries(
      Object.entries(EXPORTS).map(([name, entry]) => [name, [entry.types ?? entry.default.types]]),
    ),
  },
  exports: {
    '.': portableExports('index', BROWSER),
    ...Object.fromEntries(Object.entries(EXPORTS).map(([name, entry]) => [`./${name}`, entry])),
    './package.json': './package.json',
  },
  // npm enforces the range of an optional peer too. A narrower range would block the installation for programs that use
  // another version of a framework without the adapter.
  peerDependencies: Object.fromEntries(PEERS.map((name) => [name, '*'])),
  peerDependenciesMeta: Object.fromEntries(PEERS.map((name) => [name, { optional: true }])),
  optionalDependencies: Object.fromEntries(CLIENT_NATIVE.map((name) => [name, MANIFEST.dependencies[name]])),
};

/**
 * Reads a built file without its source map comment. Source maps are not packed, and bundlers warn about missing ones.
 */
const built = (name) => readText(`dist/client/${name}`).replace(/^\/\/# sourceMappingURL=.*$/gm, '');

const nodeFiles = (name, declarations) => ({
  [`${name}.cjs`]: built(`${name}.cjs`),
  [`${name}.mjs`]: built(`${name}.mjs`),
  [`${name}.d.cts`]: declarations,
  [`${name}.d.mts`]: `export * from './${name}.cjs';\n`,
});

const valuesOf = (exported) => exported.filter(({ isValue }) => isValue).map(({ name }) => name);
const typesOf = (exported) => exported.filter(({ isValue }) => !isValue);

/** Writes the package `@concordat/client` from the last build into an empty directory. */
export async function stageClient(folder) {
  const { texts, exportsOf } = await declarationsOf(
    ['bundle.ts', 'browser-client.ts'].map(source),
    Object.values(ENTRIES),
  );
  const [node, browser, ...subpaths] = texts;
  const verifiers = exportsOf(source('verify.ts'));
  const portableVerifiers = exportsOf(source('portable-verifiers.ts'));
  // The root also has the verifiers' types, because its methods return some of them.
  const root = [...exportsOf(source('index.ts')), ...typesOf(verifiers)];
  const browserRoot = exportsOf(source('browser-client.ts')).filter(
    ({ name }) => !valuesOf(portableVerifiers).includes(name),
  );
  const files = {
    'package.json': `${JSON.stringify(CLIENT_MANIFEST, null, 2)}\n`,
    ...Object.fromEntries([SBOM, LICENSES].map((name) => [name, built(name)])),
    'types.d.cts': node,
    'testing-schemas.cjs': built('testing-schemas.cjs'),
    'bundle.cjs': built('bundle.cjs'),
    ...nodeFiles('index', typeExports(root, './types.cjs')),
    ...nodeFiles('verify', typeExports(verifiers, './types.cjs')),
    'browser-bundle.mjs': built('concordat-client.mjs'),
    'browser-types.d.mts': browser,
    'browser.mjs': moduleExports(valuesOf(browserRoot), './browser-bundle.mjs'),
    'browser.d.mts': typeExports(browserRoot, './browser-types.mjs'),
    'browser-verify.mjs': moduleExports(valuesOf(portableVerifiers), './browser-bundle.mjs'),
    'browser-verify.d.mts': typeExports(portableVerifiers, './browser-types.mjs'),
  };
  for (const [at, name] of SUBPATHS.entries()) Object.assign(files, nodeFiles(name, subpaths[at]));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  copyFileSync(join(ROOT, 'dist/client/quickjs.wasm'), join(folder, 'quickjs.wasm'));
  copyFileSync(join(ROOT, 'LICENSE'), join(folder, 'LICENSE'));
  copyFileSync(join(ROOT, 'libs/sdk/client/README.md'), join(folder, 'README.md'));
}
