import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';

const READER = /sandbox.src.engine-file\.ts$/;

/**
 * Returns the path of the QuickJS binary if one of these chunks reads it, and otherwise undefined.
 *
 * @param {readonly import('rolldown').OutputChunk[]} chunks
 */
export function quickJsFileOf(chunks) {
  const isRead = chunks
    .flatMap(({ modules }) => Object.entries(modules))
    .some(([file, { renderedLength }]) => READER.test(file) && renderedLength > 0);
  return isRead ? createRequire(import.meta.url).resolve('@jitl/quickjs-wasmfile-release-sync/wasm') : undefined;
}

/** Runs the sandbox's instrumenter, which is TypeScript. @param {string} file @returns {Promise<Uint8Array>} */
async function instrumented(file) {
  const { output } = await build({
    cwd: fileURLToPath(new URL('../..', import.meta.url)),
    input: 'libs/features/sandbox/src/quickjs-build.ts',
    tsconfig: 'tsconfig.base.json',
    write: false,
  });
  const { instrumentQuickJs } = await import(`data:text/javascript,${encodeURIComponent(output[0].code)}`);
  return instrumentQuickJs(readFileSync(file));
}

/** @type {Promise<Uint8Array> | undefined} */
let binary;

/**
 * An output plugin that writes the instrumented QuickJS binary beside each bundle that contains the sandbox.
 *
 * @type {import('rolldown').Plugin}
 */
export const WRITE_QUICKJS = {
  name: 'write-quickjs',
  async generateBundle(_options, bundle) {
    const file = quickJsFileOf(Object.values(bundle).filter((output) => output.type === 'chunk'));
    if (file !== undefined)
      this.emitFile({ type: 'asset', fileName: 'quickjs.wasm', source: await (binary ??= instrumented(file)) });
  },
};
