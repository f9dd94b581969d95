import { patch, test } from './build.mjs';

/** Mutants of the rules for the clients and metrics of applications. */
export const APP_CLIENT = [
  {
    name: 'client-ignores-app-option',
    rule: 'A client refuses a misspelt option for the idempotency key.',
    patches: [patch('client/apps/app-functions', 'checkOptions(`${owner}.call`, options, surplus);', 'void 0;')],
    killers: [test('client/apps/swarm-app', 'are refused before a request is sent if idempotentKey would be ignored')],
  },
  {
    name: 'gateway-rounds-app-input',
    rule: 'A gateway refuses a number that an application would receive rounded.',
    patches: [patch('shared-state/applications/rounded-numbers', 'number === undefined', 'true')],
    killers: [test('node/api/apps-api', 'refuses a number that the application would receive rounded')],
  },
  {
    name: 'metrics-name-hidden-apps',
    rule: 'Public metrics name no application.',
    patches: [patch('telemetry/metrics', 'apps.withoutNames(', '(')],
    killers: [test('telemetry/app-metrics')],
  },
  {
    name: 'metrics-confirm-hidden-apps',
    rule: 'Metrics do not count a request for an application that is hidden from its caller.',
    patches: [patch('shared-state/applications/app-invocations', ' && scope.hasApp(app);', ';')],
    killers: [test('shared-state/applications/app-handler', 'leaves no trace in the metrics of a hidden application')],
  },
  {
    name: 'client-query-without-caller',
    rule: 'An unordered query has the same caller as an ordered query.',
    patches: [patch('client/state/signed-channel', "reads.some(({ op }) => op === 'query_app')", 'false')],
    killers: [test('client/apps/swarm-app', 'gives a query the id of its caller (unordered: true)')],
  },
  {
    name: 'client-repeats-app-call',
    rule: 'A client without a key does not repeat a call that a member may have accepted.',
    patches: [patch('client/state/unsigned-channel', "repeat === 'never'", "repeat === 'never' && op !== 'call_app'")],
    killers: [test('client/apps/swarm-app', 'does not repeat a call without a key after UNKNOWN_OUTCOME')],
  },
  {
    name: 'client-alters-app-input',
    rule: 'A client rejects input that JSON would alter.',
    patches: [patch('client/json/strict-json', 'JSON.stringify(whole, checked)', 'JSON.stringify(whole)')],
    killers: [test('client/apps/swarm-app', 'rejects invalid input before it sends a request (0)')],
  },
  {
    name: 'client-calls-app-when-logged',
    rule: 'Serializing the methods of an application runs none of them.',
    patches: [patch('client/apps/app-functions', "'toJSON',", '')],
    killers: [
      test('client/apps/swarm-app', 'sends no request and shows no key when it is awaited, logged or compared'),
    ],
  },
].map((mutant) => ({ section: '19', ...mutant }));
