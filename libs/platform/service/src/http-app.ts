import { type DynamicModule, type NestApplicationOptions } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { writeJson } from '@concordat/protocol';
import { randomUUID } from 'node:crypto';
import { type Server, type ServerOptions } from 'node:http';
import { type Certificate, followCertificate } from './access/certificate';
import { admitCallers, enableCors, type AccessPolicy } from './access/access-policy';
import { answerSocket } from './answer-socket';
import { answerFrameworkError, type ErrorSink } from './http-errors';
import { acceptJsonOnly, type BodyOptions } from './json-body';
import { shouldUpgrade } from './web-sockets';

/** How a service reads HTTP requests and writes responses. */
export interface HttpOptions extends BodyOptions {
  /** Returns the headers that every response carries in addition to `X-Request-ID`. */
  readonly stateHeaders?: StateHeaders;
}

/** Injection token of the HttpOptions. */
export const HTTP_OPTIONS = Symbol('HTTP options');

type NestOptions = Pick<NestApplicationOptions, 'logger' | 'abortOnError' | 'bodyParser' | 'httpsOptions'>;

/** No valid path parameter is longer than this: a client id has 43 characters, and a nonce at most 20. */
const PARAM_LENGTH_MAX = 256;
const REQUEST_TIMEOUT_MS = 30_000;

function rejectSchema(): never {
  throw new Error('a route has a JSON schema, which is not supported: declare its fields in the table of operations');
}

/**
 * Replaces Fastify's schema compilers, which the bundles do not contain. The table of operations validates requests,
 * and `writeJson` serializes responses.
 */
const NO_SCHEMAS = { compilersFactory: { buildValidator: rejectSchema, buildSerializer: rejectSchema } };

/**
 * Creates a Nest application on Fastify that accepts JSON and enforces the access policy. The module must provide
 * HTTP_OPTIONS. The application is not initialized yet.
 */
export async function createHttpApp(
  module: DynamicModule,
  accessPolicy: AccessPolicy,
): Promise<NestFastifyApplication> {
  // The adapter is created before the providers, but it uses this function only once it is listening.
  let stateHeaders: StateHeaders = () => ({});
  const { certificate } = accessPolicy;
  const http: ServerOptions = { shouldUpgradeCallback: (request) => shouldUpgrade(adapter.getHttpServer(), request) };
  const https = certificate && { ...http, cert: certificate.cert, key: certificate.key };
  const adapter: FastifyAdapter = new FastifyAdapter({
    ...(https ? { https } : { http }),
    routerOptions: { maxParamLength: PARAM_LENGTH_MAX },
    // Limit how long a client may take to send a request, so that a slow client cannot occupy a socket forever.
    requestTimeout: REQUEST_TIMEOUT_MS,
    // Fastify's default of 10 s would end a start on a slow machine. No plugin waits for anything but CPU time.
    pluginTimeout: 0,
    forceCloseConnections: true,
    // No service uses Express-style middleware, whose hook would run for every request.
    skipMiddie: true,
    schemaController: NO_SCHEMAS,
    return503OnClosing: false,
    clientErrorHandler: (error, socket) => answerSocket(error, socket, stateHeaders()),
    genReqId: requestIdOf,
    requestIdHeader: false,
    frameworkErrors: (error: Error, request: { readonly id: string }, reply: unknown) => {
      // These errors bypass the hooks and filters, so the headers are written here.
      writeHeaders(request.id, reply as ErrorSink, stateHeaders);
      answerFrameworkError(error, reply as ErrorSink);
    },
  });
  adapter.getInstance().setReplySerializer(writeJson);
  admitCallers(adapter, accessPolicy);
  enableCors(adapter, accessPolicy);
  const nest: NestOptions = {
    logger: false,
    abortOnError: false,
    bodyParser: false,
    // The adapter has already created the server. Nest uses this option only to report an https URL.
    ...(https && { httpsOptions: https }),
  };
  const app = await NestFactory.create<NestFastifyApplication>(module, adapter, nest);
  const options = app.get<HttpOptions>(HTTP_OPTIONS);
  stateHeaders = options.stateHeaders ?? stateHeaders;
  acceptJsonOnly(adapter, options);
  addResponseHeaders(adapter, stateHeaders);
  if (certificate) followOnAllServers(adapter, certificate);
  return app;
}

/** Fastify creates another server for each further address of `localhost`, and lists those only under a symbol. */
function followOnAllServers(adapter: FastifyAdapter, certificate: Certificate): void {
  const fastify = adapter.getInstance();
  followCertificate(fastify.server, certificate);
  fastify.addHook('onListen', (done) => {
    const key = Object.getOwnPropertySymbols(fastify).find((each) => each.description === 'fastify.serverBindings');
    const further = key === undefined ? [] : (Reflect.get(fastify, key) as readonly Server[]);
    for (const server of further) followCertificate(server, certificate);
    done();
  });
}

/** Returns the headers that describe the service's current state, for every response. */
type StateHeaders = () => Readonly<Record<string, string>>;

const REQUEST_ID = /^[A-Za-z0-9._-]{1,128}$/;

/** Returns the request id that the sender supplied, or a new id if it is missing or invalid. */
function requestIdOf({ headers }: { readonly headers: Readonly<Record<string, unknown>> }): string {
  const supplied = headers['x-request-id'];
  return typeof supplied === 'string' && REQUEST_ID.test(supplied) ? supplied : randomUUID();
}

/** The part of a Fastify reply that is used here. */
interface HeaderSink {
  header(name: string, value: string): unknown;
}

/** Writes the request id and the state headers to a response. */
function writeHeaders(requestId: string, reply: HeaderSink, stateHeaders: StateHeaders): void {
  reply.header('X-Request-ID', requestId);
  for (const [name, value] of Object.entries(stateHeaders())) reply.header(name, value);
}

/** Installs a hook that adds the standard headers to every response, including errors and unknown routes. */
function addResponseHeaders(adapter: FastifyAdapter, stateHeaders: StateHeaders): void {
  adapter.getInstance().addHook('onSend', (request, reply, payload, done) => {
    writeHeaders(request.id, reply, stateHeaders);
    done(null, payload);
  });
}
