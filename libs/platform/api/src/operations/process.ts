import { z } from 'zod';
import { named, text, texts, yesNo } from '../answer-fields';
import { SERVICES, topic } from '../operation';

/**
 * The properties of operations that need no token. Process supervisors call them without a token, and so do callers
 * that only want to read the API documentation.
 */
const open = { role: 'anybody' } as const;

export const PROCESS = topic('This process', SERVICES, {
  get_liveness: {
    summary:
      'Reports that the process is alive, regardless of other services. Restart the process if it does not respond.',
    ...open,
    http: 'GET /livez',
    answer: named('Liveness', z.object({ alive: z.literal(true) })),
  },
  get_readiness: {
    summary: 'Reports whether the process is ready to do its work. Returns 503 with the reasons if it is not.',
    ...open,
    http: 'GET /readyz',
    answer: named('Readiness', z.object({ ready: yesNo, reasons: texts })),
    statuses: [200, 503],
  },
  get_metrics: {
    summary: 'Returns metrics in the Prometheus text format.',
    ...open,
    restricted: 'filtered',
    http: 'GET /metrics',
    answer: 'text/plain',
  },
  get_docs: {
    summary: "Returns this service's API reference as an HTML page.",
    ...open,
    http: 'GET /api/docs',
    answer: 'text/html',
  },
  get_openapi: {
    summary: "Returns this service's API as an OpenAPI 3.1 document.",
    ...open,
    http: 'GET /api/docs/openapi.json',
    answer: named('OpenApi', z.looseObject({ openapi: text })),
  },
});

export const GUARD = topic('This process', ['validator', 'security-monitor', 'memory-logger', 'orchestrator'], {
  get_guard_health: {
    summary: 'Returns the health of the guard. The status is 503, with the same fields, unless the guard is `healthy`.',
    ...open,
    http: 'GET /health',
    answer: named(
      'Health',
      z.looseObject({
        status: text.describe(
          '`deaf` means that the guard cannot reach the broker, or that the broker rejects a required subscription. `unappointed` means that members reject the messages of the guard.',
        ),
        broker_problem: text
          .exactOptional()
          .describe('Why the guard cannot reconnect to the broker, or the subscriptions that the broker rejected.'),
        appointment: z
          .unknown()
          .exactOptional()
          .describe("The guard's signed appointment, if it has one (specification, 12.1)."),
        appointment_problem: text.exactOptional().describe('The reason why the guard is not appointed, if any.'),
      }),
    ),
    statuses: [200, 503],
  },
});
