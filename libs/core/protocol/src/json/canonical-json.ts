import { checkUnicode } from '../utf8';

/** The keys of an object, prepared for serializing all objects that have the same keys. */
interface Layout {
  /** The keys in the order of `Object.keys`. */
  readonly keys: readonly string[];
  /** The keys in canonical order, each with the text that precedes its value. */
  readonly fields: readonly { readonly key: string; readonly prefix: string }[];
}

/** Recent layouts, by their first key. Requests and results have few shapes, and a layout takes long to build. */
const layouts = new Map<string | undefined, readonly Layout[]>();
/** Callers can choose keys, so the cache is limited. `characters` counts all keys of one layout. */
const CACHE_MAX = { firstKeys: 64, perFirstKey: 8, characters: 384 };

/**
 * Serializes a value as canonical JSON (RFC 8785): no white space, keys sorted by UTF-16 code units, and numbers and
 * strings formatted as in ECMAScript. Throws a RangeError for values that JSON cannot represent.
 */
export function canonicalJson(value: unknown): string {
  if (value === null || typeof value === 'boolean') return String(value);
  if (typeof value === 'string') return canonicalText(value);
  if (typeof value === 'number') {
    if (!Number.isFinite(value)) throw new RangeError(`JSON cannot represent the number ${String(value)}`);
    return String(value);
  }
  if (Array.isArray(value)) return canonicalArray(value);
  if (typeof value !== 'object') throw new RangeError(`JSON cannot represent a value of type ${typeof value}`);
  return canonicalObject(value, layoutOf(value));
}

function canonicalText(text: string): string {
  const written = JSON.stringify(text);
  // `JSON.stringify` escapes an unpaired surrogate, so a text without escapes has none.
  if (written.length > text.length + 2) checkUnicode(text);
  return written;
}

/** Returns the layout of an object. Reuses `previous` if it has the same keys, as the items of a list usually do. */
function layoutOf(value: object, previous?: Layout): Layout {
  const keys = Object.keys(value);
  if (previous !== undefined && hasKeys(previous, keys)) return previous;
  const similar = layouts.get(keys[0]) ?? [];
  for (const known of similar) if (hasKeys(known, keys)) return known;
  // By default, sort() compares UTF-16 code units, as RFC 8785 requires.
  const fields = [...keys]
    .sort()
    .map((key, index) => ({ key, prefix: `${index > 0 ? ',' : ''}${canonicalText(key)}:` }));
  const layout = { keys, fields };
  if (keys.join().length > CACHE_MAX.characters) return layout;
  if (layouts.size === CACHE_MAX.firstKeys) layouts.clear();
  layouts.set(keys[0], [layout, ...similar].slice(0, CACHE_MAX.perFirstKey));
  return layout;
}

function hasKeys(layout: Layout, keys: readonly string[]): boolean {
  if (layout.keys.length !== keys.length) return false;
  for (let index = 0; index < keys.length; index++) if (layout.keys[index] !== keys[index]) return false;
  return true;
}

function canonicalObject(value: object, { fields }: Layout): string {
  let text = '{';
  for (const { key, prefix } of fields)
    text += prefix + canonicalJson((value as Readonly<Record<string, unknown>>)[key]);
  return `${text}}`;
}

function canonicalArray(items: readonly unknown[]): string {
  let text = '';
  let layout: Layout | undefined;
  for (const item of items) {
    if (text !== '') text += ',';
    if (typeof item === 'object' && item !== null && !Array.isArray(item)) {
      layout = layoutOf(item, layout);
      text += canonicalObject(item, layout);
    } else text += canonicalJson(item);
  }
  return `[${text}]`;
}
