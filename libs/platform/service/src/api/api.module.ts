import { VERSION } from '@concordat/api';
import { NatsBus, NatsServiceStrategy } from '@concordat/nats';
import { type DynamicModule, Module } from '@nestjs/common';
import { APP_FILTER, HttpAdapterHost } from '@nestjs/core';
import { type FastifyAdapter } from '@nestjs/platform-fastify';
import { CLOSE_TIMEOUT_MS } from '../app/bus.module';
import { LOGGER, type Logger } from '../app/logger.module';
import { METRICS, type Metrics } from '../app/metrics.module';
import { CONFIG, ON_FATAL, type OnFatal, type ServiceConfig } from '../app/process.module';
import { HttpErrors } from '../http-errors';
import { OpenRequests } from '../open-requests';
import { emitReport } from './emit-report';

/** The options of ApiModule. */
export interface ApiOptions {
  /** The name under which the process offers its endpoints in the NATS services API. */
  readonly name: string;
  /** Whether the process serves the shared NATS subjects from the start; see `NatsServiceStrategy.setReady`. */
  readonly ready: boolean;
  /** The limit on the concurrent requests of a NATS endpoint whose operation sets none. */
  readonly inFlightMax?: number;
}

/** Provides the two transports of the controllers: the NatsServiceStrategy, and the OpenRequests of the HTTP server. */
@Module({})
export class ApiModule {
  static forRoot(options: ApiOptions): DynamicModule {
    return {
      module: ApiModule,
      global: true,
      providers: [
        {
          provide: NatsServiceStrategy,
          inject: [CONFIG, NatsBus, LOGGER, METRICS, ON_FATAL],
          useFactory: (
            { swarm, nodeId }: ServiceConfig,
            bus: NatsBus,
            logger: Logger,
            metrics: Metrics,
            onFatal: OnFatal,
          ) =>
            new NatsServiceStrategy({
              ...options,
              bus,
              swarm,
              node: nodeId,
              version: VERSION,
              logger,
              onEmitted: emitReport(metrics, logger),
              onFatal: (error) => onFatal(error.message),
              closeTimeoutMs: CLOSE_TIMEOUT_MS,
            }),
        },
        {
          provide: OpenRequests,
          inject: [HttpAdapterHost],
          useFactory: ({ httpAdapter }: HttpAdapterHost<FastifyAdapter>) => new OpenRequests(httpAdapter),
        },
        {
          provide: APP_FILTER,
          inject: [LOGGER, ON_FATAL],
          useFactory: (logger: Logger, onFatal: OnFatal) => new HttpErrors(logger, (error) => onFatal(error.message)),
        },
      ],
      exports: [NatsServiceStrategy, OpenRequests],
    };
  }
}
