const { readFileSync } = require('node:fs');
const { resolve } = require('node:path');
const Runtime = require('../../jest/runtime.cjs');
const { patched } = require('../patch.cjs');

const ROOT = resolve(__dirname, '../../..');

/** The tests' usual runtime, which applies a mutant's patches to each source file that a suite loads. */
module.exports = class PatchingRuntime extends Runtime {
  /** The patches for the next suite. @type {readonly import('../types').Patch[]} */
  static patches = [];

  constructor(config, environment, resolver, transformer, ...rest) {
    super(config, environment, resolver, transformer, ...rest);
    const { patches } = PatchingRuntime;
    const transform = transformer.transform.bind(transformer);
    transformer.transform = (path, options, ...more) => {
      const file = patches.find((patch) => resolve(ROOT, patch.file) === path)?.file;
      if (file === undefined) return transform(path, options, ...more);
      // `transform` caches by path, whereas `transformSource` caches by content.
      const source = patched(file, readFileSync(path, 'utf8'), patches);
      return transformer.transformSource(path, source, { ...options, instrument: false });
    };
  }
};
