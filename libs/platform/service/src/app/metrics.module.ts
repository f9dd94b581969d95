import { type EmitOutcome, NatsBus } from '@concordat/nats';
import { type DynamicModule, Module } from '@nestjs/common';
import { CONFIG, type ServiceConfig } from './process.module';

/** The part of an app's metrics that its API uses. */
export interface Metrics {
  readonly emits: { inc(outcome: EmitOutcome): void };
  /** With `isPublic`, the response omits the names and amounts that only a reader may see. */
  scrape(isPublic?: boolean): Promise<{ readonly contentType: string; readonly body: string }>;
}

/** Injection token of the app's metrics, which extend Metrics. */
export const METRICS = Symbol('metrics');

/** Provides the METRICS, once the bus is connected. */
@Module({})
export class MetricsModule {
  static forRoot<Config extends ServiceConfig>(create: (config: Config, bus: NatsBus) => Metrics): DynamicModule {
    return {
      module: MetricsModule,
      global: true,
      providers: [{ provide: METRICS, inject: [CONFIG, NatsBus], useFactory: create }],
      exports: [METRICS],
    };
  }
}
