import { IncomingMessage, ServerResponse } from 'node:http';
import { stdSerializers } from 'pino';

/** The placeholder that replaces a secret in a log. */
export const CENSORED = '[censored]';

const DEPTH_MAX = 6;
// A field whose whole name is `key` is censored, because it may contain a private key. Names such as `publicKey` and
// `proposalKey` are not censored.
const SECRET =
  /^key$|secret|seed|passw|passphrase|token|authorization|credential|cookie|(?:private|signing|api|encryption)[-_]?key/i;

/** Returns true if a field with this name must never be logged. */
const isSecretName = (name: string): boolean => SECRET.test(name);

function censorFields(fields: object, depth: number): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]: [string, unknown]) => [
      name,
      isSecretName(name) ? CENSORED : censor(value, depth),
    ]),
  );
}

/**
 * Returns a copy of `value` in which every field with a secret name is censored. Values that are nested too deeply are
 * omitted. Requests and responses of node:http are returned unchanged: pino's serializers log a few of their fields,
 * and `createLogger` redacts those.
 */
export function censor(value: unknown, depth = 0): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof IncomingMessage || value instanceof ServerResponse) return value;
  if (ArrayBuffer.isView(value)) return `${value.byteLength} bytes`;
  if (value instanceof Date) return value;
  if (depth >= DEPTH_MAX) return '[too deep]';
  if (Array.isArray(value)) return value.map((item) => censor(item, depth + 1));
  if (value instanceof Error || Error.isError(value)) return censorFields(stdSerializers.err(value), depth + 1);
  if (value instanceof Map) return censorFields(Object.fromEntries(value) as object, depth + 1);
  if (value instanceof Set) return [...value].map((item) => censor(item, depth + 1));
  return censorFields(value, depth + 1);
}
