import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { EXIT, writableUserCache } from '@concordat/tooling';
import { buildOf, CodeCache } from './code-cache';

type ModuleFunction = (...parameters: readonly unknown[]) => void;

/**
 * Loads the chunks of this process through a code cache, which saves a quarter of a short command's time.
 * `module.enableCompileCache` saves half as much, and Node.js 20 does not have it.
 *
 * The user's cache directory has one file for each `command` and major version of Node.js. Another build of the CLI
 * or of Node.js replaces it.
 */
export function cacheChunks(command: string): void {
  const folder = writableUserCache(process.env);
  if (folder === undefined) return;
  const cache = new CodeCache(join(folder, `${command}-node${parseInt(process.versions.node)}.code`), buildOf(process));
  // `require.extensions` is deprecated (see .oxlintrc.json), but it is the only hook for `require` in Node.js 20.
  const loaders = createRequire(__filename).extensions;
  const loadUncached = loaders['.js'];
  const load: typeof loadUncached = (module, filename) => {
    const source = dirname(filename) === __dirname ? readFileSync(filename) : undefined;
    // A script from the `vm` module cannot use `import()`.
    if (source === undefined || source.includes('import(')) {
      loadUncached(module, filename);
      return;
    }
    const run = cache.compile(filename, source).runInThisContext() as ModuleFunction;
    run.call(module.exports, module.exports, createRequire(filename), module, filename, __dirname);
  };
  loaders['.cjs'] = load;
  // A run that fails has not compiled the functions that a successful run needs.
  process.once('exit', (exitCode) => (exitCode === EXIT.done ? cache.save() : undefined));
}
