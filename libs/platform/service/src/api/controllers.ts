import { operationsOf, type Service } from '@concordat/api';
import { Controller, Inject, type Type } from '@nestjs/common';
import { METRICS, type Metrics } from '../app/metrics.module';
import { pageHandlers } from '../page/page-handlers';
import { PAGE_SOURCE, type PageSource } from '../page/page-source';
import { PageController } from '../page/page.controller';
import { OperationsController, Serves } from './controller';
import { HANDLERS } from './handlers';
import { processHandlers, UNREADY, type Unready } from './process-handlers';

/** Returns the controller of a service's operations. It injects HANDLERS, METRICS and UNREADY. */
export function apiController(service: Service): Type {
  const operations = operationsOf(service);

  @Controller()
  @Serves(operations)
  class ApiController extends OperationsController {
    constructor(
      @Inject(HANDLERS) handlers: object,
      @Inject(METRICS) metrics: Pick<Metrics, 'scrape'>,
      @Inject(UNREADY) unready: Unready,
    ) {
      super(operations, { ...handlers, ...processHandlers(service, metrics, unready) });
    }
  }
  return ApiController;
}

/** Returns the controllers of the live page's data and files. They inject PAGE_SOURCE. */
export function pageControllers(): Type[] {
  const operations = operationsOf('page');

  @Controller()
  @Serves(operations)
  class PageDataController extends OperationsController {
    constructor(@Inject(PAGE_SOURCE) source: PageSource) {
      super(operations, pageHandlers(source));
    }
  }
  return [PageDataController, PageController];
}
