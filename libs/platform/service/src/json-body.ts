import { type RawBodyRequest } from '@nestjs/common';
import { type FastifyAdapter } from '@nestjs/platform-fastify';
import { ApiError } from '@concordat/api';
import { isShallowJson, JSON_DEPTH_MAX } from '@concordat/protocol';
import { type IncomingHttpHeaders } from 'node:http';
import { invalidFields } from './parsed';

/** How a service reads the bodies of HTTP requests. */
export interface BodyOptions {
  /** The limit on a body's nesting, which is checked before parsing. The default is `JSON_DEPTH_MAX`. */
  readonly bodyDepthMax?: number | undefined;
  readonly bodyBytesMax: number;
  /** The limits of the routes that do not use `bodyBytesMax`, by method and path, such as `POST /a/b`. */
  readonly routeBytesMax?: Readonly<Record<string, number>>;
}

const decoder = new TextDecoder('utf-8', { fatal: true });

const malformed = (reason: string): ApiError =>
  new ApiError(400, 'MALFORMED_JSON', `body is ${reason}`, [{ field: 'body', message: `is ${reason}` }]);

const unexpectedBody = (method: string): ApiError =>
  invalidFields([{ field: 'body', message: `is not read by ${method}: send the fields as query parameters` }]);

const isEmpty = (headers: IncomingHttpHeaders): boolean =>
  headers['transfer-encoding'] === undefined && (headers['content-length'] ?? '0') === '0';

function parseBody(body: Uint8Array, depthMax: number): unknown {
  if (!isShallowJson(body, depthMax)) throw malformed(`nested more than ${String(depthMax)} levels deep`);
  try {
    return JSON.parse(decoder.decode(body));
  } catch {
    throw malformed('not JSON text in UTF-8');
  }
}

/**
 * Reads JSON bodies, and rejects any other content type with 415. As is usual in Nest, handlers find the unparsed body
 * in `rawBody`.
 */
export function acceptJsonOnly(adapter: FastifyAdapter, options: BodyOptions): void {
  const { bodyDepthMax = JSON_DEPTH_MAX, bodyBytesMax, routeBytesMax } = options;
  const fastify = adapter.getInstance();
  fastify.addHook('onRoute', (route) => {
    route.bodyLimit = routeBytesMax?.[`${String(route.method)} ${route.url}`] ?? bodyBytesMax;
  });
  fastify.addHook('preValidation', ({ method, headers }, _reply, done) => {
    done((method === 'GET' || method === 'HEAD') && !isEmpty(headers) ? unexpectedBody(method) : undefined);
  });
  fastify.removeAllContentTypeParsers();
  fastify.addContentTypeParser<Buffer>('application/json', { parseAs: 'buffer' }, (request, body, done) => {
    // For an unknown route, which anybody may call, Fastify reads up to its default limit of 1 MiB.
    if (request.is404 && body.length > bodyBytesMax)
      throw new ApiError(413, 'PAYLOAD_TOO_LARGE', 'Request body is too large');
    (request as RawBodyRequest<typeof request>).rawBody = body;
    done(null, parseBody(body, bodyDepthMax));
  });
}
