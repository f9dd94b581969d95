import {
  Number as Count,
  OpsPerSecond,
  PercentUnit,
  RequestsPerSecond,
  Seconds,
} from '@grafana/grafana-foundation-sdk/units';
import { createDashboard } from './dashboard';
import { figure, highIsGood, lines, lowIsGood, timeline } from './panels';
import { ALL_MEMBERS, ALL_SERVICES, down, DOWN_STATE, MEMBER_SERVICE, MEMBERS, orDown, YES_NO } from './queries';
import { sharedStatePanels } from './shared-state';
import { ticketPanels } from './tickets';

const MARGIN = 'swarm:consensus_fault_margin:median{swarm="$swarm"}';
/** Rates and means cover the last minutes, so they look normal for a while after the swarm has stopped. */
const NOT_DECIDING = [down(ALL_MEMBERS), { when: `${MARGIN} < 0`, text: 'STOPPED', color: 'red' }];

const now = [
  figure({
    title: 'Swarm health',
    description:
      'Whether the swarm can decide requests, and whether it could after one more failure. If red, see the alert QuorumLost. If orange, see the alert NoFaultMargin.',
    unit: Count,
    queries: [{ expr: `clamp_max(floor(${MARGIN}), 1)`, legend: 'swarm' }],
    colors: highIsGood(0, 1),
    words: { 0: { text: 'AT RISK', color: 'orange' }, 1: { text: 'HEALTHY', color: 'green' } },
    unless: NOT_DECIDING,
  }),
  figure({
    title: 'Fault margin',
    description:
      'How many more members can fail or turn Byzantine without stopping decisions. Restore missing members before this reaches 0.',
    unit: Count,
    queries: [{ expr: `floor(${MARGIN})`, legend: 'members' }],
    colors: highIsGood(0.5, 1),
    unless: NOT_DECIDING,
  }),
  figure({
    title: 'Alerts',
    description:
      'Alerts that are firing for this swarm. Prometheus lists them under /alerts, and the runbook explains what to do.',
    unit: Count,
    // An alert about the whole swarm has no service. The count is 0 only while the rules are being evaluated.
    queries: [
      {
        expr: `count(ALERTS{swarm="$swarm", service=~"|${ALL_SERVICES}", alertstate="firing"}) or 0 * group(${MARGIN})`,
        legend: 'firing',
      },
    ],
    colors: lowIsGood(1, 3),
    unless: [],
  }),
  figure({
    title: 'Decided',
    description: 'Requests decided per second. The value is 0 while clients send no requests.',
    unit: RequestsPerSecond,
    queries: [{ expr: 'swarm:consensus_decided:rate1m{swarm="$swarm"}', legend: 'decided' }],
    unless: NOT_DECIDING,
  }),
  figure({
    title: 'Success',
    description:
      'The fraction of ordered requests that were decided in the last five minutes. Below 95 %, see the alert SuccessRateLow. IDLE while clients send no requests.',
    unit: PercentUnit,
    queries: [{ expr: 'swarm:consensus_success:ratio_rate5m{swarm="$swarm"}', legend: 'decided' }],
    colors: highIsGood(0.95, 0.99),
    unless: NOT_DECIDING,
    otherwise: { when: MARGIN, text: 'IDLE', color: 'blue' },
  }),
  figure({
    title: 'Average latency',
    description:
      'Mean time from the arrival of a request at a member to its decision, over five minutes. Above 1 s, see the alert DecisionsSlow.',
    unit: Seconds,
    queries: [{ expr: 'swarm:consensus_latency_seconds:mean5m{swarm="$swarm"}', legend: 'mean' }],
    colors: lowIsGood(0.5, 1),
    unless: NOT_DECIDING,
    otherwise: { when: MARGIN, text: 'IDLE', color: 'blue' },
  }),
];

const members = [
  timeline({
    title: 'Ready members',
    description:
      'A member is ready when it votes, reaches a quorum and is up to date. If a member stays red, see the alerts MemberDown and MemberNotReady.',
    unit: Count,
    queries: [{ expr: `consensus_ready{${MEMBERS}} or up{${MEMBERS}} == 0`, legend: '{{node}}', merge: 'min' }],
    words: YES_NO,
  }),
  timeline({
    title: 'Leader',
    description:
      'Each member reports its own role. With PBFT, one member leads until it fails. With HotStuff, each member leads for two blocks. For unexpected changes, see the alert LeaderFlapping.',
    unit: Count,
    queries: [{ expr: orDown('consensus_leads', MEMBERS), legend: '{{node}}' }],
    words: { 0: { text: 'follows', color: 'gray' }, 1: { text: 'leads', color: 'blue' }, ...DOWN_STATE },
  }),
  lines({
    title: 'Members by state',
    description:
      'The number of members in each state, as most members see it. Byzantine means that there is proof of misbehaviour.',
    unit: Count,
    queries: [{ expr: `consensus_members{${MEMBERS}}`, legend: '{{state}}', merge: 'median' }],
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
        expr: `rate(consensus_requests_total{${MEMBERS}}[$__rate_interval])`,
        legend: '{{outcome}}',
        merge: 'median',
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
      'The highest count among the members. Timeout: the leader did not get a decision in time. Joined: other members requested the next view. Contradictory: the leader signed contradictory messages. Term: a planned change.',
    unit: Count,
    queries: [
      { expr: `increase(consensus_views_left_total{${MEMBERS}}[5m])`, legend: '{{reason}}' },
      { expr: `increase(byzantine_view_changes{${MEMBERS}}[5m])`, legend: 'all unplanned' },
    ],
  }),
  lines({
    title: 'Sequences decided',
    description:
      'Each sequence orders one batch, which may be empty. The rate is the same at all members that are up to date. The fast path requires the votes of all members.',
    unit: OpsPerSecond,
    queries: [
      { expr: `rate(byzantine_consensus_rounds{${MEMBERS}}[$__rate_interval])`, legend: '{{node}}' },
      {
        expr: `rate(consensus_fast_path_sequences_total{${MEMBERS}}[$__rate_interval])`,
        legend: 'by the fast path',
        merge: 'median',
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
      { expr: `consensus_wait_limit_seconds{${MEMBERS}}`, legend: 'limit', merge: 'median' },
    ],
  }),
];

/** The overview dashboard: whether the swarm is healthy, and how many more members may fail. */
export const swarmDashboard = createDashboard({
  uid: 'concordat-swarm',
  description: 'Whether the swarm is healthy, how many more members may fail, and how fast it decides.',
  nodes: 'any',
  services: MEMBER_SERVICE,
  rows: [
    ['', now],
    ['Members', members],
    ['Decisions', decisions],
    ['Shared state', sharedStatePanels],
    ['Tickets', ticketPanels],
  ],
});
