// This file is the library's only I/O. It verifies the hash of the bytes, so they are a constant. A pure library has no
// Node.js types.
import { instrumentQuickJs } from './quickjs-build';

declare const __dirname: string;
declare const process: {
  getBuiltinModule(name: 'fs'): { existsSync(path: string): boolean; readFileSync(path: string): Uint8Array };
  getBuiltinModule(name: 'module'): { createRequire(from: string): { resolve(name: string): string } };
  getBuiltinModule(name: 'crypto'): { hash(algorithm: 'sha256', bytes: Uint8Array): string };
};

const INSTRUMENTED_SHA256 = '8d9b648d659135de8fed80ea734885ad66d8f16fa8d1caa3c33398f83e72b3cc';

/**
 * Returns the instrumented QuickJS binary. The build writes it beside each bundle, because instrumenting would block a
 * member for longer than a HotStuff view may take. Code that runs from the sources instruments the package's binary.
 */
export function readEngineFile(path = `${__dirname}/quickjs.wasm`): Uint8Array {
  const files = process.getBuiltinModule('fs');
  if (!files.existsSync(path)) return instrumentQuickJs(files.readFileSync(fileOfPackage(path)));
  const binary = files.readFileSync(path);
  const found = process.getBuiltinModule('crypto').hash('sha256', binary);
  if (found === INSTRUMENTED_SHA256) return binary;
  throw new Error(`${path} has the SHA-256 hash ${found} instead of ${INSTRUMENTED_SHA256}: install Concordat again`);
}

function fileOfPackage(path: string): string {
  try {
    return process.getBuiltinModule('module').createRequire(path).resolve('@jitl/quickjs-wasmfile-release-sync/wasm');
  } catch (cause) {
    throw new Error(`${path} is missing: install Concordat again`, { cause });
  }
}
