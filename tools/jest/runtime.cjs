const { createRequire } = require('node:module');
const { Script } = require('node:vm');
const { default: Runtime } = require('jest-runtime');

/**
 * Packages that a process loads once, outside the sandboxes, so that their optimised code and precomputed tables last
 * from suite to suite. They compute only on bytes and numbers, and have no state that a test can observe. They cannot
 * be mocked, and their errors are not instances of a sandbox's `Error`.
 */
const SHARED_PACKAGES = /^(@noble\/|tweetnacl$)/;

/** The text of source files. Unlike Jest's own map, it is not emptied when a suite ends. */
class Sources extends Map {
  clear() {}
}

/**
 * The files that each test run has read and transformed. Jest creates a resolver for each run, so a process that makes
 * several runs, as the mutants' runner does, never sees the files of an earlier run.
 *
 * @type {WeakMap<object, { sources: Sources, transformed: Map<string, object> }>}
 */
const filesByResolver = new WeakMap();

/** The compiled code of each file. @type {Map<string, { code: string, script: Script }>} */
const compiled = new Map();

/** Returns the map's value for the key, which `create` makes on first use. */
function remembered(map, key, create) {
  if (!map.has(key)) map.set(key, create());
  return map.get(key);
}

/**
 * Returns a script that evaluates to a file's module function. A script can run in any sandbox, and keeps its bytecode.
 *
 * @param {string} code @param {string} filename @param {readonly string[]} parameters
 */
function scriptOf(code, filename, parameters) {
  if (compiled.get(filename)?.code !== code) {
    const script = new Script(`(function (${parameters.join(', ')}) {\n${code}\n})`, { filename, lineOffset: -1 });
    compiled.set(filename, { code, script });
  }
  return compiled.get(filename).script;
}

/**
 * Jest's runtime, except that a process reads, transforms and compiles each file once instead of once per suite. Every
 * suite still evaluates its modules in its own sandbox, so suites share code but no state.
 */
module.exports = class extends Runtime {
  constructor(config, environment, resolver, transformer, _sources, coverage, testPath, globalConfig) {
    const noFiles = () => ({ sources: new Sources(), transformed: new Map() });
    // In watch mode, a resolver outlives changes to the files of other projects.
    const isWatching = globalConfig.watch || globalConfig.watchAll;
    const { sources, transformed } = isWatching ? noFiles() : remembered(filesByResolver, resolver, noFiles);
    const transform = transformer.transform.bind(transformer);
    transformer.transform = (file, ...rest) => remembered(transformed, file, () => transform(file, ...rest));
    super(config, environment, resolver, transformer, sources, coverage, testPath, globalConfig);

    // Jest has no public way to replace this step.
    const { executor } = this;
    if (executor?.compile === undefined) throw new Error(`${__filename} does not fit this version of Jest`);
    executor.compile = (code, filename) => {
      const sandbox = environment.getVmContext();
      return sandbox && scriptOf(code, filename, executor.injectedModuleParameters).runInContext(sandbox);
    };
  }

  requireModuleOrMock(from, name) {
    return SHARED_PACKAGES.test(name) ? createRequire(from)(name) : super.requireModuleOrMock(from, name);
  }
};
