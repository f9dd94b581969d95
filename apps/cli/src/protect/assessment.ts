import { type SecurityEvent, type SwarmSecurityStatus } from '@concordat/client';
import { PROTECTION_LEVELS, THREAT_LEVELS } from '@concordat/guards';
import { type Committee } from '@concordat/protocol';
import { z } from 'zod';
import { threatsIn } from './threats-in';

const count = z.number().int().nonnegative();
const known = count.nullable();
const share = z.number().min(0).max(1);
const time = z.iso.datetime();
const level = z.enum(['none', ...THREAT_LEVELS]);

const event = z.strictObject({
  timestamp: time,
  type: z.enum(['threat', 'countermeasure', 'override']),
  name: z.string(),
  level,
  proven: z.boolean(),
  members: z.array(z.string()),
  detail: z.string(),
});

const status = z.strictObject({
  swarm_id: z.string(),
  node_id: z.string(),
  protection_level: z.enum(PROTECTION_LEVELS),
  monitoring_active: z.boolean(),
  timestamp: time,
  consensus: z.strictObject({
    current_view: known,
    sequence_number: known,
    primary_node: z.string().nullable(),
    connected_nodes: z.array(z.string()),
    consensus_integrity: share.nullable(),
  }),
  security: z.strictObject({
    threat_level: level,
    monitored_nodes: known,
    threat_summary: z.strictObject({ low: count, medium: count, high: count, critical: count }),
    recent_security_events: z.array(event),
    coordinated_attacks: count,
  }),
  validation: z
    .looseObject({
      total_validations: count,
      success_rate: share.nullable(),
      average_confidence: share.nullable(),
      security_events: count,
    })
    .nullable(),
  memory: z
    .looseObject({
      chain_integrity: z.boolean(),
      total_entries: count,
      verified_entries: count,
      integrity_violations: count,
    })
    .nullable(),
  metrics: z.strictObject({
    messages_processed: known,
    threats_detected: count,
    consensus_rounds: known,
    nodes_isolated: count,
    view_changes: known,
    start_time: time,
    uptime_seconds: count,
    consensus_integrity: share.nullable(),
    active_threats: count,
    memory_entries: known,
  }),
  countermeasures: z.strictObject({
    active_responses: z.array(z.string()),
    cooldown_count: count,
    threat_response_config: z.record(z.string(), z.union([z.string(), z.number(), z.null()])),
  }),
  recommendations: z.array(z.string()),
});

/** The schema of one periodic sample of the swarm's status. */
const sample = z.strictObject({
  timestamp: time,
  sequence_number: known,
  connected_nodes: count,
  active_threats: count,
});
/** One periodic sample of the swarm's status. */
export type Sample = z.output<typeof sample>;

/**
 * The schema of the report that `concordat guard protect` writes. docs/security-assessment.schema.json is generated
 * from it.
 */
export const assessmentShape = z.strictObject({
  swarm_protection_status: status,
  security_events_24h: z.array(event),
  deployment_summary: z.strictObject({
    swarm_id: z.string(),
    node_id: z.string(),
    total_nodes: count,
    protection_level: z.enum(PROTECTION_LEVELS),
    /** f: the number of faulty or Byzantine members that the swarm tolerates. */
    byzantine_threshold: count,
    /** Q: the voting weight that a decision requires. */
    consensus_threshold: count,
  }),
  threat_analysis: z.strictObject({
    monitored_seconds: z.number().nonnegative(),
    highest_threat_level: level,
    threats_by_kind: z.record(z.string(), count),
    threats_by_member: z.record(z.string(), count),
    countermeasures_taken: z.record(z.string(), count),
    timeline: z.array(sample),
  }),
  recommendations: z.array(z.string()),
});
/** The security report for a swarm after a period of monitoring. */
export type Assessment = z.output<typeof assessmentShape>;

/** The inputs of an assessment. */
export interface AssessmentParts {
  readonly status: SwarmSecurityStatus;
  /** The security events of the last 24 hours. */
  readonly events: readonly SecurityEvent[];
  readonly committee: Committee;
  readonly timeline: readonly Sample[];
  readonly monitoredMs: number;
}

const LEVELS: readonly SecurityEvent['level'][] = ['none', ...THREAT_LEVELS];

function tally(names: readonly string[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const name of names) counts[name] = (counts[name] ?? 0) + 1;
  return counts;
}

/**
 * Builds an assessment. Throws if the status does not match the schema, which means that the orchestrator runs a
 * different version.
 */
export function assess({ status: found, events, committee, timeline, monitoredMs }: AssessmentParts): Assessment {
  const threats = threatsIn(events);
  const taken = events.filter(({ type, detail }) => type !== 'threat' && !detail.startsWith('not done'));
  const levels = events.filter(({ type }) => type === 'threat').map(({ level: each }) => LEVELS.indexOf(each));
  return assessmentShape.parse({
    swarm_protection_status: found,
    security_events_24h: events,
    deployment_summary: {
      swarm_id: found.swarm_id,
      node_id: found.node_id,
      total_nodes: committee.n,
      protection_level: found.protection_level,
      byzantine_threshold: committee.f,
      consensus_threshold: committee.quorumWeight,
    },
    threat_analysis: {
      monitored_seconds: Math.round(monitoredMs / 100) / 10,
      highest_threat_level: LEVELS[Math.max(0, ...levels)],
      threats_by_kind: tally(threats.map(({ name }) => name)),
      threats_by_member: tally(threats.flatMap(({ members }) => members)),
      countermeasures_taken: tally(taken.map(({ name }) => name)),
      timeline,
    },
    recommendations: found.recommendations,
  });
}
