import {
  BytesIEC,
  BytesPerSecondIEC,
  DateTimeFromNow,
  MessagesPerSecond,
  Number as Count,
  Seconds,
} from '@grafana/grafana-foundation-sdk/units';
import { createDashboard } from './dashboard';
import { figure, highIsGood, lines, lowIsGood, timeline } from './panels';

const NODES = 'swarm="$swarm", node=~"$node"';

const now = [
  figure({
    title: 'Disconnected processes',
    description: 'Processes that have no connection to the broker. See the alert BrokerUnreachable.',
    width: 5,
    unit: Count,
    queries: [{ expr: `count(bus_connected{${NODES}} == 0) or vector(0)`, legend: 'processes' }],
    colors: lowIsGood(1, 2),
  }),
  figure({
    title: 'Dropped messages',
    description:
      'Messages dropped by all processes in five minutes. Members request missing messages again. If there are more than a few, see the alert BrokerDrops.',
    width: 5,
    unit: Count,
    queries: [{ expr: `sum(increase(bus_dropped_messages_total{${NODES}}[5m]))`, legend: 'dropped' }],
    colors: lowIsGood(1, 1_000),
  }),
  figure({
    title: 'Slowest disk',
    description:
      'The highest 99th percentile of fsync time among the members. Each decision waits for several fsyncs. Above 100 ms, see the alert FsyncSlow.',
    width: 5,
    unit: Seconds,
    queries: [{ expr: `max(node:storage_fsync_seconds:p99_5m{${NODES}})`, legend: 'fsync' }],
    colors: lowIsGood(0.05, 0.1),
  }),
  figure({
    title: 'Audit log witness delay',
    description:
      'How long audit log entries have waited without the members witnessing any. See the alert LogNotWitnessed.',
    width: 5,
    unit: Seconds,
    queries: [
      { expr: 'max(audit_log_unwitnessed_seconds{swarm="$swarm"})', legend: 'log' },
      { expr: 'audit_log_archive_bytes{swarm="$swarm"}', legend: 'archive' },
    ],
    colors: lowIsGood(60, 300),
  }),
  figure({
    title: 'Next TLS certificate expiry',
    description:
      'The earliest expiry among the TLS certificates of the processes, the broker and its authority. See the alert CertificateEnding.',
    unit: DateTimeFromNow,
    queries: [
      {
        expr: `min(tls_certificate_end_timestamp_seconds{${NODES}} > 0) * 1000 or vector(0)`,
        legend: 'ends',
      },
    ],
    words: { 0: { text: 'NONE', color: 'blue' } },
  }),
];

const broker = [
  timeline({
    title: 'Connected to the broker',
    description:
      'If all processes are red at the same time, the broker is down. If only one is red, check its network path and its broker permissions.',
    unit: Count,
    queries: [{ expr: `bus_connected{${NODES}}`, legend: '{{node}}' }],
    words: { 0: { text: 'no', color: 'red' }, 1: { text: 'yes', color: 'green' } },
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
        expr: `sum by (node, reason) (rate(bus_dropped_messages_total{${NODES}}[$__rate_interval]))`,
        legend: '{{node}}, {{reason}}',
      },
    ],
  }),
  lines({
    title: 'Bytes sent by members',
    description:
      'Bytes that members send to the broker. The broker delivers each broadcast to all other members and to the guards.',
    unit: BytesPerSecondIEC,
    queries: [
      { expr: `sum by (node) (rate(consensus_sent_bytes_total{${NODES}}[$__rate_interval]))`, legend: '{{node}}' },
    ],
  }),
];

const storage = [
  lines({
    title: 'Group commit time',
    description:
      'The 99th percentile of fsync time. If only one member is slow, check its disk and any other workloads that share the disk.',
    unit: Seconds,
    queries: [{ expr: `node:storage_fsync_seconds:p99_5m{${NODES}}`, legend: '{{node}}' }],
    colors: lowIsGood(0.05, 0.1),
  }),
  lines({
    title: 'Group commits per second',
    description:
      'Under load, one fsync covers many votes. If fsyncs are frequent and slow, the disk limits the throughput of the swarm.',
    unit: MessagesPerSecond,
    queries: [{ expr: `rate(storage_fsync_duration_seconds_count{${NODES}}[$__rate_interval])`, legend: '{{node}}' }],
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
    queries: [{ expr: `storage_used_bytes{${NODES}}`, legend: '{{node}}' }],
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
        expr: `consensus_executed_sequence{${NODES}} - consensus_oldest_sequence{${NODES}}`,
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
      { expr: 'audit_log_size{swarm="$swarm"}', legend: 'written' },
      { expr: 'audit_log_witnessed_size{swarm="$swarm"}', legend: 'witnessed' },
      { expr: 'audit_log_sequence{swarm="$swarm"}', legend: 'last decision' },
    ],
  }),
  lines({
    title: 'Audit log entries by kind',
    description:
      'Entries written since the logger started. A gap entry records decisions or changes that no member stores any more.',
    unit: Count,
    queries: [{ expr: 'audit_log_entries_total{swarm="$swarm"}', legend: '{{kind}}' }],
  }),
  lines({
    title: 'Audit log size',
    description:
      'The size of the audit log files and of the archive. Their limits are LOG_MEBIBYTES_MAX and ARCHIVE_MEBIBYTES_MAX.',
    unit: BytesIEC,
    queries: [{ expr: 'audit_log_bytes{swarm="$swarm"}', legend: 'log' }],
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
  lines({
    title: 'Processes up',
    description: 'Whether Prometheus can scrape each process. See the alerts MemberDown and GuardDown.',
    unit: Count,
    queries: [{ expr: `up{${NODES}}`, legend: '{{node}}' }],
    colors: highIsGood(1, 1),
  }),
];

/** The dashboard for the infrastructure that members depend on: the broker and the disks. */
export const brokerAndStorageDashboard = createDashboard({
  uid: 'concordat-broker-and-storage',
  title: 'Concordat: NATS and storage',
  description: 'Whether the broker delivers messages, and how fast the disks store votes and decisions.',
  nodes: 'any',
  services: '.+',
  rows: [
    ['', now],
    ['NATS', broker],
    ['Storage', storage],
    ['Processes', processes],
  ],
});
