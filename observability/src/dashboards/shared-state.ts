import { BytesIEC, Number as Count, PercentUnit, RequestsPerSecond } from '@grafana/grafana-foundation-sdk/units';
import { type BuiltPanel, lines, lowIsGood } from './panels';
import { MEMBERS, type Query } from './queries';

const NO_APPLICATIONS = 'No member reports an application';

/** Every member executes every call, so the rates are not summed. */
const appRate = (metric: string, legend: string): Query => ({
  expr: `rate(${metric}{${MEMBERS}}[$__rate_interval])`,
  legend,
  merge: 'median',
});

/** The panels about keys, leases, locks and applications. */
export const sharedStatePanels: readonly BuiltPanel[] = [
  lines({
    title: 'Shared state usage',
    description:
      'The fraction of each limit that is used. At 100 %, writes are rejected with STATE_FULL. See the alert StateNearlyFull.',
    unit: PercentUnit,
    queries: [{ expr: `state_used_ratio{${MEMBERS}}`, legend: '{{limit}}', merge: 'median' }],
    colors: lowIsGood(0.8, 1),
  }),
  lines({
    title: 'State requests by result',
    description:
      'Writes and linearizable reads. no_quorum: a read or renewal had to be ordered. CONFLICT: a client lost a race. LEASE_ENDED: a client renewed its lease too late. STATE_FULL: see the alert StateNearlyFull.',
    unit: RequestsPerSecond,
    queries: [
      { expr: `rate(state_requests_total{${MEMBERS}}[$__rate_interval])`, legend: '{{result}}', merge: 'median' },
      {
        expr: `rate(state_unordered_reads_total{${MEMBERS}}[$__rate_interval])`,
        legend: 'unordered reads: {{result}}',
        merge: 'sum',
      },
      {
        expr: `rate(state_keep_alives_total{${MEMBERS}}[$__rate_interval])`,
        legend: 'keep-alives: {{result}}',
        merge: 'sum',
      },
      { expr: `deriv(state_revision{${MEMBERS}}[$__rate_interval])`, legend: 'new revisions', merge: 'median' },
    ],
  }),
  lines({
    title: 'Shares of the parties',
    description:
      'The fullest limit of each share. ~pool is the share of the keys that no party admitted. A share without limits stays at 0. See the alert ShareNearlyFull.',
    unit: PercentUnit,
    queries: [{ expr: `state_share_used_ratio{${MEMBERS}}`, legend: '{{party}}', merge: 'median' }],
    colors: lowIsGood(0.8, 1),
  }),
  lines({
    title: 'Admitted clients',
    description: 'The clients of each party. A revoked client counts until it is freed.',
    unit: Count,
    queries: [
      { expr: `state_admitted_clients{${MEMBERS}}`, legend: '{{party}}', merge: 'median' },
      { expr: `state_clients_near_quota{${MEMBERS}}`, legend: '{{node}}: quota nearly full' },
      { expr: `state_clients_expiring{${MEMBERS}}`, legend: '{{node}}: expiring' },
      { expr: `state_policies_unsatisfiable{${MEMBERS}}`, legend: 'policies with too few approvers', merge: 'median' },
    ],
  }),
  lines({
    title: 'Size of the state',
    description:
      'It is normal for the history to be at its limit, because it drops its oldest changes. If watchers get COMPACTED errors, raise the history limit.',
    unit: BytesIEC,
    width: 8,
    queries: [
      { expr: `state_bytes{${MEMBERS}}`, legend: 'state', merge: 'median' },
      { expr: `state_limit_bytes{${MEMBERS}}`, legend: 'limit of the state', merge: 'median' },
      { expr: `state_idempotency_bytes{${MEMBERS}}`, legend: 'idempotency records', merge: 'median' },
      { expr: `state_history_bytes{${MEMBERS}}`, legend: 'history', merge: 'median' },
      { expr: `state_limit_history_bytes{${MEMBERS}}`, legend: 'limit of the history', merge: 'median' },
    ],
  }),
  lines({
    title: 'Keys',
    description: 'If the number of keys only grows, a client is not deleting its keys. Attach such keys to a lease.',
    unit: Count,
    width: 8,
    queries: [
      { expr: `state_keys{${MEMBERS}}`, legend: 'keys', merge: 'median' },
      { expr: `state_limit_keys{${MEMBERS}}`, legend: 'limit', merge: 'median' },
    ],
  }),
  lines({
    title: 'Leases',
    description:
      'A lease expires when its client crashes, stalls or cannot reach a quorum. Its keys are then deleted and its locks released.',
    unit: Count,
    width: 8,
    queries: [
      { expr: `state_leases{${MEMBERS}}`, legend: 'leases', merge: 'median' },
      { expr: `state_limit_leases{${MEMBERS}}`, legend: 'limit', merge: 'median' },
      {
        expr: `increase(state_leases_expired_total{${MEMBERS}}[5m])`,
        legend: 'expired in five minutes',
        merge: 'median',
      },
    ],
  }),
  lines({
    title: 'Calls of applications',
    description: 'The calls and queries of each deployed application, including those that failed.',
    unit: RequestsPerSecond,
    width: 8,
    queries: [appRate('app_calls_total', '{{application}} {{kind}}')],
    empty: NO_APPLICATIONS,
  }),
  lines({
    title: 'Failures of applications',
    description:
      'APP_ERROR: the code threw an error. APP_LIMIT: a call exceeded a limit. STATE_FULL: the quota or the state is full. If failures rise after a deployment, roll it back.',
    unit: RequestsPerSecond,
    width: 8,
    queries: [appRate('app_failures_total', '{{application}} {{error}}')],
    empty: NO_APPLICATIONS,
  }),
  lines({
    title: 'Steps of applications per second',
    description:
      'The work that each application causes on every member. Members delay the calls of expensive functions.',
    unit: Count,
    width: 8,
    queries: [appRate('app_steps_total', '{{application}}')],
    empty: NO_APPLICATIONS,
  }),
];
