import rateLimit from '@fastify/rate-limit';
import { type FastifyAdapter } from '@nestjs/platform-fastify';
import { ALL_OPERATIONS, ApiError } from '@concordat/api';
import { routed } from '../api/controller';
import { clientOf } from './call-source';
import { ClientCounts } from './client-counts';

const SECOND_MS = 1_000;
/** These routes are counted separately, so that a client's other calls cannot use up the limit for its renewals. */
const URGENT: ReadonlySet<string | undefined> = new Set(
  ALL_OPERATIONS.flatMap(({ http, priority }) =>
    http && priority === 'urgent' ? routed(http).split(' ').slice(1) : [],
  ),
);

const instanceOf = (adapter: FastifyAdapter) => adapter.getInstance();
type Counter = ReturnType<ReturnType<typeof instanceOf>['createRateLimit']>;

/** The part of a Fastify reply that is used here. */
interface HeaderSink {
  header(name: string, value: string): unknown;
}

/** Counts a request. Rejects with an ApiError if the client has exceeded its rate limit. */
export type CountRequest = (request: Parameters<Counter>[0], reply: HeaderSink) => Promise<void>;

/** Creates a rate limiter that identifies a client by its name or, if it is anonymous, by its address. */
export function clientLimit(adapter: FastifyAdapter, requestsPerSecond: number): CountRequest {
  const fastify = instanceOf(adapter);
  void fastify.register(rateLimit, {
    global: false,
    max: requestsPerSecond,
    timeWindow: SECOND_MS,
    store: ClientCounts,
    keyGenerator: (request) => `${URGENT.has(request.routeOptions.url) ? 'urgent' : 'normal'} ${clientOf(request)}`,
  });
  let count: Counter | undefined;
  return async (request, reply) => {
    // The plugin has finished loading before the first request can arrive.
    count ??= fastify.createRateLimit();
    const counted = await count(request);
    if (counted.isAllowed || !counted.isExceeded) return;
    reply.header('Retry-After', String(counted.ttlInSeconds));
    throw new ApiError(429, 'RATE_LIMITED', `a client may send at most ${requestsPerSecond} requests per second`);
  };
}
