import { patch, test } from './build.mjs';

/** Mutants of the state's rules for applications. */
export const APPLICATION_RULES = [
  {
    name: 'app-failed-call-writes',
    section: '19.3',
    rule: 'A call that fails changes nothing.',
    patches: [patch('shared-state/applications/app-invocations', 'if (isFailure(outcome)) return outcome;', '')],
    killers: [test('shared-state/applications/app-handler', 'changes nothing if it throws')],
  },
  {
    name: 'app-any-client-calls',
    section: '19.2',
    rule: 'Only the listed clients may call.',
    patches: [patch('shared-state/applications/app-handler', 'includesClient(app.callers, caller.id)', 'true')],
    killers: [test('shared-state/applications/app-handler', 'is permitted only to the listed callers')],
  },
  {
    name: 'app-query-writes',
    section: '19.3',
    rule: 'A query cannot write.',
    patches: [patch('shared-state/applications/app-invocations', "kind === 'calls')", 'true)')],
    killers: [test('shared-state/applications/app-handler', 'cannot write')],
  },
  {
    name: 'app-unlisted-function-runs',
    section: '19.3',
    rule: 'Only exported functions run.',
    patches: [patch('shared-state/applications/app-invocations', '!app[kind].includes(name)', 'false')],
    killers: [test('shared-state/applications/app-handler', 'rejects the invalid request 1')],
  },
  {
    name: 'app-instructions-are-free',
    section: '19.5',
    rule: 'Instructions count towards the work limits.',
    patches: [
      patch('shared-state/applications/app-runtime', 'Math.ceil(instructions / APP_BOUNDS.instructionsPerStep)', '0'),
    ],
    killers: [
      test(
        'shared-state/applications/app-handler',
        'counts its instructions against a work limit that other writes do not share',
      ),
    ],
  },
  {
    name: 'app-removed-code-runs',
    section: '19.2',
    rule: 'A removed application runs nothing.',
    patches: [patch('shared-state/applications/app-handler', "app?.status !== 'active' ||", 'app === undefined ||')],
    killers: [
      test(
        'shared-state/applications/app-handler',
        'runs nothing after its removal, while each writing batch deletes 1,000 of its keys',
      ),
    ],
  },
  {
    name: 'app-inherits-removed-data',
    section: '19.2',
    rule: 'A name is free only when its data is deleted.',
    patches: [patch('shared-state/applications/app-deployments', "before?.status === 'removed'", 'false')],
    killers: [
      test(
        'shared-state/applications/app-handler',
        'runs nothing after its removal, while each writing batch deletes 1,000 of its keys',
      ),
    ],
  },
  {
    name: 'app-adopts-foreign-keys',
    section: '19.2',
    rule: 'An application starts without data.',
    patches: [patch('shared-state/applications/app-deployments', '!new AppData(this.parts, name).isEmpty', 'false')],
    killers: [test('shared-state/applications/app-handler', 'does not adopt keys that it did not write')],
  },
  {
    name: 'app-visible-to-all-restricted',
    section: '19.2',
    rule: 'A restricted client uses only applications that include it.',
    patches: [patch('shared-state/applications/app-handler', ' || !scope.hasApp(app)', '')],
    killers: [test('shared-state/applications/app-handler', 'has only the access that the terms give it: 0')],
  },
  {
    name: 'app-callers-read-data',
    section: '19.2',
    rule: 'Only readers have the keys in their scope.',
    patches: [
      patch('shared-state/scopes/restricted-scope', 'return this.isAmong(app.readers)', 'return this.hasApp(app)'),
    ],
    killers: [test('shared-state/applications/app-handler', 'has only the access that the terms give it: 1')],
  },
  {
    name: 'app-old-history-visible',
    section: '19.2',
    rule: 'Readers cannot watch an earlier application of the same name.',
    patches: [patch('shared-state/scopes/restricted-scope', '?.created ?? 0', '?.never ?? 0')],
    killers: [
      test(
        'shared-state/applications/app-handler',
        'cannot watch the history of a removed application with the same name',
      ),
    ],
  },
  {
    name: 'app-exceeds-quota',
    section: '19.3',
    rule: 'The data stays within the quota.',
    patches: [patch('shared-state/applications/app-data', '> quotaBytes', '> Infinity')],
    killers: [
      test(
        'shared-state/applications/app-handler',
        'stays within its quota, and may shrink after the quota was lowered',
      ),
    ],
  },
  {
    name: 'app-exceeds-state-limits',
    section: '19.3',
    rule: 'The data stays within the limits of the state.',
    patches: [patch('shared-state/applications/app-data', 'store.lackOfRoom(growth.bytes, growth.keys)', 'undefined')],
    killers: [test('shared-state/applications/app-handler', "stays within the swarm's limit bytes")],
  },
  {
    name: 'app-keys-open-to-operators',
    section: '19.1',
    rule: 'Only the application writes its keys.',
    patches: [patch('shared-state/keys', 'owner !== undefined', 'false')],
    killers: [test('shared-state/applications/app-handler', 'is the only writer of its keys, even against operators')],
  },
  {
    name: 'app-prefix-without-separator',
    section: '19.1',
    rule: 'Applications have disjoint keys.',
    patches: [patch('shared-state/applications/types', '${app}/`', '${app}`')],
    killers: [
      test('shared-state/applications/app-handler', 'cannot see an application whose name starts with its own'),
    ],
  },
  {
    name: 'app-query-held-before-call',
    section: '19.3',
    rule: 'A result has held only since the last writing call.',
    patches: [
      patch(
        'shared-state/applications/app-invocations',
        'this.lastWrites.set(app.name, this.parts.store.revision);',
        '',
      ),
    ],
    killers: [
      test('shared-state/applications/app-handler', 'has held its result only since the last call that wrote: 0'),
    ],
  },
  {
    name: 'app-failure-held-before-call',
    section: '19.3',
    rule: "A query's failure has held only since the last writing call.",
    patches: [patch('shared-state/reads/evaluation', 'QUERY_FAILURES.includes(result.error)', 'false')],
    killers: [
      test('shared-state/applications/app-handler', 'has held its result only since the last call that wrote: 1'),
    ],
  },
  {
    name: 'app-scope-held-before-deploy',
    section: '19.2',
    rule: 'A deployment changes the scope of restricted readers.',
    patches: [
      patch(
        'shared-state/dispatcher',
        '.changesReadRules === true',
        ".changesReadRules === true && request.op !== 'deploy_app'",
      ),
    ],
    killers: [test('shared-state/applications/app-handler', 'has seen a key only since it became a reader')],
  },
  {
    name: 'app-old-approval-downgrades',
    section: '19.2',
    rule: 'A deployment cancels the approvals of other versions.',
    patches: [patch('shared-state/changes/subject', '`app/${request.app}`', 'id')],
    killers: [test('shared-state/applications/app-handler', 'cancels earlier approvals of its other versions')],
  },
  {
    name: 'app-successor-forgets-usage',
    section: '19.1',
    rule: 'A successor inherits applications and their usage.',
    patches: [patch('shared-state/successor-state', 'SPACES.applicationUsage,', '')],
    killers: [test('shared-state/applications/app-handler', 'keeps its data through an upgrade and a succession')],
  },
  {
    name: 'app-store-is-unlimited',
    section: '19.5',
    rule: "A call's store operations are limited.",
    patches: [patch('shared-state/applications/call-store', 'amount > max', 'false')],
    killers: [test('shared-state/applications/call-store')],
  },
];
