import { StateError } from '../state/state-error-class';
import { warn } from '../warn';
import { type Call, HARMFUL_NAMES, OPTIONS, STRICT_CALLS } from './option-table';

type Difference<A, B> = Exclude<A, B> | Exclude<B, A>;
type Drift<Name extends Call, Options> = Difference<keyof Options & string, (typeof OPTIONS)[Name][number]>;
/** Makes a check fail to compile if the table and the type of the options have different names. */
type InTable<Name extends Call, Options> = [Drift<Name, Options>] extends [never]
  ? unknown
  : { readonly differsFromTable: Drift<Name, Options> };

/** The calls that report every invalid option as a TypeError. */
const TYPE_ERROR_CALLS: readonly Call[] = ['connect', 'browser connect', 'requireApproval'];
/** Bounds the warnings of a program that passes its own data as options. */
const WARNINGS_MAX = 1_000;
const warned = new Set<string>();

function warnOnce(message: string): void {
  if (warned.has(message) || warned.size >= WARNINGS_MAX) return;
  warned.add(message);
  warn(message);
}

const optionError = (call: Call, message: string): Error =>
  TYPE_ERROR_CALLS.includes(call) ? new TypeError(message) : new StateError('INVALID_FIELD', message);

function checkHarmful(call: Call, options: Readonly<Record<string, unknown>>): void {
  for (const { names, unless, advice } of HARMFUL_NAMES[call] ?? []) {
    const name = names.find((each) => options[each] !== undefined);
    if (name !== undefined && unless.every((real) => options[real] === undefined))
      throw optionError(call, `${name}: unknown option; ${advice}`);
  }
}

function onUnknown(call: Call, name: string): void {
  const known = OPTIONS[call].join(', ');
  if (STRICT_CALLS.includes(call)) throw optionError(call, `${name}: unknown option; the options are ${known}`);
  warnOnce(`${call} ignores the unknown option ${JSON.stringify(name)}; its options are ${known}`);
}

function onSingleValue(call: Call): void {
  const rule = `must be an object with any of ${OPTIONS[call].join(', ')}`;
  // A bare idempotency key would be ignored, and a retry would then run the call twice.
  if (STRICT_CALLS.includes(call) || call === 'app.call') throw optionError(call, `options: ${rule}`);
  warnOnce(`${call} ignores its options, which ${rule}`);
}

/**
 * Throws or warns for each option that `call` would ignore (Spec §20.12). No message contains a value, which could be a
 * secret. Public calls must pass only known options to each other.
 */
export function checkOptions<Name extends Call, Options extends object>(
  call: Name,
  options: (Options & InTable<Name, Options>) | undefined,
): void {
  const given: unknown = options;
  if (typeof given === 'string' || given instanceof URL) onSingleValue(call);
  // `map` passes an index in place of the options.
  if (typeof given !== 'object' || given === null) return;
  const known: readonly string[] = OPTIONS[call];
  const fields = given as Readonly<Record<string, unknown>>;
  checkHarmful(call, fields);
  for (const name of Object.keys(fields))
    if (!known.includes(name) && fields[name] !== undefined) onUnknown(call, name);
}

/** Copies options. Unlike a spread, it keeps the known options that they inherit, such as the getters of a class. */
export function copyOptions<Options extends object>(call: Call, options: Options): Options {
  const known: readonly string[] = OPTIONS[call];
  const present = known.filter((name) => name in Object(options));
  return { ...options, ...Object.fromEntries(present.map((name) => [name, options[name as keyof Options]])) };
}
