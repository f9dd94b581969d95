import { constants, setPriority } from 'node:os';
import { type Service } from '@concordat/api';
import { NatsBus } from '@concordat/nats';
import { type DynamicModule, Module } from '@nestjs/common';
import { ApiModule } from '../api/api.module';
import { UNREADY, type Unready } from '../api/process-handlers';
import { DRAIN, STARTED_FIELDS } from '../app/bootstrap';
import { BusModule, type BusOptions } from '../app/bus.module';
import { HTTP_OPTIONS, type HttpOptions } from '../http-app';
import { GuardDrain } from './guard-drain';

/** The options of GuardModule. */
export interface GuardOptions extends Pick<HttpOptions, 'bodyDepthMax'>, Pick<BusOptions, 'after'> {
  readonly service: Service;
}

/** Lowers the priority of this process, so that members on the same machine get the CPU before a guard does. */
function lowerPriority(): void {
  try {
    setPriority(constants.priority.PRIORITY_BELOW_NORMAL);
  } catch {
    // Some systems do not allow a change of priority. The service works without it.
  }
}

const unreadyOf =
  (bus: NatsBus, drain: GuardDrain): Unready =>
  () => [
    ...(drain.isLeaving ? ['it is about to stop'] : []),
    ...(bus.status() === 'connected' ? [] : ['it cannot reach the broker']),
    ...[bus.subscriptions.problem() ?? []].flat(),
  ];

/** Provides what all guards have in common: the bus, the transports of the API, readiness, and the drain. */
@Module({})
export class GuardModule {
  static forRoot({ service, bodyDepthMax, ...busOptions }: GuardOptions): DynamicModule {
    return {
      module: GuardModule,
      imports: [
        BusModule.forRoot({ ...busOptions, beforeConnect: lowerPriority }),
        ApiModule.forRoot({ name: `concordat-${service}`, ready: true }),
      ],
      providers: [
        {
          provide: HTTP_OPTIONS,
          inject: [NatsBus],
          useFactory: (bus: NatsBus): HttpOptions => ({
            bodyDepthMax,
            // Large enough for the largest message in base64url.
            bodyBytesMax: Math.ceil((bus.maxPayloadBytes * 4) / 3) + 1_024,
          }),
        },
        { provide: DRAIN, useClass: GuardDrain },
        { provide: UNREADY, inject: [NatsBus, DRAIN], useFactory: unreadyOf },
        { provide: STARTED_FIELDS, useValue: () => ({}) },
      ],
      exports: [UNREADY],
    };
  }
}
