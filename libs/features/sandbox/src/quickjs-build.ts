// Everything that is specific to one binary: QuickJS 2025-09-13, as built by quickjs-emscripten 0.32.0. The build has
// minified its names; the package's emscripten-module.mjs shows what each name means.
import { fail, StoreRefusal } from '@concordat/shared-state';
import { sha256 } from '@noble/hashes/sha2.js';
import { crash, limitReached, SANDBOX_LIMITS } from './limits';
import { instrument } from './wasm/instrument';
import { OP } from './wasm/opcodes';

const BINARY_SHA256 = '105c3bed22d457e43e3d1c3c1c6959fda62a8fe06f0fc8a985303c3a2be72232';
/** The static data ends here. The engine's stack follows, and then its heap. */
export const DATA_END = 90_208;
const STACK_TOP = DATA_END + 5 * 1024 * 1024;
const IMPORTED_FUNCTIONS = 19;
/** The indexes of `emscripten_resize_heap` and `JS_ThrowOutOfMemory`. */
const RESIZE_HEAP = 9;
const THROW_OUT_OF_MEMORY = 201;
/** The size of a `struct tm` up to and including its offset from UTC. */
const LOCAL_TIME_BYTES = 40;

/** Verifies the binary, and returns its instrumented form. */
export function instrumentQuickJs(binary: Uint8Array): Uint8Array {
  const found = sha256(binary).toHex();
  if (found !== BINARY_SHA256)
    throw new Error(`QuickJS has the SHA-256 hash ${found} instead of ${BINARY_SHA256}: install Concordat again`);
  // The allocator refuses about 4 GiB without asking the host. The engine would then throw an error that can be caught.
  const askForMemory = Uint8Array.of(0, OP.i32Const, 0, OP.call, RESIZE_HEAP, OP.unreachable, OP.end);
  return instrument(binary, {
    importedFunctions: IMPORTED_FUNCTIONS,
    stackFloor: STACK_TOP - SANDBOX_LIMITS.variable_bytes,
    bodies: new Map([[THROW_OUT_OF_MEMORY, askForMemory]]),
  });
}

const EXPORTS = {
  initialize: 'u',
  malloc: 'v',
  setMaxStackSize: 'D',
  getUndefined: 'E',
  newRuntime: 'K',
  free: 'M',
  newContext: 'N',
  freeCString: 'S',
  newString: '_',
  getString: '$',
  isJobPending: 'fa',
  getElement: 'ia',
  call: 'ma',
  resolveException: 'na',
  evaluate: 'pa',
  promiseState: 'wa',
  newFunction: 'Da',
  enableModuleLoader: 'Ha',
} as const;

/** The engine's C functions. A JavaScript value is passed as a pointer. */
export type QuickJs = Record<keyof typeof EXPORTS, (...values: number[]) => number>;

export const functionsOf = (exports: Record<string, unknown>): QuickJs =>
  Object.fromEntries(Object.entries(EXPORTS).map(([name, minified]) => [name, exports[minified]])) as QuickJs;

export interface Host {
  /** Handles a call of the host function, and returns its result, or 0 for undefined. */
  onCall(argument: number): number;
  write(address: number, bytes: Uint8Array): void;
}

/** Returns the imports. None of them depends on the machine. */
export function importsOf(memory: object, host: Host): object {
  const zero = (): number => 0;
  // Failed assertions, abort, exit, files, timers and callbacks that are not enabled.
  const unexpected = Object.fromEntries(
    ['b', 'c', 'd', 'e', 'g', 'i', 'j', 'l', 'o', 'q', 'r', 't'].map((name) => [name, crash]),
  );
  const environmentSize = (): number => 1; // An error code, which leaves the environment empty.
  // The engine reads only the offset from UTC. `write` adds the last zero.
  const localTime = (_time: bigint, result: number): void => host.write(result, new Uint8Array(LOCAL_TIME_BYTES - 1));
  const timeZone = zero;
  const clock = zero;
  const call = (_context: number, _this: number, _count: number, values: number): number => host.onCall(values);
  const loadModule = (): never => {
    throw new StoreRefusal(fail('APP_ERROR', 'app_imports'));
  };
  const resizeHeap = (): never => {
    throw limitReached('memory_bytes');
  };
  return {
    a: {
      ...unexpected,
      a: memory,
      f: environmentSize,
      h: loadModule,
      k: resizeHeap,
      m: localTime,
      n: timeZone,
      p: clock,
      s: call,
    },
  };
}
