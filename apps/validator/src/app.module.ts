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
  withBrokerProblem,
} from '@concordat/service';
import { Module } from '@nestjs/common';
import { type ValidatorConfig } from './config';
import { validatorHandlers } from './handlers';
import { createValidatorMetrics, type ValidatorMetrics } from './metrics';
import { Validator } from './validator';
import { ProofFolder } from './watch/proof-folder';

/** The parts of a validator. */
@Module({
  imports: [
    LoggerModule,
    GuardModule.forRoot({ service: 'validator', bodyDepthMax: JSON_DEPTH_MAX + 1 }),
    MetricsModule.forRoot(({ settings }: ValidatorConfig, bus) => {
      const metrics = createValidatorMetrics();
      metrics.bus.follow(bus);
      metrics.certificates.follow(settings, bus);
      return metrics;
    }),
  ],
  controllers: [apiController('validator')],
  providers: [
    {
      provide: ProofFolder,
      // The unused NatsBus makes Nest wait for the bus, so that no connection is being opened when this step fails.
      inject: [CONFIG, LOGGER, NatsBus],
      useFactory: ({ settings }: ValidatorConfig, logger: Logger) =>
        new ProofFolder(settings.DATA_DIR, (err) => logger.error({ err }, 'could not access a proof file')),
    },
    {
      provide: Validator,
      inject: [CONFIG, NatsBus, ProofFolder, METRICS, LOGGER],
      useFactory: (
        { genesis, nodeId }: ValidatorConfig,
        bus: NatsBus,
        folder: ProofFolder,
        metrics: ValidatorMetrics,
        logger: Logger,
      ) => new Validator({ genesis, nodeId, bus, folder, metrics, logger }),
    },
    {
      provide: HANDLERS,
      inject: [Validator, METRICS, NatsBus],
      useFactory: (validator: Validator, metrics: ValidatorMetrics, bus: NatsBus) =>
        withBrokerProblem(validatorHandlers(validator, metrics), bus),
    },
    { provide: GUARD, useExisting: Validator },
    GuardRunner,
  ],
})
export class AppModule {}
