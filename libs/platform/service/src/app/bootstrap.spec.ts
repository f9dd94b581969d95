import 'reflect-metadata';
import { once } from 'node:events';
import { type Server } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';
import { setPriority } from 'node:os';
import { findNatsServer, NatsBus, type NatsServer, NatsServiceStrategy, startNatsServer } from '@concordat/nats';
import { Module } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { type FastifyAdapter } from '@nestjs/platform-fastify';
import { apiController } from '../api/controllers';
import { HANDLERS } from '../api/handlers';
import { guardConfig } from '../guard/guard-config';
import { GUARD, type Guard, GuardRunner } from '../guard/guard-runner';
import { GuardModule } from '../guard/guard.module';
import { OpenRequests } from '../open-requests';
import { type Running } from '../run-process';
import { BARE_GUARD } from '../testing/bare-guard';
import { startApp } from './bootstrap';
import { Cleanup } from './cleanup';
import { LoggerModule } from './logger.module';
import { MetricsModule } from './metrics.module';

// A guard lowers its priority, which would slow down the later tests of this process.
jest.mock('node:os', () => ({ ...jest.requireActual<object>('node:os'), setPriority: jest.fn() }));

const STORE = Symbol('store');
const OPENING = ['open store', 'lower priority', 'create guard', 'start guard'];

const steps: string[] = [];
let failing: string | undefined;
let server: Server;

/** Records a step after one turn of the event loop, so that a step that is not awaited appears too late. */
async function step(name: string): Promise<void> {
  await new Promise(setImmediate);
  steps.push(name);
  if (name === failing) throw new Error(`cannot ${name}`);
}

async function openStore(cleanup: Cleanup): Promise<string> {
  await step('open store');
  cleanup.add(() => step('close store'));
  return 'store';
}

async function createGuard({ httpAdapter }: HttpAdapterHost<FastifyAdapter>): Promise<Guard> {
  server = httpAdapter.getInstance().server;
  server.on('listening', () => steps.push('listen'));
  await step('create guard');
  return { start: () => step('start guard'), stop: () => step('stop guard') };
}

@Module({ providers: [{ provide: STORE, inject: [Cleanup], useFactory: openStore }], exports: [STORE] })
class StoreModule {}

@Module({
  imports: [
    LoggerModule,
    GuardModule.forRoot({
      service: 'security-monitor',
      after: { module: StoreModule, provider: STORE },
    }),
    MetricsModule.forRoot(() => ({ ...BARE_GUARD.metrics, emits: { inc: jest.fn() } })),
  ],
  controllers: [apiController('security-monitor')],
  providers: [
    { provide: GUARD, inject: [HttpAdapterHost, NatsBus], useFactory: createGuard },
    { provide: HANDLERS, useValue: BARE_GUARD.handlers },
    GuardRunner,
  ],
})
class AppModule {}

describe('the process of a guard (monitoring service)', () => {
  let nats: NatsServer;
  beforeAll(async () => {
    nats = await startNatsServer({ binary: findNatsServer(process.env)! });
  });
  afterAll(() => nats.stop());

  beforeEach(() => {
    steps.length = 0;
    failing = undefined;
    jest.mocked(setPriority).mockImplementation(() => void steps.push('lower priority'));
    const { close } = NatsBus.prototype;
    jest.spyOn(NatsBus.prototype, 'close').mockImplementation(function (this: NatsBus) {
      return close.call(this).then(() => step('close bus'));
    });
    jest.spyOn(NatsServiceStrategy.prototype, 'listen').mockImplementation((done) => {
      step('serve NATS').then(() => done(), done);
    });
    jest.spyOn(NatsServiceStrategy.prototype, 'close').mockImplementation(() => step('leave NATS'));
    jest.spyOn(OpenRequests.prototype, 'end').mockImplementation(() => step('drain'));
  });
  afterEach(() => jest.restoreAllMocks());

  function start(port = 0): Promise<Running> {
    const settings = {
      NATS_URL: nats.url,
      HTTP_HOST: '127.0.0.1',
      HTTP_PORT: port,
      SHUTDOWN_DELAY_MS: 7,
      LOG_LEVEL: 'silent',
      LOG_PRETTY: false,
    };
    const config = guardConfig('security-monitor', { genesis: { swarm: 'test' }, nodeId: 'guard' }, settings);
    return startApp(AppModule, config, (message) => steps.push(`fatal: ${message}`));
  }
  const request = (path: string): Promise<Response> =>
    fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`);

  it.each([undefined, 'drain', 'leave NATS', 'stop guard', 'close bus'])(
    'runs all startup and shutdown steps in order, even if a shutdown step throws (failing step: %s)',
    async (name) => {
      const running = await start();
      expect(steps.splice(0)).toEqual([...OPENING, 'serve NATS', 'listen']);
      failing = name;
      const failure = await running.stop().catch((error: unknown) => (error as Error).message);
      expect(failure).toBe(name && `cannot ${name}`);
      expect(steps).toEqual(['drain', 'leave NATS', 'stop guard', 'close bus', 'close store']);
      expect(server.listening).toBe(false);
    },
  );

  it.each([
    ['open store', ['open store']],
    ['create guard', [...OPENING.slice(0, -1), 'close bus', 'close store']],
    ['start guard', [...OPENING, 'leave NATS', 'close bus', 'close store']],
    ['serve NATS', [...OPENING, 'serve NATS', 'leave NATS', 'stop guard', 'close bus', 'close store']],
  ])('closes only the resources opened so far if the startup step "%s" fails', async (name, expected) => {
    failing = name;
    await expect(start()).rejects.toThrow(`cannot ${name}`);
    expect(steps).toEqual(expected);
  });

  it('fails to start if its HTTP port is in use, and immediately closes everything that it had opened', async () => {
    const other = createServer().listen(0, '127.0.0.1');
    await once(other, 'listening');
    const starting = start((other.address() as AddressInfo).port).finally(() => other.close());
    await expect(starting).rejects.toMatchObject({ code: 'EADDRINUSE' });
    expect(steps).toEqual([...OPENING, 'serve NATS', 'leave NATS', 'stop guard', 'close bus', 'close store']);
  });

  it('still serves its readiness probe after shutdown is announced, and reports that it is not ready', async () => {
    const running = await start();
    try {
      expect(running).toMatchObject({ drainMs: 1_000, notice: { delayMs: 7 } });
      expect((await request('/readyz')).status).toBe(200);
      running.notice.give();
      expect(await (await request('/readyz')).json()).toEqual({ ready: false, reasons: ['it is about to stop'] });
    } finally {
      await running.stop();
    }
  });
});
