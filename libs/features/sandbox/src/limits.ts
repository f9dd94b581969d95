import { APP_BOUNDS, fail, StoreRefusal } from '@concordat/shared-state';

/** The limits of version 1, by the name that APP_LIMIT reports. They are part of the protocol (Spec §19.5). */
export const SANDBOX_LIMITS = {
  instructions: 50_000_000,
  /** The instructions for parsing and evaluating a module. */
  module_instructions: 200_000_000,
  /** The memory that evaluating a module may change. It bounds the cache of images. */
  module_bytes: 2 * 1024 * 1024,
  /** The whole memory, of which the engine's data and stack take about 5 MiB. */
  memory_bytes: 16 * 1024 * 1024,
  /** An upper bound for the frames on the host's stack. V8's default stack has 984 KiB on x64. */
  stack_bytes: 512 * 1024,
  /** The part of the engine's own stack that a run may use. That stack holds arguments and local variables. */
  variable_bytes: 2 * 1024 * 1024,
  output_bytes: APP_BOUNDS.jsonBytes,
} as const;

export type LimitName = keyof typeof SANDBOX_LIMITS;
export type Limits = Readonly<Record<LimitName, number>>;

/** Version 2 has room for a bundled schema library. */
export const SANDBOX_2_LIMITS: Limits = {
  ...SANDBOX_LIMITS,
  module_instructions: 600_000_000,
  module_bytes: 5 * 1024 * 1024,
};

/** The number of instructions that are charged for the work of the host (Spec §19.4). */
export const CHARGES = {
  run: 10_000,
  /** Unwinding the stack when the host ends a run. */
  abort: 100_000,
  /** Restoring one page of memory. */
  page: 512,
  /** Passing one text to or from the engine, and each byte of that text. */
  text: 1000,
  textByte: 2,
  /** In version 2: each value or name that the host converts to JSON, and each character that it converts or checks. */
  value: 600,
  character: 50,
  /** In addition, for a number that is not a 32-bit integer. */
  double: 1500,
  /** In addition, for each character of an input with a rounded number. */
  refusedCharacter: 600,
} as const;

/** Returns the exception that ends a run at a limit. The engine has no instruction that can catch it. */
export function limitReached(limit: LimitName, limits: Limits = SANDBOX_LIMITS): StoreRefusal {
  const reason = limit.startsWith('module_') ? 'app_module_too_large' : 'app_limit_reached';
  return new StoreRefusal(fail('APP_LIMIT', reason, { limit, max: limits[limit] }));
}

/** Ends a run in which the engine did something that a correct engine never does. */
export function crash(): never {
  throw new StoreRefusal(fail('APP_ERROR', 'app_crashed'));
}
