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

const MEMBER = 'swarm="$swarm", service="consensus-node", node="$node"';

const now = [
  figure({
    title: 'Takes part',
    description: 'Whether it votes, reaches a quorum and is not behind. No for long: see MemberNotReady.',
    unit: Count,
    queries: [{ expr: `consensus_ready{${MEMBER}}`, legend: 'ready' }],
    colors: highIsGood(0, 1),
    words: { 0: { text: 'NO', color: 'red' }, 1: { text: 'YES', color: 'green' } },
  }),
  figure({
    title: 'Sequences behind',
    description: 'What others have executed and it has not. It should fall to 0 after a restart: see MemberBehind.',
    unit: Count,
    queries: [{ expr: `consensus_behind_sequences{${MEMBER}}`, legend: 'behind' }],
    colors: lowIsGood(128, 500),
  }),
  figure({
    title: 'Epoch and view',
    description: 'The epoch is the number of changes of members so far. In each, views begin at 0.',
    unit: Count,
    queries: [
      { expr: `consensus_epoch{${MEMBER}}`, legend: 'epoch' },
      { expr: `consensus_view{${MEMBER}}`, legend: 'view' },
    ],
  }),
  figure({
    title: 'Pool',
    description: 'How full its pool is, by number or bytes. Full: new requests are refused, see PoolNearlyFull.',
    unit: PercentUnit,
    queries: [{ expr: `consensus_pool_used_ratio{${MEMBER}}`, legend: 'used' }],
    colors: lowIsGood(0.5, 0.8),
  }),
  figure({
    title: 'Client table',
    description: 'How full the client table is. When it is full, new clients are refused: see ClientTableNearlyFull.',
    unit: PercentUnit,
    queries: [{ expr: `consensus_clients_used_ratio{${MEMBER}}`, legend: 'used' }],
    colors: lowIsGood(0.5, 0.8),
  }),
  figure({
    title: 'Engine',
    description: 'The protocol that orders requests, chosen with the genesis for life.',
    unit: Count,
    queries: [{ expr: `consensus_engine{${MEMBER}}`, legend: '{{engine}}' }],
    words: { 0: { text: 'no', color: 'text' }, 1: { text: 'yes', color: 'blue' } },
  }),
  figure({
    title: 'Runs for',
    description: 'Since its process started. Short without a reason: look for its last lines in the log.',
    unit: Seconds,
    queries: [{ expr: `time() - process_start_time_seconds{${MEMBER}}`, legend: 'up' }],
  }),
];

const order = [
  lines({
    title: 'Place in the log',
    description: 'Executed runs ahead of the last stable checkpoint by a few; from the oldest on it has all decisions.',
    unit: Count,
    queries: [
      { expr: `consensus_executed_sequence{${MEMBER}}`, legend: 'executed' },
      { expr: `consensus_stable_sequence{${MEMBER}}`, legend: 'stable' },
      { expr: `consensus_oldest_sequence{${MEMBER}}`, legend: 'oldest kept' },
    ],
  }),
  lines({
    title: 'Delay of a quorum',
    description:
      'From its own vote to a quorum’s, 99 of 100 below. Higher than at other members: its way to them is longer.',
    unit: Seconds,
    queries: [{ expr: 'node:consensus_quorum_delay_seconds:p99_5m{swarm="$swarm"}', legend: '{{node}}' }],
  }),
  lines({
    title: 'Batches',
    description:
      'Requests that are decided together. Large ones mean load; a pipeline that stays full means that the quorum is slow.',
    unit: Count,
    queries: [
      {
        expr: `rate(consensus_batch_requests_sum{${MEMBER}}[$__rate_interval]) / (rate(consensus_batch_requests_count{${MEMBER}}[$__rate_interval]) > 0)`,
        legend: 'requests in a batch',
      },
      { expr: `consensus_pipeline_sequences{${MEMBER}}`, legend: 'sequences under way' },
    ],
  }),
  lines({
    title: 'Inbox',
    description:
      'What waits for its turn, and what was dropped because its sender had more than its share there: see InboxOverflowing.',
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
    description: 'By kind. Many viewChange or fetch: somebody is unwell.',
    unit: MessagesPerSecond,
    queries: [{ expr: `rate(consensus_messages_received_total{${MEMBER}}[$__rate_interval]) > 0`, legend: '{{kind}}' }],
  }),
  lines({
    title: 'Messages sent',
    description: 'By kind; what goes to all counts once.',
    unit: MessagesPerSecond,
    queries: [{ expr: `rate(consensus_messages_sent_total{${MEMBER}}[$__rate_interval]) > 0`, legend: '{{kind}}' }],
  }),
  lines({
    title: 'Bytes',
    description: 'What it sends and receives. Snapshots and chunks are states that somebody fetches.',
    unit: BytesPerSecondIEC,
    queries: [
      { expr: `sum(rate(consensus_received_bytes_total{${MEMBER}}[$__rate_interval]))`, legend: 'received' },
      { expr: `sum(rate(consensus_sent_bytes_total{${MEMBER}}[$__rate_interval]))`, legend: 'sent' },
    ],
  }),
  lines({
    title: 'Refused, by reason',
    description:
      'Redundant is a vote after the quorum’s, replayed one heard before, stale_view a late one: all normal. bad_signature or malformed: see ForgedMessages.',
    unit: MessagesPerSecond,
    queries: [{ expr: `rate(consensus_rejections_total{${MEMBER}}[$__rate_interval])`, legend: '{{code}}' }],
  }),
];

const catchingUp = [
  lines({
    title: 'States taken over',
    description:
      'In place of decisions that nobody has any more, or that were too many. The sequences between are not kept here.',
    unit: Count,
    queries: [
      { expr: `consensus_snapshots_installed_total{${MEMBER}}`, legend: 'states' },
      { expr: `consensus_gap_sequences_total{${MEMBER}}`, legend: 'sequences without decisions' },
    ],
  }),
  lines({
    title: 'State being fetched',
    description: 'Verified chunks of all. It stands still while no member answers.',
    unit: Count,
    queries: [
      { expr: `consensus_snapshot_chunks{${MEMBER}}`, legend: 'verified' },
      { expr: `consensus_snapshot_chunks_in_all{${MEMBER}}`, legend: 'in all' },
    ],
  }),
  lines({
    title: 'Changes of members',
    description: 'Mean time from the decision of a change to its epoch. Longer with a larger checkpoint interval.',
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
      'Cores that the process uses. Near 1 for long: the member’s thread is the limit; more members do not help.',
    unit: Count,
    queries: [
      { expr: `rate(process_cpu_seconds_total{${MEMBER}}[$__rate_interval])`, legend: 'all' },
      { expr: `rate(process_cpu_user_seconds_total{${MEMBER}}[$__rate_interval])`, legend: 'user' },
    ],
  }),
  lines({
    title: 'Memory',
    description: 'Resident memory and the heap in it. All that a member holds is bounded: growth without end is a bug.',
    unit: BytesIEC,
    queries: [
      { expr: `process_resident_memory_bytes{${MEMBER}}`, legend: 'resident' },
      { expr: `nodejs_heap_size_total_bytes{${MEMBER}}`, legend: 'heap' },
      { expr: `nodejs_heap_size_used_bytes{${MEMBER}}`, legend: 'heap in use' },
    ],
  }),
  lines({
    title: 'Lag of the event loop',
    description: 'How late the process gets to its work. Above 200 ms: see EventLoopLagging.',
    unit: Seconds,
    queries: [
      { expr: `nodejs_eventloop_lag_p99_seconds{${MEMBER}}`, legend: '99 of 100 below' },
      { expr: `nodejs_eventloop_lag_seconds{${MEMBER}}`, legend: 'as of the scrape' },
    ],
    colors: lowIsGood(0.1, 0.2),
  }),
  lines({
    title: 'File descriptors',
    description: 'Open ones, and as many as there may be: see DescriptorsRunningOut.',
    unit: Count,
    queries: [
      { expr: `process_open_fds{${MEMBER}}`, legend: 'open' },
      { expr: `process_max_fds{${MEMBER}}`, legend: 'allowed' },
    ],
  }),
];

/** One member in depth. */
export const memberDashboard = createDashboard({
  uid: 'concordat-member',
  title: 'Concordat: member',
  description: 'One member: its place in the log, what it hears and says, and its process.',
  nodes: 'one',
  services: 'consensus-node',
  rows: [
    ['', now],
    ['Order', order],
    ['Messages', messages],
    ['Catching up', catchingUp],
    ['Process', machine],
  ],
});
