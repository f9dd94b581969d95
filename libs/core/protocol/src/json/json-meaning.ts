import { eachItem, eachMember, endOfValue, skipSpace } from './json-scan';

/** The rules for rewriting JSON text. */
interface Form {
  readonly number: (text: string) => string;
  /** Sorts the fields of a JSON object. The names and values are already rewritten. */
  readonly order: (members: [key: string, value: string][]) => [key: string, value: string][];
}

/** Rewrites the JSON value at offset `at` and passes the result to `take`. Returns the offset after the value. */
function restate(text: string, at: number, form: Form, take: (written: string) => void): number {
  if (text.startsWith('{', at)) {
    const members: [string, string][] = [];
    const end = eachMember(text, at, (key, from) =>
      restate(text, from, form, (written) => members.push([JSON.stringify(key), written])),
    );
    const written = form.order(members).map(([key, value]) => `${key}:${value}`);
    take(`{${written.join()}}`);
    return end;
  }
  if (text.startsWith('[', at)) {
    const items: string[] = [];
    const end = eachItem(text, at, (from) => restate(text, from, form, (written) => items.push(written)));
    take(`[${items.join()}]`);
    return end;
  }
  const end = endOfValue(text, at);
  const token = text.slice(at, end);
  if (token.startsWith('"')) take(JSON.stringify(JSON.parse(token)));
  else take(/^[-\d]/.test(token) ? form.number(token) : token);
  return end;
}

function restated(text: string, form: Form): string {
  let result = '';
  restate(text, skipSpace(text, 0), form, (written) => (result = written));
  return result;
}

/** Returns a normal form of a JSON number that preserves its exact value: the significant digits and a power of ten. */
function exactNumber(text: string): string {
  const [mantissa = '', exponent = '0'] = text.toLowerCase().split('e');
  const [whole = '', fraction = ''] = mantissa.replace('-', '').split('.');
  const digits = whole + fraction;
  let [first, end] = [0, digits.length];
  while (digits[first] === '0') first++;
  while (end > first && digits[end - 1] === '0') end--;
  if (first === end) return '0';
  const power = BigInt(exponent) + BigInt(digits.length - end - fraction.length);
  return `${text.startsWith('-') ? '-' : ''}${digits.slice(first, end)}e${String(power)}`;
}

/** Returns true if parsing the number and formatting it again preserves its exact decimal value. */
export function isExactNumber(text: string): boolean {
  if (/^\d{1,15}$/.test(text)) return true;
  const number = Number(text);
  return Number.isFinite(number) && exactNumber(String(number)) === exactNumber(text);
}

const byKey = ([a]: [string, string], [b]: [string, string]): number => (a < b ? -1 : a > b ? 1 : 0);

/**
 * Normalizes JSON text, so that equivalent texts give the same result. White space, escapes, field order and number
 * notation are ignored. Every significant digit and every duplicate field is preserved. The input must be valid JSON of
 * bounded depth.
 */
export const jsonMeaning = (text: string): string =>
  restated(text, { number: exactNumber, order: (members) => members.sort(byKey) });

/**
 * Removes white space, unnecessary escapes and unnecessary digits from JSON text. The input must be valid JSON of
 * bounded depth.
 */
export const compactJson = (text: string): string =>
  restated(text, {
    number: (written) => {
      const shortest = String(Number(written));
      return shortest.length < written.length && isExactNumber(written) ? shortest : written;
    },
    order: (members) => members,
  });

/**
 * Returns true if `JSON.parse` loses no information from the text, such as digits or duplicate fields. The input must
 * be valid JSON of bounded depth.
 */
export function isExactJson(text: string): boolean {
  const read = JSON.stringify(JSON.parse(text));
  return read === text || jsonMeaning(read) === jsonMeaning(text);
}

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
/** C's `%.17g` prints this many digits, which identify a double although fewer may do so. */
const DOUBLE_DIGITS = 17;

const isUnsafeInteger = (written: string): boolean =>
  /^-?\d{16,}$/.test(written) && !Number.isSafeInteger(Number(written));

function isRounded(written: string): boolean {
  // A double keeps any 15 digits, unless it is near the ends of its range.
  if (/^-?[\d.]{1,15}(?:e[+-]?\d\d?)?$/i.test(written)) return false;
  const number = Number(written);
  if (String(number) === written) return false;
  if (!Number.isFinite(number)) return true;
  if (number === 0) return /^[^eE]*[1-9]/.test(written);
  if (isExactNumber(written)) return false;
  return Number.isInteger(number) || exactNumber(number.toPrecision(DOUBLE_DIGITS)) !== exactNumber(written);
}

/**
 * Returns the first number in valid JSON text that loses digits in `JSON.parse`, such as a 64-bit id or 1e400. It accepts
 * the text that a program prints for a double. With `onlySafe`, it also returns an integer from 2^53 on that has no
 * exponent, because its sender may have rounded it already. The rule is part of the protocol (Spec §19.4).
 */
export function findRoundedNumber(json: string, onlySafe = false): string | undefined {
  for (const [token] of json.matchAll(STRING_OR_NUMBER))
    if (!token.startsWith('"') && (isRounded(token) || (onlySafe && isUnsafeInteger(token)))) return token;
  return undefined;
}
