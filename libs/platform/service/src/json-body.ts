import { type RawBodyRequest } from '@nestjs/common';
import { type FastifyAdapter } from '@nestjs/platform-fastify';
import { ApiError } from '@concordat/api';
import { type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { invalidFields } from './parsed';

/** A parsed request body, or the reason why it is invalid. The reason completes the sentence "body is ...". */
type BodyReading = { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly reason: string };

/** How a service reads the bodies of HTTP requests. */
export interface BodyOptions {
  /** Parses a body as JSON. It must not throw, however deeply the body is nested. */
  readonly readBody: (body: Uint8Array) => BodyReading;
  readonly bodyBytesMax: number;
  /** The limits of the routes that do not use `bodyBytesMax`, by method and path, such as `POST /a/b`. */
  readonly routeBytesMax?: Readonly<Record<string, number>>;
}

const METHODS_WITH_BODY: ReadonlySet<string> = new Set(['POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS']);
const JSON_TYPE = /^\s*application\/json\s*(;|$)/i;
/** The UTF-8 byte order mark, which some editors put at the start of a file. */
const BYTE_ORDER_MARK = Buffer.of(0xef, 0xbb, 0xbf);

const tooLarge = (): ApiError => new ApiError(413, 'PAYLOAD_TOO_LARGE', 'Request body is too large');

const notJson = (): ApiError =>
  new ApiError(415, 'UNSUPPORTED_MEDIA_TYPE', 'the content type must be application/json');

const malformed = (reason: string): ApiError =>
  new ApiError(400, 'MALFORMED_JSON', `body is ${reason}`, [{ field: 'body', message: `is ${reason}` }]);

const unexpectedBody = (method: string): ApiError =>
  invalidFields([{ field: 'body', message: `is not read by ${method}: send the fields as query parameters` }]);

const isEmpty = (headers: IncomingHttpHeaders): boolean =>
  headers['transfer-encoding'] === undefined && (headers['content-length'] ?? '0') === '0';

/** Calls `done` once, with the whole body or with the reason why it stopped reading. */
function collect(stream: IncomingMessage, bytesMax: number, done: (body: Buffer | ApiError) => void): void {
  const chunks: Buffer[] = [];
  let bytes = 0;
  const end = (result: Buffer | ApiError): void => {
    stream.off('data', onData).off('end', onEnd).off('error', onError);
    done(result);
  };
  const onData = (chunk: Buffer): void => {
    bytes += chunk.length;
    if (bytes > bytesMax) end(tooLarge());
    else chunks.push(chunk);
  };
  const onEnd = (): void => end(Buffer.concat(chunks));
  const onError = ({ message }: Error): void => end(new ApiError(400, 'BAD_REQUEST', message));
  if (Number(stream.headers['content-length']) > bytesMax) done(tooLarge());
  else stream.on('data', onData).on('end', onEnd).on('error', onError);
}

/**
 * Reads JSON bodies, and rejects any other content type with 415. As is usual in Nest, handlers find the unparsed body
 * in `rawBody`. A hook replaces Fastify's parsers, because those call `AsyncResource.bind`. Up to Node.js 24, that
 * function keeps each request in memory until the next full garbage collection.
 */
export function acceptJsonOnly(adapter: FastifyAdapter, { readBody, bodyBytesMax, routeBytesMax }: BodyOptions): void {
  const fastify = adapter.getInstance();
  fastify.removeAllContentTypeParsers();
  for (const method of METHODS_WITH_BODY) fastify.addHttpMethod(method, { hasBody: false, overrideExisting: true });
  fastify.addHook('preValidation', (request, reply, done) => {
    const { method, headers, raw } = request;
    const type = headers['content-type'];
    const take = (body: Buffer | ApiError): ApiError | undefined => {
      if (body instanceof ApiError) {
        // The client may still be sending the body.
        reply.header('connection', 'close');
        return body;
      }
      const text = body.subarray(0, 3).equals(BYTE_ORDER_MARK) ? body.subarray(3) : body;
      const reading = readBody(text);
      if (!reading.ok) return malformed(reading.reason);
      (request as RawBodyRequest<typeof request>).rawBody = text;
      request.body = reading.value;
      return undefined;
    };
    if (!METHODS_WITH_BODY.has(method)) done(isEmpty(headers) ? undefined : unexpectedBody(method));
    else if (type === undefined && isEmpty(headers)) done();
    else if (!JSON_TYPE.test(type ?? '')) done(request.is404 ? undefined : notJson());
    else {
      const bytesMax = routeBytesMax?.[`${method} ${request.routeOptions.url ?? ''}`] ?? bodyBytesMax;
      collect(raw, bytesMax, (body) => done(take(body)));
    }
  });
}
