import {
  BytesIEC,
  BytesPerSecondIEC,
  MessagesPerSecond,
  Number as Count,
  PercentUnit,
  Seconds,
} from '@grafana/grafana-foundation-sdk/units';
import { createDashboard } from './dashboard';
import { figure, highIsGood, lines, lowIsGood } from './panels';
import { ALL_MEMBERS, down, MEMBER_SERVICE } from './queries';

const MEMBER = `${ALL_MEMBERS}, node="$node"`;
const unless = [down(MEMBER)];

const now = [
  figure({
    title: 'Ready',
    description:
      'Whether the member votes, reaches a quorum and is up to date. If it shows NO for a long time, see the alert MemberNotReady.',
    unit: Count,
    queries: [{ expr: `consensus_ready{${MEMBER}}`, legend: 'ready' }],
    colors: highIsGood(0, 1),
    words: { 0: { text: 'NO', color: 'red' }, 1: { text: 'YES', color: 'green' } },
    unless,
  }),
  figure({
    title: 'Sequences behind',
    description:
      'Sequences that other members have executed and this member has not. The value should return to 0 after a restart. See the alert MemberBehind.',
    unit: Count,
    queries: [{ expr: `consensus_behind_sequences{${MEMBER}}`, legend: 'behind' }],
    colors: lowIsGood(128, 500),
    unless,
  }),
  figure({
    title: 'Epoch and view',
    description: 'The epoch counts the changes of the member table so far. Views restart at 0 in each epoch.',
    unit: Count,
    queries: [
      { expr: `consensus_epoch{${MEMBER}}`, legend: 'epoch' },
      { expr: `consensus_view{${MEMBER}}`, legend: 'view' },
    ],
    unless,
  }),
  figure({
    title: 'Pool',
    description:
      'How full the request pool is, by count or by bytes. When it is full, new requests are rejected. See the alert PoolNearlyFull.',
    unit: PercentUnit,
    queries: [{ expr: `consensus_pool_used_ratio{${MEMBER}}`, legend: 'used' }],
    colors: lowIsGood(0.5, 0.8),
    unless,
  }),
  figure({
    title: 'Client table',
    description:
      'How full the client table is. When it is full, new clients are rejected. See the alert ClientTableNearlyFull.',
    unit: PercentUnit,
    queries: [{ expr: `consensus_clients_used_ratio{${MEMBER}}`, legend: 'used' }],
    colors: lowIsGood(0.5, 0.8),
    unless,
  }),
  figure({
    title: 'Engine',
    description: 'The consensus algorithm that orders requests. It is chosen in the genesis and cannot be changed.',
    unit: Count,
    queries: [{ expr: `consensus_engine{${MEMBER}}`, legend: '{{engine}}' }],
    words: { 0: { text: 'no', color: 'gray' }, 1: { text: 'yes', color: 'blue' } },
    unless,
  }),
  figure({
    title: 'Uptime',
    description:
      'Time since the process started. If it restarted unexpectedly, read the last log lines before the restart.',
    unit: Seconds,
    queries: [{ expr: `clamp_min(time() - process_start_time_seconds{${MEMBER}}, 0)`, legend: 'up', merge: 'min' }],
    unless,
  }),
];

const order = [
  lines({
    title: 'Log position',
    description:
      'The executed sequence should be slightly ahead of the last stable checkpoint. The member stores every decision from the oldest retained sequence onwards.',
    unit: Count,
    queries: [
      { expr: `consensus_executed_sequence{${MEMBER}}`, legend: 'executed' },
      { expr: `consensus_stable_sequence{${MEMBER}}`, legend: 'stable' },
      { expr: `consensus_oldest_sequence{${MEMBER}}`, legend: 'oldest retained' },
    ],
  }),
  lines({
    title: 'Delay of a quorum',
    description:
      'The 99th percentile of the time from a member’s own vote until it has a quorum of votes. A member with a higher value has a slower network path to the others.',
    unit: Seconds,
    queries: [{ expr: 'node:consensus_quorum_delay_seconds:p99_5m{swarm="$swarm"}', legend: '{{node}}' }],
  }),
  lines({
    title: 'Batches',
    description:
      'A batch is a group of requests that are decided together. Large batches indicate high load. A pipeline that stays full indicates a slow quorum.',
    unit: Count,
    queries: [
      {
        expr: `rate(consensus_batch_requests_sum{${MEMBER}}[$__rate_interval]) / (rate(consensus_batch_requests_count{${MEMBER}}[$__rate_interval]) > 0)`,
        legend: 'requests per batch',
      },
      { expr: `consensus_pipeline_sequences{${MEMBER}}`, legend: 'sequences in progress' },
    ],
  }),
  lines({
    title: 'Overload',
    description: 'Calls that wait for their share of a resource, and calls that were refused with OVERLOADED.',
    unit: Count,
    queries: [
      { expr: `api_calls_waiting{${MEMBER}}`, legend: 'waiting, {{resource}}' },
      { expr: `increase(api_calls_overloaded_total{${MEMBER}}[$__rate_interval])`, legend: 'refused, {{resource}}' },
    ],
  }),
  lines({
    title: 'Inbox',
    description:
      'Messages waiting to be processed, and messages dropped because their sender exceeded its share of the inbox. See the alert InboxOverflowing.',
    unit: Count,
    queries: [
      { expr: `consensus_inbox_events{${MEMBER}}`, legend: 'waiting' },
      { expr: `increase(consensus_inbox_overflows_total{${MEMBER}}[$__rate_interval])`, legend: 'dropped, {{lane}}' },
    ],
  }),
];

const messages = [
  lines({
    title: 'Messages received',
    description:
      'Messages received, by kind. Many viewChange messages indicate a failing leader, and many fetch messages indicate a lagging member.',
    unit: MessagesPerSecond,
    queries: [{ expr: `rate(consensus_messages_received_total{${MEMBER}}[$__rate_interval]) > 0`, legend: '{{kind}}' }],
  }),
  lines({
    title: 'Messages sent',
    description: 'Messages sent, by kind. A broadcast counts as one message.',
    unit: MessagesPerSecond,
    queries: [{ expr: `rate(consensus_messages_sent_total{${MEMBER}}[$__rate_interval]) > 0`, legend: '{{kind}}' }],
  }),
  lines({
    title: 'Bytes',
    description: 'Bytes that the member sends and receives, including the snapshots and chunks of state transfers.',
    unit: BytesPerSecondIEC,
    queries: [
      { expr: `rate(consensus_received_bytes_total{${MEMBER}}[$__rate_interval])`, legend: 'received', merge: 'sum' },
      { expr: `rate(consensus_sent_bytes_total{${MEMBER}}[$__rate_interval])`, legend: 'sent', merge: 'sum' },
    ],
  }),
  lines({
    title: 'Rejected messages by reason',
    description:
      'These reasons are normal: redundant (a vote after the quorum was reached), replayed (a duplicate) and stale_view (a late message). For bad_signature or malformed, see the alert ForgedMessages.',
    unit: MessagesPerSecond,
    queries: [{ expr: `rate(consensus_rejections_total{${MEMBER}}[$__rate_interval])`, legend: '{{code}}' }],
  }),
];

const catchingUp = [
  lines({
    title: 'State transfers',
    description:
      'A member installs a snapshot if the decisions that it missed are too many or no longer available. It does not store the decisions that the snapshot skips.',
    unit: Count,
    queries: [
      { expr: `consensus_snapshots_installed_total{${MEMBER}}`, legend: 'states' },
      { expr: `consensus_gap_sequences_total{${MEMBER}}`, legend: 'skipped sequences' },
    ],
  }),
  lines({
    title: 'State transfer progress',
    description:
      'Verified chunks and total chunks of the snapshot being fetched. Progress stops while no other member responds.',
    unit: Count,
    queries: [
      { expr: `consensus_snapshot_chunks{${MEMBER}}`, legend: 'verified' },
      { expr: `consensus_snapshot_chunks_in_all{${MEMBER}}`, legend: 'total chunks' },
    ],
  }),
  lines({
    title: 'Membership change time',
    description:
      'Mean time from the decision of a membership change to the start of its epoch. It grows with the checkpoint interval.',
    unit: Seconds,
    queries: [
      {
        expr: `consensus_epoch_change_seconds_sum{${MEMBER}} / clamp_min(consensus_epoch_change_seconds_count{${MEMBER}}, 1)`,
        legend: 'to the next epoch',
      },
    ],
  }),
];

const machine = [
  lines({
    title: 'CPU',
    description:
      'CPU cores that the process uses. If the value stays near 1, the main thread is the bottleneck, and adding members does not help.',
    unit: Count,
    queries: [
      { expr: `rate(process_cpu_seconds_total{${MEMBER}}[$__rate_interval])`, legend: 'all' },
      { expr: `rate(process_cpu_user_seconds_total{${MEMBER}}[$__rate_interval])`, legend: 'user' },
    ],
  }),
  lines({
    title: 'Memory',
    description:
      'Resident memory and heap size. Every queue and cache of a member is bounded, so endless growth indicates a bug.',
    unit: BytesIEC,
    queries: [
      { expr: `process_resident_memory_bytes{${MEMBER}}`, legend: 'resident' },
      { expr: `nodejs_heap_size_total_bytes{${MEMBER}}`, legend: 'heap' },
      { expr: `nodejs_heap_size_used_bytes{${MEMBER}}`, legend: 'heap in use' },
    ],
  }),
  lines({
    title: 'Event loop lag',
    description: 'How long tasks wait for the event loop. Above 200 ms, see the alert EventLoopLagging.',
    unit: Seconds,
    queries: [
      { expr: `nodejs_eventloop_lag_p99_seconds{${MEMBER}}`, legend: 'p99' },
      { expr: `nodejs_eventloop_lag_seconds{${MEMBER}}`, legend: 'at scrape time' },
    ],
    colors: lowIsGood(0.1, 0.2),
  }),
  lines({
    title: 'File descriptors',
    description: 'Open file descriptors and their limit. See the alert DescriptorsRunningOut.',
    unit: Count,
    queries: [
      { expr: `process_open_fds{${MEMBER}}`, legend: 'open' },
      { expr: `process_max_fds{${MEMBER}}`, legend: 'allowed' },
    ],
  }),
];

/** The dashboard with the details of one member. */
export const memberDashboard = createDashboard({
  uid: 'concordat-member',
  description: 'Details of one member: its log position, its messages, and its process.',
  nodes: 'one',
  services: MEMBER_SERVICE,
  rows: [
    ['', now],
    ['Order', order],
    ['Messages', messages],
    ['Catching up', catchingUp],
    ['Process', machine],
  ],
});
