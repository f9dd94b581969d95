import { fieldsOf, isBase64Url, isRefusal, refuse, type Refusal, unlessThrown } from '@concordat/protocol';
import { equalBytes, fromBase64Url, utf8Text } from '@concordat/protocol';

/** The parsed JSON value of a request that members interpret. */
export interface ReadRequest<K extends string> {
  readonly kind: K;
  /** Exactly the fields that the request's kind defines. Their values are not validated yet. */
  readonly fields: Readonly<Record<string, unknown>>;
}

/**
 * Parses a JSON object that has a `kind` field and exactly the fields of that kind. `shapes` lists the other fields of
 * each kind. If a kind's entry in `shapes` is undefined, the caller must check the fields.
 */
export function readRequest<K extends string>(
  value: Uint8Array,
  shapes: Readonly<Record<K, readonly string[] | undefined>>,
): ReadRequest<K> | Refusal {
  const json = unlessThrown((): unknown => JSON.parse(utf8Text(value)));
  if (json === undefined) return refuse('request: must be JSON text in UTF-8');
  const kind: unknown = typeof json === 'object' && json !== null && 'kind' in json ? json.kind : undefined;
  if (typeof kind !== 'string' || !Object.hasOwn(shapes, kind))
    return refuse(`kind: must be one of ${Object.keys(shapes).join(', ')}`);
  const shape = shapes[kind as K];
  if (shape === undefined) return { kind: kind as K, fields: json as Readonly<Record<string, unknown>> };
  const read = fieldsOf('request', json, ['kind', ...shape]);
  return isRefusal(read) ? read : { kind: kind as K, fields: read.fields };
}

/**
 * Returns the request if encoding it again reproduces `value`, and a refusal otherwise. This rejects duplicate fields
 * and any other JSON that is not canonical.
 */
export const ifCanonical = <R extends object>(
  request: R | Refusal,
  value: Uint8Array,
  encoded: (request: R) => Uint8Array,
): R | Refusal =>
  isRefusal(request) || equalBytes(encoded(request), value) ? request : refuse('request: must be canonical JSON');

/** Returns true if the value is an integer with 0 <= value < below. */
export const isCount = (value: unknown, below: number): value is number =>
  Number.isSafeInteger(value) && (value as number) >= 0 && (value as number) < below;

/**
 * Decodes a base64url field. Returns undefined if the field is invalid or empty, or if `length` is given and the size
 * differs.
 */
export function bytesOf(value: unknown, length?: number): Uint8Array | undefined {
  if (typeof value !== 'string' || value === '' || !isBase64Url(value)) return undefined;
  const bytes = fromBase64Url(value);
  return length === undefined || bytes.length === length ? bytes : undefined;
}
