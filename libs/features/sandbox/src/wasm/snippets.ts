// The instruction sequences that the instrumenter inserts.
import { SANDBOX_LIMITS } from '../limits';
import { leb } from './binary';
import { OP, TYPE } from './opcodes';

export const WASM_PAGE_BYTES = 65_536;
/**
 * The engine's address 0 is at this offset of the real memory. The bytes below it hold one dirty mark for each page.
 * WebAssembly adds an offset to an address without wrapping, so no address of the engine reaches the marks.
 */
export const GUEST_OFFSET = WASM_PAGE_BYTES;
export const PAGE_SHIFT = 12;

/** The index of each global. The first is the engine's own; the others hold what remains of a limit. */
export const GLOBALS = { stackPointer: 0, instructionsLeft: 1, stackLeft: 2 } as const;

/** A bulk operation costs a fixed number of instructions, and one more for every four bytes. */
const BULK_INSTRUCTIONS = 32;
const BULK_SHIFT = 2;

type Code = readonly number[];

export const constant = (value: number): Code => [OP.i32Const, ...leb(value)];
export const get = (local: number): Code => [OP.localGet, ...leb(local)];
export const set = (local: number): Code => [OP.localSet, ...leb(local)];
export const tee = (local: number): Code => [OP.localTee, ...leb(local)];

const trapIf = (condition: Code): Code => [...condition, OP.if, TYPE.none, OP.unreachable, OP.end];
const plus = (local: number, amount: number): Code =>
  amount === 0 ? get(local) : [...get(local), ...constant(amount), OP.add];
const pageOf = (address: Code): Code => [...address, ...constant(PAGE_SHIFT), OP.shiftRight];
const mark = (page: Code): Code => [...page, ...constant(1), OP.store8, 0, 0];

export const spend = (global: number, amount: Code): Code => [
  OP.globalGet,
  global,
  ...amount,
  OP.subtract,
  OP.globalSet,
  global,
];
export const refund = (global: number, amount: Code): Code => [
  OP.globalGet,
  global,
  ...amount,
  OP.add,
  OP.globalSet,
  global,
];
export const trapBelow = (global: number, least: number): Code =>
  trapIf([OP.globalGet, global, ...constant(least), OP.lessSigned]);

/** Marks the page in which a store began. The store has succeeded, so the page exists. */
export const markStore = (addressLocal: number, offset: number): Code => mark(pageOf(plus(addressLocal, offset)));

/** Replaces a NaN on top of the stack with the positive quiet NaN. */
export function canonicalNan(type: 'f32' | 'f64', local: number): Code {
  const nan = type === 'f32' ? [OP.f32Const, 0, 0, 0xc0, 0x7f] : [OP.f64Const, 0, 0, 0, 0, 0, 0, 0xf8, 0x7f];
  return [...tee(local), ...nan, ...get(local), ...get(local), OP[`${type}Equal`], OP.select];
}

/** Returns the body of the function that replaces `memory.copy` or `memory.fill`. */
export function bulkFunction(opcode: typeof OP.memoryCopy | typeof OP.memoryFill): Code {
  const target = 0;
  const source = 1;
  const length = 2;
  const page = 3;
  const isCopy = opcode === OP.memoryCopy;
  // Unlike the offset of a load or store, this addition could wrap.
  const shifted = (local: number): Code => [
    ...trapIf([...get(local), ...constant(SANDBOX_LIMITS.memory_bytes), OP.greater]),
    ...plus(local, GUEST_OFFSET),
  ];
  return [
    [1, 1, TYPE.i32],
    shifted(target),
    isCopy ? shifted(source) : get(source),
    get(length),
    [OP.prefix, opcode & 255, ...(isCopy ? [0, 0] : [0])],
    [...pageOf(get(target)), ...set(page), OP.loop, TYPE.none],
    mark(get(page)),
    [...get(page), ...pageOf([...get(target), ...get(length), OP.add]), OP.less],
    [...plus(page, 1), ...set(page), OP.brIf, 0, OP.end],
    spend(GLOBALS.instructionsLeft, [...get(length), ...constant(BULK_SHIFT), OP.shiftRight]),
    spend(GLOBALS.instructionsLeft, constant(BULK_INSTRUCTIONS)),
    trapBelow(GLOBALS.instructionsLeft, 0),
    [OP.end],
  ].flat();
}
