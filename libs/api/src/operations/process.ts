import { z } from 'zod';
import { added, named, text, texts, yesNo } from '../answer-fields';
import { SERVICES, topic } from '../operation';

/** Supervisors have no token, and nor has a caller who does not know yet what there is. */
const open = { role: 'anybody', ignoresQuery: true } as const;

export const PROCESS = topic('This process', SERVICES, {
  get_liveness: {
    summary: 'The process works. It says nothing of others: restart the process when there is no answer.',
    since: '0.1.0',
    ...open,
    http: 'GET /livez',
    answer: named('Liveness', z.object({ alive: z.literal(true) })),
  },
  get_readiness: {
    summary: 'Whether the process takes part; 503 with the reasons while it does not.',
    since: '0.1.0',
    ...open,
    http: 'GET /readyz',
    answer: named('Readiness', z.object({ ready: yesNo, reasons: texts })),
    statuses: [200, 503],
  },
  get_metrics: { summary: 'For Prometheus.', since: '0.1.0', ...open, http: 'GET /metrics', answer: 'text/plain' },
  get_docs: { summary: 'Its calls, for people.', since: '0.1.0', ...open, http: 'GET /api/docs', answer: 'text/html' },
  get_openapi: {
    summary: 'Its calls in OpenAPI 3.1.',
    since: '0.1.0',
    ...open,
    http: 'GET /api/docs/openapi.json',
    answer: named('OpenApi', z.looseObject({ openapi: text })),
  },
});

export const GUARD = topic('This process', ['validator', 'security-monitor', 'memory-logger', 'orchestrator'], {
  get_guard_health: {
    summary: 'How the guard is. 503 while it is not `healthy`, with the same fields.',
    since: '0.1.0',
    ...open,
    http: 'GET /health',
    answer: named(
      'Health',
      z.looseObject({
        status: text.describe(
          '`deaf`: it does not reach the broker, or the broker refuses a subscription that it needs.',
        ),
        broker_problem: added('0.3.0', text, 'The refused subscriptions, if there are any.'),
      }),
    ),
    statuses: [200, 503],
  },
});
