import {
  BytesIEC,
  BytesPerSecondIEC,
  MessagesPerSecond,
  Number as Count,
  OpsPerSecond,
  Seconds,
} from '@grafana/grafana-foundation-sdk/units';
import { createDashboard } from './dashboard';
import { figure, lines, lowIsGood, timeLeft, timeline } from './panels';
import {
  ALL_MEMBERS,
  ALL_SERVICES,
  down,
  DOWN_STATE,
  LOGGER,
  MEMBERS,
  ofServices,
  orDown,
  running,
  YES_NO,
} from './queries';

const NODES = `${ofServices(ALL_SERVICES)}, node=~"$node"`;

const now = [
  figure({
    title: 'Disconnected processes',
    description:
      'Processes that are down, or have no connection to the broker. See the alerts MemberDown, GuardDown and BrokerUnreachable.',
    width: 5,
    unit: Count,
    queries: [
      {
        expr: `max by (service, node) (bus_connected{${NODES}} or up{${NODES}} == 0) == bool 0`,
        legend: 'processes',
        merge: 'sum',
      },
    ],
    colors: lowIsGood(1, 2),
    unless: [],
  }),
  figure({
    title: 'Messages dropped',
    description:
      'Messages dropped by all processes in five minutes. Members request missing messages again. If there are more than a few, see the alert BrokerDrops.',
    width: 5,
    unit: Count,
    queries: [{ expr: `increase(bus_dropped_messages_total{${NODES}}[5m])`, legend: 'dropped', merge: 'sum' }],
    colors: lowIsGood(1, 1_000),
    unless: [down(NODES)],
  }),
  figure({
    title: 'Slowest disk',
    description:
      'The highest 99th percentile of fsync time among the members. Each decision waits for several fsyncs. Above 100 ms, see the alert FsyncSlow.',
    width: 5,
    unit: Seconds,
    queries: [{ expr: 'node:storage_fsync_seconds:p99_5m{swarm="$swarm"} >= 0', legend: 'fsync' }],
    colors: lowIsGood(0.05, 0.1),
    unless: [down(ALL_MEMBERS)],
    otherwise: running(ALL_MEMBERS, 'IDLE'),
  }),
  figure({
    title: 'Audit log witness delay',
    description:
      'How long audit log entries have waited without the members witnessing any. See the alert LogNotWitnessed.',
    width: 5,
    unit: Seconds,
    queries: [{ expr: `audit_log_unwitnessed_seconds{${LOGGER}}`, legend: 'log' }],
    colors: lowIsGood(60, 300),
    unless: [down(LOGGER)],
  }),
  figure({
    title: 'Next TLS certificate expiry',
    description:
      'The time until the first TLS certificate of the processes, the broker or its authority expires. See the alert CertificateEnding.',
    ...timeLeft(`tls_certificate_end_timestamp_seconds{${NODES}} > 0`),
    unless: [down(NODES)],
    otherwise: running(NODES, 'NONE'),
  }),
];

const broker = [
  timeline({
    title: 'Connected to the broker',
    description:
      'If all processes are red at the same time, the broker is down. If only one is red, check its network path and its broker permissions.',
    unit: Count,
    queries: [{ expr: orDown('bus_connected', NODES), legend: '{{node}}' }],
    words: { ...YES_NO, ...DOWN_STATE },
  }),
  lines({
    title: 'Reconnects',
    description:
      'Reconnections after a lost connection. A simultaneous step at all processes means that the broker restarted.',
    unit: Count,
    queries: [{ expr: `bus_reconnects_total{${NODES}}`, legend: '{{node}}' }],
  }),
  lines({
    title: 'Dropped messages',
    description:
      'Disconnected: the process had no connection to the broker. Overflow: the process sent faster than the broker accepted.',
    unit: MessagesPerSecond,
    queries: [
      {
        expr: `rate(bus_dropped_messages_total{${NODES}}[$__rate_interval])`,
        legend: '{{node}}, {{reason}}',
        merge: 'sum',
      },
    ],
  }),
  lines({
    title: 'Emitted calls',
    description:
      'Calls that NestJS services sent with emit. Their senders never learn of a failure, so check the log of the process for failed and dropped calls.',
    unit: MessagesPerSecond,
    queries: [
      {
        expr: `rate(api_emitted_calls_total{${NODES}}[$__rate_interval])`,
        legend: '{{outcome}}',
        merge: 'sum',
      },
    ],
  }),
  lines({
    title: 'Bytes sent by members',
    description:
      'Bytes that members send to the broker. The broker delivers each broadcast to all other members and to the guards.',
    unit: BytesPerSecondIEC,
    queries: [
      { expr: `rate(consensus_sent_bytes_total{${MEMBERS}}[$__rate_interval])`, legend: '{{node}}', merge: 'sum' },
    ],
  }),
];

const storage = [
  lines({
    title: 'Group commit time',
    description:
      'The 99th percentile of fsync time. If only one member is slow, check its disk and any other workloads that share the disk.',
    unit: Seconds,
    queries: [{ expr: 'node:storage_fsync_seconds:p99_5m{swarm="$swarm", node=~"$node"}', legend: '{{node}}' }],
    colors: lowIsGood(0.05, 0.1),
  }),
  lines({
    title: 'Group commits per second',
    description:
      'Under load, one fsync covers many votes. If fsyncs are frequent and slow, the disk limits the throughput of the swarm.',
    unit: OpsPerSecond,
    queries: [{ expr: `rate(storage_fsync_duration_seconds_count{${MEMBERS}}[$__rate_interval])`, legend: '{{node}}' }],
  }),
  lines({
    title: 'Free disk space',
    description:
      'Free space on the file system of each data directory. A member stops when none is left. See the alert DiskNearlyFull.',
    unit: BytesIEC,
    queries: [{ expr: `storage_free_bytes{${NODES}}`, legend: '{{node}}' }],
  }),
  lines({
    title: 'Data directory size',
    description: "The size of each member's data directory. It levels off below RETAIN_MEBIBYTES, if a limit applies.",
    unit: BytesIEC,
    queries: [{ expr: `storage_used_bytes{${MEMBERS}}`, legend: '{{node}}' }],
  }),
  lines({
    title: 'Disk growth',
    description:
      'How fast the free space has decreased in the last hour. Divide the free space by this rate to get the time left.',
    unit: BytesPerSecondIEC,
    queries: [{ expr: `-deriv(storage_free_bytes{${NODES}}[1h])`, legend: '{{node}}' }],
  }),
  lines({
    title: 'Decisions retained',
    description:
      'The number of sequences from the oldest stored decision to the newest. The RETAIN_ settings limit it.',
    unit: Count,
    queries: [
      {
        expr: `consensus_executed_sequence{${MEMBERS}} - consensus_oldest_sequence{${MEMBERS}}`,
        legend: '{{node}}',
      },
    ],
  }),
  lines({
    title: 'Audit log progress',
    description:
      'Entries written to disk, entries witnessed by the members, and the last decision that the logger processed. All three should grow together.',
    unit: Count,
    queries: [
      { expr: `audit_log_size{${LOGGER}}`, legend: 'written' },
      { expr: `audit_log_witnessed_size{${LOGGER}}`, legend: 'witnessed' },
      { expr: `audit_log_sequence{${LOGGER}}`, legend: 'last decision' },
    ],
  }),
  lines({
    title: 'Audit log entries by kind',
    description:
      'Entries written since the logger started. A gap entry records decisions or changes that no member stores any more.',
    unit: Count,
    queries: [{ expr: `audit_log_entries_total{${LOGGER}}`, legend: '{{kind}}' }],
  }),
  lines({
    title: 'Audit log size',
    description:
      'The size of the audit log files and of the archive. Their limits are LOG_MEBIBYTES_MAX and ARCHIVE_MEBIBYTES_MAX.',
    unit: BytesIEC,
    queries: [
      { expr: `audit_log_bytes{${LOGGER}}`, legend: 'log' },
      { expr: `audit_log_archive_bytes{${LOGGER}}`, legend: 'archive' },
    ],
  }),
];

const processes = [
  lines({
    title: 'Memory of all processes',
    description:
      'The resident memory of each process. Every queue and cache is bounded, so endless growth indicates a bug.',
    unit: BytesIEC,
    queries: [{ expr: `process_resident_memory_bytes{${NODES}}`, legend: '{{node}}' }],
  }),
  timeline({
    title: 'Processes up',
    description: 'Whether Prometheus can scrape each process. See the alerts MemberDown and GuardDown.',
    unit: Count,
    queries: [{ expr: `up{${NODES}}`, legend: '{{node}}' }],
    words: YES_NO,
  }),
];

/** The dashboard for the infrastructure that members depend on: the broker and the disks. */
export const brokerAndStorageDashboard = createDashboard({
  uid: 'concordat-broker-and-storage',
  description: 'Whether the broker delivers messages, and how fast the disks store votes and decisions.',
  nodes: 'any',
  services: ALL_SERVICES,
  rows: [
    ['', now],
    ['NATS', broker],
    ['Storage', storage],
    ['Processes', processes],
  ],
});
