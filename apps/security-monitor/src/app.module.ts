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
  withBrokerProblem,
} from '@concordat/service';
import { Module } from '@nestjs/common';
import { type MonitorConfig } from './config';
import { monitorHandlers } from './handlers';
import { createMonitorMetrics, type MonitorMetrics } from './metrics';
import { SecurityMonitor } from './security-monitor';

/** The parts of a security monitor. */
@Module({
  imports: [
    LoggerModule,
    GuardModule.forRoot({ service: 'security-monitor' }),
    MetricsModule.forRoot(({ settings }: MonitorConfig, bus) => {
      const metrics = createMonitorMetrics();
      metrics.standing.follow(bus, settings);
      return metrics;
    }),
  ],
  controllers: [apiController('security-monitor')],
  providers: [
    {
      provide: SecurityMonitor,
      inject: [CONFIG, NatsBus, METRICS, LOGGER],
      useFactory: (
        { identity, settings, detection }: MonitorConfig,
        bus: NatsBus,
        metrics: MonitorMetrics,
        logger: Logger,
      ) => new SecurityMonitor({ identity, bus, level: settings.PROTECTION_LEVEL, detection, metrics, logger }),
    },
    {
      provide: HANDLERS,
      inject: [SecurityMonitor, NatsBus],
      useFactory: (monitor: SecurityMonitor, bus: NatsBus) => withBrokerProblem(monitorHandlers(monitor), bus),
    },
    { provide: GUARD, useExisting: SecurityMonitor },
    GuardRunner,
  ],
})
export class AppModule {}
