import { JSON_DEPTH_MAX } from '@concordat/protocol';
import { NatsBus } from '@concordat/nats';
import {
  apiController,
  CONFIG,
  GUARD,
  GuardModule,
  GuardRunner,
  HANDLERS,
  LOGGER,
  type Logger,
  LoggerModule,
  METRICS,
  MetricsModule,
  ON_FATAL,
  type OnFatal,
  withBrokerProblem,
} from '@concordat/service';
import { LogDamage } from '@concordat/storage';
import { Module } from '@nestjs/common';
import { loggerHandlers, type LoggerPort } from './api/log-api';
import { AUDIT_LOG, type AuditLog, AuditLogModule } from './audit-log.module';
import { type LoggerConfig } from './config';
import { DamagedLogger } from './damaged-logger';
import { KeylessLog } from './log/open-log';
import { MemoryLogger } from './memory-logger';
import { createLoggerMetrics, type LoggerMetrics } from './metrics';

/** The parts of a memory logger. */
@Module({
  imports: [
    LoggerModule,
    AuditLogModule,
    GuardModule.forRoot({
      service: 'memory-logger',
      bodyDepthMax: JSON_DEPTH_MAX + 1,
      after: { module: AuditLogModule, provider: AUDIT_LOG },
    }),
    MetricsModule.forRoot(({ settings }: LoggerConfig, bus) => {
      const metrics = createLoggerMetrics();
      metrics.standing.follow(bus, settings);
      metrics.disk.follow(settings.DATA_DIR);
      return metrics;
    }),
  ],
  controllers: [apiController('memory-logger')],
  providers: [
    {
      provide: GUARD,
      inject: [CONFIG, AUDIT_LOG, NatsBus, METRICS, LOGGER, ON_FATAL],
      useFactory: async (
        { identity, settings }: LoggerConfig,
        opened: AuditLog,
        bus: NatsBus,
        metrics: LoggerMetrics,
        logger: Logger,
        onFatal: OnFatal,
      ) => {
        const log = opened instanceof KeylessLog ? await opened.recover(bus) : opened;
        for (const gauge of [metrics.damaged, metrics.stopped]) gauge.set(log instanceof LogDamage ? 1 : 0);
        // A damaged logger does not follow the member table, so it knows only its signed appointment.
        metrics.standing.setAppointmentEnd(identity.appointment?.value.until ?? NaN);
        return log instanceof LogDamage
          ? new DamagedLogger(identity, log.message, bus, logger)
          : new MemoryLogger({ identity, settings, bus, metrics, logger, onFatal, files: log });
      },
    },
    {
      provide: HANDLERS,
      inject: [GUARD, NatsBus],
      useFactory: (memoryLogger: LoggerPort, bus: NatsBus) => withBrokerProblem(loggerHandlers(memoryLogger), bus),
    },
    GuardRunner,
  ],
})
export class AppModule {}
