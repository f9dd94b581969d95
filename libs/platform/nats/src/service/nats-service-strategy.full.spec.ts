import { ApiError } from '@concordat/api/api-error';
import { InvariantError } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Controller, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Ctx, EventPattern, MessagePattern, Payload } from '@nestjs/microservices';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { headers } from 'nats';
import { of, throwError } from 'rxjs';
import { connectBus } from '../bus/connect-bus';
import { type NatsBus } from '../bus/nats-bus';
import { NatsServiceStrategy } from './nats-service-strategy';
import { ServiceContext } from './service-context';
import { connectNatsService } from './service-error-filter';
import { type Answer, ServiceSwarm } from '../testing/service-swarm';

type Propose = { readonly kind?: string };

const held: (() => void)[] = [];
const release = (): void => held.splice(0).forEach((go) => go());

@Controller()
class Api {
  @MessagePattern('propose')
  propose(@Payload() payload: Propose, @Ctx() context: ServiceContext): unknown {
    switch (payload.kind) {
      case 'promise':
        return Promise.resolve({ from: 'promise' });
      case 'observable':
        return of({ from: 'first' }, { from: 'second' });
      case 'nothing':
        return undefined;
      case 'context':
        return { subject: context.subject, header: context.header('X-Trace') };
      case 'refused':
        throw new ApiError(429, 'POOL_FULL', 'no room:\r\ntry again', { retryAfterMs: 50 });
      case 'refused later':
        return throwError(() => new ApiError(404, 'NOT_FOUND', 'no such proposal'));
      case 'odd details':
        throw new ApiError(400, 'ODD', 'details are no JSON', { amount: 1n });
      case 'large details':
        throw new ApiError(400, 'LARGE', 'details are large', 'x'.repeat(2_000_000));
      case 'failed':
        throw new Error('password of the database is hunter2');
      case 'bug':
        throw new InvariantError('two digests');
      case 'no json':
        return { amount: 1n };
      case 'large':
        return 'x'.repeat(2_000_000);
      default:
        return { echo: payload };
    }
  }

  @MessagePattern('submit', { raw: true, payloadBytesMax: 1_000 })
  submit(@Payload() bytes: Uint8Array): unknown {
    return { bytes: Buffer.from(bytes).toString('hex'), isBytes: bytes instanceof Uint8Array };
  }

  @MessagePattern('cluster.status', { isWrite: true })
  async status(): Promise<unknown> {
    await new Promise<void>((resolve) => held.push(resolve));
    return { ok: true };
  }
}

const named = (name: string): new () => object => {
  class Named {
    health(): string {
      return name;
    }
  }
  const descriptor = Object.getOwnPropertyDescriptor(Named.prototype, 'health') as PropertyDescriptor;
  MessagePattern('health')(Named.prototype, 'health', descriptor);
  Controller()(Named);
  return Named;
};

let swarm: ServiceSwarm;
beforeAll(async () => {
  swarm = await ServiceSwarm.start();
});
afterEach(async () => {
  release();
  await swarm.closeMembers();
});
afterAll(() => swarm.close());

const refusal = (status: number, code: string, message: string, details?: unknown): Answer => ({
  body: { error: { code, message, ...(details === undefined ? {} : { details }) } },
  code: String(status),
  message: message.replace(/\s+/g, ' '),
});

describe('request handling in a NATS service', () => {
  beforeEach(async () => {
    await swarm.member(Api);
  });

  it.each([
    {
      name: 'parses a JSON request and returns a JSON response',
      payload: '{"a":[1,"é"]}',
      body: { echo: { a: [1, 'é'] } },
    },
    { name: 'treats an empty payload as {}', payload: '', body: { echo: {} } },
    { name: 'returns the result of a promise', payload: '{"kind":"promise"}', body: { from: 'promise' } },
    { name: "returns an observable's first value", payload: '{"kind":"observable"}', body: { from: 'first' } },
    { name: 'returns undefined as null', payload: '{"kind":"nothing"}', body: null },
  ])('$name', async ({ payload, body }) => {
    expect(await swarm.ask('bft.s1.api.propose', payload)).toEqual({ body, code: undefined, message: undefined });
  });

  it('passes the subject and headers to the handler, whether a request addresses one specific member or any member', async () => {
    const extra = headers();
    extra.set('X-Trace', 't1');
    const answer = await swarm.ask('bft.s1.api.propose.n1', '{"kind":"context"}', { timeout: 5_000, headers: extra });
    expect(answer.body).toEqual({ subject: 'bft.s1.api.propose.n1', header: 't1' });
    expect((await swarm.ask('bft.s1.api.propose', '{"kind":"context"}')).body).toEqual({
      subject: 'bft.s1.api.propose',
    });
  });

  it('passes unparsed bytes to a raw handler', async () => {
    const { body } = await swarm.ask('bft.s1.api.submit', Uint8Array.of(0, 0xff, 0x7b));
    expect(body).toEqual({ bytes: '00ff7b', isBytes: true });
    expect((await swarm.ask('bft.s1.api.submit')).body).toEqual({ bytes: '', isBytes: true });
  });
});

describe('error handling in a NATS service', () => {
  it.each([
    {
      name: 'an ApiError',
      kind: 'refused',
      answer: refusal(429, 'POOL_FULL', 'no room:\r\ntry again', { retryAfterMs: 50 }),
    },
    { name: 'an asynchronous ApiError', kind: 'refused later', answer: refusal(404, 'NOT_FOUND', 'no such proposal') },
    { name: 'an error with non-JSON details', kind: 'odd details', answer: refusal(400, 'ODD', 'details are no JSON') },
    {
      name: 'an error with oversized details',
      kind: 'large details',
      answer: refusal(400, 'LARGE', 'details are large'),
    },
    {
      name: 'an oversized result',
      kind: 'large',
      answer: refusal(500, 'REPLY_TOO_LARGE', "the response is 2000002 bytes, but the broker's limit is 1048576"),
    },
  ])('returns an error response for $name', async ({ kind, answer }) => {
    const { logged } = await swarm.member(Api);
    expect(await swarm.ask('bft.s1.api.propose', JSON.stringify({ kind }))).toEqual(answer);
    expect(logged).toEqual([]);
  });

  it.each([
    { kind: 'failed', log: 'Error: password of the database is hunter2 | handler failed' },
    { kind: 'no json', log: 'TypeError: Do not know how to serialize a BigInt | handler failed' },
  ])('logs an unexpected handler error (case "$kind"), and returns only a generic 500', async ({ kind, log }) => {
    const { logged } = await swarm.member(Api);
    expect(await swarm.ask('bft.s1.api.propose', JSON.stringify({ kind }))).toEqual(
      refusal(500, 'INTERNAL', 'internal error'),
    );
    expect(logged).toEqual([log]);
  });

  it('calls the fatal-error callback and responds with status 500 if a handler throws an InvariantError', async () => {
    const fatal: string[] = [];
    await swarm.member(Api, { onFatal: (error) => fatal.push(error.message) });
    expect(await swarm.ask('bft.s1.api.propose', '{"kind":"bug"}')).toEqual(refusal(500, 'INTERNAL', 'internal error'));
    expect(fatal).toEqual(['two digests']);
  });

  it.each([
    { name: 'truncated JSON', payload: '{"a":', status: 400, code: 'MALFORMED_JSON' },
    { name: 'plain text', payload: 'hello', status: 400, code: 'MALFORMED_JSON' },
    { name: 'invalid UTF-8', payload: Uint8Array.of(0x22, 0xff, 0x22), status: 400, code: 'MALFORMED_JSON' },
    { name: 'too large', payload: JSON.stringify('x'.repeat(600)), status: 413, code: 'PAYLOAD_TOO_LARGE' },
  ])('rejects a request that is $name, and serves the next one', async ({ payload, status, code }) => {
    const { logged } = await swarm.member(Api, { payloadBytesMax: 500 });
    const answer = await swarm.ask('bft.s1.api.propose', payload);
    expect(answer).toMatchObject({ code: String(status), body: { error: { code } } });
    expect((await swarm.ask('bft.s1.api.propose', '{}')).body).toEqual({ echo: {} });
    expect(logged).toEqual([]);
  });

  it("applies an endpoint's own payload limit instead of the default", async () => {
    await swarm.member(Api, { payloadBytesMax: 500 });
    expect((await swarm.ask('bft.s1.api.submit', new Uint8Array(1_000))).code).toBeUndefined();
    expect((await swarm.ask('bft.s1.api.submit', new Uint8Array(1_001))).code).toBe('413');
  });

  it('returns 503 above the in-flight limit, and accepts requests again below it', async () => {
    await swarm.member(Api, { inFlightMax: 2 });
    const waiting = [1, 2].map(() => swarm.ask('bft.s1.api.cluster.status'));
    await until('two requests', () => held.length === 2);
    expect(await swarm.ask('bft.s1.api.cluster.status.n1')).toEqual(
      refusal(503, 'OVERLOADED', '2 requests are already in progress'),
    );
    expect((await swarm.ask('bft.s1.api.propose', '{}')).code).toBeUndefined();
    release();
    expect((await Promise.all(waiting)).map(({ body }) => body)).toEqual([{ ok: true }, { ok: true }]);
    const next = swarm.ask('bft.s1.api.cluster.status');
    await until('another request', () => held.length === 1);
    release();
    expect((await next).body).toEqual({ ok: true });
  });

  it('gives each member its own in-flight limit, and adds the headers of authentication to every response', async () => {
    const { strategy, bus } = await swarm.member(Api, { inFlightMax: 1 });
    strategy.authenticate = ({ header }) => {
      const member = header('From');
      return member === undefined ? { replyHeaders: { Challenge: 'c' } } : { member };
    };
    const ask = async (from: string) => {
      const options = { timeoutMs: 5_000, headers: from === '' ? {} : { From: from } };
      const { error, header } = await bus.request('bft.s1.api.cluster.status.n1', new Uint8Array(0), options);
      return [error?.status, header?.('Challenge')];
    };
    const replies = Promise.all(['', '', 'n2', 'n2', 'n3'].map(ask));
    await until('three requests', () => held.length === 3);
    release();
    expect((await replies).map(String)).toEqual([',c', '503,c', ',', '503,', ',']);
  });

  it('ignores a message without a reply subject', async () => {
    const { bus } = await swarm.member(Api);
    swarm.client.publish('bft.s1.api.cluster.status', '{}');
    await swarm.client.flush();
    await bus.flush();
    expect(held).toHaveLength(0);
  });

  it("refuses a call of Nest's ClientProxy above the limit in the form that fails its observable", async () => {
    await swarm.member(Api, { inFlightMax: 1 });
    const first = swarm.ask('bft.s1.api.cluster.status', '{"pattern":"p","data":{},"id":"1"}');
    await until('the first request', () => held.length === 1);
    const { body } = await swarm.ask('bft.s1.api.cluster.status', '{"pattern":"p","data":{},"id":"2"}');
    expect(body).toMatchObject({ id: '2', err: { code: 'OVERLOADED', status: 503 }, isDisposed: true });
    release();
    expect((await first).body).toEqual({ id: '1', response: { ok: true }, isDisposed: true });
  });

  it('drops emitted calls above the limit that all endpoints share, and executes later ones', async () => {
    const outcomes: string[] = [];
    const { strategy } = await swarm.member(Api, { onEmitted: (outcome, verb) => outcomes.push(`${verb} ${outcome}`) });
    const emit = (verb: string): void =>
      swarm.client.publish(`bft.s1.api.${verb}`, JSON.stringify({ pattern: verb, data: 'x'.repeat(2 ** 19 - 2) }));
    for (let count = 0; count < 64; count++) emit('cluster.status');
    emit('propose');
    await until('a dropped call', () => outcomes.length > 0);
    expect(outcomes).toEqual(['propose dropped']);
    release();
    await until('an empty queue', () => strategy.pendingEmits === 0);
    emit('cluster.status');
    await until('the later call', () => held.length === 1);
    release();
    await until('its outcome', () => strategy.pendingEmits === 0);
    expect(outcomes.slice(1)).toEqual(Array<string>(65).fill('cluster.status executed'));
  });
});

describe('the NATS services API', () => {
  const control = async (subject: string): Promise<Record<string, unknown>> =>
    (await swarm.ask(subject)).body as Record<string, unknown>;
  const verbs = ['propose', 'submit', 'cluster-status'];

  it("answers the discovery requests $SRV.PING and INFO, both for the service that all members share and for a member's own service", async () => {
    await swarm.member(Api);
    const identity = { version: '1.2.3', metadata: { swarm: 's1', node: 'n1' } };
    expect(await control('$SRV.PING.concordat')).toMatchObject({ ...identity, name: 'concordat' });
    expect(await control('$SRV.PING.concordat-member')).toMatchObject({ ...identity, name: 'concordat-member' });
    const info = (await control('$SRV.INFO.concordat'))['endpoints'] as {
      name: string;
      subject: string;
      queue_group: string;
    }[];
    expect(info.map(({ name }) => name)).toEqual(verbs);
    expect(info[2]).toMatchObject({ subject: 'bft.s1.api.cluster.status', queue_group: 'ready' });
    const own = (await control('$SRV.INFO.concordat-member'))['endpoints'] as { subject: string }[];
    expect(own[2]).toMatchObject({ subject: 'bft.s1.api.cluster.status.n1' });
  });

  it('counts requests and errors in the statistics', async () => {
    await swarm.member(Api);
    await swarm.ask('bft.s1.api.propose', '{}');
    await swarm.ask('bft.s1.api.propose.n1', '{"kind":"refused"}');
    const stats = (await control('$SRV.STATS.concordat'))['endpoints'] as {
      name: string;
      num_requests: number;
      data: object;
    }[];
    expect(stats[0]).toMatchObject({
      name: 'propose',
      num_requests: 1,
      data: { requests: 2, errors: 1, overloaded: 0, in_flight: 0 },
    });
    expect(stats[1]).toMatchObject({ name: 'submit', num_requests: 0, data: { requests: 0 } });
  });
});

describe("a member's NATS service with a readiness state", () => {
  const ask = async (subject: string): Promise<unknown> => (await swarm.ask(subject)).body;
  const answers = async (): Promise<unknown[]> =>
    Promise.all(Array.from({ length: 100 }, () => ask('bft.s1.api.health')));

  it('distributes requests only among ready members', async () => {
    await swarm.member(named('a'), { node: 'a' });
    const b = await swarm.member(named('b'), { node: 'b' });
    expect([...new Set(await answers())].sort()).toEqual(['a', 'b']);

    await b.strategy.setReady(false);
    expect([...new Set(await answers())]).toEqual(['a']);
    expect(await ask('bft.s1.api.health.b')).toBe('b');

    await b.strategy.setReady(true);
    expect([...new Set(await answers())].sort()).toEqual(['a', 'b']);
  });

  it('answers only requests addressed to this specific member until it is marked ready', async () => {
    const { strategy } = await swarm.member(named('a'), { ready: false });
    await expect(ask('bft.s1.api.health')).rejects.toMatchObject({ code: '503' });
    expect(await ask('bft.s1.api.health.n1')).toBe('a');
    await strategy.setReady(true);
    expect(await ask('bft.s1.api.health')).toBe('a');
  });

  it('applies the last of several concurrent setReady calls', async () => {
    const { strategy } = await swarm.member(named('a'), { ready: false });
    await Promise.all([true, false, true, true, false].map((ready) => strategy.setReady(ready)));
    await expect(ask('bft.s1.api.health')).rejects.toMatchObject({ code: '503' });
    await Promise.all([true, true, false, true].map((ready) => strategy.setReady(ready)));
    expect(await answers()).toEqual(Array.from({ length: 100 }, () => 'a'));
    const { body } = await swarm.ask('$SRV.STATS.concordat');
    expect(body).toMatchObject({ endpoints: [{ num_requests: 100 }] });
  });

  it('completes in-flight requests before it closes', async () => {
    const member = await swarm.member(Api);
    const waiting = swarm.ask('bft.s1.api.cluster.status');
    await until('the request', () => held.length === 1);
    const closing = member.close();
    const isAnswered = (): Promise<boolean> =>
      swarm.ask('bft.s1.api.propose.n1', '{}').then(
        () => true,
        () => false,
      );
    while (await isAnswered());
    release();
    expect((await waiting).body).toEqual({ ok: true });
    await closing;
  });
});

describe('a NATS service during broker failures', () => {
  it('answers requests once the broker is back, even if the service was marked ready during the outage', async () => {
    const other = await ServiceSwarm.start();
    const { strategy, bus } = await other.member(named('a'), { ready: false });
    await other.broker.stop('SIGKILL');
    await until('the loss to be seen', () => bus.status() === 'disconnected');
    await strategy.setReady(true);
    const again = await ServiceSwarm.start({ port: other.broker.port });
    await until('the reconnect', () => bus.status() === 'connected');
    await bus.flush();
    const both = [await again.ask('bft.s1.api.health'), await again.ask('bft.s1.api.health.n1')];
    expect(both.map(({ body }) => body)).toEqual(['a', 'a']);
    await other.close();
    await again.close();
  });

  it('closes without waiting for a disconnected broker', async () => {
    const never = new Promise<never>(() => undefined);
    const connection = { closed: () => never, isClosed: () => false };
    const subscriptions = { add: () => ({ drain: () => never }) };
    const bus = { status: () => 'disconnected', connection, subscriptions } as unknown as NatsBus;
    const logger = { error: () => undefined };
    const strategy = new NatsServiceStrategy({
      bus,
      swarm: 's1',
      node: 'n1',
      version: '1.2.3',
      ready: true,
      logger,
      onEmitted: jest.fn(),
    });
    await new Promise((done) => strategy.listen(done));
    await strategy.setReady(false);
    await strategy.close();
  });

  it('reports a subject that the broker forbids it to subscribe to, and still answers requests on its other subjects', async () => {
    const user = (permissions: string): string => `{ user: m, password: secret, permissions: ${permissions} }`;
    const denying = await ServiceSwarm.start({
      config: `authorization { users: [${user('{ subscribe: { deny: "bft.s1.api.health" } }')}, { user: any }] }
        no_auth_user: any`,
    });
    const { bus } = await denying.member(named('a'), { user: 'm' });
    expect(bus.subscriptions.problem()).toBe("the broker's permissions refuse the subscription to bft.s1.api.health");
    expect((await denying.ask('$SRV.PING.concordat')).body).toMatchObject({ name: 'concordat' });
    expect((await denying.ask('bft.s1.api.health.n1')).body).toBe('a');
    await denying.close();
  });
});

describe('a NATS service with an unsupported handler pattern', () => {
  it.each([
    { name: 'a wildcard', decorate: MessagePattern('cluster.*'), says: 'invalid NATS subject' },
    { name: 'an @EventPattern', decorate: EventPattern('health'), says: "'health': @EventPattern is not supported" },
  ])('does not start with $name', async ({ decorate, says }) => {
    class Odd {
      handle(): void {
        return;
      }
    }
    decorate(Odd.prototype, 'handle', Object.getOwnPropertyDescriptor(Odd.prototype, 'handle') as PropertyDescriptor);
    Controller()(Odd);
    await expect(swarm.member(Odd)).rejects.toThrow(says);
  });
});

describe('a NATS service attached to an HTTP application', () => {
  it("returns a handler's error code and details to the caller, and shares the application's NestJS modules without initialising them again", async () => {
    const bus = await connectBus({ url: swarm.broker.url, name: 'hybrid' });
    const logger = { error: () => undefined };
    const strategy = new NatsServiceStrategy({
      bus,
      swarm: 's1',
      node: 'n1',
      version: '0.0.1',
      logger,
      onEmitted: jest.fn(),
    });
    const initialised: string[] = [];
    @Module({ controllers: [Api] })
    class Root {
      onModuleInit(): void {
        initialised.push('once');
      }
    }
    const app = await NestFactory.create(Root, new FastifyAdapter());
    try {
      connectNatsService(app, strategy);
      await app.init();
      await app.startAllMicroservices();
      const { body } = await swarm.ask('bft.s1.api.propose.n1', '{"kind":"refused"}');
      expect(body).toMatchObject({ error: { code: 'POOL_FULL', details: { retryAfterMs: 50 } } });
      expect(strategy.unwrap()).toBe(bus.connection);
      expect(initialised).toEqual(['once']);
    } finally {
      await app.close();
      await bus.close();
    }
    await expect(swarm.ask('bft.s1.api.propose.n1')).rejects.toMatchObject({ code: '503' });
  });
});
