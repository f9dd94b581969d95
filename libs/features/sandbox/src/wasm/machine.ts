import { fail, StoreRefusal, type Failure, type Metered } from '@concordat/shared-state';
import { CHARGES, limitReached, SANDBOX_LIMITS, type Limits } from '../limits';
import { GuestMemory, type Image } from './guest-memory';
import { GUEST_OFFSET, WASM_PAGE_BYTES, type GLOBALS } from './snippets';

// WebAssembly is not part of ECMAScript, so a pure library has no types for it.
declare const WebAssembly: {
  readonly Memory: new (pages: { initial: number; maximum: number }) => { readonly buffer: ArrayBuffer };
  readonly Module: new (binary: Uint8Array) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: object };
  readonly RuntimeError: new () => Error;
};

type Globals = Record<keyof typeof GLOBALS, { value: number }>;
export type InstructionLimit = 'instructions' | 'module_instructions';

/** An instance of an instrumented binary. Its whole state is its memory and three globals, which each run resets. */
export class Machine {
  readonly memory: GuestMemory;
  readonly exports: Globals;
  private readonly stackTop: number;

  constructor(
    instrumented: Uint8Array,
    importsWith: (memory: object) => object,
    private readonly limits: Limits = SANDBOX_LIMITS,
  ) {
    const pages = (GUEST_OFFSET + SANDBOX_LIMITS.memory_bytes) / WASM_PAGE_BYTES;
    const memory = new WebAssembly.Memory({ initial: pages, maximum: pages });
    const instance = new WebAssembly.Instance(new WebAssembly.Module(instrumented), importsWith(memory));
    this.memory = new GuestMemory(memory.buffer);
    this.exports = instance.exports as Globals;
    this.stackTop = this.exports.stackPointer.value;
  }

  /** Counts work of the host towards the instruction limit of the current run. */
  charge(instructions: number): void {
    this.exports.instructionsLeft.value -= instructions;
  }

  /** Restores an image and runs `action`, which calls the binary's functions. Throws if the host fails. */
  run<Outcome>(image: Image, limit: InstructionLimit, action: () => Outcome | Failure): Metered<Outcome> {
    const { instructionsLeft, stackLeft, stackPointer } = this.exports;
    this.memory.restore(image);
    instructionsLeft.value = this.limits[limit];
    stackLeft.value = SANDBOX_LIMITS.stack_bytes;
    stackPointer.value = this.stackTop;
    let outcome: Outcome | Failure;
    // Every run pays for copying its image in and out, because the previous run differs between members.
    let overhead = CHARGES.run + 2 * image.size * CHARGES.page;
    try {
      outcome = action();
    } catch (error) {
      outcome = this.failureOf(error);
      overhead += CHARGES.abort;
    }
    if (instructionsLeft.value < 0) outcome = limitReached(limit, this.limits).failure;
    overhead += this.memory.dirtyPages().length * CHARGES.page;
    return { outcome, instructions: this.limits[limit] - instructionsLeft.value + overhead };
  }

  /** V8 reports a trap as a RuntimeError, and the end of its own stack or memory as a RangeError. */
  private failureOf(error: unknown): Failure {
    if (error instanceof StoreRefusal) return error.failure;
    if (!(error instanceof WebAssembly.RuntimeError)) throw error;
    const { stackLeft, stackPointer } = this.exports;
    if (stackLeft.value < 0) return limitReached('stack_bytes').failure;
    if (this.stackTop - stackPointer.value > SANDBOX_LIMITS.variable_bytes)
      return limitReached('variable_bytes').failure;
    return fail('APP_ERROR', 'app_crashed');
  }
}
