import { isBuiltin } from 'node:module';

const LOADER = `
function __loadBuiltin(name, load) {
  try {
    return load();
  } catch {
    return process.getBuiltinModule(name);
  }
}
`;

/**
 * Lets a user's bundler put a CommonJS file of the client into an ES module, in which `require` throws. The file still
 * tries `require` first, because tracing libraries and test runners intercept it. No line moves, so the source map stays.
 *
 * @type {import('rolldown').Plugin}
 */
export const BUILTIN_FALLBACK = {
  name: 'builtin-fallback',
  renderChunk(code, _, { format }) {
    if (format !== 'cjs') return null;
    const guarded = code.replace(/(?<![\w$.])require\("([^"]+)"\)/g, (call, name) =>
      isBuiltin(name) ? `__loadBuiltin("${name}", () => ${call})` : call,
    );
    return { code: guarded + LOADER, map: null };
  },
};
