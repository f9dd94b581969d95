import { MessagesPerSecond, Number as Count, PercentUnit, Seconds } from '@grafana/grafana-foundation-sdk/units';
import { type BuiltPanel, lines, timeline } from './panels';
import { GUARD_SERVICES, LOGGER, MONITOR, ofServices, ORCHESTRATOR, VALIDATOR, YES_NO } from './queries';

/** The panels about the guards' own work. */
export const guardPanels: readonly BuiltPanel[] = [
  timeline({
    title: 'Guards up',
    description:
      'Whether each guard is running. Members keep deciding without guards, but attacks may then go undetected. See the alert GuardDown.',
    unit: Count,
    queries: [{ expr: `up{${ofServices(GUARD_SERVICES)}}`, legend: '{{node}}' }],
    words: YES_NO,
  }),
  lines({
    title: 'Messages received by guards',
    description:
      'Messages between members that the guards receive. An overloaded guard leaves some messages unchecked, and may then miss attacks.',
    unit: MessagesPerSecond,
    queries: [
      { expr: `rate(security_monitor_messages_total{${MONITOR}}[$__rate_interval])`, legend: 'monitor' },
      {
        expr: `rate(security_monitor_unchecked_total{${MONITOR}}[$__rate_interval])`,
        legend: 'monitor, unchecked',
      },
      { expr: `rate(validator_messages_total{${VALIDATOR}}[$__rate_interval])`, legend: 'validator', merge: 'sum' },
      {
        expr: `rate(validator_checks_total{${VALIDATOR}, outcome="unchecked"}[$__rate_interval])`,
        legend: 'validator, unchecked',
        merge: 'sum',
      },
    ],
  }),
  lines({
    title: 'Messages rejected by guards',
    description:
      'Invalid member messages and unauthorized threat reports. More than a few means that an unknown sender is publishing on the broker.',
    unit: MessagesPerSecond,
    queries: [
      {
        expr: `rate(security_monitor_refused_total{${MONITOR}}[$__rate_interval])`,
        legend: '{{code}}',
      },
      { expr: `rate(orchestrator_refused_notes_total{${ORCHESTRATOR}}[$__rate_interval])`, legend: 'orchestrator' },
      { expr: `rate(audit_log_refused_total{${LOGGER}}[$__rate_interval])`, legend: 'log' },
    ],
  }),
  lines({
    title: 'Queues of the guards',
    description:
      'Messages waiting to be verified, and statements that the validator stores to detect contradictions. Both are bounded.',
    unit: Count,
    queries: [
      { expr: `security_monitor_waiting_messages{${MONITOR}}`, legend: 'monitor' },
      { expr: `validator_waiting_messages{${VALIDATOR}}`, legend: 'validator' },
      { expr: `validator_kept_statements{${VALIDATOR}}`, legend: 'validator, statements' },
    ],
  }),
  lines({
    title: 'Validator verdicts',
    description:
      'Verdicts on validation requests. If the epoch of the validator lags behind that of the members, the validator is not receiving their messages.',
    unit: Count,
    queries: [
      { expr: `validator_validations_total{${VALIDATOR}}`, legend: '{{verdict}}', merge: 'sum' },
      { expr: `validator_epoch{${VALIDATOR}}`, legend: 'epoch' },
      { expr: `validator_irregularities_total{${VALIDATOR}}`, legend: 'irregularities without proof', merge: 'sum' },
    ],
  }),
  lines({
    title: 'Share of valid verdicts',
    description: 'The fraction of validation requests with the verdict valid. It is 0 before the first request.',
    unit: PercentUnit,
    queries: [{ expr: `validator_valid_ratio{${VALIDATOR}}`, legend: 'valid' }],
  }),
  lines({
    title: 'Validation time',
    description: 'Mean time that the validator took to answer a request, since it started.',
    unit: Seconds,
    queries: [
      {
        expr: `validator_validation_seconds_sum{${VALIDATOR}} / clamp_min(validator_validation_seconds_count{${VALIDATOR}}, 1)`,
        legend: 'mean',
      },
    ],
  }),
];
