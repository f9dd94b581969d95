import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { APP_BOUNDS, type Program } from '@concordat/shared-state';
import { readEngineFile } from './engine-file';
import { Interpreter } from './interpreter';
import { instrumentQuickJs } from './quickjs-build';
import { QuickJsSandbox, SPARE_MODULES } from './quickjs-sandbox';
import { CALL, COUNTER, emptyStore, withCall } from './testing/programs';
import { BASE_IMAGE } from './wasm/guest-memory';

const hashOf = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');
const instrumented = readEngineFile();
const interpreter = new Interpreter(instrumented);
const { memory } = interpreter.machine;
const baseHash = hashOf(memory.bytes);
const sandbox = new QuickJsSandbox(() => interpreter);
const run = (program: Program): ReturnType<typeof sandbox.run> => sandbox.run(program, CALL, emptyStore());

afterEach(() => jest.restoreAllMocks());

// Members with other values disagree about results. After a release, a change needs a new protocol version.
describe('protocol 4', () => {
  it('fixes the instrumented binary and the base image', () => {
    expect(hashOf(instrumented)).toBe('8d9b648d659135de8fed80ea734885ad66d8f16fa8d1caa3c33398f83e72b3cc');
    expect(baseHash).toBe('a00b60468502e68e8f34683890d4bba8fc8e3245429b273f34fd1bdea840c172');
  });

  it('fixes the charges', () => {
    const failing = ['input.a.b', 'return NaN', 'const f = () => f(); f()', 'for (;;);'].map((body) => withCall(body));
    const runs = [sandbox.inspect(COUNTER), ...[COUNTER, ...failing].map(run)];
    expect(runs.map(({ instructions }) => instructions)).toEqual([
      231_837, 91_285, 137_374, 175_689, 244_971, 50_130_496,
    ]);
  });

  it('rejects another binary', () => {
    expect(() => instrumentQuickJs(instrumented)).toThrow(/has the SHA-256 hash/);
  });

  it("accepts only the instrumented binary as a bundle's file", () => {
    const folder = mkdtempSync(join(tmpdir(), 'concordat-sandbox-'));
    const path = join(folder, 'quickjs.wasm');
    try {
      writeFileSync(path, instrumented);
      expect(readEngineFile(path)).toHaveLength(instrumented.length);
      writeFileSync(path, instrumented.with(-1, 7));
      expect(() => readEngineFile(path)).toThrow(/has the SHA-256 hash/);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});

describe('the sandbox', () => {
  it('keeps nothing between calls', () => {
    const program = withCall('Object.prototype.n = ({}.n ?? 0) + 1; return [++count, {}.n]', 'let count = 4');
    const outcomes = [program, program, COUNTER, program].map((each) => run(each).outcome);
    expect(outcomes).toEqual(['[5,1]', '[5,1]', '1', '[5,1]'].map((output) => ({ output })));
    sandbox.run(
      withCall('for (const a = []; ; ) a.push(input.repeat(9))'),
      { ...CALL, input: `"${'x'.repeat(60_000)}"` },
      emptyStore(),
    );
    memory.restore(BASE_IMAGE);
    expect(hashOf(memory.bytes)).toBe(baseHash);
  });

  it('recovers from a bug of QuickJS that overwrites the heap', () => {
    // The size of the new array overflows 32 bits.
    const crashed = run(withCall('[].toSorted.call({ length: 2 ** 29 + 1, get 0() { throw 1 } })'));
    expect(crashed.outcome).toMatchObject({ reason: 'app_crashed' });
    memory.restore(BASE_IMAGE);
    expect(hashOf(memory.bytes)).toBe(baseHash);
  });

  it('caches 36 modules, and charges the same with and without the cache', () => {
    const programs = Array.from({ length: APP_BOUNDS.applications + SPARE_MODULES }, (_, index) =>
      withCall(`return ${index}`),
    );
    const uncached = programs.map(run);
    const load = jest.spyOn(interpreter, 'load');
    expect(programs.map(run)).toEqual(uncached);
    expect(load).not.toHaveBeenCalled();
    run(COUNTER);
    expect([programs[0]!, programs[0]!].map(run)).toEqual([uncached[0], uncached[0]]);
    expect(load).toHaveBeenCalledTimes(2);
  });

  it('keeps the deployed modules while others are inspected', () => {
    const deployed = Array.from({ length: APP_BOUNDS.applications }, (_, index) => withCall(`return ${index}`));
    deployed.forEach(run);
    for (let index = 0; index <= SPARE_MODULES; index++) {
      sandbox.retain(deployed);
      sandbox.inspect(withCall(`return 'pending ${index}'`));
    }
    const load = jest.spyOn(interpreter, 'load');
    deployed.forEach(run);
    expect(load).not.toHaveBeenCalled();
  });

  it('charges each call for the size of its module', () => {
    const large = run(withCall('', 'const table = new Uint8Array(1e6).fill(1)'));
    expect(large.instructions - run(withCall('')).instructions).toBeGreaterThan(240_000);
  });

  it("throws if the host's stack ends, and stays usable", () => {
    const before = run(COUNTER);
    const get = (): string => `${get()}.`;
    const overflow = (): object =>
      sandbox.run(withCall("try { store.get('n') } catch {}"), CALL, Object.assign(emptyStore(), { get }));
    expect(overflow).toThrow(/cannot run an application: RangeError/);
    expect(overflow).not.toThrow(RangeError);
    expect(run(COUNTER)).toEqual(before);
  });

  it('does not let a corrupted engine recurse through the host', () => {
    const read = jest.spyOn(memory, 'read');
    const get = (): string => String(interpreter['onCall'](0));
    sandbox.inspect(COUNTER);
    read.mockClear();
    const { outcome } = sandbox.run(COUNTER, CALL, Object.assign(emptyStore(), { get }));
    expect(outcome).toMatchObject({ reason: 'app_crashed' });
    expect(read).toHaveBeenCalledTimes(1);
  });

  it('starts at its first use, and again after a failed start', () => {
    const create = jest
      .fn(() => interpreter)
      .mockImplementationOnce(() => {
        throw new Error('no file');
      });
    const lazy = new QuickJsSandbox(create);
    expect(create).not.toHaveBeenCalled();
    expect(() => lazy.inspect(COUNTER)).toThrow('no file');
    expect(lazy.inspect(COUNTER)).toEqual(sandbox.inspect(COUNTER));
  });
});
