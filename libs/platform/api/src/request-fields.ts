import {
  compactJson,
  fromBase64Url,
  isId,
  isShallowJson,
  JSON_DEPTH_MAX,
  JsonText,
  parseCursor,
  parseProposalId,
} from '@concordat/protocol';
import { z } from 'zod';
import { TIMEOUT_MS } from './routes';

// Each error message completes a sentence that begins with the field's name.

/** Returns the schema of a request that has exactly these fields. */
export const fields = <T extends z.ZodRawShape>(shape: T) => z.strictObject(shape, 'must be a JSON object');

/** Returns the schema of an integer from `min` to `max`. */
export const integer = (min: number, max = Number.MAX_SAFE_INTEGER) => {
  const message = `must be an integer from ${min} to ${max}`;
  return z.number(message).int(message).min(min, message).max(max, message);
};

/** Returns the schema of a page size, which defaults to its maximum. */
export const limit = (max: number) => integer(1, max).default(max);

/** Returns the schema of a string that must be one of `values`. */
export const oneOf = <const T extends readonly [string, ...string[]]>(values: T) =>
  z.enum(values, `must be one of ${values.join(', ')}`);

export const flag = z.boolean('must be true or false').default(false);
export const anyText = z.string('must be a string');
export const id = anyText.refine(isId, 'must match [A-Za-z0-9_-]{1,63}');
export const hexDigest = anyText.regex(/^[0-9a-f]{64}$/, 'must be 64 hexadecimal digits');
export const jsonObject: z.ZodType<object, object> = z.record(z.string(), z.unknown(), 'must be a JSON object');

export const timeout = integer(TIMEOUT_MS.min, TIMEOUT_MS.max).default(TIMEOUT_MS.default);

export const isProposalId = (text: string): boolean => parseProposalId(text) !== undefined;
/** The schema of a request that names one proposal. */
export const ofProposal = fields({
  proposal_id: anyText.refine(isProposalId, 'must be <node>:<view>:<n> or <client>:<nonce>'),
});

/** The fields that select a page of the history. */
export const historyPage = {
  limit: integer(1, 100),
  cursor: anyText.refine((input) => parseCursor(input) !== undefined, 'must be the next_cursor of an earlier response'),
  scope: oneOf(['proposals', 'requests', 'all']),
  oldest: integer(1),
};

function refused(context: z.RefinementCtx, message: string): never {
  context.addIssue({ code: 'custom', message });
  return z.NEVER;
}

/**
 * Returns the schema of bytes in base64url. `notString` is the error message for a value that is not a string.
 * `undecodable` is the message for an invalid string, and defaults to the decoder's message.
 */
export const bytes = (notString = 'must be a base64url string', undecodable?: string) =>
  z.string(notString).transform((text, context) => {
    try {
      return fromBase64Url(text);
    } catch (error) {
      return refused(context, undecodable ?? (error as Error).message);
    }
  });

/** The JSON text of a value in the form in which it is ordered. */
export interface OrderedText {
  readonly bytes: Uint8Array;
  /**
   * True if the original text exceeded the size limit and was compacted by removing white space and redundant escapes
   * and digits. The JSON value is unchanged.
   */
  readonly isCompacted: boolean;
}

const utf8 = new TextEncoder();

/**
 * Returns a transform that converts a JSON value to the text that is ordered. A `JsonText` keeps its original text if
 * it fits; any other value is serialized.
 */
export const asOrdered =
  (bytesMax: number) =>
  (value: unknown, context: z.RefinementCtx): OrderedText => {
    if (value === undefined) return refused(context, 'is required');
    const text = value instanceof JsonText ? value.text : JSON.stringify(value);
    const written = utf8.encode(text);
    if (!isShallowJson(written)) return refused(context, `is nested more than ${JSON_DEPTH_MAX} levels deep`);
    if (written.length <= bytesMax) return { bytes: written, isCompacted: false };
    const compact = utf8.encode(compactJson(text));
    if (compact.length <= bytesMax) return { bytes: compact, isCompacted: true };
    return refused(context, `is ${compact.length} bytes as compact JSON, but at most ${bytesMax} are allowed`);
  };
