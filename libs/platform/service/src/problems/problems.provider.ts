import { NatsBus } from '@concordat/nats';
import { type FactoryProvider } from '@nestjs/common';
import { Cleanup } from '../app/cleanup';
import { LOGGER, type Logger } from '../app/logger.module';
import { CONFIG, type ServiceConfig } from '../app/process.module';
import { CertificateWatch } from './certificate-watch';
import { Problems } from './problems';

const CHECK_INTERVAL_MS = 1_000;

/** Provides the Problems, with the sources that all processes have: reconnects, certificates and access files. */
export const problemsProvider: FactoryProvider<Problems> = {
  provide: Problems,
  inject: [CONFIG, NatsBus, LOGGER, Cleanup],
  useFactory: ({ common, accessPolicy }: ServiceConfig, bus: NatsBus, logger: Logger, cleanup: Cleanup) => {
    const problems = new Problems(logger);
    const certificates = new CertificateWatch(common, bus);
    certificates.check();
    problems.add(() => bus.reconnectFailures().map((message) => ({ code: 'reconnect_failed', message })));
    problems.add(() => certificates.problems);
    problems.add(() => accessPolicy.access.problems?.() ?? []);
    const timer = setInterval(() => {
      certificates.check();
      problems.logChanges();
    }, CHECK_INTERVAL_MS).unref();
    cleanup.add(() => clearInterval(timer));
    return problems;
  },
};
