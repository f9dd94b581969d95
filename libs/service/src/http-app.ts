import {
  type DynamicModule,
  type LoggerService,
  type NestApplicationOptions,
  type RawBodyRequest,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { ApiError } from '@concordat/nats';
import { type InvariantError, writeJson } from '@concordat/protocol';
import { randomUUID } from 'node:crypto';
import { followCertificate } from './access/certificate';
import { admitCallers, admitPages, type Door, OPEN_DOOR } from './access/door';
import { answerSocket } from './answer-socket';
import { answerFrameworkError, type ErrorLogger, type ErrorSink, HttpErrors } from './http-errors';

/** What a body says, or why it says nothing, as the end of a sentence. */
export type BodyReading =
  { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly reason: string };

/** What an HTTP application is made of. */
export interface HttpAppOptions {
  readonly module: DynamicModule;
  /** Reads a body as JSON. Must not throw, however deeply it is nested. */
  readonly readBody: (body: Uint8Array) => BodyReading;
  readonly bodyBytesMax: number;
  /** Who may come in. Everybody, without it. */
  readonly door?: Door;
  /** What every answer says of the service, besides `X-Request-ID`. */
  readonly stateHeaders?: StateHeaders;
  readonly logger: ErrorLogger;
  readonly onFatal: (error: InvariantError) => void;
  /** Nest's own words; nothing is said without it. */
  readonly nestLogger?: LoggerService;
}

type NestOptions = Pick<NestApplicationOptions, 'logger' | 'abortOnError' | 'bodyParser' | 'httpsOptions'>;

/** A client's id is 43 characters, its nonce 20: no legal path is longer. */
const PARAM_LENGTH_MAX = 256;
const REQUEST_TIMEOUT_MS = 30_000;

/** What some editors begin a file with. */
const BYTE_ORDER_MARK = Buffer.of(0xef, 0xbb, 0xbf);

/** Every other content type is 415. A handler finds the body as it was written where Nest puts it, in `rawBody`. */
function acceptJsonOnly(adapter: FastifyAdapter, readBody: HttpAppOptions['readBody']): void {
  const fastify = adapter.getInstance();
  fastify.removeAllContentTypeParsers();
  fastify.addContentTypeParser<Buffer>('application/json', { parseAs: 'buffer' }, (request, body, done) => {
    const text = body.subarray(0, 3).equals(BYTE_ORDER_MARK) ? body.subarray(3) : body;
    (request as RawBodyRequest<typeof request>).rawBody = text;
    const reading = readBody(text);
    if (reading.ok) done(null, reading.value);
    else
      done(
        new ApiError(400, 'MALFORMED_JSON', `body is ${reading.reason}`, [
          { field: 'body', message: `is ${reading.reason}` },
        ]),
      );
  });
}

/** A Nest application on Fastify that takes JSON and answers every error in one form; not listening yet. */
export async function createHttpApp(options: HttpAppOptions): Promise<NestFastifyApplication> {
  const { door = OPEN_DOOR, stateHeaders = () => ({}) } = options;
  const { certificate } = door;
  const https = certificate && { cert: certificate.cert, key: certificate.key };
  const adapter = new FastifyAdapter({
    ...(https && { https }),
    bodyLimit: options.bodyBytesMax,
    routerOptions: { maxParamLength: PARAM_LENGTH_MAX },
    // A body that trickles in holds a socket, nothing else.
    requestTimeout: REQUEST_TIMEOUT_MS,
    forceCloseConnections: true,
    return503OnClosing: false,
    clientErrorHandler: (error, socket) => answerSocket(error, socket, stateHeaders()),
    genReqId: requestIdOf,
    requestIdHeader: false,
    frameworkErrors: (error: Error, request: { readonly id: string }, reply: unknown) => {
      // Nothing else sees these.
      writeHeaders(request.id, reply as ErrorSink, stateHeaders);
      answerFrameworkError(error, reply as ErrorSink);
    },
  });
  acceptJsonOnly(adapter, options.readBody);
  adapter.getInstance().setReplySerializer(writeJson);
  headAnswers(adapter, stateHeaders);
  admitCallers(adapter, door);
  const nest: NestOptions = {
    ...{ logger: options.nestLogger ?? false, abortOnError: false, bodyParser: false },
    // The adapter has made the server by now: Nest says its address by this.
    ...(https && { httpsOptions: https }),
  };
  const app = await NestFactory.create<NestFastifyApplication>(options.module, adapter, nest);
  admitPages(app, door);
  if (certificate) followCertificate(app.getHttpServer(), certificate);
  app.useGlobalFilters(new HttpErrors(options.logger, options.onFatal));
  return app;
}

/** Headers of every answer: how the service is at that moment. */
export type StateHeaders = () => Readonly<Record<string, string>>;

const REQUEST_ID = /^[A-Za-z0-9._-]{1,128}$/;

/** The name of a request: its sender's, or a new one. */
export function requestIdOf({ headers }: { readonly headers: Readonly<Record<string, unknown>> }): string {
  const given = headers['x-request-id'];
  return typeof given === 'string' && REQUEST_ID.test(given) ? given : randomUUID();
}

/** The part of a Fastify reply that is used here. */
interface HeaderSink {
  header(name: string, value: string): unknown;
}

/** Writes the headers that every answer has. */
export function writeHeaders(requestId: string, reply: HeaderSink, stateHeaders: StateHeaders): void {
  reply.header('X-Request-ID', requestId);
  for (const [name, value] of Object.entries(stateHeaders())) reply.header(name, value);
}

/** Has every answer carry its headers, those of errors and of what does not exist too. */
export function headAnswers(adapter: FastifyAdapter, stateHeaders: StateHeaders): void {
  adapter.getInstance().addHook('onSend', (request, reply, payload, done) => {
    writeHeaders(request.id, reply, stateHeaders);
    done(null, payload);
  });
}
