import { connectNatsService, NatsBus, NatsServiceStrategy } from '@concordat/nats';
import { type Type } from '@nestjs/common';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { listenForApprovers } from '../access/approver-port';
import { createHttpApp } from '../http-app';
import { type Running, runProcess } from '../run-process';
import { type Environment } from '../settings';
import { Cleanup } from './cleanup';
import { LOGGER, type Logger } from './logger.module';
import { type OnFatal, ProcessModule, type ServiceConfig } from './process.module';

/** The provider that drains an app in its `onModuleDestroy` hook, while the servers are still open. */
export interface Drain {
  /** The longest time that draining takes. */
  readonly timeoutMs: number;
  /** Makes the app report that it is not ready, while it continues to serve for `SHUTDOWN_DELAY_MS`. */
  giveNotice(): void;
}

/** Injection token of the Drain. */
export const DRAIN = Symbol('drain');

/** Returns the app's own fields for the log line `started`. */
export type StartedFields = () => object;

/** Injection token of the StartedFields function. */
export const STARTED_FIELDS = Symbol('started fields');

/**
 * Starts an app: creates its providers, runs their start hooks, subscribes to its NATS endpoints, and listens for HTTP.
 * On failure, closes everything that was opened and rejects with the original error.
 */
export async function startApp(module: Type, config: ServiceConfig, onFatal: OnFatal): Promise<Running> {
  const { HTTP_PORT, HTTP_HOST, SHUTDOWN_DELAY_MS } = config.common;
  const { approverPort } = config.accessPolicy;
  const cleanup = new Cleanup();
  let app: NestFastifyApplication | undefined;
  const stop = async (): Promise<void> => {
    await cleanup.attempt(() => app?.close());
    // Nest has not run the cleanup if the application could not be created, or if closing it failed.
    await cleanup.run();
  };
  try {
    const root = { module, imports: [ProcessModule.forRoot(config, onFatal, cleanup)] };
    app = await createHttpApp(root, config.accessPolicy);
    connectNatsService(app, app.get(NatsServiceStrategy));
    await app.init();
    await app.startAllMicroservices();
    await app.listen(HTTP_PORT, HTTP_HOST);
    if (approverPort !== undefined) await listenForApprovers(app.getHttpServer(), approverPort, HTTP_HOST);
    await logStarted(app);
    const drain = app.get<Drain>(DRAIN);
    return { stop, drainMs: drain.timeoutMs, notice: { delayMs: SHUTDOWN_DELAY_MS, give: () => drain.giveNotice() } };
  } catch (error) {
    await stop().catch(() => undefined);
    throw error;
  }
}

async function logStarted(app: NestFastifyApplication): Promise<void> {
  const url = (await app.getUrl()).replace('[::1]', '127.0.0.1');
  const nats = app.get(NatsBus).connection.getServer();
  app.get<Logger>(LOGGER).info({ url, nats, ...app.get<StartedFields>(STARTED_FIELDS)() }, 'started');
}

/**
 * Runs an AppModule as this process; see runProcess. `configure` runs before any provider is created, so that invalid
 * settings stop the process before it opens a file for writing or a connection.
 */
export function bootstrap(name: string, module: Type, configure: (env: Environment) => ServiceConfig): void {
  runProcess(name, async (onFatal) => startApp(module, configure(process.env), onFatal));
}
