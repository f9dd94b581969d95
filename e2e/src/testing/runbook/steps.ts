import type { Incidents } from './incidents';

/** How to run one shell line of the runbook or the backup page. The line must exit with 0. */
export interface Step {
  /** Creates the situation that the page describes. */
  readonly before?: (incidents: Incidents) => Promise<unknown>;
  /** The values of the line's placeholders. Nothing else in a line is replaced. */
  readonly values?: Readonly<Record<string, string | ((incidents: Incidents) => unknown)>>;
  /** True if the line must work while no address of the swarm is reachable. */
  readonly isOffline?: boolean;
  /** What the line prints on standard output. */
  readonly prints: RegExp;
  /** If this pattern matches the line's standard error, the exit code may also be 1. */
  readonly harmlessError?: RegExp;
  readonly after?: (incidents: Incidents) => Promise<unknown>;
}

const SILENT: Step = { prints: /^$/ };
const READY: Step = { prints: /"ready":true/ };
const PROPOSAL = { ID: (incidents: Incidents) => incidents.proposal() };
const TICKET = { ID: (incidents: Incidents) => incidents.unsureTicket() };

/** Checks that a context with its own addresses reaches both guards. */
const reachesGuards = (context: string): Step => ({
  prints: /is saved/,
  after: async ({ shell }) => {
    await shell.json(`concordat audit log tail --context ${context}`);
    await shell.json(`concordat guard override level minimal --context ${context}`);
  },
});

/** The steps, by the text of their line. */
export const STEPS: Readonly<Record<string, Step>> = {
  'concordat context add prod --from operator/context.json --token-file token.txt': { prints: /is saved/ },
  'concordat context add docker --from operator/context.json --server http://127.0.0.1:8002,http://127.0.0.1:8003,http://127.0.0.1:8004 --orchestrator http://127.0.0.1:8100 --memory-logger http://127.0.0.1:8103 --token-file token.txt':
    reachesGuards('docker'),
  'concordat context add cluster --from operator/context.json --server https://127.0.0.1:8002,https://127.0.0.1:8003 --orchestrator https://127.0.0.1:8100 --memory-logger https://127.0.0.1:8103 --token-file token.txt':
    reachesGuards('cluster'),
  'export CONCORDAT_CONTEXT=prod': SILENT,
  'export CONCORDAT_CONTEXT=docker': SILENT,
  'export CONCORDAT_CONTEXT=cluster': SILENT,
  'concordat status': { prints: /decisions\W+possible/ },
  'concordat status --server URL': { values: { URL: 'https://node-2:8002' }, prints: /decisions\W+possible/ },
  'curl -s --cacert operator/ca.pem https://node-0:8002/readyz': READY,
  'curl -s --cacert operator/ca.pem https://127.0.0.1:8002/readyz': READY,
  'curl -s http://127.0.0.1:8002/readyz': READY,
  [`concordat decide '"probe"'`]: { prints: /decided/ },
  'concordat proposal why ID': { values: PROPOSAL, prints: /decided/ },
  'concordat guard override view-change': { prints: /[34] of 4 members complied/ },
  'concordat state usage': { prints: /leases/ },
  'concordat state delete --prefix PREFIX': {
    before: ({ shell }) => shell.json('concordat state put old/a 1'),
    values: { PREFIX: 'old/' },
    prints: /\b1\b/,
  },
  'concordat state limits --bytes BYTES --keys KEYS': {
    values: { BYTES: '70000000', KEYS: '123456' },
    prints: /123,?456/,
  },
  'concordat client quota': { prints: /node-0[^]*pool/ },
  'concordat client list --party PARTY': {
    before: (incidents) => incidents.admittedClient(),
    values: { PARTY: 'node-0' },
    prints: /node-0\/planner\W+active/,
  },
  'concordat client update NAME --expires 90d': { values: { NAME: 'planner' }, prints: /Updated node-0\/planner/ },
  'concordat client show PARTY/NAME': { values: { PARTY: 'node-0', NAME: 'planner' }, prints: /leases/ },
  'concordat ticket policy update NAME --shrink-early': {
    before: (incidents) => incidents.unsureTicket(),
    values: { NAME: 'pay' },
    prints: /needs the room/,
  },
  'concordat ticket policy list': { before: (incidents) => incidents.unsureTicket(), prints: /pay/ },
  'concordat ticket policy update NAME --rule RULE': { values: { NAME: 'pay', RULE: '0' }, prints: /pay/ },
  'concordat client quota PARTY --keys N': { values: { PARTY: 'node-0', N: '4321' }, prints: /4,?321/ },
  'concordat ticket show ID': { values: TICKET, prints: /unsure/ },
  'concordat ticket settle ID OUTCOME --as-operator': { values: { ...TICKET, OUTCOME: 'done' }, prints: /done/ },
  'concordat ticket budget list': {
    before: ({ shell }) => shell.json('concordat ticket budget set travel 100'),
    prints: /travel\W+100/,
  },
  'concordat ticket halt --agent ID': {
    values: { ID: async ({ shell }) => (await shell.json('concordat setup key agent.json'))['client_id'] },
    prints: /the agent/,
  },
  'concordat ticket budget set NAME LIMIT': { values: { NAME: 'travel', LIMIT: '200' }, prints: /travel\W+200/ },
  'ls -l /proc/PID/fd': {
    values: { PID: (incidents) => incidents.process('node-0').pid },
    prints: /socket:/,
    // The member may close a descriptor while `ls` runs.
    harmlessError: /^(ls: .*\/fd\/\d+.: No such file or directory\n)+$/,
  },
  'ulimit -n': { prints: /^(\d+|unlimited)$/m },
  'concordat audit evidence': {
    before: async (incidents) => {
      // A running orchestrator would isolate the member before the operator does.
      await incidents.process('orchestrator').end('SIGKILL');
      await incidents.contradictoryVotes('node-3');
    },
    prints: /node-3/,
  },
  'concordat member isolate --node-id NODE': { values: { NODE: 'node-3' }, prints: /status\W+effective/ },
  'concordat member release --node-id NODE': {
    values: { NODE: 'node-3' },
    prints: /status\W+effective/,
    after: (incidents) => incidents.restart('orchestrator'),
  },
  'curl -s --cacert operator/ca.pem --oauth2-bearer "$(cat token.txt)" https://security-monitor:8101/api/v1/threats': {
    prints: /"proven":\[/,
  },
  'concordat guard override level enhanced': { prints: /enhanced/ },
  'concordat audit log verify': { prints: /matches the log head that the members witnessed/ },
  'concordat audit epochs --out epochs.json': { prints: /epoch/ },
  'concordat audit log export log.json': { prints: /The log is valid/ },
  'concordat proposal get ID --cert FILE': { values: { ...PROPOSAL, FILE: 'decision.json' }, prints: /decided/ },
  'concordat operator snapshot save swarm.snapshot': {
    before: ({ shell }) => shell.json('concordat state put saved 1'),
    prints: /sequence/,
  },
  'concordat ticket list --state unsure': { before: (incidents) => incidents.unsureTicket(), prints: /unsure/ },
  'concordat ticket resume --all': {
    before: ({ shell }) => shell.json('concordat ticket halt --all'),
    prints: /the halt of every ticket has ended/,
  },
  'concordat client refresh NAME': { values: { NAME: 'planner' }, prints: /planner/ },
  'concordat audit log import log.json --data DATA_DIR': {
    values: { DATA_DIR: (incidents) => incidents.loseAuditLog() },
    prints: /[1-9]\d* entries were added/,
    after: (incidents) => incidents.restart('memory-logger'),
  },
  'concordat audit log verify --earlier log.json --allow-partial': { prints: /is valid[^]*gap/ },
  'concordat operator snapshot verify swarm.snapshot': { isOffline: true, prints: /is valid/ },
  'concordat state export --snapshot swarm.snapshot --out keys.jsonl': { isOffline: true, prints: /^1 exported/ },
  'concordat audit log verify log.json': { isOffline: true, prints: /The log is valid/ },
  'concordat verify FILE --epochs epochs.json': {
    values: { FILE: 'decision.json' },
    isOffline: true,
    prints: /The certificate is valid/,
  },
};

/** The code spans of several words that are not shell lines. */
export const NOT_COMMANDS: readonly string[] = [
  "this member's key has voted for ...",
  'quotas are nearly full',
  'GET /api/v1/cluster/status',
];
