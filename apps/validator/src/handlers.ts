import { type AnswerOf, ApiError, OPERATIONS } from '@concordat/api';
import { epochChainToJson, EVIDENCE_FORMAT, readJson } from '@concordat/client/internal';
import { type Epoch, type ValidationKind } from '@concordat/protocol';
import { evidenceHandlers, type HandlersOf, healthHandler, parsed } from '@concordat/service';
import { type Verdict } from './checks/verdict';
import { type ValidatorMetrics } from './metrics';
import { type Validator } from './validator';

const BRACE = 0x7b;

/**
 * Parses a NATS payload as JSON if it starts with `{`, and otherwise returns it unchanged. Binary messages and proofs
 * start with a version or code byte, never with `{`.
 */
function questionIn(document: unknown): unknown {
  if (!(document instanceof Uint8Array) || document[0] !== BRACE) return document;
  const reading = readJson(document);
  if (reading.ok) return reading.value;
  throw new ApiError(400, 'MALFORMED_JSON', `the payload is ${reading.reason}`);
}

const messageIn = (question: unknown): Uint8Array =>
  question instanceof Uint8Array ? question : parsed(OPERATIONS.validate_message.document, question).message;

/** Extracts the proof from a request, in either binary or JSON form. */
function proofIn(question: unknown): Uint8Array | object {
  const isReadable = (question as { readonly format?: unknown } | null)?.format === EVIDENCE_FORMAT;
  if (question instanceof Uint8Array || isReadable) return question as object;
  return parsed(OPERATIONS.validate_evidence.document, question).proof;
}

function statusOf(validator: Validator, metrics: ValidatorMetrics): AnswerOf<'get_validator_status'> {
  const { all, valid, confidence } = metrics.answered();
  const traffic = validator.checkedMessages();
  const total = all + traffic.all;
  return {
    total_validations: total,
    success_rate: total === 0 ? null : (valid + traffic.valid) / total,
    // Each message that the validator verified from the broker's traffic enters the average with confidence 1, because
    // its signatures and content alone determine whether it is valid.
    average_confidence: total === 0 ? null : (confidence + traffic.all) / total,
    security_events: validator.evidence().length,
  };
}

/** Creates the handlers of the validator's API. */
export function validatorHandlers(validator: Validator, metrics: ValidatorMetrics): HandlersOf<'validator'> {
  const measured = async (kind: ValidationKind, check: () => Promise<Verdict>): Promise<Verdict> => {
    const startMs = performance.now();
    const verdict = await check();
    metrics.onValidation(kind, verdict, performance.now() - startMs);
    return verdict;
  };
  return {
    ...healthHandler(() => validator.health()),
    ...evidenceHandlers(validator),
    list_epochs: ({ after, limit }) => epochChainToJson(validator.epochs, validator.swarmId, after as Epoch, limit),
    get_validator_status: () => statusOf(validator, metrics),
    validate_message: (_, { document }) =>
      measured('message', () => validator.checkMessage(messageIn(questionIn(document)))),
    validate_evidence: (_, { document }) =>
      measured('evidence', () => validator.checkEvidence(proofIn(questionIn(document)))),
    validate_certificate: ({ certificate, swarm_key: swarmKey }) =>
      measured('certificate', () => validator.checkCertificate(certificate, swarmKey)),
    validate_ballot: (asked) =>
      measured('ballot', () =>
        'record' in asked ? validator.checkBallotRecord(asked.record) : validator.checkVote(asked),
      ),
    validate_partial_signature: (part) => measured('threshold-share', () => validator.checkThresholdShare(part)),
  };
}
