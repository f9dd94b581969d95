import { askMembers } from '@concordat/client';
import { parseResponse } from '@concordat/client/internal';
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
  PAGE_SOURCE,
  pageControllers,
  pageSource,
  withBrokerProblem,
} from '@concordat/service';
import { Module } from '@nestjs/common';
import { type OrchestratorConfig } from './config';
import { orchestratorHandlers } from './handlers';
import { createOrchestratorMetrics, type OrchestratorMetrics } from './metrics';
import { Orchestrator } from './orchestrator';
import { SavedState } from './saved-state';
import { SavedStateModule } from './saved-state.module';
import { WebSocketProxy } from './web-socket-proxy';

/** The parts of an orchestrator. */
@Module({
  imports: [
    LoggerModule,
    SavedStateModule,
    GuardModule.forRoot({
      service: 'orchestrator',
      after: { module: SavedStateModule, provider: SavedState },
    }),
    MetricsModule.forRoot(({ settings }: OrchestratorConfig, bus) => {
      const metrics = createOrchestratorMetrics();
      metrics.standing.follow(bus, settings);
      return metrics;
    }),
  ],
  controllers: [apiController('orchestrator'), ...pageControllers()],
  providers: [
    {
      provide: Orchestrator,
      inject: [CONFIG, NatsBus, SavedState, METRICS, LOGGER],
      useFactory: (
        { identity, settings }: OrchestratorConfig,
        bus: NatsBus,
        saved: SavedState,
        metrics: OrchestratorMetrics,
        logger: Logger,
      ) => new Orchestrator({ identity, bus, saved, level: settings.PROTECTION_LEVEL, metrics, logger }),
    },
    {
      provide: HANDLERS,
      inject: [Orchestrator, NatsBus],
      useFactory: (orchestrator: Orchestrator, bus: NatsBus) =>
        withBrokerProblem(orchestratorHandlers(orchestrator), bus),
    },
    {
      provide: PAGE_SOURCE,
      inject: [CONFIG, NatsBus],
      useFactory: ({ identity, settings, swarm }: OrchestratorConfig, bus: NatsBus) =>
        pageSource({ ...identity, settings, ask: askMembers(bus, swarm, parseResponse), bundleFolder: __dirname }),
    },
    { provide: GUARD, useExisting: Orchestrator },
    GuardRunner,
    WebSocketProxy,
  ],
})
export class AppModule {}
