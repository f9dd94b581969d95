import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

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

/**
 * An output plugin that copies the QuickJS binary beside each bundle that contains the sandbox.
 *
 * @type {import('rolldown').Plugin}
 */
export const COPY_QUICKJS = {
  name: 'copy-quickjs',
  generateBundle(_options, bundle) {
    const file = quickJsFileOf(Object.values(bundle).filter((output) => output.type === 'chunk'));
    if (file !== undefined) this.emitFile({ type: 'asset', fileName: 'quickjs.wasm', source: readFileSync(file) });
  },
};
