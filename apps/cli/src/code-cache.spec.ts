import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@concordat/tooling/testing';
import { buildOf, CodeCache } from './code-cache';

describe('the compiled-code cache', () => {
  let folder: ReturnType<typeof temporaryFolder>;
  let file: string;

  beforeEach(() => {
    folder = temporaryFolder();
    file = join(folder.path, 'state.code');
  });
  afterEach(() => folder.remove());

  /** Runs a module that returns `value`, as a new process would. */
  function run(
    value: number,
    cacheFile = file,
    node: Parameters<typeof buildOf>[0] = process,
  ): { readonly value: unknown; readonly isCached: boolean } {
    const cache = new CodeCache(cacheFile, buildOf(node));
    const script = cache.compile('/app/chunk.cjs', Buffer.from(`return ${value};`));
    const result = (script.runInThisContext() as () => unknown)();
    cache.save();
    return { value: result, isCached: script.cachedDataRejected === false };
  }

  it('reuses the code compiled in an earlier run', () => {
    expect(run(1)).toEqual({ value: 1, isCached: false });
    expect(run(1)).toEqual({ value: 1, isCached: true });
  });

  it('recompiles when the source changes but keeps its length', () => {
    run(1);
    expect(run(2)).toEqual({ value: 2, isCached: false });
    expect(run(2)).toEqual({ value: 2, isCached: true });
    expect(readdirSync(folder.path)).toEqual(['state.code']);
  });

  it.each([
    ['version', { version: 'v20.19.0' }],
    ['architecture', { arch: 'arm64' }],
  ] as const)('recompiles when the Node.js %s changes', (_, difference) => {
    const node = { version: 'v20.20.2', arch: 'x64', execPath: process.execPath } as const;
    run(1, file, node);
    expect(run(1, file, { ...node, ...difference })).toEqual({ value: 1, isCached: false });
    expect(run(1, file, { ...node, ...difference })).toEqual({ value: 1, isCached: true });
  });

  it('recompiles for another build of the same Node.js version', () => {
    const node = { version: process.version, arch: process.arch, execPath: join(folder.path, 'node') };
    writeFileSync(node.execPath, 'one build');
    run(1, file, node);
    writeFileSync(node.execPath, 'another build');
    expect(run(1, file, node)).toEqual({ value: 1, isCached: false });
  });

  it.each([
    ['a changed bit', (bytes: Buffer) => bytes.with(-1, (bytes.at(-1) ?? 0) ^ 1)],
    ['a missing end', (bytes: Buffer) => bytes.subarray(0, -1)],
    ['an incomplete length', (bytes: Buffer) => bytes.subarray(0, 2)],
  ])('replaces a corrupt cache file that has %s', (_, damage) => {
    run(1);
    writeFileSync(file, damage(readFileSync(file)));
    expect(run(1)).toEqual({ value: 1, isCached: false });
    expect(run(1)).toEqual({ value: 1, isCached: true });
  });

  it('runs the source if the cache file cannot be written', () => {
    expect(run(1, join(folder.path, 'missing', 'state.code'))).toEqual({ value: 1, isCached: false });
  });
});
