import { ENTRY_CLASSES, type LogEvent, ticketNoteIn } from '@concordat/audit-log';
import {
  createDiskMetrics,
  createEmitCounter,
  createGuardMetrics,
  createMeters,
  type MeterOptions,
} from '@concordat/telemetry';
import { type Registry } from 'prom-client';

/** The metrics of the memory logger. */
export type LoggerMetrics = ReturnType<typeof createLoggerMetrics>;

/** Returns the label under which `audit_log_entries_total` counts an event. */
export function countedKindOf(event: LogEvent): LogEvent['kind'] | 'ticket' {
  const about = ticketNoteIn(event)?.about;
  if (about === 'gap' || about === 'change-gap') return 'gap';
  return about === 'ticket' || about === 'terms' ? 'ticket' : event.kind;
}

/** Creates the metrics of one memory logger. */
export function createLoggerMetrics(registry?: Registry, options: MeterOptions = {}) {
  const meters = createMeters(registry, options);
  const { closed, counter, gauge } = meters;
  return {
    ...meters,
    standing: createGuardMetrics(meters),
    emits: createEmitCounter(meters),
    disk: createDiskMetrics(meters),
    entries: closed('audit_log_entries_total', 'Entries logged since the process started, by kind.', 'kind', [
      'decision',
      'gap',
      'note',
      'proof',
      'ticket',
    ]),
    refused: counter(
      'audit_log_refused_total',
      'Notes and proofs that were not logged because they were invalid or over the rate limit, or because the log was not accepting entries.',
    ),
    size: gauge('audit_log_size', 'Entries written to disk, including those that were later pruned.'),
    bytes: gauge('audit_log_bytes', 'Size of the log files in bytes.'),
    archiveBytes: gauge('audit_log_archive_bytes', 'Size of the archived entries and their proofs in bytes.'),
    droppedEarly: closed(
      'audit_log_dropped_early_total',
      'Entries that a size limit dropped before their retention time, by class.',
      'class',
      ENTRY_CLASSES,
    ),
    witnessed: gauge(
      'audit_log_witnessed_size',
      'Entries covered by the latest log head that the members have recorded.',
    ),
    unwitnessed: gauge(
      'audit_log_unwitnessed_seconds',
      'Seconds for which new entries have waited for the members to record a newer log head. 0 if no entries are waiting.',
    ),
    sequence: gauge('audit_log_sequence', 'Sequence of the last decision that the logger has processed.'),
    damaged: gauge(
      'audit_log_damaged',
      '1 if the log has damaged entries whose loss no operator has accepted, or differs from the log head that the members recorded, otherwise 0.',
    ),
    stopped: gauge(
      'audit_log_stopped',
      '1 if the logger does not log, or has not caught up with the members for 30 s, otherwise 0.',
    ),
  };
}
