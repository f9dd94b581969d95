import { invariant } from '@concordat/protocol';
import { OP } from '../wasm/opcodes';
import { constant, get, GLOBALS, spend } from '../wasm/snippets';

/** The locals of the engine's function that compares a BigInt with a double. */
const LOCAL = { bigIntExponent: 0, doubleExponent: 2, isNegative: 3 } as const;
const MINUS_ONE = [OP.i32Const, 0x7f];
const OPERANDS = [MINUS_ONE, constant(1), get(LOCAL.bigIntExponent), get(LOCAL.doubleExponent), OP.lessSigned].flat();
const WRONG = [...spend(GLOBALS.instructionsLeft, constant(8)), ...OPERANDS, OP.select];
/** The sign takes the place of the branch's charge, so that no size in the binary changes. The branch only returns. */
const RIGHT = [...OPERANDS, ...get(LOCAL.isNegative), OP.xor, OP.select];

/**
 * Returns a corrected copy of the instrumented binary. QuickJS orders a BigInt and a double by their exponents even if
 * both are negative, so `-5n >= Number.MIN_SAFE_INTEGER` is false. A prelude cannot replace an operator.
 */
export function correctBigIntComparison(instrumented: Uint8Array): Uint8Array {
  const start = instrumented.findIndex(
    (first, at) => first === WRONG[0] && WRONG.every((byte, index) => instrumented[at + index] === byte),
  );
  invariant(start >= 0, 'the engine has the known comparison of a BigInt with a double');
  const corrected = new Uint8Array(instrumented);
  corrected.fill(OP.nop, start, start + WRONG.length).set(RIGHT, start);
  return corrected;
}
