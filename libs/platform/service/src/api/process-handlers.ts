import { docsPage, type OpenApiDocument, openApiDocument, type Service } from '@concordat/api';
import { hasRole } from '../access/caller-check';
import { type Metrics } from '../app/metrics.module';
import { type Handlers, type OfEveryProcess } from './handlers';

/** Returns the reasons why a process is not ready, or an empty list if it is ready. */
export type Unready = () => readonly string[];

/** Injection token of the Unready function. */
export const UNREADY = Symbol('unready');

/** Returns the handlers of the operations that every process serves: probes, metrics and the API's description. */
export function processHandlers(
  service: Service,
  metrics: Pick<Metrics, 'scrape'>,
  unready: Unready,
): Handlers<OfEveryProcess> {
  let document: OpenApiDocument | undefined;
  let page: string | undefined;
  const described = (): OpenApiDocument => (document ??= openApiDocument(service));
  return {
    // Always report the process as alive, even if the broker is down. A failed liveness probe causes a restart, which
    // would not help during a broker outage.
    get_liveness: () => ({ alive: true }),
    get_readiness: (_, { http }) => {
      const reasons = unready();
      if (reasons.length > 0) http?.reply.status(503);
      return { ready: reasons.length === 0, reasons };
    },
    get_metrics: async (_, { http, caller }) => {
      const { contentType, body } = await metrics.scrape(caller === undefined || !hasRole(caller, 'reader'));
      http?.reply.header('content-type', contentType);
      return body;
    },
    get_docs: (_, { http }) => {
      http?.reply
        .header('content-type', 'text/html; charset=utf-8')
        .header('content-security-policy', "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'");
      return (page ??= docsPage(described()));
    },
    get_openapi: described,
  };
}
