import { builtinModules } from 'node:module';
import { basename, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'rolldown';
import { BUILTIN_FALLBACK } from './scripts/packages/builtin-fallback.mjs';
import { POLYFILL_FIRST } from './scripts/packages/polyfill-first.mjs';
import { WRITE_QUICKJS } from './scripts/packages/quickjs-file.mjs';

/** The entry files of each app, by output name. Each entry produces `dist/<app>/<name>.cjs`. */
export const BUNDLES = {
  'apps/consensus-node': {
    main: 'apps/consensus-node/src/main.ts',
    worker: 'apps/consensus-node/src/worker.main.ts',
    demo: 'apps/consensus-node/src/demo.main.ts',
  },
  'apps/security-monitor': { main: 'apps/security-monitor/src/main.ts' },
  'apps/validator': { main: 'apps/validator/src/main.ts' },
  'apps/orchestrator': { main: 'apps/orchestrator/src/main.ts' },
  'apps/memory-logger': { main: 'apps/memory-logger/src/main.ts' },
  'apps/cli': { main: 'apps/cli/src/main.ts', mcp: 'libs/sdk/agent-tools/src/mcp/stdio.main.ts' },
};

/** Packages with native binaries. They load files relative to their own location, so they cannot be bundled. */
export const NATIVE = ['@chainsafe/blst', 'sodium-native', 'classic-level'];
/** The native packages that speed up the client. The client also works without them. */
export const CLIENT_NATIVE = ['@chainsafe/blst', 'sodium-native'];

/**
 * Optional dependencies of Nest, ws and pg. They either provide features that we do not use, or only improve speed. They
 * are not installed, and the libraries work without them.
 */
const OPTIONAL = [
  '@fastify/multipart',
  '@fastify/static',
  '@fastify/view',
  '@grpc/grpc-js',
  '@grpc/proto-loader',
  '@nats-io/transport-node',
  '@nestjs/platform-express',
  '@nestjs/platform-socket.io',
  '@nestjs/websockets',
  'amqp-connection-manager',
  'amqplib',
  'bufferutil',
  'class-transformer',
  'class-validator',
  'ioredis',
  'kafkajs',
  'mqtt',
  'pg-native',
  'utf-8-validate',
];

/**
 * Dependencies that Fastify loads only to compile JSON schemas and to simulate requests in tests. The services do
 * neither: see `NO_SCHEMAS` in http-app.ts.
 */
const UNUSED = ['@fastify/ajv-compiler', '@fastify/fast-json-stringify-compiler', 'light-my-request'];

const external = [
  /^node:/,
  ...builtinModules,
  ...[...NATIVE, ...OPTIONAL, ...UNUSED].map((name) => new RegExp(`^${name.replaceAll('.', String.raw`\.`)}(/|$)`)),
];
const here = (path) => fileURLToPath(new URL(path, import.meta.url));
/** Our libraries have no import side effects, so unused modules can be dropped. */
const treeshake = { moduleSideEffects: [{ test: /\/libs\/[a-z-]+\/[a-z-]+\/src\//, sideEffects: false }] };

/** Fails the build on an unresolved import, and filters out irrelevant warnings. */
function onLog(level, log, handle) {
  if (log.code === 'UNRESOLVED_IMPORT') throw new Error(`${log.message}\nInstall it, or add it to OPTIONAL.`);
  // Some dependencies call eval in branches that never run here, which would cause a warning in every build.
  if (log.code === 'EVAL' && log.id?.includes('node_modules')) return;
  handle(level, log);
}

/** Returns the configuration for a self-contained ES module, for browsers and other JavaScript runtimes. */
const forBrowsers = (input, dir) =>
  defineConfig({
    cwd: here('.'),
    input,
    platform: 'browser',
    tsconfig: here('libs/sdk/client/tsconfig.json'),
    transform: { target: 'es2023' },
    logLevel: 'warn',
    onLog,
    output: { dir, format: 'esm', entryFileNames: '[name].mjs', sourcemap: true, minify: true },
  });

/** The browser bundle of the certificate verifier. */
export const VERIFIER = forBrowsers({ 'concordat-verifier': 'libs/sdk/client/src/browser.ts' }, 'dist/verifier');
/** The browser bundle of the client, which includes the verifier. */
const CLIENT = forBrowsers({ 'concordat-client': 'libs/sdk/client/src/browser-client.ts' }, 'dist/client');

/** The scripts of the live page. scripts/bundle.mjs copies its static files. */
const PAGE = defineConfig({
  cwd: here('.'),
  input: { page: 'apps/dashboard/src/main.tsx' },
  platform: 'browser',
  treeshake,
  tsconfig: here('apps/dashboard/tsconfig.json'),
  transform: { target: 'es2023' },
  logLevel: 'warn',
  onLog,
  output: {
    dir: 'dist/apps/dashboard',
    format: 'esm',
    entryFileNames: '[name].mjs',
    chunkFileNames: '[name].mjs',
    minify: true,
  },
});

/** The script of the approvers' page. It shares no file with the live page, which a public proxy does not expose. */
const APPROVER_PAGE = defineConfig({
  ...PAGE,
  input: { 'approve/page': 'apps/dashboard/src/approver/main.tsx' },
});

/** Returns the configuration for a single-file Node.js bundle. Only packages with native binaries stay external. */
const forNode = (input, tsconfig, dir) =>
  defineConfig({
    cwd: here('.'),
    input,
    platform: 'node',
    external,
    treeshake,
    plugins: [POLYFILL_FIRST],
    // The tsconfig enables decorators and their metadata, which Nest needs for dependency injection.
    tsconfig: here(tsconfig),
    transform: { target: 'node26' },
    logLevel: 'warn',
    onLog,
    output: {
      dir,
      format: 'cjs',
      entryFileNames: '[name].cjs',
      // Dynamic imports stay in the same file, and are evaluated only when they run.
      codeSplitting: false,
      sourcemap: true,
      keepNames: true,
      plugins: [WRITE_QUICKJS],
    },
  });

/** The WebAuthn library and its dependencies. They stay in `webauthn.cjs`, which a member loads for its first approver. */
const WEBAUTHN = [
  '@simplewebauthn',
  '@hexagon',
  '@levischuck',
  '@peculiar',
  'asn1js',
  'pvtsutils',
  'pvutils',
  'tsyringe',
];

/**
 * The files beside a service's `main.cjs`, with the modules that each contains. V8 needs about four bytes of memory per
 * character to parse a file, and the allocator keeps much of that memory, so several small files cost less than one
 * large file. A file also takes the dependencies of its modules that no earlier file has, so the files cannot import
 * each other in a cycle. A service loads all files at startup, but `tracing.cjs` only if tracing is enabled.
 *
 * Our own code stays in `main.cjs`, because each call to another file goes through a getter.
 */
const SERVICE_CHUNKS = {
  nats: /\/node_modules\/nats\//,
  fastify: /\/node_modules\/fastify\//,
  rxjs: /\/node_modules\/rxjs\//,
  nest: /\/node_modules\/@nestjs\//,
  packages: new RegExp(`^(?!.*/node_modules/(${WEBAUTHN.join('|')})/).*/node_modules/(?!@opentelemetry/)`),
  tracing: /\/node_modules\/@opentelemetry\//,
};

/** Returns the configuration for an entry of a service. The options reduce the memory of the service's process. */
function forService(app, name) {
  const config = forNode({ [name]: BUNDLES[app][name] }, `${app}/tsconfig.json`, `dist/${app}`);
  const groups = Object.entries(SERVICE_CHUNKS).map(([chunk, pattern]) => ({
    name: chunk,
    test: (id) => pattern.test(`/${relative(here('.'), id).replaceAll('\\', '/')}`),
  }));
  return defineConfig({
    ...config,
    output: {
      ...config.output,
      // V8 keeps the text of each file, with two bytes per character unless all characters fit in one byte. Names and
      // line breaks stay, so that stack traces are readable.
      charset: 'ascii',
      comments: false,
      // The code of a worker thread is small, and stays in one file.
      ...(name === 'main' && { codeSplitting: { groups }, chunkFileNames: '[name].cjs' }),
    },
  });
}

/**
 * The modules that short commands load, with their imports. Each group is one chunk, because loading a file has a fixed
 * cost. A module belongs to the first group that imports it.
 */
const COMMAND_CHUNKS = [
  // No chunk may import the entry file. With `--preserve-symlinks-main`, that import would run the command again.
  { name: 'start', tags: ['$initial'], test: (id) => !/cli.src.main\.ts$/.test(id) },
  { name: 'cache', test: /cli.src.cached-chunks/ },
  // The supervisor of `concordat lock` needs only this module of the client.
  { name: 'clock', test: /client.src.swarm.moment/ },
  { name: 'program', test: /cli.src.program/ },
  { name: 'state-client', test: /cli.src.state.(connection|user-input)/ },
];

/**
 * Returns the configuration for an entry of the command. In `main`, each `import()` starts a chunk. A chunk's name
 * contains the hash of its content, so a process never combines the chunks of two builds.
 */
function forCommand(app, name) {
  const config = forNode({ [name]: BUNDLES[app][name] }, `${app}/tsconfig.json`, `dist/${app}`);
  const chunks = { codeSplitting: { groups: COMMAND_CHUNKS }, chunkFileNames: 'chunk-[name]-[hash].cjs' };
  return defineConfig({
    ...config,
    output: { ...config.output, charset: 'ascii', comments: false, ...(name === 'main' && chunks) },
  });
}

/** Returns the configurations for the entries of one app in `BUNDLES`. */
const forApp = (app) =>
  Object.keys(BUNDLES[app]).map((name) => (app === 'apps/cli' ? forCommand : forService)(app, name));

/** The bundle of the client and the verifiers. scripts/bundle.mjs writes the entries that re-export it. */
export const NODE_CLIENT = forNode(
  { bundle: 'libs/sdk/client/src/bundle.ts' },
  'libs/sdk/client/tsconfig.json',
  'dist/client',
);
// Without strict mode, a protected function that is called without a receiver would get the global object as `this`.
NODE_CLIENT.output.strict = true;
// V8 parses a file faster if it has only ASCII characters and no comments.
Object.assign(NODE_CLIENT.output, { charset: 'ascii', comments: false });
NODE_CLIENT.output.plugins.push(BUILTIN_FALLBACK);

/** The client's subpaths for frameworks, each with its entry file in the client's sources and its framework's packages. */
export const ADAPTERS = {
  langchain: { entry: 'frameworks/langchain.ts', peers: ['@langchain/core', '@langchain/langgraph'] },
  'ai-sdk': { entry: 'frameworks/ai-sdk.ts', peers: ['ai'] },
  'openai-agents': { entry: 'frameworks/openai-agents.ts', peers: ['@openai/agents-core'] },
  nestjs: { entry: 'nestjs/index.ts', peers: ['@nestjs/common'] },
};

/**
 * Returns the configuration for an adapter in one module format. Each format has its own bundle, so that the adapter
 * loads the same copy of the framework as the program does. Both use the client's single bundle.
 */
function forAdapter(name, format, extension) {
  const client = { id: `./index.${extension}`, external: true };
  return defineConfig({
    ...NODE_CLIENT,
    input: { [name]: `libs/sdk/client/src/${ADAPTERS[name].entry}` },
    external: [...external, ...ADAPTERS[name].peers.map((peer) => new RegExp(`^${peer}(/|$)`))],
    plugins: [{ name: 'shared-client', resolveId: (source) => (source === '../index' ? client : null) }],
    output: { ...NODE_CLIENT.output, format, entryFileNames: `[name].${extension}`, dynamicImportInCjs: false },
  });
}

const ADAPTER_BUNDLES = Object.keys(ADAPTERS).flatMap((name) => [
  forAdapter(name, 'esm', 'mjs'),
  forAdapter(name, 'cjs', 'cjs'),
]);

/**
 * The imports of the test kit that other bundles provide. The client's bundle provides its classes, so that a program
 * sees one copy of each. The API's schemas are loaded on demand.
 */
const BESIDE_TEST_KIT = {
  '@concordat/client': './index.cjs',
  '@concordat/client/bundle': './bundle.cjs',
  './state-error-class': './index.cjs',
  '../state/state-error-class': './index.cjs',
  './schemas': './testing-schemas.cjs',
};

/** The test kit has its own bundles, so that other programs load neither the sandbox nor a member's code. */
const TEST_KIT = Object.entries({ testing: 'index', 'testing-schemas': 'schemas' }).map(([name, file]) =>
  defineConfig({
    ...NODE_CLIENT,
    input: { [name]: `apps/test-kit/src/${file}.ts` },
    treeshake: { moduleSideEffects: [{ test: /\/(libs\/[a-z-]+|apps)\/[a-z-]+\/src\//, sideEffects: false }] },
    plugins: [
      {
        name: 'shared-bundles',
        resolveId: (source) =>
          Object.hasOwn(BESIDE_TEST_KIT, source) ? { id: BESIDE_TEST_KIT[source], external: true } : null,
      },
    ],
    // Jest's CommonJS runtime has no `import()`.
    output: { ...NODE_CLIENT.output, dynamicImportInCjs: false },
  }),
);

/** The bundles of each project, by the project's name. */
export const PROJECTS = {
  ...Object.fromEntries(Object.keys(BUNDLES).map((app) => [basename(app), forApp(app)])),
  dashboard: [PAGE, APPROVER_PAGE],
  client: [VERIFIER, CLIENT, NODE_CLIENT, ...TEST_KIT, ...ADAPTER_BUNDLES],
};
