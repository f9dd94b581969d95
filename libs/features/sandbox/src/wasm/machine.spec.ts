import type { Metered } from '@concordat/shared-state';
import { CHARGES, SANDBOX_LIMITS } from '../limits';
import { appError, overLimit } from '../testing/programs';
import { join, sized, vector } from './binary';
import { BASE_IMAGE, PAGE_BYTES } from './guest-memory';
import { instrument } from './instrument';
import { Machine } from './machine';
import { OP, TYPE } from './opcodes';
import { constant, get, GUEST_OFFSET, tee } from './snippets';

const END = SANDBOX_LIMITS.memory_bytes;
const ZEROS = Buffer.alloc(END);
/** Each of these writes at the address in the first parameter. */
const STORE = [...get(0), OP.i64Const, 0x7f, 0x37, 0, 16];
const FILL = [...get(0), ...constant(1), ...get(1), OP.prefix, 11, 0];
const COPY = [...get(0), ...get(1), ...constant(64), OP.prefix, 10, 0, 0];

/** Instruments a binary that imports the memory `a.a`, and exports this code as `a(i32, i32)`. */
function machineOf(code: readonly number[]): Machine {
  const name = [1, 0x61];
  const section = (id: number, item: ArrayLike<number>): Uint8Array => join([[id], sized(vector([item]))]);
  const binary = join([
    [0, 0x61, 0x73, 0x6d, 1, 0, 0, 0],
    section(1, [TYPE.function, 2, TYPE.i32, TYPE.i32, 0]),
    section(2, [...name, ...name, 2, 0, 1]),
    section(3, [0]),
    section(6, [TYPE.i32, 1, ...constant(0), OP.end]),
    section(7, [...name, 0, 0]),
    section(10, sized([0, ...code, OP.end])),
  ]);
  const layout = { importedFunctions: 0, stackFloor: 0, bodies: new Map<number, Uint8Array>() };
  return new Machine(instrument(binary, layout), (memory) => ({ a: { a: memory } }));
}

function run(machine: Machine, ...values: number[]): Metered<unknown> {
  const { a } = machine.exports as unknown as { a: (...values: number[]) => unknown };
  return machine.run(BASE_IMAGE, 'instructions', () => a(...values));
}

describe('an instrumented binary', () => {
  const decrement = [...get(0), ...constant(1), OP.subtract, ...tee(0)];
  const countdown = [OP.loop, TYPE.none, ...decrement, OP.brIf, 0, OP.end];
  const recurse = [...get(0), ...get(1), OP.call, 0];

  it('counts each instruction, up to exactly the limit', () => {
    const machine = machineOf(countdown);
    expect(run(machine, 1e7)).toEqual({ outcome: undefined, instructions: 5e7 + CHARGES.run });
    expect(run(machine, 1e7 + 1).outcome).toMatchObject(overLimit('instructions'));
  });

  it.each([
    ['a loop', countdown, 2e7],
    ['a tree of calls', [...decrement, OP.if, TYPE.none, ...recurse, ...recurse, OP.end], 24],
    ['bulk operations', new Array<number[]>(20).fill(FILL).flat(), 0],
  ])('stops %s soon after the limit', (_, code, count) => {
    const { outcome, instructions } = run(machineOf(code), count, END);
    expect(outcome).toMatchObject(overLimit('instructions'));
    expect(instructions).toBeLessThan(6e7);
  });

  it.each([[[]], [[OP.return]], [[OP.br, 0]]])('returns its frame at the exit %j', (code) => {
    const machine = machineOf(code);
    run(machine);
    expect(machine.exports.stackLeft.value).toBe(SANDBOX_LIMITS.stack_bytes);
  });

  it.each([
    ['f64.sqrt', [0x9f, 0x39], '000000000000f87f'],
    ['f32.demote_f64', [0xb6, 0x38], '0000c07f00000000'],
  ])('computes the canonical NaN in %s', (_, computeAndStore, bits) => {
    const machine = machineOf([...get(0), OP.f64Const, ...Buffer.alloc(8, 0xff), ...computeAndStore, 0, 0]);
    run(machine, 0);
    expect(Buffer.from(machine.memory.bytes.subarray(0, 8)).toString('hex')).toBe(bits);
  });

  it.each([
    ['memory.grow', 0x40],
    ['try', 0x06],
    ['table.set', 0x26],
    ['SIMD', 0xfd],
    ['atomics', 0xfe],
  ])('cannot contain %s', (_, opcode) => {
    expect(() => machineOf([opcode, 0])).toThrow('is not allowed');
  });
});

describe('the memory', () => {
  it.each([
    ['a store across two pages', STORE, [PAGE_BYTES - 17]],
    ['a store whose offset leads to the next page', STORE, [PAGE_BYTES - 1]],
    ['a store at the end', STORE, [END - 24]],
    ['a fill', FILL, [100, 3 * PAGE_BYTES]],
    ['a copy', [...STORE, ...constant(9 * PAGE_BYTES), ...COPY.slice(2)], [0, 0]],
  ])('is captured and restored exactly after %s', (_, code, values) => {
    const machine = machineOf(code);
    const { memory } = machine;
    run(machine, ...values);
    const written = Buffer.from(memory.bytes);
    const image = memory.capture();
    expect(written.equals(ZEROS)).toBe(false);
    for (const each of [BASE_IMAGE, image, BASE_IMAGE]) {
      memory.restore(each);
      expect((each === image ? written : ZEROS).equals(memory.bytes)).toBe(true);
    }
  });

  it("keeps an image's bytes when the page before them is restored", () => {
    const { memory } = machineOf([]);
    memory.write(PAGE_BYTES, Uint8Array.of(7));
    const image = memory.capture();
    memory.restore(image);
    memory.write(1, Uint8Array.of(9));
    memory.restore(image);
    expect([memory.bytes[1], memory.bytes[PAGE_BYTES]]).toEqual([0, 7]);
  });

  it.each([
    ['a store past the end', STORE, [END - 23]],
    ['a store into the marks', STORE, [-GUEST_OFFSET]],
    ['a fill of the marks', FILL, [-GUEST_OFFSET, 8]],
    ['a fill of 4 GiB', FILL, [0, -1]],
    ['a copy from the marks', COPY, [0, -GUEST_OFFSET]],
  ])('turns %s into a crash', (_, code, values) => {
    expect(run(machineOf(code), ...values).outcome).toEqual(appError('app_crashed'));
  });

  it.each([0, -8, END - 1, END])('rejects the pointer %d', (address) => {
    const { memory } = machineOf([]);
    memory.bytes[END - 1] = 1;
    expect(() => memory.read(address)).toThrow('app_crashed');
    expect(() => memory.write(address, Uint8Array.of(1))).toThrow('app_crashed');
  });
});
