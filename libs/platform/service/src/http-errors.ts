import { type ArgumentsHost, Catch, type ExceptionFilter, HttpException } from '@nestjs/common';
import { ApiError, errorReply, type ErrorReply } from '@concordat/api';
import { InvariantError } from '@concordat/protocol';

/** Logs unexpected errors, whose details are hidden from the caller. A pino logger satisfies this interface. */
export interface ErrorLogger {
  error(fields: Readonly<Record<string, unknown>>, message: string): void;
}

/** The part of a Fastify reply that is needed to send an error. */
export interface ErrorSink {
  status(code: number): ErrorSink;
  header(name: string, value: string): ErrorSink;
  send(body: unknown): unknown;
}

const CODES: Readonly<Record<number, string>> = {
  400: 'BAD_REQUEST',
  404: 'NOT_FOUND',
  405: 'METHOD_NOT_ALLOWED',
  408: 'REQUEST_TIMEOUT',
  413: 'PAYLOAD_TOO_LARGE',
  414: 'URI_TOO_LONG',
  415: 'UNSUPPORTED_MEDIA_TYPE',
};

function statusOf(thrown: unknown): number | undefined {
  if (thrown instanceof HttpException) return thrown.getStatus();
  const status = (thrown as { readonly statusCode?: unknown } | null)?.statusCode;
  return typeof status === 'number' && status >= 400 && status < 500 ? status : undefined;
}

/** Converts the framework's own 4xx errors to ApiErrors. Returns any other value unchanged. */
function asApiError(thrown: unknown): unknown {
  const status = statusOf(thrown);
  if (thrown instanceof ApiError || status === undefined || status >= 500) return thrown;
  const code = CODES[status] ?? 'BAD_REQUEST';
  const message = status === 415 ? 'the content type must be application/json' : (thrown as Error).message;
  return new ApiError(status, code, message);
}

/**
 * Sends the errors that Fastify raises before routing, which bypass the exception filter: paths that are too long or
 * badly escaped.
 */
export function answerFrameworkError(error: Error, reply: ErrorSink): void {
  const { status, body } = errorReply(asApiError(error));
  reply.status(status).send(body);
}

/** Sends every exception of a request as `{error: {code, message, details}}`. */
@Catch()
export class HttpErrors implements ExceptionFilter<unknown> {
  constructor(
    private readonly logger: ErrorLogger,
    /** Called on an InvariantError. The process must then stop. */
    private readonly onFatal: (error: InvariantError) => void,
  ) {}

  catch(thrown: unknown, host: ArgumentsHost): void {
    const reply: ErrorReply = errorReply(asApiError(thrown));
    const http = host.switchToHttp();
    const { id } = http.getRequest<{ readonly id: string }>();
    if (!reply.intended) this.logger.error({ err: thrown, request_id: id }, 'request failed');
    const response = http.getResponse<ErrorSink>();
    if (reply.status === 429) response.header('Retry-After', '1');
    response.status(reply.status).send(reply.body);
    if (thrown instanceof InvariantError) this.onFatal(thrown);
  }
}
