import type { WasmReader } from './binary';

export const TYPE = { i32: 0x7f, i64: 0x7e, f32: 0x7d, f64: 0x7c, function: 0x60, none: 0x40 } as const;

/** The opcodes that the instrumenter names. Arithmetic without a type is on i32, and is unsigned by default. */
export const OP = {
  unreachable: 0x00,
  nop: 0x01,
  block: 0x02,
  loop: 0x03,
  if: 0x04,
  else: 0x05,
  end: 0x0b,
  br: 0x0c,
  brIf: 0x0d,
  brTable: 0x0e,
  return: 0x0f,
  call: 0x10,
  callIndirect: 0x11,
  drop: 0x1a,
  select: 0x1b,
  localGet: 0x20,
  localSet: 0x21,
  localTee: 0x22,
  globalGet: 0x23,
  globalSet: 0x24,
  store8: 0x3a,
  memorySize: 0x3f,
  i32Const: 0x41,
  i64Const: 0x42,
  f32Const: 0x43,
  f64Const: 0x44,
  lessSigned: 0x48,
  less: 0x49,
  greater: 0x4b,
  f32Equal: 0x5b,
  f64Equal: 0x61,
  add: 0x6a,
  subtract: 0x6b,
  xor: 0x73,
  shiftRight: 0x76,
  prefix: 0xfc,
  memoryCopy: 0xfc0a,
  memoryFill: 0xfc0b,
} as const;

export type ValueType = 'i32' | 'i64' | 'f32' | 'f64';

const STORED_TYPES: readonly ValueType[] = ['i32', 'i64', 'f32', 'f64', 'i32', 'i32', 'i64', 'i64', 'i64'];
const isBetween = (opcode: number, first: number, last: number): boolean => opcode >= first && opcode <= last;

export const isLoadOrStore = (opcode: number): boolean => isBetween(opcode, 0x28, 0x3e);

/** Returns the type of the value that a store writes, or undefined for a load. */
export const storedType = (opcode: number): ValueType | undefined =>
  opcode < 0x36 ? undefined : STORED_TYPES[opcode - 0x36];

/** Returns the result type of an instruction whose NaN bits depend on the processor or the compiler. */
export function nanType(opcode: number): 'f32' | 'f64' | undefined {
  // The ranges go from `ceil` to `max`. The other two opcodes are `demote` and `promote`.
  if (isBetween(opcode, 0x8d, 0x97) || opcode === 0xb6) return 'f32';
  return isBetween(opcode, 0x9b, 0xa5) || opcode === 0xbb ? 'f64' : undefined;
}

export function readOpcode(reader: WasmReader): number {
  const first = reader.byte();
  return first === OP.prefix ? first * 256 + reader.number() : first;
}

/**
 * Reads the immediate operands of an instruction, and returns its index or memory offset, if it has one. Throws for
 * every instruction that is not known to be safe: growth of memory, table changes, exceptions, threads and SIMD.
 */
export function readOperands(reader: WasmReader, opcode: number): number {
  // These are the numeric instructions and the saturating conversions.
  if (isBetween(opcode, 0x45, 0xc4) || isBetween(opcode, 0xfc00, 0xfc07)) return 0;
  if (isBetween(opcode, OP.localGet, OP.globalSet)) return reader.number();
  if (isLoadOrStore(opcode) || opcode === OP.callIndirect || opcode === OP.memoryCopy) {
    reader.number();
    return reader.number();
  }
  switch (opcode) {
    case OP.i32Const:
    case OP.i64Const:
    case OP.block:
    case OP.loop:
    case OP.if:
    case OP.br:
    case OP.brIf:
    case OP.call:
    case OP.memorySize:
    case OP.memoryFill:
      return reader.number();
    case OP.unreachable:
    case OP.else:
    case OP.end:
    case OP.return:
    case OP.drop:
    case OP.select:
      return 0;
    case OP.brTable:
      reader.vector(() => reader.number());
      return reader.number();
    case OP.f64Const:
      reader.take(8);
      return 0;
    default:
      throw new Error(`the WebAssembly opcode 0x${opcode.toString(16)} is not allowed`);
  }
}
