const { resolve } = require('node:path');

/** Packages that ship only ES modules or use dynamic imports. Jest's CommonJS runtime needs them transformed. */
const TRANSFORMED = [
  '@exodus',
  '@kubernetes-models',
  '@nestjs',
  '@opentelemetry/otlp-exporter-base',
  '@peculiar',
  'ansi-regex',
  'asn1js',
  'chalk',
  'cidr-regex',
  'cli-cursor',
  'cli-spinners',
  'commander',
  'cookie',
  'cross-spawn',
  'eventsource-parser',
  'fast-check',
  'get-east-asian-width',
  'is-cidr',
  'is-interactive',
  'is-unicode-supported',
  'kubernetes-models',
  'log-symbols',
  'mimic-function',
  'onetime',
  'ora',
  'path-key',
  'path-to-regexp',
  'restore-cursor',
  'stdin-discarder',
  'string-width',
  'strip-ansi',
  'yoctocolors',
];

/** @param {'typescript' | 'ecmascript'} syntax */
function swc(syntax) {
  return [
    resolve(__dirname, 'tools/jest/transform.cjs'),
    {
      swcrc: false,
      jsc: {
        target: 'esnext',
        parser: { syntax, decorators: true },
        transform: { legacyDecorator: true, decoratorMetadata: true },
      },
      module: { type: 'commonjs' },
      sourceMaps: true,
      inlineSourcesContent: false,
    },
  ];
}

/**
 * Returns the Jest configuration for one project of this repository.
 *
 * @param {string} displayName the project's name, as in `jest --selectProjects <name>`
 * @param {string} rootDir the project's directory
 * @param {object} [overrides] options specific to this project
 * @param {number} [overrides.testTimeoutMs] the timeout of each test or hook; it is generous, so that a busy machine
 *   does not fail a test that waits for a process
 */
function jestProject(displayName, rootDir, { testTimeoutMs = 90_000, ...overrides } = {}) {
  return {
    displayName,
    rootDir,
    // Projects with the same ID share the cache of transformed files and, in a worker, the resolver.
    id: 'concordat',
    runtime: resolve(__dirname, 'tools/jest/runtime.cjs'),
    testEnvironment: resolve(__dirname, 'tools/jest/environment.cjs'),
    testRunner: resolve(__dirname, 'tools/jest/timed-runner.cjs'),
    globalTeardown: resolve(__dirname, 'tools/jest/exit-deadline.cjs'),
    testMatch: ['<rootDir>/src/**/*.spec.ts'],
    moduleFileExtensions: ['ts', 'js', 'mjs', 'cjs', 'json', 'node'],
    resolver: resolve(__dirname, 'tools/jest/resolver.cjs'),
    transform: { '\\.ts$': swc('typescript'), '\\.m?js$|/otlp-exporter-base/.*\\.cjs$': swc('ecmascript') },
    globals: { testTimeoutMs },
    setupFilesAfterEnv: [resolve(__dirname, 'tools/jest/setup.cjs')],
    transformIgnorePatterns: [`/node_modules/(?!(?:.*/node_modules/)?(?:${TRANSFORMED.join('|')})/)`],
    ...overrides,
  };
}

module.exports = { jestProject };
