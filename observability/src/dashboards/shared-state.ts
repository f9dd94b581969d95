import { BytesIEC, Number as Count, PercentUnit, RequestsPerSecond } from '@grafana/grafana-foundation-sdk/units';
import { type BuiltPanel, lines, lowIsGood } from './panels';

/** Every member executes every call, so the rates are not summed. Without an application, the query returns 0. */
const appRate = (metric: string, labels: string, members: string): string =>
  `max by (${labels}) (rate(${metric}{${members}}[$__rate_interval])) or on () vector(0)`;

/** Returns the panels about keys, leases, locks and applications. `members` is the label selector for their queries. */
export const sharedStatePanels = (members: string): readonly BuiltPanel[] => [
  lines({
    title: 'Shared state usage',
    description:
      'The fraction of each limit that is used. At 100 %, writes are rejected with STATE_FULL. See the alert StateNearlyFull.',
    unit: PercentUnit,
    queries: [{ expr: `max by (limit) (state_used_ratio{${members}})`, legend: '{{limit}}' }],
    colors: lowIsGood(0.8, 1),
  }),
  lines({
    title: 'State requests by result',
    description:
      'Writes and linearizable reads. no_quorum: a read or renewal had to be ordered. CONFLICT: a client lost a race. LEASE_ENDED: a client renewed its lease too late. STATE_FULL: see the alert StateNearlyFull.',
    unit: RequestsPerSecond,
    queries: [
      { expr: `max by (result) (rate(state_requests_total{${members}}[$__rate_interval]))`, legend: '{{result}}' },
      {
        expr: `sum by (result) (rate(state_unordered_reads_total{${members}}[$__rate_interval]))`,
        legend: 'unordered reads: {{result}}',
      },
      {
        expr: `sum by (result) (rate(state_keep_alives_total{${members}}[$__rate_interval]))`,
        legend: 'keep-alives: {{result}}',
      },
      { expr: `max(deriv(state_revision{${members}}[$__rate_interval]))`, legend: 'new revisions' },
    ],
  }),
  lines({
    title: 'Shares of the parties',
    description:
      'The fullest limit of each share. ~pool is the share of the keys that no party admitted. A share without limits stays at 0. See the alert ShareNearlyFull.',
    unit: PercentUnit,
    queries: [{ expr: `max by (party) (state_share_used_ratio{${members}})`, legend: '{{party}}' }],
    colors: lowIsGood(0.8, 1),
  }),
  lines({
    title: 'Admitted clients',
    description: 'The clients of each party. A revoked client counts until it is freed.',
    unit: Count,
    queries: [
      { expr: `max by (party) (state_admitted_clients{${members}})`, legend: '{{party}}' },
      { expr: `state_clients_near_quota{${members}}`, legend: '{{node}}: quota nearly full' },
      { expr: `state_clients_expiring{${members}}`, legend: '{{node}}: expiring' },
      { expr: `max(state_policies_unsatisfiable{${members}})`, legend: 'policies with too few approvers' },
    ],
  }),
  lines({
    title: 'Size of the state',
    description:
      'It is normal for the history to be at its limit, because it drops its oldest changes. If watchers get COMPACTED errors, raise the history limit.',
    unit: BytesIEC,
    width: 8,
    queries: [
      { expr: `max(state_bytes{${members}})`, legend: 'state' },
      { expr: `max(state_limit_bytes{${members}})`, legend: 'limit of the state' },
      { expr: `max(state_idempotency_bytes{${members}})`, legend: 'idempotency records' },
      { expr: `max(state_history_bytes{${members}})`, legend: 'history' },
      { expr: `max(state_limit_history_bytes{${members}})`, legend: 'limit of the history' },
    ],
  }),
  lines({
    title: 'Keys',
    description: 'If the number of keys only grows, a client is not deleting its keys. Attach such keys to a lease.',
    unit: Count,
    width: 8,
    queries: [
      { expr: `max(state_keys{${members}})`, legend: 'keys' },
      { expr: `max(state_limit_keys{${members}})`, legend: 'limit' },
    ],
  }),
  lines({
    title: 'Leases',
    description:
      'A lease expires when its client crashes, stalls or cannot reach a quorum. Its keys are then deleted and its locks released.',
    unit: Count,
    width: 8,
    queries: [
      { expr: `max(state_leases{${members}})`, legend: 'leases' },
      { expr: `max(state_limit_leases{${members}})`, legend: 'limit' },
      { expr: `max(increase(state_leases_expired_total{${members}}[5m]))`, legend: 'expired in five minutes' },
    ],
  }),
  lines({
    title: 'Calls of applications',
    description: 'The calls and queries of each deployed application, including those that failed.',
    unit: RequestsPerSecond,
    width: 8,
    queries: [{ expr: appRate('app_calls_total', 'application, kind', members), legend: '{{application}} {{kind}}' }],
  }),
  lines({
    title: 'Failures of applications',
    description:
      'APP_ERROR: the code threw an error. APP_LIMIT: a call exceeded a limit. STATE_FULL: the quota or the state is full. If failures rise after a deployment, roll it back.',
    unit: RequestsPerSecond,
    width: 8,
    queries: [
      { expr: appRate('app_failures_total', 'application, error', members), legend: '{{application}} {{error}}' },
    ],
  }),
  lines({
    title: 'Steps of applications per second',
    description:
      'The work that each application causes on every member. Members delay the calls of expensive functions.',
    unit: Count,
    width: 8,
    queries: [{ expr: appRate('app_steps_total', 'application', members), legend: '{{application}}' }],
  }),
];
