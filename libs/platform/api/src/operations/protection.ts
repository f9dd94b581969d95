import { PROTECTION_LEVELS, type Threat, THREAT_KINDS, THREAT_LEVELS } from '@concordat/guards';
import { z } from 'zod';
import { counts, named, ratio, specified, text, texts, timestamp, whole, openEnum, yesNo } from '../answer-fields';
import { topic } from '../operation';
import { jsonObject } from '../request-fields';
import { validatorStatus } from './evidence';

const sort = { kind: openEnum(THREAT_KINDS), certainty: openEnum(['proven', 'suspected']) };
const threats = z.array(specified<Threat>('12.3', sort));
const reason = z.object({ ...sort, score: z.number(), reason: text, seen: timestamp });
const monitorStatus = z.object({
  protection_level: openEnum(PROTECTION_LEVELS),
  monitored_nodes: whole,
  messages_processed: whole,
  active_threats: whole,
  members: z.array(z.object({ node_id: text, score: ratio, reasons: z.array(reason) })),
  start_time: timestamp,
});

export const THREATS = topic('Threats', ['security-monitor'], {
  list_threats: {
    summary: 'Lists the active threats, separated into proven and suspected.',
    role: 'reader',
    http: 'GET /api/v1/threats',
    verb: 'threats.list',
    answer: named('Threats', z.object({ proven: threats, suspected: threats })),
  },
  get_monitor_status: {
    summary: "Returns the security monitor's status, with each member's anomaly score and the reasons for it.",
    role: 'reader',
    http: 'GET /api/v1/threats/status',
    verb: 'threats.status',
    answer: named('MonitorStatus', monitorStatus),
  },
});

const level = openEnum(['none', ...THREAT_LEVELS]);
const event = z.object({
  timestamp,
  type: openEnum(['threat', 'countermeasure', 'override']),
  name: text.describe('The kind of the threat, or the name of the countermeasure.'),
  level,
  proven: yesNo,
  members: texts,
  detail: text,
});
/** A number reported by a member or by another guard. Null if none of them responded. */
const reportedNumber = z.number().nullable();
const memory = z.object({
  chain_integrity: yesNo,
  total_entries: whole,
  verified_entries: whole.describe(
    'The number of entries covered by the latest log head that the members have recorded.',
  ),
  integrity_violations: whole,
});
const securityStatus = z.object({
  swarm_id: text,
  node_id: text,
  protection_level: openEnum(PROTECTION_LEVELS),
  monitoring_active: yesNo,
  timestamp,
  consensus: z.object({
    current_view: reportedNumber,
    sequence_number: reportedNumber,
    primary_node: text.nullable(),
    connected_nodes: texts,
    consensus_integrity: ratio
      .nullable()
      .describe('The fraction of recently sampled decisions whose certificates are valid.'),
  }),
  security: z.object({
    threat_level: level.describe('The level of the most severe active threat.'),
    monitored_nodes: reportedNumber,
    threat_summary: counts(THREAT_LEVELS),
    recent_security_events: z.array(event).describe('Recent events, newest first.'),
    coordinated_attacks: whole,
  }),
  validation: validatorStatus.nullable(),
  memory: memory.nullable(),
  metrics: z.object({
    messages_processed: reportedNumber,
    threats_detected: whole,
    consensus_rounds: reportedNumber,
    nodes_isolated: whole,
    view_changes: reportedNumber,
    start_time: timestamp,
    uptime_seconds: z.number(),
    consensus_integrity: ratio.nullable(),
    active_threats: whole,
    memory_entries: reportedNumber,
  }),
  countermeasures: z.object({
    active_responses: texts,
    cooldown_count: whole,
    threat_response_config: z
      .record(text, z.union([text, z.number(), z.null()]))
      .describe('The countermeasures that the protection level enables.'),
  }),
  recommendations: texts,
});

export const SECURITY_STATUS = topic('Protection', ['orchestrator', 'member'], {
  get_security_status: {
    summary:
      'Returns the security status of the swarm. A field is null if the service that provides it does not respond. A member forwards the call.',
    role: 'reader',
    http: 'GET /api/v1/protection',
    verb: 'protection.status',
    answer: named('SecurityStatus', securityStatus),
    errors: ['NO_ORCHESTRATOR', 'NO_QUORUM'],
  },
});

export const PROTECTION = topic('Protection', ['orchestrator'], {
  list_security_events: {
    summary: 'Lists the threats and countermeasures of the last 24 hours, newest first.',
    role: 'reader',
    http: 'GET /api/v1/protection/events',
    verb: 'protection.events',
    answer: named('SecurityEvents', z.object({ events: z.array(event) })),
  },
  override_protection: {
    summary:
      'Executes an override: an orchestrator action that an operator has signed, or that enough operators have approved.',
    role: 'reader',
    http: 'POST /api/v1/override',
    verb: 'protection.override',
    request: named('SignedNote', jsonObject.describe('Specification, 12.2 and 12.5.')),
    answer: named('Outcome', z.object({ done: yesNo, detail: text })),
    errors: ['UNAUTHORISED', 'OVERRIDE_FAILED'],
    waits: true,
  },
});
