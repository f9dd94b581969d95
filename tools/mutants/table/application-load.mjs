import { patch, test } from './build.mjs';

const LIMIT = 'shared-state/work-limit';
const WORK = 'shared-state/applications/app-work';
const SLOW = 'node/load/slow-functions';
const WINDOWS = 'node/load/call-windows';
const CLIENT_WINDOWS = 'client/state/app-windows';
const READS = 'node/state/unordered-reads';
const API = 'node/api/apps-api';
const ON_EVERY_ROUTE = test(API, 'needs its turn on every route');
const NOT_ORDERED = test(API, 'is not ordered after it has thrown, or after the host has failed');

/** Mutants of the rules that keep a faulty application from stopping the swarm. */
export const APPLICATION_LOAD = [
  {
    name: 'app-burst-not-delayed',
    section: '19.5',
    rule: 'A client sends only the calls that fit in a batch.',
    patches: [patch(CLIENT_WINDOWS, 'used > FULL', 'false')],
    killers: [test(CLIENT_WINDOWS)],
  },
  {
    name: 'app-last-attempt-cut-short',
    section: '19.5',
    rule: 'A client starts no further attempt that its timeout would cut short.',
    patches: [patch('client/state/next-attempt', 'timeoutMs / 2', '0')],
    killers: [test(CLIENT_WINDOWS)],
  },
  {
    name: 'app-refusals-ignored',
    section: '19.5',
    rule: 'A member submits fewer calls after a refusal.',
    patches: [patch(WINDOWS, '? -place', '? 0')],
    killers: [test(WINDOWS)],
  },
  {
    name: 'app-call-outlives-timeout',
    section: '19.5',
    rule: 'The wait of a call does not extend its deadline.',
    patches: [patch('node/api/proposed', 'job !== undefined', 'false')],
    killers: [test(API, 'a call without a key may wait for most of its timeout, and the wait shortens its deadline')],
  },
  {
    name: 'app-takes-the-batch',
    section: '19.5',
    rule: 'One application may use only a part of a batch.',
    patches: [patch(LIMIT, 'this.ofApp(request.app, APP_COST_MAX),', '')],
    killers: [test(WORK)],
  },
  {
    name: 'app-batch-unlimited',
    section: '19.5',
    rule: 'All applications share one limit per batch.',
    patches: [patch(LIMIT, 'this.total,', '')],
    killers: [test(WORK)],
  },
  {
    name: 'app-takes-the-envelope',
    section: '19.5',
    rule: "An application's steps do not count against its envelope.",
    patches: [patch(LIMIT, "this.of !== 'envelope' || !runsCode(request)", 'true')],
    killers: [test(WORK)],
  },
  {
    name: 'app-share-per-function',
    section: '19.5',
    rule: 'Slow functions divide one share of the time.',
    patches: [patch(SLOW, '1 + others.length', '1')],
    killers: [test(SLOW)],
  },
  {
    name: 'app-backlog-admitted-at-once',
    section: '19.5',
    rule: 'An admitted call reserves its pause before it runs.',
    patches: [patch(SLOW, 'dueMs + this.pauseMs', 'dueMs')],
    killers: [test(SLOW)],
  },
  {
    name: 'app-calls-not-paced',
    section: '19.5',
    rule: 'An ordered request for a slow function waits for its turn.',
    patches: [patch('node/api/proposed', '!load.code.isEmpty', 'false')],
    killers: [ON_EVERY_ROUTE],
  },
  {
    name: 'app-queries-not-paced',
    section: '19.5',
    rule: 'An unordered query of a slow function waits for its turn.',
    patches: [patch(READS, '!load.code.isEmpty', 'false')],
    killers: [ON_EVERY_ROUTE],
  },
  {
    name: 'app-local-queries-not-paced',
    section: '19.5',
    rule: 'A local query of a slow function waits for its turn.',
    patches: [patch('node/api/state-api', '[{ op, ...fields } as UnorderedRead]', '[]')],
    killers: [ON_EVERY_ROUTE],
  },
  {
    name: 'app-peer-rounds-unlimited',
    section: '19.5',
    rule: "Other members' queries get a limited time.",
    patches: [patch('node/state/read-signer', 'questions.flatMap(({ reads }) => reads)', '[]')],
    killers: [test(API, "is refused in another member's round while it is far above its share")],
  },
  {
    name: 'app-query-shares-round',
    section: '19.5',
    rule: 'Only questions that run the same functions share a round.',
    patches: [patch(READS, 'functionsIn(question.reads).join()', "''")],
    killers: [test(API, 'does not cause the refusal of other reads of the same turn')],
  },
  {
    name: 'app-failed-query-ordered',
    section: '19.5',
    rule: 'A query that has failed is not run again in a batch.',
    patches: [patch('node/api/reads-api', "result.error === 'ENVELOPE_FULL'", 'true')],
    killers: [NOT_ORDERED],
  },
  {
    name: 'app-host-failure-fails-round',
    section: '19.5',
    rule: 'A failure of the host fails only its own question.',
    patches: [patch(READS, '!isSandboxFailure(error)', 'true')],
    killers: [test(API, 'succeeds although the host fails at another query of its round')],
  },
  {
    name: 'app-peer-failure-ordered',
    section: '19.5',
    rule: "A query is not ordered because other members' hosts have failed.",
    patches: [patch(READS, 'responses.lacksQuorumFromSandbox', 'false')],
    killers: [test(API, 'succeeds although the host fails at another query of its round')],
  },
  {
    name: 'app-query-as-another',
    section: '19.2',
    rule: 'An authenticated client runs queries only as itself.',
    patches: [patch('node/api/scoped-reads', 'reader === own', 'true')],
    killers: [test(API, 'cannot name another caller than the authenticated client')],
  },
  {
    name: 'app-watch-too-large',
    section: '19.5',
    rule: 'A watch response fits into one message of the broker.',
    patches: [patch('node/api/attested-api', 'return fits ?', 'return true ?')],
    killers: [test(API, 'a watch delivers the largest call in a message that a broker accepts (attest: true)')],
  },
  {
    name: 'app-slow-by-padding',
    section: '19.5',
    rule: 'A long input makes a function slow only for long inputs.',
    patches: [patch('node/load/function-costs', 'input.length > SHORT_INPUT_LENGTH', 'false')],
    killers: [test(SLOW)],
  },
  {
    name: 'app-refusal-keeps-turn',
    section: '19.5',
    rule: 'A refused request causes no pause.',
    patches: [patch(SLOW, 'this.reservedUntilMs = this.latest.dueMs;', '')],
    killers: [test(SLOW)],
  },
  {
    name: 'app-queries-starve-calls',
    section: '19.5',
    rule: 'A batch counts queries apart from calls.',
    patches: [patch(LIMIT, '? this.queries', '? this.applications')],
    killers: [test(WORK)],
  },
  {
    name: 'app-caller-takes-the-app',
    section: '19.5',
    rule: "One caller may use only half of its application's part of a batch.",
    patches: [patch(LIMIT, ', CALLER_COST_MAX)', ', APP_COST_MAX)')],
    killers: [test(WORK)],
  },
];
