import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type SecurityEvent, type SwarmSecurityStatus } from '@concordat/client';
import { nativeHash } from '@concordat/crypto';
import { Committee, createEpochTable, nodeId } from '@concordat/protocol';
import { z } from 'zod';
import { assess, assessmentShape } from './assessment';
import { reportPage } from './report';
import { threatsIn } from './threats-in';

const members = Array.from({ length: 9 }, (_, index) => ({
  nodeId: nodeId(`n${index}`),
  publicKey: new Uint8Array(32).fill(index + 1),
}));
const committee = new Committee(createEpochTable({ members }), nativeHash);
const timestamp = '2026-01-02T03:04:05.678Z';

const event = (type: SecurityEvent['type'], name: string, more: Partial<SecurityEvent> = {}): SecurityEvent => ({
  ...{ timestamp, type, name, level: 'none', proven: false, members: [], detail: '' },
  ...more,
});
const events = [
  event('threat', 'equivocation', { level: 'critical', proven: true, members: ['n1'] }),
  event('threat', 'slow-leader', { level: 'medium', members: ['n1'], detail: '<script>alert(1)</script>' }),
  event('countermeasure', 'isolate', { members: ['n1'], detail: 'decided' }),
  event('countermeasure', 'view-change', { detail: 'not done: nobody answers' }),
];
const status: SwarmSecurityStatus = {
  ...{ swarm_id: 'local', node_id: 'orchestrator', protection_level: 'enhanced', monitoring_active: true, timestamp },
  consensus: {
    ...{ current_view: 1, sequence_number: 12, primary_node: 'n2', connected_nodes: ['n0', 'n2'] },
    consensus_integrity: 1,
  },
  security: {
    ...{ threat_level: 'medium', monitored_nodes: 9, recent_security_events: events, coordinated_attacks: 0 },
    threat_summary: { low: 0, medium: 1, high: 0, critical: 0 },
  },
  ...{ validation: null, memory: null },
  metrics: {
    ...{ messages_processed: 5, threats_detected: 2, consensus_rounds: 12, nodes_isolated: 1, view_changes: 1 },
    ...{ start_time: timestamp, uptime_seconds: 9, consensus_integrity: 1, active_threats: 1, memory_entries: null },
  },
  countermeasures: { active_responses: [], cooldown_count: 0, threat_response_config: { suspicion_from: null } },
  recommendations: ['Look at n1.'],
};
const timeline = [{ timestamp, sequence_number: 12, connected_nodes: 2, active_threats: 1 }];
const assessment = assess({ status, events, committee, timeline, monitoredMs: 1_234 });

describe('grouping of security events into threats', () => {
  const threat = (members: string, detail = 'seen', name = 'slow-leader'): SecurityEvent =>
    event('threat', name, { level: 'low', members: members === '' ? [] : members.split(' '), detail });
  const over = 'it is over';

  it.each<[string, readonly SecurityEvent[], readonly string[]]>([
    ['counts an escalating threat once', [threat('n1'), threat('n1', 'worse'), threat('n1', over)], ['n1']],
    [
      'counts a threat again if it returns after its end',
      [threat('n1'), threat('n1', over), threat('n1')],
      ['n1', 'n1'],
    ],
    ['merges a threat that spreads to more members', [threat('n1 n2'), threat('n1 n2 n3')], ['n1 n2 n3']],
    [
      'separates concurrent threats by different members',
      [threat('n1'), threat('n2'), threat('n1', over), threat('n2', over)],
      ['n1', 'n2'],
    ],
    ['separates threats with and without a suspect', [threat(''), threat('n1'), threat('', over)], ['', 'n1']],
    ['separates threats of different kinds', [threat('n1'), threat('n1', 'seen', 'replay')], ['n1', 'n1']],
    ['merges duplicate reports', [threat('n1'), threat('n1'), threat('n1', over), threat('n1', over)], ['n1']],
    ['counts a threat of which only the end was seen', [threat('n1', over)], ['n1']],
    ['ignores countermeasures', [event('countermeasure', 'isolate', { members: ['n1'] })], []],
  ])('%s', (_, oldestFirst, expected) => {
    expect(threatsIn(oldestFirst.toReversed()).map(({ members: named }) => named.join(' '))).toEqual(expected);
  });
});

describe("the security report on a cluster's detected threats", () => {
  it('counts a threat once, however often it was reported', () => {
    const told = ['it is over', 'worse', 'seen'].map((detail) =>
      event('threat', 'slow-leader', { level: detail === 'worse' ? 'high' : 'low', members: ['n1'], detail }),
    );
    expect(assess({ status, events: told, committee, timeline, monitoredMs: 1 }).threat_analysis).toMatchObject({
      ...{ threats_by_kind: { 'slow-leader': 1 }, threats_by_member: { n1: 1 }, highest_threat_level: 'high' },
    });
  });

  it('summarizes the threats, the countermeasures and the deployment (nine members, quorum of six)', () => {
    expect(assessment.deployment_summary).toMatchObject({
      total_nodes: 9,
      byzantine_threshold: 2,
      consensus_threshold: 6,
    });
    expect(assessment.threat_analysis).toMatchObject({
      monitored_seconds: 1.2,
      highest_threat_level: 'critical',
      threats_by_kind: { equivocation: 1, 'slow-leader': 1 },
      threats_by_member: { n1: 2 },
      countermeasures_taken: { isolate: 1 },
    });
  });

  it('matches docs/security-assessment.schema.json', () => {
    const file = join(__dirname, '../../../../docs/security-assessment.schema.json');
    const schema = `${JSON.stringify(z.toJSONSchema(assessmentShape), undefined, 2)}\n`;
    if (process.env['UPDATE_GOLDEN'] === '1') writeFileSync(file, schema);
    expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual(JSON.parse(schema));
  });

  it('renders as HTML with escaped text and no external resources', () => {
    const page = reportPage(assessment);
    expect(page).toContain('&#60;script&#62;alert(1)');
    expect(page).not.toMatch(/<script|<link|src=|url\(http/);
    expect(page.match(/<svg/g)).toHaveLength(3);
  });
});
