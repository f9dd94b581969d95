import { meantBy, type NamedOperation } from '@concordat/api';
import { NATS_SERVICE, type ServiceContext } from '@concordat/nats';
import { Controller, Get, HttpCode, Post, Req, Res, type Type } from '@nestjs/common';
import { Ctx, MessagePattern, Payload } from '@nestjs/microservices';
import { type Call, type HttpReply, type HttpRequest } from './handlers';
import { httpReader, natsReader } from './read-request';

/** An operation with what answers it. */
interface Served extends NamedOperation {
  readonly handle: (request: unknown, call: Call) => unknown;
}

/** A method of a controller, with the decorators that would stand before it and its parameters. */
interface Method {
  readonly value: (first: never, second: never) => unknown;
  readonly decorators: readonly MethodDecorator[];
  readonly parameters: readonly ParameterDecorator[];
}

/** Method and path as the router writes them. */
export const routed = (http: string): string => http.replaceAll(/\{(\w+)\}/g, ':$1');

function routeMethod(http: string, operation: Served): Method {
  const [method, path] = routed(http).split(' ');
  const read = httpReader(operation);
  return {
    decorators: [(method === 'GET' ? Get : Post)(path), HttpCode(operation.statuses?.[0] ?? 200)],
    parameters: [Req(), Res({ passthrough: true })],
    value: (request: HttpRequest, reply: HttpReply) => {
      const { request: input, document } = read(request);
      const header: Call['header'] = (name) => request.headers[name.toLowerCase()];
      return operation.handle(input, { document, header, http: { request, reply } });
    },
  };
}

/** Broker configurations list each verb. One that these releases wrote permits no later verb, and must keep working. */
const RELEASES_WITH_REQUIRED_VERBS: readonly string[] = ['0.1.0', '0.2.0'];

/** Whether a process is ready without the verb that these operations share. */
export const isOptionalVerb = (sharing: readonly Pick<NamedOperation, 'since'>[]): boolean =>
  !sharing.some(({ since }) => RELEASES_WITH_REQUIRED_VERBS.includes(since));

function verbMethod(verb: string, first: Served, sharing: readonly Served[]): Method {
  const read = natsReader(first, sharing[1]);
  const extras = { raw: first.raw !== undefined, inFlightMax: first.inFlightMax, optional: isOptionalVerb(sharing) };
  return {
    decorators: [MessagePattern(verb, NATS_SERVICE, extras)],
    parameters: [Payload(), Ctx()],
    value: (payload: unknown, context: ServiceContext) => {
      const header: Call['header'] = (name) => context.header(name);
      const { request, document } = read(payload, header, context.payload);
      return (sharing.length === 1 ? first : meantBy(sharing, request))?.handle(request, { document, header });
    },
  };
}

/** A Nest controller with the routes and verbs of these operations. Throws an Error when one has no handler. */
export function controllerOf(operations: readonly NamedOperation[], handlers: Readonly<Record<string, unknown>>): Type {
  @Controller()
  class OperationsController {}
  const { prototype } = OperationsController;
  const define = (key: string, { value, decorators, parameters }: Method): void => {
    Object.defineProperty(prototype, key, { value });
    for (const [index, decorate] of parameters.entries()) decorate(prototype, key, index);
    for (const decorate of decorators) decorate(prototype, key, { value });
  };
  const served = operations.map((operation): Served => {
    const handle = handlers[operation.name];
    if (typeof handle !== 'function') throw new Error(`the operation ${operation.name} has no handler`);
    return { ...operation, handle: handle as Served['handle'] };
  });
  for (const operation of served) {
    const { http, verb } = operation;
    const sharing = served.filter((other) => other.verb === verb);
    if (http !== undefined) define(http, routeMethod(http, operation));
    if (verb !== undefined && sharing[0] === operation) define(`NATS ${verb}`, verbMethod(verb, operation, sharing));
  }
  return OperationsController;
}
