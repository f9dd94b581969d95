import type { Failure } from '@concordat/shared-state';
import { parse, printable, textOf, type Message } from '../messages';

const FRAMES_MAX = 10;
/** The maximum length of a function's name and of a thrown `code`, in UTF-16 code units. */
const NAME_UNITS = 100;
/** The prelude sends no longer stack, but a corrupted engine could. */
const STACK_UNITS = 2000;
/** The frame of a syntax error has no function. */
const FRAME = /^ {4}at (?:(.*) \()?app\.mjs:(\d{1,7}):(\d{1,7})\)?$/;

/** The replacements for globals of Node.js. These stay undefined, because libraries test for them. */
const ADVICE = new Map(
  Object.entries({
    Buffer: 'use Uint8Array, TextEncoder, btoa and atob',
    crypto: 'bundle a hash library, and pass random values in the input',
    fetch: 'pass the data in the input',
    Intl: 'apply locales and time zones in the client',
    performance: 'use the time that a call receives',
    process: 'let the bundler replace process.env',
    setTimeout: 'store a deadline, and compare it with the time of a later call',
  }).map(([name, advice]) => [`ReferenceError: '${name}' is not defined`, advice]),
);

/** Returns the module's frames in a stack of the engine, without the leading constructors of `classes`. */
export function positionOf(stack: string, classes: readonly string[] = []): Pick<Failure, 'line' | 'column' | 'stack'> {
  // Each frame ends with a line break, so the last line is empty or was cut.
  const lines = stack.slice(0, STACK_UNITS).split('\n').slice(0, -1);
  const all = lines.flatMap((text) => {
    const [, name = '<anonymous>', line, column] = FRAME.exec(text) ?? [];
    return line === undefined ? [] : { name, line: Number(line), column: Number(column) };
  });
  const constructors = all.findIndex(({ name }) => !classes.includes(name));
  const frames = all.slice(Math.max(0, constructors)).slice(0, FRAMES_MAX);
  const [first] = frames;
  if (first === undefined) return {};
  const texts = frames.map(({ name, line, column }) => `at ${printable(name, NAME_UNITS)} (app.mjs:${line}:${column})`);
  return { line: first.line, column: first.column, stack: texts.join('\n') };
}

/** Adds the position and the `code` of an exception to its failure. */
export function withDetails(failure: Failure, [kind, text, , stack, classes, codeLine]: Message): Failure {
  if (kind !== 'threw' || stack === undefined) return failure;
  const code = parse(codeLine);
  const advice = ADVICE.get(textOf(text));
  return {
    ...failure,
    ...(advice !== undefined && { params: { message: `${String(failure.params?.['message'])}: ${advice}` } }),
    ...(typeof code === 'string' && { app_code: printable(code, NAME_UNITS) }),
    ...(Number.isSafeInteger(code) && { app_code: (code as number) + 0 }),
    ...positionOf(textOf(stack), textOf(classes).split(' ', FRAMES_MAX)),
  };
}
