import { SANDBOX_LIMITS } from '../limits';
import { join, leb, vector, WasmReader } from './binary';
import { isLoadOrStore, nanType, OP, readOpcode, readOperands, storedType, TYPE } from './opcodes';
import {
  canonicalNan,
  constant,
  get,
  GLOBALS,
  GUEST_OFFSET,
  markStore,
  refund,
  set,
  spend,
  tee,
  trapBelow,
  WASM_PAGE_BYTES,
} from './snippets';

export interface Signature {
  readonly parameters: number;
  /** The type of the result, or `TYPE.none`. */
  readonly result: number;
}

/** What the instrumented functions need to know about their module. */
export interface ModuleLayout {
  /** The index of the function that replaces `memory.copy`. The one for `memory.fill` follows. */
  readonly copyFunction: number;
  /** The lowest permitted value of the engine's stack pointer. */
  readonly stackFloor: number;
}

/**
 * The size of a native frame: a fixed part, and a part for each parameter and local variable. On x64, this exceeds
 * every frame that `node --print-wasm-code` shows for QuickJS, with both compilers of Node.js 20, 22, 24 and 26.
 */
const FRAME_BYTES = 192;
const LOCAL_BYTES = 16;
/** Node.js 20 optimizes a huge function, such as the bytecode loop, with a register allocator that needs more stack. */
const HUGE_BODY_BYTES = 20_000;
const HUGE_FRAME_BYTES = 2048;

/** The locals that each function gains, and their positions after its own locals. */
const SCRATCH_TYPES = [TYPE.i32, TYPE.i32, TYPE.i64, TYPE.f32, TYPE.f64];
const SCRATCH = { address: 0, i32: 1, i64: 2, f32: 3, f64: 4 } as const;

/** Control can enter or leave after these instructions, so each ends a basic block. */
const ENDS_BLOCK = new Set<number>([OP.loop, OP.if, OP.else, OP.end, OP.brIf]);
/** These instructions only mark positions, and cost nothing. */
const FREE = new Set<number>([OP.block, OP.loop, OP.else, OP.end]);

/** Rewrites the body of one function (Spec §19.4). */
export function instrumentBody(body: Uint8Array, signature: Signature, layout: ModuleLayout): Uint8Array {
  const reader = new WasmReader(body);
  const groups = reader.vector(() => ({ count: reader.number(), type: reader.byte() }));
  const locals = groups.reduce((sum, { count }) => sum + count, signature.parameters);
  const frame = constant(body.length > HUGE_BODY_BYTES ? HUGE_FRAME_BYTES : FRAME_BYTES + LOCAL_BYTES * locals);
  const leave = refund(GLOBALS.stackLeft, frame);
  return join([
    vector([...groups.map(({ count, type }) => [...leb(count), type]), ...SCRATCH_TYPES.map((type) => [1, type])]),
    spend(GLOBALS.stackLeft, frame),
    trapBelow(GLOBALS.stackLeft, 0),
    trapBelow(GLOBALS.instructionsLeft, 0),
    // The body's last `end` closes this block, so a branch out of the function also returns the frame.
    [OP.block, signature.result],
    meteredCode(reader, { ...layout, locals, leave }),
    leave,
    [OP.end],
  ]);
}

interface FunctionLayout extends ModuleLayout {
  readonly locals: number;
  /** The code that precedes a return. */
  readonly leave: readonly number[];
}

/** Rewrites the instructions, and charges those of each basic block at its start. */
function meteredCode(reader: WasmReader, layout: FunctionLayout): number[] {
  const code: number[] = [];
  let block: number[] = [];
  let instructions = 0;
  while (!reader.isDone) {
    const start = reader.position;
    const opcode = readOpcode(reader);
    const replaced = replacement(opcode, readOperands(reader, opcode), layout);
    if (replaced === undefined) reader.copySince(start, block);
    else block.push(...replaced);
    if (!FREE.has(opcode)) instructions++;
    if (!ENDS_BLOCK.has(opcode)) continue;
    if (instructions > 0) code.push(...spend(GLOBALS.instructionsLeft, constant(instructions)));
    for (const byte of block) code.push(byte);
    // Only loops and calls repeat code, so a check at each of them bounds a run.
    block = opcode === OP.loop ? [...trapBelow(GLOBALS.instructionsLeft, 0)] : [];
    instructions = 0;
  }
  return code;
}

/** Returns the code that replaces an instruction, or undefined if the instruction stays. */
function replacement(opcode: number, operand: number, layout: FunctionLayout): readonly number[] | undefined {
  if (isLoadOrStore(opcode)) return memoryAccess(opcode, operand, layout.locals);
  const float = nanType(opcode);
  if (float !== undefined) return [opcode, ...canonicalNan(float, layout.locals + SCRATCH[float])];
  switch (opcode) {
    case OP.return:
      return [...layout.leave, opcode];
    case OP.globalSet:
      return [opcode, operand, ...trapBelow(GLOBALS.stackPointer, layout.stackFloor)];
    case OP.memorySize:
      return constant(SANDBOX_LIMITS.memory_bytes / WASM_PAGE_BYTES);
    case OP.memoryCopy:
      return [OP.call, ...leb(layout.copyFunction)];
    case OP.memoryFill:
      return [OP.call, ...leb(layout.copyFunction + 1)];
    default:
      return undefined;
  }
}

function memoryAccess(opcode: number, offset: number, locals: number): readonly number[] {
  const access = [opcode, 0, ...leb(offset + GUEST_OFFSET)];
  const type = storedType(opcode);
  if (type === undefined) return access;
  const address = locals + SCRATCH.address;
  const value = locals + SCRATCH[type];
  return [...set(value), ...tee(address), ...get(value), ...access, ...markStore(address, offset)];
}
