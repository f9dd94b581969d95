// This file is the library's only I/O. The caller verifies the hash of the bytes, so they are a constant. A pure library
// has no Node.js types.
declare const __dirname: string;
declare const process: {
  getBuiltinModule(name: 'fs'): { existsSync(path: string): boolean; readFileSync(path: string): Uint8Array };
  getBuiltinModule(name: 'module'): { createRequire(from: string): { resolve(name: string): string } };
};

/** Reads the QuickJS binary from beside the bundle, or from its package if the code runs from the sources. */
export function readEngineFile(): Uint8Array {
  const files = process.getBuiltinModule('fs');
  const path = `${__dirname}/quickjs.wasm`;
  if (files.existsSync(path)) return files.readFileSync(path);
  try {
    const packages = process.getBuiltinModule('module').createRequire(path);
    return files.readFileSync(packages.resolve('@jitl/quickjs-wasmfile-release-sync/wasm'));
  } catch (cause) {
    throw new Error(`${path} is missing: install Concordat again`, { cause });
  }
}
