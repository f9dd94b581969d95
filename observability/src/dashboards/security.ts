import { Number as Count, PercentUnit, Seconds } from '@grafana/grafana-foundation-sdk/units';
import { createDashboard } from './dashboard';
import { guardPanels } from './guards';
import { figure, lines, lowIsGood, timeLeft } from './panels';
import {
  ALL_MEMBERS,
  down,
  LOGGER,
  MEMBER_SERVICE,
  MEMBERS,
  MONITOR,
  ofServices,
  ORCHESTRATOR,
  running,
  withoutBroker,
} from './queries';

/** The services that find proofs of misbehaviour. */
const PROVERS = `${MEMBER_SERVICE}|validator`;
const APPOINTED = ofServices('orchestrator|security-monitor|memory-logger');
/** An appointment without an expiry ends in the year 9999, which is after this time. */
const NEVER_SECONDS = Date.UTC(9000, 0) / 1000;

const now = [
  figure({
    title: 'Proven Byzantine members',
    description:
      'Members whose keys signed contradictory messages. Find out who has access to those keys. See the alert MisbehaviourProven.',
    unit: Count,
    queries: [{ expr: `consensus_members{${ALL_MEMBERS}, state="byzantine"}`, legend: 'members' }],
    colors: lowIsGood(1, 1),
    unless: [down(ALL_MEMBERS)],
  }),
  figure({
    title: 'Serious threats',
    description:
      'Active threats of level high or critical that the security monitor reports. See the alert ThreatActive.',
    unit: Count,
    queries: [
      {
        expr: `sum without (level) (security_monitor_active_threats{${MONITOR}, level=~"high|critical"})`,
        legend: 'threats',
      },
    ],
    colors: lowIsGood(1, 1),
    unless: [down(MONITOR), withoutBroker(MONITOR)],
  }),
  figure({
    title: 'Isolated',
    description: 'Members whose votes no longer count. Each of them counts as a failed member.',
    unit: Count,
    queries: [{ expr: `orchestrator_isolated_members{${ORCHESTRATOR}}`, legend: 'members' }],
    colors: lowIsGood(1, 2),
    unless: [down(ORCHESTRATOR), withoutBroker(ORCHESTRATOR)],
  }),
  figure({
    title: 'Responding members',
    description:
      'Members that respond to the orchestrator. If some are missing, those members or the orchestrator are down or disconnected.',
    unit: Count,
    queries: [{ expr: `orchestrator_connected_members{${ORCHESTRATOR}}`, legend: 'members' }],
    colors: [
      { value: null, color: 'red' },
      { value: 1, color: 'blue' },
    ],
    unless: [down(ORCHESTRATOR), withoutBroker(ORCHESTRATOR)],
  }),
  figure({
    title: 'Log',
    description: 'Whether the audit log still matches what was written and witnessed. See the alert LogDamaged.',
    unit: Count,
    queries: [{ expr: `audit_log_damaged{${LOGGER}}`, legend: 'log' }],
    words: { 0: { text: 'INTACT', color: 'green' }, 1: { text: 'DAMAGED', color: 'red' } },
    unless: [down(LOGGER)],
  }),
  figure({
    title: 'Next appointment expiry',
    description:
      'The time until the first appointment of a guard expires. After that, its signed messages are rejected. See the alert AppointmentEnding.',
    ...timeLeft(`guard_appointment_end_timestamp_seconds{${APPOINTED}} < ${NEVER_SECONDS}`),
    unless: [down(APPOINTED)],
    otherwise: running(APPOINTED, 'NONE'),
  }),
];

const threats = [
  lines({
    title: 'Suspicion score by member',
    description:
      'How suspicious each member looks, from 0 to 1. A high score is not proof of fault. A threat begins at 0.5, and the score halves every 30 s without new observations.',
    unit: PercentUnit,
    queries: [{ expr: `security_monitor_member_score{${MONITOR}}`, legend: '{{member}}' }],
    colors: lowIsGood(0.5, 1),
  }),
  lines({
    title: 'Active threats by level',
    description:
      'Active threats according to the security monitor and to the orchestrator. The values differ while either guard has a broker problem.',
    unit: Count,
    queries: [
      { expr: `security_monitor_active_threats{${MONITOR}}`, legend: 'monitor, {{level}}' },
      { expr: `orchestrator_active_threats{${ORCHESTRATOR}}`, legend: 'orchestrator, {{level}}' },
    ],
  }),
  lines({
    title: 'New threats, by kind',
    description:
      'New threats per five minutes. The documentation on detection explains each kind and how certain it is.',
    unit: Count,
    queries: [
      {
        expr: `increase(security_monitor_threats_total{${MONITOR}}[5m])`,
        legend: 'seen, {{kind}}',
        merge: 'sum',
      },
      {
        expr: `increase(orchestrator_threats_total{${ORCHESTRATOR}}[5m])`,
        legend: 'reported, {{kind}}',
        merge: 'sum',
      },
    ],
  }),
  lines({
    title: 'Proofs of misbehaviour',
    description:
      'Proofs found by members and the validator. Any proof means that a key was compromised or that a member ran twice.',
    unit: Count,
    queries: [
      {
        expr: `byzantine_detections{${ofServices(PROVERS)}, node=~"$node"}`,
        legend: '{{node}}, {{kind}}',
        merge: 'sum',
      },
    ],
  }),
];

const responses = [
  lines({
    title: 'Countermeasures',
    description:
      'Countermeasures that the orchestrator requested, split into successful and failed ones. See the alert CountermeasureFailed.',
    unit: Count,
    queries: [
      { expr: `orchestrator_countermeasures_total{${ORCHESTRATOR}}`, legend: 'taken, {{action}}' },
      { expr: `orchestrator_failed_countermeasures_total{${ORCHESTRATOR}}`, legend: 'failed, {{action}}' },
    ],
  }),
  lines({
    title: 'Response time',
    description: 'Mean time from a threat report until the countermeasure took effect, since the orchestrator started.',
    unit: Seconds,
    queries: [
      {
        expr: `orchestrator_response_seconds_sum{${ORCHESTRATOR}} / clamp_min(orchestrator_response_seconds_count{${ORCHESTRATOR}}, 1)`,
        legend: 'mean',
      },
    ],
    colors: lowIsGood(1, 5),
  }),
];

const secrets = [
  lines({
    title: 'Ballots',
    description:
      'Ballots by stage. If a secret ballot stays closed, too few members with a share of its key are available. See the alert BallotStuck.',
    unit: Count,
    queries: [{ expr: `ballots{${ALL_MEMBERS}}`, legend: '{{stage}}', merge: 'median' }],
  }),
  lines({
    title: 'Invalid shares and votes',
    description:
      'Key dealings, partial signatures and ballot votes that failed verification. See the alert SharesFaulty.',
    unit: Count,
    queries: [
      { expr: `swarm_key_faults_total{${MEMBERS}}`, legend: 'key, {{part}}', merge: 'sum' },
      { expr: `ballot_faults_total{${MEMBERS}}`, legend: 'ballots, {{part}}', merge: 'sum' },
    ],
  }),
  lines({
    title: 'Key generation time',
    description: 'How long it took to generate the shared keys of this epoch. The value is 0 if there is no key.',
    unit: Seconds,
    queries: [
      { expr: `swarm_key_seconds{${ALL_MEMBERS}}`, legend: 'swarm key' },
      { expr: `ballot_key_seconds{${ALL_MEMBERS}}`, legend: 'ballot key' },
    ],
  }),
];

/** The dashboard for Byzantine members, suspected attacks and countermeasures. */
export const securityDashboard = createDashboard({
  uid: 'concordat-security',
  description: 'Proven Byzantine members, suspected attacks, countermeasures, and the health of the guards.',
  nodes: 'any',
  services: PROVERS,
  rows: [
    ['', now],
    ['Threats', threats],
    ['Countermeasures', responses],
    ['Guards', guardPanels],
    ['Ballots and shared keys', secrets],
  ],
});
