import { JSON_DEPTH_MAX, utf8Text } from '@concordat/protocol';
import { roundedNumberProblem, APP_BOUNDS } from '@concordat/shared-state';
import { z } from 'zod';
import { digest, named, openEnum, text, texts, whole } from '../answer-fields';
import { topic } from '../operation';
import { anyText, asOrdered, fields, timeout } from '../request-fields';
import { atRevision, consistency, ORDERED, ordered } from './state-fields';

const app = anyText.describe("The application's name.");
const invocation = {
  app,
  function: anyText.describe('The name of an exported function.'),
  input: z
    .unknown()
    .transform(asOrdered(APP_BOUNDS.jsonBytes))
    .transform(({ bytes }) => utf8Text(bytes))
    .superRefine((json, context) => {
      const message = roundedNumberProblem(json);
      if (message !== undefined) context.addIssue({ code: 'custom', message });
    })
    .optional()
    .describe(
      `Any JSON value of at most ${APP_BOUNDS.jsonBytes} bytes and ${JSON_DEPTH_MAX} levels, without a number that JavaScript would round. Default \`{}\`.`,
    ),
};
const idempotencyKey = anyText
  .optional()
  .describe('For 24 hours, a repeat with this key returns the first result. 1 to 512 bytes.');
const result = named(
  'AppResult',
  atRevision({ output: z.unknown().describe('The JSON value that the function returned.') }),
);

const summary = {
  name: text,
  status: openEnum(['active', 'paused', 'restoring', 'removed']).describe(
    'A removed application is listed until its keys are deleted.',
  ),
  version: whole.describe('The number of deployments under this name, starting at 1.'),
  sha256: digest.describe('The SHA-256 hash of the code.'),
  sandbox: whole.optional().describe('The version of the sandbox. Absent for version 1.'),
  quota_bytes: whole,
  used_bytes: whole,
};
const clients = z.union([z.literal('anybody'), texts]);
const details = z.object({
  ...summary,
  created: whole.describe('The revision of the first deployment.'),
  idempotency: z
    .object({ used_bytes: whole, quota_bytes: whole })
    .optional()
    .describe('The size of the results that are stored for idempotency keys, if there are any.'),
  code: text,
  calls: texts,
  queries: texts,
  callers: clients.describe('The clients that may run calls and queries.'),
  readers: clients.describe('The restricted clients that may run queries, and read and watch the data.'),
  lone_pause: z.boolean().optional().describe('True if one operator may pause the application alone.'),
  previous: z
    .object({ version: whole, sha256: digest })
    .optional()
    .describe('The version to which a rollback returns.'),
  pause: z.object({ by: text, revision: whole }).optional().describe('Present during a pause.'),
  restore: z
    .object({ digest: digest.optional(), next: digest.nullable().optional(), partial: z.boolean(), revision: whole })
    .optional()
    .describe(
      'The latest restore, which is complete if `next` is null. Restricted clients get neither `digest` nor `next`.',
    ),
});

const read = { ...ordered, role: 'reader', restricted: 'filtered' } as const;
const READ_ERRORS = ['BEHIND', 'FUTURE_REVISION', ...ORDERED] as const;
const CODE_ERRORS = ['UNKNOWN_APP', 'APP_ERROR', 'APP_LIMIT', 'HALTED'] as const;

/** The use of applications. Operators sign deployments and removals, which therefore use `submit_state`. */
export const APPLICATIONS = topic('Applications', ['member'], {
  call_app: {
    ...ordered,
    summary: "Runs one of an application's calls, with null as its `caller`. A call that fails changes nothing.",
    gatewaySigns: true,
    http: 'POST /api/v1/apps/call',
    verb: 'state.app-call',
    request: fields({ ...invocation, idempotency_key: idempotencyKey, timeout_ms: timeout }),
    headers: { 'Idempotency-Key': 'The same as `idempotency_key`, in printable ASCII, with or without double quotes.' },
    verbatim: ['input'],
    example: { app: 'counter', function: 'add', input: { by: 2 } },
    answer: result,
    errors: [...CODE_ERRORS, 'KEY_REUSED', 'NOT_PERMITTED', 'STATE_FULL', ...ORDERED],
  },
  query_app: {
    ...read,
    summary: "Runs one of an application's queries. Its `caller` is null, except for a restricted client.",
    http: 'POST /api/v1/apps/query',
    verb: 'state.app-query',
    request: fields({ ...invocation, ...consistency }),
    verbatim: ['input'],
    example: { app: 'counter', function: 'total' },
    answer: result,
    errors: [...CODE_ERRORS, 'SANDBOX_FAILED', ...READ_ERRORS],
    idempotent: true,
  },
  get_app: {
    ...read,
    summary: "Returns an application's code, functions, permissions and usage.",
    http: 'GET /api/v1/apps/{app}',
    verb: 'state.app',
    request: fields({ app, ...consistency }),
    example: { app: 'counter' },
    answer: atRevision({ app: named('AppDetails', details) }),
    errors: ['UNKNOWN_APP', ...READ_ERRORS],
  },
  list_apps: {
    ...read,
    summary: 'Lists the applications by name.',
    http: 'GET /api/v1/apps',
    verb: 'state.apps',
    request: fields(consistency),
    example: {},
    answer: atRevision({ apps: z.array(named('AppSummary', z.object(summary))) }),
    errors: READ_ERRORS,
  },
});
