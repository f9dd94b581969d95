const { createHash } = require('node:crypto');
const swcJest = require('@swc/jest');

/** The versions of the packages that determine the transformed code. */
const VERSIONS = ['@swc/core', '@swc/jest'].map((name) => require(`${name}/package.json`).version);

/**
 * The entry points of the libraries. They load a module when a suite first uses one of its exports, because most suites
 * use few of them. The libraries have no import side effects (see rolldown.config.mjs).
 */
const ENTRY_POINT = /[\\/](index|internal)\.ts$/;
const LAZY_IMPORTS = { type: 'commonjs', lazy: { patterns: ['.'] } };

/**
 * Creates the swc transformer with a cache key that does not depend on the Jest project, so that a library is
 * transformed once for all projects that import it.
 */
function createTransformer(options) {
  const settings = JSON.stringify([VERSIONS, options, ENTRY_POINT.source, LAZY_IMPORTS]);
  const eager = swcJest.createTransformer(globalThis.structuredClone(options));
  const lazy = swcJest.createTransformer(globalThis.structuredClone({ ...options, module: LAZY_IMPORTS }));
  return {
    canInstrument: eager.canInstrument,
    process: (text, file, ...rest) => (ENTRY_POINT.test(file) ? lazy : eager).process(text, file, ...rest),
    getCacheKey: (text, file, { instrument }) =>
      createHash('sha1').update([settings, instrument, file, text].join('\0')).digest('hex'),
  };
}

module.exports = { createTransformer };
