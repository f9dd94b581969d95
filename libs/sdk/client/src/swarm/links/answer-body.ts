import { isRecord } from '@concordat/protocol';
import { parseResponse } from '../../json/value-texts';
import { UnreachableError } from '../errors';

/** The parts of a response that the client reads. Without a `body` stream, the text is already read in full. */
export type TextResponse = Pick<Response, 'ok' | 'status' | 'text'> &
  Partial<Pick<Response, 'body'>> & { readonly headers?: Pick<Response['headers'], 'get'> };

/** The largest response or WebSocket frame that the client reads, after decompression. */
export const ANSWER_BYTES_MAX = 64 * 1024 * 1024;

/** A server sent or announced a response of more than ANSWER_BYTES_MAX bytes. */
export class AnswerTooLargeError extends Error {
  constructor() {
    super(`the response exceeds the limit of ${ANSWER_BYTES_MAX} bytes`);
  }
}

/** Reads a response's body as text. Cancels the download and rejects as soon as it exceeds ANSWER_BYTES_MAX. */
export async function readBody(response: TextResponse): Promise<string> {
  const reader = (response.body as ReadableStream<Uint8Array> | null | undefined)?.getReader();
  if (reader === undefined) return response.text();
  const decoder = new TextDecoder();
  const announced = Number(response.headers?.get('content-length'));
  let text = '';
  for (let bytes = 0; !(announced > ANSWER_BYTES_MAX) && bytes <= ANSWER_BYTES_MAX;) {
    const { done, value } = await reader.read();
    if (done) return text + decoder.decode();
    bytes += value.length;
    text += decoder.decode(value, { stream: true });
  }
  await reader.cancel();
  throw new AnswerTooLargeError();
}

/** Parses a member's response or frame. Throws an UnreachableError unless it is a JSON object. */
export function parseAnswer(text: string): object {
  let cause: unknown;
  try {
    const answer = parseResponse(text);
    if (isRecord(answer)) return answer;
  } catch (thrown) {
    cause = thrown;
  }
  throw new UnreachableError('the response is not a JSON object', { cause });
}
