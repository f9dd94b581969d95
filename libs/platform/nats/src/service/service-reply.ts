import { ApiError, type ErrorBody, type ErrorReply } from '@concordat/api/api-error';
import { writeJson } from '@concordat/protocol';
import { type NestEnvelope, nestReply } from './nest-envelope';

const HEADER_BYTES_MAX = 1_024;
const MESSAGE_LENGTH_MAX = 1_024;

/** Encodes a handler's result. Throws an ApiError if it exceeds `bytesMax`. */
export function encodeResponse(value: unknown, nest: NestEnvelope | undefined, bytesMax: number): Uint8Array {
  const json = writeJson(value);
  const bytes = Buffer.from(nest === undefined ? json : nestReply(nest, 'response', json));
  if (bytes.length <= bytesMax) return bytes;
  const message = `the response is ${bytes.length} bytes, but the broker's limit is ${bytesMax}`;
  throw new ApiError(500, 'REPLY_TOO_LARGE', message);
}

/** Encodes an error. Its details are omitted if they are too large or cannot be serialized (a cycle, a BigInt). */
export function encodeError(
  { status, body }: ErrorReply,
  nest: NestEnvelope | undefined,
  bytesMax: number,
): Uint8Array {
  const textOf = (error: ErrorBody['error']): string =>
    nest === undefined ? JSON.stringify({ error }) : nestReply(nest, 'err', JSON.stringify({ ...error, status }));
  try {
    const text = textOf(body.error);
    if (text.length * 3 + HEADER_BYTES_MAX <= bytesMax) return Buffer.from(text);
  } catch {
    // The error is sent without its details.
  }
  return Buffer.from(textOf({ code: body.error.code, message: body.error.message.slice(0, MESSAGE_LENGTH_MAX) }));
}
