import { StateError } from '../state/state-error-class';
import { type Call, FLAGS, HINTS, OPTIONS } from './option-table';

type Difference<A, B> = Exclude<A, B> | Exclude<B, A>;
type Drift<Name extends Call, Options> = Difference<keyof Options & string, (typeof OPTIONS)[Name][number]>;
/** Makes a check fail to compile if the table and the type of the options have different names. */
type InTable<Name extends Call, Options> = [Drift<Name, Options>] extends [never]
  ? unknown
  : { readonly differsFromTable: Drift<Name, Options> };

/** The calls that report all invalid input as a TypeError. The others throw the StateError `INVALID_FIELD`. */
const TYPE_ERROR_CALLS = /^(connect|browser connect|requireApproval|verify|fetchEpochChain|pin$|\w+Store$)/;

const optionError = (call: string, message: string): Error =>
  TYPE_ERROR_CALLS.test(call) ? new TypeError(message) : new StateError('INVALID_FIELD', message);

function unknownOption(call: Call, name: string): Error {
  const hint = HINTS.find((each) => each.calls.test(call) && each.names.test(name));
  const advice = hint?.advice ?? `the options of ${call} are ${OPTIONS[call].join(', ')}`;
  return optionError(call, `${name}: unknown option; ${advice}`);
}

/** Throws if a call received arguments after its last parameter. Declare them as `...surplus: []`. */
export function checkSurplus(call: string, surplus: readonly unknown[]): void {
  if (surplus.some((each) => each !== undefined))
    throw optionError(call, `${call}: too many arguments; remove those after its last parameter`);
}

/** A promise, a signal, a URL and a Map are objects too, but a call would read no field from them. */
const hasFields = (value: unknown): boolean => Object.prototype.toString.call(value) === '[object Object]';

/** Returns an object's enumerable names, also those that it inherits. */
function namesOf(value: object): readonly string[] {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === null || prototype === Object.prototype) return Object.keys(value);
  return [...Object.keys(value), ...namesOf(prototype)];
}

/** Throws unless an argument is an object. `checkedRequest` then rejects its unknown fields. */
export function checkObject(name: string, value: unknown): void {
  if (!hasFields(value)) throw optionError(name, `${name}: must be an object with named fields`);
}

/**
 * Throws for everything that `call` would ignore (Spec §20.12). No message contains a value, which could be a secret.
 * Public calls must pass only known options to each other.
 */
export function checkOptions<Name extends Call, Options extends object>(
  call: Name,
  options: (Options & InTable<Name, Options>) | undefined,
  surplus: readonly unknown[] = [],
): void {
  checkSurplus(call, surplus);
  if (options === undefined) return;
  const known: readonly string[] = OPTIONS[call];
  if (!hasFields(options))
    throw optionError(call, `options: must be an object; the options of ${call} are ${known.join(', ')}`);
  const fields = options as Readonly<Record<string, unknown>>;
  for (const name of namesOf(options)) {
    if (fields[name] === undefined) continue;
    if (!known.includes(name)) throw unknownOption(call, name);
    if (FLAGS.includes(name) && typeof fields[name] !== 'boolean')
      throw optionError(call, `${name}: must be true or false`);
  }
}

/** Copies options. Unlike a spread, it keeps the known options that they inherit, such as the getters of a class. */
export function copyOptions<Options extends object>(call: Call, options: Options): Options {
  const known: readonly string[] = OPTIONS[call];
  const present = known.filter((name) => name in Object(options));
  return { ...options, ...Object.fromEntries(present.map((name) => [name, options[name as keyof Options]])) };
}
