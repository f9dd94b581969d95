import { PROTECTION_LEVELS, type Threat, THREAT_KINDS, THREAT_LEVELS } from '@concordat/guards';
import { z } from 'zod';
import { counts, named, ratio, specified, text, texts, timestamp, whole, word, yesNo } from '../answer-fields';
import { topic } from '../operation';
import { jsonObject } from '../request-fields';
import { validatorStatus } from './evidence';

const sort = { kind: word(THREAT_KINDS), certainty: word(['proven', 'suspected']) };
const threats = z.array(specified<Threat>('12.3', sort));
const reason = z.object({ ...sort, score: z.number(), reason: text, seen: timestamp });
const monitorStatus = z.object({
  protection_level: word(PROTECTION_LEVELS),
  monitored_nodes: whole,
  messages_processed: whole,
  active_threats: whole,
  members: z.array(z.object({ node_id: text, score: ratio, reasons: z.array(reason) })),
  start_time: timestamp,
});

export const THREATS = topic('Threats', ['security-monitor'], {
  list_threats: {
    summary: 'Threats that last: proven ones apart from suspected ones.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/threats',
    verb: 'threats.list',
    answer: named('Threats', z.object({ proven: threats, suspected: threats })),
  },
  get_monitor_status: {
    summary: 'How odd each member looks, and why.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/threats/status',
    verb: 'threats.status',
    answer: named('MonitorStatus', monitorStatus),
  },
});

const level = word(['none', ...THREAT_LEVELS]);
const event = z.object({
  timestamp,
  type: word(['threat', 'countermeasure', 'override']),
  name: text.describe('Kind of the threat, or name of the countermeasure.'),
  level,
  proven: yesNo,
  members: texts,
  detail: text,
});
/** A figure that a member or another guard told; null where none answered. */
const heard = z.number().nullable();
const memory = z.object({
  chain_integrity: yesNo,
  total_entries: whole,
  verified_entries: whole.describe('Those under a head that the members have witnessed.'),
  integrity_violations: whole,
});
const securityStatus = z.object({
  swarm_id: text,
  node_id: text,
  protection_level: word(PROTECTION_LEVELS),
  monitoring_active: yesNo,
  timestamp,
  consensus: z.object({
    current_view: heard,
    sequence_number: heard,
    primary_node: text.nullable(),
    connected_nodes: texts,
    consensus_integrity: ratio.nullable().describe('Share of the lately sampled decisions whose certificates hold.'),
  }),
  security: z.object({
    threat_level: level.describe('Of the greatest threat that lasts.'),
    monitored_nodes: heard,
    threat_summary: counts(THREAT_LEVELS),
    recent_security_events: z.array(event).describe('The newest first.'),
    coordinated_attacks: whole,
  }),
  validation: validatorStatus.nullable(),
  memory: memory.nullable(),
  metrics: z.object({
    messages_processed: heard,
    threats_detected: whole,
    consensus_rounds: heard,
    nodes_isolated: whole,
    view_changes: heard,
    start_time: timestamp,
    uptime_seconds: z.number(),
    consensus_integrity: ratio.nullable(),
    active_threats: whole,
    memory_entries: heard,
  }),
  countermeasures: z.object({
    active_responses: texts,
    cooldown_count: whole,
    threat_response_config: z.record(text, z.union([text, z.number(), z.null()])).describe('What the level turns on.'),
  }),
  recommendations: texts,
});

export const PROTECTION = topic('Protection', ['orchestrator'], {
  get_security_status: {
    summary: 'How secure the swarm is. A field is null where the service that knows it does not answer.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/protection',
    ignoresQuery: true,
    verb: 'protection.status',
    answer: named('SecurityStatus', securityStatus),
  },
  list_security_events: {
    summary: 'Threats and countermeasures of the last 24 hours, the newest first.',
    since: '0.1.0',
    role: 'reader',
    http: 'GET /api/v1/protection/events',
    ignoresQuery: true,
    verb: 'protection.events',
    answer: named('SecurityEvents', z.object({ events: z.array(event) })),
  },
  override_protection: {
    summary: 'Does what an operator has signed.',
    since: '0.1.0',
    role: 'reader',
    http: 'POST /api/v1/override',
    ignoresQuery: true,
    verb: 'protection.override',
    request: named('SignedNote', jsonObject.describe('Specification, 12.2 and 12.5.')),
    answer: named('Outcome', z.object({ done: yesNo, detail: text })),
    errors: ['UNAUTHORISED', 'OVERRIDE_FAILED'],
    waits: true,
  },
});
