import { EventEmitter } from 'node:events';
import { connectBus, NatsBus } from '@concordat/nats';
import { errorMessage } from '@concordat/protocol';
import { type DynamicModule, type InjectionToken, Module, type Type } from '@nestjs/common';
import { busLog } from '../bus-log';
import { certificateProblems } from '../problems/certificate-watch';
import { Problems } from '../problems/problems';
import { problemsProvider } from '../problems/problems.provider';
import { Cleanup } from './cleanup';
import { LOGGER, type Logger } from './logger.module';
import { CONFIG, ON_FATAL, type OnFatal, type ServiceConfig } from './process.module';

/** How long a stopping process waits for the broker. */
export const CLOSE_TIMEOUT_MS = 1_000;

/** The events of the connection to the broker. Messages may be lost after each `disconnected`. */
export class BusEvents extends EventEmitter<{ disconnected: [] }> {}

/** The options of BusModule. */
export interface BusOptions {
  /** A provider that must exist before the bus connects, and the module that exports it. */
  readonly after?: { readonly module: Type; readonly provider: InjectionToken };
  /** Called immediately before the bus connects. */
  readonly beforeConnect?: () => void;
}

/** Adds the expired certificates to the error of the first connection, because a TLS error does not name the file. */
function withExpiredCertificates(cause: unknown, files: ServiceConfig['common']): unknown {
  const expired = certificateProblems(files, []).filter(({ code }) => code === 'certificate_expired');
  if (expired.length === 0) return cause;
  return new Error([errorMessage(cause), ...expired.map(({ message }) => message)].join('; '), { cause });
}

/** Provides the connected NatsBus, its BusEvents, and the Problems. */
@Module({})
export class BusModule {
  static forRoot({ after, beforeConnect }: BusOptions): DynamicModule {
    const connect = async (
      { broker, swarm, nodeId, common }: ServiceConfig,
      logger: Logger,
      onFatal: OnFatal,
      events: BusEvents,
      cleanup: Cleanup,
    ): Promise<NatsBus> => {
      beforeConnect?.();
      const log = busLog(logger);
      const bus = await connectBus({
        ...broker,
        name: `concordat ${swarm} ${nodeId}`,
        flushTimeoutMs: CLOSE_TIMEOUT_MS,
        onStatus: (status) => {
          log(status);
          if (status.kind === 'disconnected') events.emit('disconnected');
        },
        onError: (error, subject) => logger.error({ err: error, subject }, 'a message handler failed'),
        onFatal: (error) => onFatal(error.message),
      }).catch((cause: unknown) => {
        throw withExpiredCertificates(cause, common);
      });
      cleanup.add(() => bus.close());
      bus.subscriptions.addInbox();
      return bus;
    };
    const inject = [CONFIG, LOGGER, ON_FATAL, BusEvents, Cleanup, ...(after ? [after.provider] : [])];
    return {
      module: BusModule,
      global: true,
      imports: after ? [after.module] : [],
      providers: [BusEvents, { provide: NatsBus, inject, useFactory: connect }, problemsProvider],
      exports: [NatsBus, BusEvents, Problems],
    };
  }
}
