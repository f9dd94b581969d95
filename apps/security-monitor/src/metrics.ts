import { THREAT_KINDS, THREAT_LEVELS } from '@concordat/guards';
import { REJECTION_CODES } from '@concordat/protocol';
import { createEmitCounter, createGuardMetrics, createMeters, type MeterOptions } from '@concordat/telemetry';
import { Gauge, type Registry } from 'prom-client';

/** The metrics of the security monitor. */
export type MonitorMetrics = ReturnType<typeof createMonitorMetrics>;

/** Creates the metrics of one security monitor. */
export function createMonitorMetrics(registry?: Registry, options: MeterOptions = {}) {
  const meters = createMeters(registry, options);
  const { closed, closedGauge, counter, gauge } = meters;
  return {
    ...meters,
    standing: createGuardMetrics(meters),
    emits: createEmitCounter(meters),
    messages: counter('security_monitor_messages_total', 'Valid messages received from members.'),
    unchecked: counter(
      'security_monitor_unchecked_total',
      'Messages that were not verified because the monitor was overloaded.',
    ),
    refused: closed(
      'security_monitor_refused_total',
      'Received messages that failed verification, by rejection code.',
      'code',
      REJECTION_CODES,
    ),
    threats: closed('security_monitor_threats_total', 'Threats detected, by kind.', 'kind', THREAT_KINDS),
    active: closedGauge(
      'security_monitor_active_threats',
      'Currently active threats, by level.',
      'level',
      THREAT_LEVELS,
    ),
    /** Has one series per current member. `reset` removes the series of former members. */
    scores: new Gauge({
      name: 'security_monitor_member_score',
      help: 'How suspicious the behaviour of each member is, from 0 (normal) to 1.',
      labelNames: ['member'],
      registers: [meters.registry],
    }),
    waiting: gauge('security_monitor_waiting_messages', 'Messages waiting to be verified.'),
  };
}
