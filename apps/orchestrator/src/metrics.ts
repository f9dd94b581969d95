import { type SwarmSecurityStatus } from '@concordat/client';
import { COUNTERMEASURES, type Countermeasure, THREAT_KINDS, THREAT_LEVELS } from '@concordat/guards';
import { createEmitCounter, createGuardMetrics, createMeters, type MeterOptions } from '@concordat/telemetry';
import { type Registry } from 'prom-client';

const RESPONSE_BUCKETS_S = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

/** The metrics of the orchestrator. Every series is initialized to 0 at startup. */
export type OrchestratorMetrics = ReturnType<typeof createOrchestratorMetrics>;

/** Creates the metrics of one orchestrator. */
export function createOrchestratorMetrics(registry?: Registry, options: MeterOptions = {}) {
  const meters = createMeters(registry, options);
  const { closed, closedGauge, counter, gauge, histogram } = meters;
  const taken = closed(
    'orchestrator_countermeasures_total',
    'Countermeasures that took effect.',
    'action',
    COUNTERMEASURES,
  );
  const failed = closed(
    'orchestrator_failed_countermeasures_total',
    'Countermeasures that were attempted but did not take effect.',
    'action',
    COUNTERMEASURES,
  );
  const seconds = histogram(
    'orchestrator_response_seconds',
    'Seconds from a threat report until the countermeasure took effect.',
    RESPONSE_BUCKETS_S,
  );
  const active = closedGauge(
    'orchestrator_active_threats',
    'Currently active threats, by level.',
    'level',
    THREAT_LEVELS,
  );
  const connected = gauge('orchestrator_connected_members', 'Members that respond to the orchestrator.');
  const isolated = gauge('orchestrator_isolated_members', 'Members that the swarm has isolated.');
  return {
    ...meters,
    standing: createGuardMetrics(meters),
    emits: createEmitCounter(meters),
    threats: closed('orchestrator_threats_total', 'Threats reported, by kind.', 'kind', THREAT_KINDS),
    refusedNotes: counter(
      'orchestrator_refused_notes_total',
      'Threat reports rejected because they were unsigned, too old, or from an unauthorized sender.',
    ),
    /** Records a successful or failed countermeasure. */
    onResponse(action: Countermeasure, done: boolean, tookMs: number): void {
      (done ? taken : failed).inc(action);
      if (done) seconds.observe(tookMs / 1_000);
    },
    /** Updates the gauges from the periodic security status. */
    onStatus({ security, consensus, metrics }: SwarmSecurityStatus): void {
      for (const level of THREAT_LEVELS) active.set(level, security.threat_summary[level]);
      connected.set(consensus.connected_nodes.length);
      isolated.set(metrics.nodes_isolated);
    },
  };
}
