import {
  eachItem,
  eachMember,
  endOfValue,
  isExactNumber,
  isShallowJson,
  JSON_DEPTH_MAX,
  JsonText,
  notJsonMessage,
  skipSpace,
} from '@concordat/protocol';
import { checkSurplus } from '../options/check-options';
import { CertificateError } from './json-fields';

/** The certificate field that contains the proposed value, whose text must be preserved exactly. */
const OWN_VALUE = 'decided_value';

const utf8 = new TextEncoder();
const refuse = (reason: string): never => {
  throw new CertificateError(reason);
};
const nameIn = (path: string, key: string | number): string =>
  typeof key === 'number' ? `${path}[${String(key)}]` : path === '' ? key.slice(0, 80) : `${path}.${key.slice(0, 80)}`;

/**
 * Returns whether all JSON parsers read this number as the same value. Parsers agree on how to round fractions, but
 * disagree on large integers and on numbers that overflow.
 */
function isReadAlike(token: string): boolean {
  const number = Number(token);
  return (Number.isFinite(number) && !Number.isInteger(number)) || isExactNumber(token);
}

/** Rejects JSON that parsers could read differently, and returns the offset at which the value at `at` ends. */
function check(text: string, at: number, path: string, levelsLeft: number): number {
  if (levelsLeft === 0) refuse(`${path} is nested more than ${String(JSON_DEPTH_MAX)} levels deep`);
  if (text.startsWith('{', at)) {
    const keys = new Set<string>();
    return eachMember(text, at, (key, from) => {
      const name = nameIn(path, key);
      if (keys.has(key)) refuse(`${name} appears twice`);
      keys.add(key);
      return name === OWN_VALUE ? endOfValue(text, from) : check(text, from, name, levelsLeft - 1);
    });
  }
  if (text.startsWith('[', at)) {
    let index = 0;
    return eachItem(text, at, (from) => check(text, from, nameIn(path, index++), levelsLeft - 1));
  }
  const end = endOfValue(text, at);
  const token = text.slice(at, end);
  if (/^[-\d]/.test(token) && !isReadAlike(token)) refuse(`${path} is a number that cannot be represented exactly`);
  return end;
}

/** Replaces `decided_value` with its original text, because JavaScript may lose digits when it parses the value. */
function keepOwnValue(text: string, value: unknown): void {
  if (typeof value !== 'object' || value === null || !Object.hasOwn(value, OWN_VALUE)) return;
  eachMember(text, skipSpace(text, 0), (key, from) => {
    const end = endOfValue(text, from);
    const own = text.slice(from, end);
    if (key !== OWN_VALUE) return end;
    if (!isShallowJson(utf8.encode(own))) refuse(`${key} is nested more than ${String(JSON_DEPTH_MAX)} levels deep`);
    (value as Record<string, unknown>)[OWN_VALUE] = new JsonText(own);
    return end;
  });
}

/**
 * Parses the JSON text of a certificate file, and rejects text that different parsers could read differently.
 *
 * White space, escapes, key order and a byte order mark do not matter. Throws a {@link CertificateError} for invalid
 * JSON, a duplicate key, or an integer that JavaScript would round.
 */
export function parseExactly(text: string, ...surplus: []): unknown {
  checkSurplus('parseExactly', surplus);
  const bare = text.startsWith('\ufeff') ? text.slice(1) : text;
  let value: unknown;
  try {
    value = JSON.parse(bare);
  } catch {
    return refuse(notJsonMessage(bare));
  }
  check(bare, skipSpace(bare, 0), '', JSON_DEPTH_MAX);
  keepOwnValue(bare, value);
  return value;
}
