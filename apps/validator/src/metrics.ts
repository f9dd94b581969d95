import { IRREGULARITIES, type IrregularityCode } from '@concordat/evidence';
import {
  MESSAGE_KINDS,
  type MessageKind,
  REJECTION_CODES,
  type RejectionCode,
  VALIDATION_KINDS,
  type ValidationKind,
} from '@concordat/protocol';
import { type Verdict } from './checks/verdict';
import {
  createBusMetrics,
  createCertificateMetrics,
  createEmitCounter,
  createMeters,
  DETECTION_KINDS,
  type MeterOptions,
} from '@concordat/telemetry';
import { Counter, type Registry } from 'prom-client';

/**
 * The possible results of verifying a message from the broker. `unchecked` means that the validator was overloaded and
 * did not verify the content, and `skipped` that the message was not in its sample. In both cases, the header was still
 * checked for contradictions.
 */
export const CHECK_OUTCOMES = ['valid', 'unchecked', 'skipped', ...REJECTION_CODES] as const;
/** One of CHECK_OUTCOMES. */
export type CheckOutcome = 'valid' | 'unchecked' | 'skipped' | RejectionCode;

const KINDS = Object.keys(MESSAGE_KINDS) as MessageKind[];
const ANSWER_BUCKETS_S = [
  0.000_1, 0.000_2, 0.000_5, 0.001, 0.002, 0.003, 0.005, 0.008, 0.01, 0.015, 0.02, 0.05, 0.1, 0.5, 2,
];

/** The metrics of the validator. Every series is initialized to 0 at startup. */
export type ValidatorMetrics = ReturnType<typeof createValidatorMetrics>;

/** Creates the metrics of one validator. */
export function createValidatorMetrics(registry?: Registry, options: MeterOptions = {}) {
  const meters = createMeters(registry, options);
  const { closed, gauge, histogram } = meters;
  const validations = new Counter({
    name: 'validator_validations_total',
    help: 'Validation requests answered, by kind of input and by verdict.',
    labelNames: ['kind', 'verdict'],
    registers: [meters.registry],
  });
  for (const kind of VALIDATION_KINDS)
    for (const verdict of ['valid', 'invalid']) validations.inc({ kind, verdict }, 0);
  const success = gauge(
    'validator_valid_ratio',
    'Fraction of validation requests with the verdict valid; 0 before the first request.',
  );
  const total = { valid: 0, all: 0, confidence: 0 };
  const seconds = histogram(
    'validator_validation_seconds',
    'Seconds taken to answer a validation request.',
    ANSWER_BUCKETS_S,
  );

  return {
    ...meters,
    bus: createBusMetrics(meters),
    emits: createEmitCounter(meters),
    certificates: createCertificateMetrics(meters),
    /** Records an answered validation request. */
    onValidation(
      kind: ValidationKind,
      { verdict, confidence }: Pick<Verdict, 'verdict' | 'confidence'>,
      tookMs: number,
    ): void {
      validations.inc({ kind, verdict });
      seconds.observe(tookMs / 1_000);
      total.all++;
      total.confidence += confidence;
      if (verdict === 'valid') total.valid++;
      success.set(total.valid / total.all);
    },
    /**
     * Returns the totals since startup: the number of verdicts, the number of `valid` verdicts, and the sum of all
     * confidence values.
     */
    answered: () => ({ ...total }),
    messages: closed<MessageKind>(
      'validator_messages_total',
      'Messages between members received from the broker, by kind.',
      'kind',
      KINDS,
    ),
    checks: closed<CheckOutcome>(
      'validator_checks_total',
      'Messages from the broker, by the result of verifying their content.',
      'outcome',
      CHECK_OUTCOMES,
    ),
    irregularities: closed<IrregularityCode>(
      'validator_irregularities_total',
      'Suspicious observations that do not prove misbehaviour, by code.',
      'code',
      Object.keys(IRREGULARITIES) as IrregularityCode[],
    ),
    detections: closed('byzantine_detections', 'Proofs of misbehaviour found, by kind.', 'kind', DETECTION_KINDS),
    waiting: gauge('validator_waiting_messages', 'Messages waiting for their content to be verified.'),
    kept: gauge(
      'validator_kept_statements',
      'Signed statements that the validator stores to detect later contradictions.',
    ),
    epoch: gauge('validator_epoch', 'The newest epoch that this validator knows.'),
  };
}
