import { selectOperation, type NamedOperation } from '@concordat/api';
import { NATS_SERVICE, type ServiceContext } from '@concordat/nats';
import { Get, HttpCode, Post, Req, Res, type Type } from '@nestjs/common';
import { Ctx, MessagePattern, Payload } from '@nestjs/microservices';
import { whileAuthorized } from '../access/access-watch';
import { httpSource, natsSource } from '../access/call-source';
import { callerOf } from '../access/caller-check';
import { headerCheck } from './check-headers';
import { type Call, type HttpReply, type HttpRequest } from './handlers';
import { httpReader, natsReader } from './read-request';

type Handler = (request: unknown, call: Call) => unknown;

/** The base class of a controller whose methods are generated from the table of operations; see Serves. */
export abstract class OperationsController {
  readonly handlers: Readonly<Record<string, Handler>>;

  /** Throws if an operation has no handler. */
  constructor(operations: readonly NamedOperation[], handlers: Readonly<Record<string, unknown>>) {
    for (const { name } of operations)
      if (typeof handlers[name] !== 'function') throw new Error(`the operation ${name} has no handler`);
    this.handlers = handlers as Readonly<Record<string, Handler>>;
  }
}

/** A controller method, with the decorators to apply to the method and to its parameters. */
interface Method {
  readonly value: (this: OperationsController, first: never, second: never) => unknown;
  readonly decorators: readonly MethodDecorator[];
  readonly parameters: readonly ParameterDecorator[];
}

/** Converts `{name}` path parameters to the router's `:name` syntax. */
export const routed = (http: string): string => http.replaceAll(/\{(\w+)\}/g, ':$1');

function routeMethod(http: string, operation: NamedOperation): Method {
  const [method, path] = routed(http).split(' ');
  const read = httpReader(operation);
  const checkHeaders = headerCheck(operation);
  return {
    decorators: [(method === 'GET' ? Get : Post)(path), HttpCode(operation.statuses?.[0] ?? 200)],
    parameters: [Req(), Res({ passthrough: true })],
    value(request: HttpRequest, reply: HttpReply) {
      const { request: input, document } = read(request);
      const header: Call['header'] = (name) => request.headers[name.toLowerCase()];
      checkHeaders(header);
      const caller = callerOf(request);
      const call: Call = { document, header, source: httpSource(request), caller, http: { request, reply } };
      const handle = (): unknown => this.handlers[operation.name]?.(input, call);
      return caller?.isCurrent === undefined ? handle() : whileAuthorized(caller, operation.role === 'reader', handle);
    },
  };
}

/** The endpoints of the previous release that an older release's stored broker configuration may deny. */
const LATE_ENDPOINTS = /^(tickets\.(upload|arguments|equal)|state\.(app|changes|client|quotas))/;

/** Returns whether a process can be ready without an endpoint. A broker's configuration lists each permitted one. */
const isOptionalEndpoint = (endpoint: string, sharing: readonly Pick<NamedOperation, 'since'>[]): boolean =>
  LATE_ENDPOINTS.test(endpoint) || sharing.every(({ since }) => since !== undefined);

function endpointMethod(endpoint: string, first: NamedOperation, sharing: readonly NamedOperation[]): Method {
  const read = natsReader(first, ...sharing.slice(1));
  const headerChecks = new Map(sharing.map((each) => [each, headerCheck(each)]));
  const extras = {
    raw: first.raw !== undefined,
    isWrite: sharing.some(({ http, role }) => http?.startsWith('POST') === true && role !== 'reader'),
    inFlightMax: first.inFlightMax,
    optional: isOptionalEndpoint(endpoint, sharing),
  };
  return {
    decorators: [MessagePattern(endpoint, NATS_SERVICE, extras)],
    parameters: [Payload(), Ctx()],
    value(payload: unknown, context: ServiceContext) {
      const header: Call['header'] = (name) => context.header(name);
      const { request, document } = read(payload, header, context.payload);
      const operation = sharing.length === 1 ? first : selectOperation(sharing, request);
      headerChecks.get(operation ?? first)?.(header);
      const source = natsSource(context.inbox, context.member);
      const sharedSubject = context.subject.endsWith(`.api.${endpoint}`) ? context.subject : undefined;
      return operation && this.handlers[operation.name]?.(request, { document, header, source, sharedSubject });
    },
  };
}

/** Adds the HTTP routes and NATS endpoints of these operations to a subclass of OperationsController. */
export function Serves(operations: readonly NamedOperation[]): (controller: Type<OperationsController>) => void {
  return ({ prototype }: { readonly prototype: object }) => {
    const define = (key: string, { value, decorators, parameters }: Method): void => {
      Object.defineProperty(prototype, key, { value });
      for (const [index, decorate] of parameters.entries()) decorate(prototype, key, index);
      for (const decorate of decorators) decorate(prototype, key, { value });
    };
    for (const operation of operations) {
      const { http, verb: endpoint } = operation;
      const sharing = operations.filter((other) => other.verb === endpoint);
      if (http !== undefined) define(http, routeMethod(http, operation));
      if (endpoint !== undefined && sharing[0] === operation)
        define(`NATS ${endpoint}`, endpointMethod(endpoint, operation, sharing));
    }
  };
}
