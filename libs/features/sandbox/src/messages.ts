// The messages from the prelude to the host. The first line of a message is its kind, and each other line is JSON. An
// application may exploit a bug in the engine, so a message can contain any bytes.
import { utf8Length, utf8Text } from '@concordat/protocol';
import {
  APP_BOUNDS,
  fail,
  FUNCTION_NAME,
  StoreRefusal,
  type Failure,
  type SandboxStore,
} from '@concordat/shared-state';
import { crash, limitReached, SANDBOX_LIMITS } from './limits';

export type Message = readonly string[];

/** The names of a module's functions. */
export type Functions = Readonly<Record<'calls' | 'queries', readonly string[]>>;

/** The file name of an application in the engine's stack traces. */
export const MODULE_NAME = 'app.mjs';
const MODULE_LINE = /[ (]app\.mjs:(\d{1,6})/;
const LINES_MAX = 6;
/** The maximum length of an application's text in a failure, in UTF-16 code units. */
const ERROR_UNITS = 1000;

export function decodeMessage(bytes: Uint8Array): Message {
  try {
    return utf8Text(bytes).split('\n', LINES_MAX);
  } catch (error) {
    // The decoder reports invalid bytes with a TypeError. Any other cause is a failure of the host.
    if ((error as { cause?: Error }).cause?.name === 'TypeError') crash();
    throw error;
  }
}

/** V8 parses JSON without recursion, so the depth of the value does not matter. */
export function parse(line = ''): unknown {
  try {
    return JSON.parse(line);
  } catch (error) {
    if (error instanceof SyntaxError) crash();
    throw error;
  }
}

const asText = (value: unknown): string => (typeof value === 'string' ? value : crash());
export const textOf = (line: string | undefined): string => asText(parse(line));

/** Returns a line that is valid JSON. A line that is too long is not parsed, because a limit rejects it. */
function jsonOf(line = ''): string {
  if (line.length <= APP_BOUNDS.jsonBytes) parse(line);
  return line;
}

/** Returns a short line of valid Unicode, which members can sign and a terminal can show. */
export function printable(text: string, unitsMax = ERROR_UNITS): string {
  const short = text.length > unitsMax ? `${text.slice(0, unitsMax)}...` : text;
  return short.replace(/\p{Cc}/gu, ' ').toWellFormed();
}

function errorText([kind, text, stack = '""']: Message): string {
  if (kind !== 'threw') crash();
  const line = MODULE_LINE.exec(textOf(stack))?.[1];
  return printable(textOf(text)) + (line === undefined ? '' : ` (line ${line})`);
}

/** Executes a request that the prelude makes during a call, and returns the response. */
export function respond([kind, first, second, third]: Message, store: SandboxStore): string | undefined {
  const text = textOf(first);
  switch (kind) {
    case 'get':
      return store.get(text);
    case 'put':
      store.put(text, jsonOf(second));
      return undefined;
    case 'delete':
      return String(store.delete(text));
    case 'list': {
      const limit = parse(third) ?? undefined;
      if (limit !== undefined && typeof limit !== 'number') crash();
      const entries = store.list(text, textOf(second), limit);
      return `[${entries.map(([key, json]) => `{"key":${JSON.stringify(key)},"value":${json}}`).join(',')}]`;
    }
    case 'not_json':
      throw new StoreRefusal(fail('APP_ERROR', 'app_not_json', { message: printable(text) }));
    default:
      return crash();
  }
}

/** Interprets the last message of a call. */
export function callOutcome(message: Message): { readonly output: string } | Failure {
  if (message[0] !== 'ok') return fail('APP_ERROR', 'app_threw', { message: errorText(message) });
  const output = jsonOf(message[1]);
  return utf8Length(output) > SANDBOX_LIMITS.output_bytes ? limitReached('output_bytes').failure : { output };
}

function namesOf(line: string | undefined): string[] {
  const names = parse(line);
  return Array.isArray(names) ? names.map(asText) : crash();
}

/** Interprets the message that follows the evaluation of a module. */
export function moduleOutcome(message: Message): Functions | Failure {
  if (message[0] !== 'ok') return fail('APP_ERROR', 'invalid_app_module', { message: errorText(message) });
  const calls = namesOf(message[1]);
  const queries = namesOf(message[2]);
  const most = Math.max(calls.length, queries.length);
  if (most === 0) return fail('APP_ERROR', 'no_app_functions');
  if (most > APP_BOUNDS.functions) return fail('APP_LIMIT', 'too_many_app_functions', { max: APP_BOUNDS.functions });
  const invalid = [...calls, ...queries].find((name) => !FUNCTION_NAME.test(name));
  if (invalid !== undefined) return fail('APP_ERROR', 'invalid_app_function_name', { name: printable(invalid) });
  return { calls, queries };
}
