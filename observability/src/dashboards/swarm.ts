import { Number as Count, PercentUnit, RequestsPerSecond, Seconds } from '@grafana/grafana-foundation-sdk/units';
import { createDashboard } from './dashboard';
import { figure, highIsGood, lines, lowIsGood, timeline } from './panels';
import { sharedStatePanels } from './shared-state';
import { ticketPanels } from './tickets';

const MEMBERS = 'swarm="$swarm", service="consensus-node", node=~"$node"';
const YES_NO = { 0: { text: 'no', color: 'red' }, 1: { text: 'yes', color: 'green' } };

const now = [
  figure({
    title: 'Swarm health',
    description:
      'Whether the swarm can decide requests, and whether it could after one more failure. If red, see the alert QuorumLost. If orange, see the alert NoFaultMargin.',
    unit: Count,
    queries: [{ expr: 'clamp_max(swarm:consensus_fault_margin:median{swarm="$swarm"}, 1)', legend: 'swarm' }],
    colors: highIsGood(0, 1),
    words: {
      '-1': { text: 'STOPPED', color: 'red' },
      0: { text: 'AT RISK', color: 'orange' },
      1: { text: 'HEALTHY', color: 'green' },
    },
  }),
  figure({
    title: 'Fault margin',
    description:
      'How many more members can fail or turn Byzantine without stopping decisions. Restore missing members before this reaches 0.',
    unit: Count,
    queries: [{ expr: 'clamp_min(swarm:consensus_fault_margin:median{swarm="$swarm"}, 0)', legend: 'members' }],
    colors: highIsGood(0.5, 1),
  }),
  figure({
    title: 'Alerts',
    description:
      'Alerts that are firing for this swarm. Prometheus lists them under /alerts, and the runbook explains what to do.',
    unit: Count,
    queries: [{ expr: 'count(ALERTS{alertstate="firing", swarm="$swarm"}) or vector(0)', legend: 'firing' }],
    colors: lowIsGood(1, 3),
  }),
  figure({
    title: 'Decided',
    description: 'Requests decided per second. The value is 0 while clients send no requests.',
    unit: RequestsPerSecond,
    queries: [{ expr: 'swarm:consensus_decided:rate1m{swarm="$swarm"}', legend: 'decided' }],
  }),
  figure({
    title: 'Success',
    description:
      'The fraction of ordered requests that were decided in the last five minutes. Below 95 %, see the alert SuccessRateLow. Empty while clients send no requests.',
    unit: PercentUnit,
    queries: [{ expr: 'swarm:consensus_success:ratio_rate5m{swarm="$swarm"}', legend: 'decided' }],
    colors: highIsGood(0.95, 0.99),
  }),
  figure({
    title: 'Average latency',
    description:
      'Mean time from the arrival of a request at a member to its decision, over five minutes. Above 1 s, see the alert DecisionsSlow.',
    unit: Seconds,
    queries: [{ expr: 'swarm:consensus_latency_seconds:mean5m{swarm="$swarm"}', legend: 'mean' }],
    colors: lowIsGood(0.5, 1),
  }),
];

const members = [
  timeline({
    title: 'Ready members',
    description:
      'A member is ready when it votes, reaches a quorum and is up to date. If a member stays red, see the alerts MemberDown and MemberNotReady.',
    unit: Count,
    queries: [{ expr: `min by (node) (consensus_ready{${MEMBERS}} or up{${MEMBERS}} == 0)`, legend: '{{node}}' }],
    words: YES_NO,
  }),
  timeline({
    title: 'Leader',
    description:
      'With PBFT, one member leads until it fails. With HotStuff, each member leads for two blocks. For unexpected changes, see the alert LeaderFlapping.',
    unit: Count,
    queries: [{ expr: `max by (node) (consensus_leads{${MEMBERS}})`, legend: '{{node}}' }],
    words: { 0: { text: 'follows', color: 'transparent' }, 1: { text: 'leads', color: 'blue' } },
  }),
  lines({
    title: 'Members by state',
    description:
      'The number of members in each state, taking the highest count that any member reports. Byzantine means that there is proof of misbehaviour.',
    unit: Count,
    queries: [{ expr: `max by (state) (consensus_members{${MEMBERS}})`, legend: '{{state}}' }],
  }),
  lines({
    title: 'Sequences behind',
    description:
      'Sequences that other members have executed and this member has not. A member that stays behind lacks CPU, disk or network capacity. See the alert MemberBehind.',
    unit: Count,
    queries: [{ expr: `consensus_behind_sequences{${MEMBERS}}`, legend: '{{node}}' }],
    colors: lowIsGood(128, 500),
  }),
];

const decisions = [
  lines({
    title: 'Requests by outcome',
    description:
      'The outcomes of ordered requests. Expired: the deadline passed while the request waited. Duplicate: the request was submitted twice and decided once.',
    unit: RequestsPerSecond,
    queries: [
      {
        expr: `max by (outcome) (rate(consensus_requests_total{${MEMBERS}}[$__rate_interval]))`,
        legend: '{{outcome}}',
      },
    ],
  }),
  lines({
    title: 'Latency',
    description:
      'Time from the arrival of a request at a member to its decision. The panel "Where the time goes" splits it into phases.',
    unit: Seconds,
    queries: [
      { expr: 'swarm:consensus_latency_seconds:mean5m{swarm="$swarm"}', legend: 'mean' },
      { expr: 'swarm:consensus_latency_seconds:p99_5m{swarm="$swarm"}', legend: 'p99' },
    ],
    colors: lowIsGood(0.5, 1),
  }),
  lines({
    title: 'Where the time goes',
    description:
      'Mean time that a batch spends in each phase. A long waiting phase means a slow leader or a full pipeline. The other phases depend on the network and on the disks of a quorum.',
    unit: Seconds,
    stacked: true,
    queries: [
      {
        expr: `sum by (phase) (rate(consensus_phase_duration_seconds_sum{${MEMBERS}}[$__rate_interval])) / (sum by (phase) (rate(consensus_phase_duration_seconds_count{${MEMBERS}}[$__rate_interval])) > 0)`,
        legend: '{{phase}}',
      },
    ],
  }),
  lines({
    title: 'View changes by reason',
    description:
      'Timeout: the leader did not get a decision in time. Joined: other members requested the next view. Contradictory: the leader signed contradictory messages.',
    unit: Count,
    queries: [
      { expr: `max by (reason) (increase(consensus_views_left_total{${MEMBERS}}[5m]))`, legend: '{{reason}}' },
      { expr: `max(increase(byzantine_view_changes{${MEMBERS}}[5m]))`, legend: 'all' },
    ],
  }),
  lines({
    title: 'Sequences decided',
    description:
      'Each sequence orders one batch, which may be empty. The rate is the same at all members that are up to date. The fast path requires the votes of all members.',
    unit: RequestsPerSecond,
    queries: [
      { expr: `rate(byzantine_consensus_rounds{${MEMBERS}}[$__rate_interval])`, legend: '{{node}}' },
      {
        expr: `avg(rate(consensus_fast_path_sequences_total{${MEMBERS}}[$__rate_interval]))`,
        legend: 'by the fast path',
      },
    ],
  }),
  lines({
    title: 'Requests waiting',
    description:
      'Requests in each member’s pool. The number grows while requests arrive faster than they are decided. See the alert PoolNearlyFull.',
    unit: Count,
    queries: [{ expr: `consensus_pool_requests{${MEMBERS}}`, legend: '{{node}}' }],
  }),
  lines({
    title: 'Oldest waiting request',
    description:
      'How long the oldest request has waited at each member. Above the limit, see the alert RequestsWaitTooLong.',
    unit: Seconds,
    queries: [
      { expr: `consensus_oldest_wait_seconds{${MEMBERS}}`, legend: '{{node}}' },
      { expr: `quantile(0.5, consensus_wait_limit_seconds{${MEMBERS}})`, legend: 'limit' },
    ],
  }),
];

/** The overview dashboard: whether the swarm is healthy, and how many more members may fail. */
export const swarmDashboard = createDashboard({
  uid: 'concordat-swarm',
  title: 'Concordat: swarm',
  description: 'Whether the swarm is healthy, how many more members may fail, and how fast it decides.',
  nodes: 'any',
  services: 'consensus-node',
  rows: [
    ['', now],
    ['Members', members],
    ['Decisions', decisions],
    ['Shared state', sharedStatePanels(MEMBERS)],
    ['Tickets', ticketPanels(MEMBERS)],
  ],
});
