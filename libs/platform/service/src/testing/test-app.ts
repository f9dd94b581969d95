import { type Service } from '@concordat/api';
import { type InvariantError } from '@concordat/protocol';
import { type DynamicModule, Module } from '@nestjs/common';
import { APP_FILTER } from '@nestjs/core';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { type AccessPolicy, OPEN_ACCESS } from '../access/access-policy';
import { apiController, pageControllers } from '../api/controllers';
import { HANDLERS, type HandlersOf } from '../api/handlers';
import { UNREADY, type Unready } from '../api/process-handlers';
import { METRICS, type Metrics } from '../app/metrics.module';
import { createHttpApp, HTTP_OPTIONS, type HttpOptions } from '../http-app';
import { type ErrorLogger, HttpErrors } from '../http-errors';
import { APPROVER_PAGE, approverController, type ApproverPage } from '../page/approver-page';
import { PAGE_SOURCE, type PageSource } from '../page/page-source';

/** The values that a service's controllers inject. */
export interface ApiParts<S extends Service> {
  readonly handlers: HandlersOf<S>;
  readonly metrics: Pick<Metrics, 'scrape'>;
  /** The source of the live page. Without it, the page is not served. */
  readonly page?: PageSource;
  readonly approvers?: ApproverPage | undefined;
}

/** The options of createTestApp. */
export interface TestAppOptions extends HttpOptions {
  readonly module: DynamicModule;
  /** By default every caller is admitted. */
  readonly accessPolicy?: AccessPolicy;
  readonly logger: ErrorLogger;
  readonly onFatal: (error: InvariantError) => void;
}

@Module({})
class ControllersModule {}

/** Returns a module with a service's real controllers, which inject the given values. */
export const controllersModule = <S extends Service>(
  service: S,
  { handlers, metrics, page, approvers }: ApiParts<S>,
  unready: Unready,
): DynamicModule => ({
  module: ControllersModule,
  controllers: [
    apiController(service),
    ...(page ? pageControllers() : []),
    ...(approvers ? [approverController()] : []),
  ],
  providers: [
    { provide: HANDLERS, useValue: handlers },
    { provide: METRICS, useValue: metrics },
    { provide: UNREADY, useValue: unready },
    ...(page ? [{ provide: PAGE_SOURCE, useValue: page }] : []),
    ...(approvers ? [{ provide: APPROVER_PAGE, useValue: approvers }] : []),
  ],
});

/** Creates an HTTP application without a broker. The application is not initialized yet. */
export function createTestApp(options: TestAppOptions): Promise<NestFastifyApplication> {
  const { module, accessPolicy = OPEN_ACCESS, logger, onFatal } = options;
  const providers = [
    ...(module.providers ?? []),
    { provide: HTTP_OPTIONS, useValue: options },
    { provide: APP_FILTER, useValue: new HttpErrors(logger, onFatal) },
  ];
  return createHttpApp({ ...module, providers }, accessPolicy);
}
