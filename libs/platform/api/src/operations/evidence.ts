import { VALIDATION_KINDS, type ValidationKind } from '@concordat/protocol';
import { z } from 'zod';
import { base64url, digest, named, ratio, text, whole } from '../answer-fields';
import { topic } from '../operation';
import { anyText, bytes, fields, hexDigest, id, jsonObject, limit, oneOf } from '../request-fields';

const entry = z.object({
  id: digest.describe('The id of the evidence. It is the same on every service that stores this evidence.'),
  node_id: text.describe("The accused member, as named in the member table of the evidence's epoch."),
  kind: text,
  message: text.describe('The kind of the contradictory messages.'),
  epoch: whole.describe(
    'The epoch of the misbehaviour. The evidence can isolate the member in this epoch and the next.',
  ),
  view: whole,
  sequence: whole,
  bytes: whole.describe('The size of the proof, in bytes.'),
});
const next = text.nullable().describe('Pass this as `after` to get the next page. Null on the last page.');

export const EVIDENCE = topic('Evidence', ['member', 'validator'], {
  list_evidence: {
    summary: 'Lists the evidence of misbehaviour that this service stores, sorted by id.',
    role: 'reader',
    http: 'GET /api/v1/evidence',
    verb: 'evidence',
    request: fields({ after: hexDigest.optional(), node_id: id.optional(), limit: limit(100) }),
    example: { node_id: 'node-3' },
    answer: named('Evidence', z.object({ evidence: z.array(entry), next })),
  },
  get_evidence: {
    summary: 'Returns one piece of evidence, including the encoded proof.',
    role: 'reader',
    http: 'GET /api/v1/evidence/{id}',
    verb: 'evidence',
    request: fields({ id: hexDigest }),
    example: { id: '5e'.repeat(32) },
    answer: named('Proof', entry.extend({ swarm_id: text, proof: base64url })),
    errors: ['UNKNOWN_EVIDENCE'],
  },
});

const verdict = z.object({
  verdict: z.enum(['valid', 'invalid']),
  kind: text.describe('The kind of the message or evidence, the format of the certificate, or `unreadable`.'),
  reason: text,
  confidence: ratio.describe(
    "1 if the verdict follows from the input and the members' keys alone. Less than 1 if the verdict could change with information that the validator lacks, such as an unknown epoch.",
  ),
  details: z.record(text, z.unknown()),
});
const validationDefaults = {
  role: 'reader',
  answer: named('Verdict', verdict),
  idempotent: true,
  waits: true,
} as const;
const validationRoute = <K extends ValidationKind>(kind: K) =>
  ({ ...validationDefaults, http: `POST /api/v1/validate/${kind}`, verb: `validate.${kind}` }) as const;

export const FORWARDED = topic('Evidence', ['member'], {
  ask_validator: {
    summary:
      'Forwards a message, certificate, piece of evidence, ballot or partial signature to a validator for verification.',
    ...validationDefaults,
    http: 'POST /api/v1/validate/{kind}',
    request: fields({ kind: oneOf(VALIDATION_KINDS) }),
    document: named('Question', jsonObject.describe('Specification, 8.4.')),
    errors: ['NO_VALIDATOR', 'POOL_FULL', 'SWARM_KEY_UNKNOWN'],
  },
});

const encoded = bytes('must be a string', 'must be base64url without padding');
const object = z.looseObject({}, 'must be a JSON object');
/** Accepts a bare certificate, or a certificate together with the certificate of the swarm key that signed it. */
const certificate = z.union([
  z.looseObject({ format: text }).transform((bare) => ({ certificate: bare, swarm_key: undefined })),
  z.strictObject({ certificate: object, swarm_key: object.optional() }, 'must be a certificate'),
]);
const ballot = z.union([
  z.looseObject({ format: z.literal('concordat.ballot.v1') }).transform((record) => ({ record })),
  z.strictObject({ paper: object, voter: z.number().int().min(0), vote: encoded }, 'must be a ballot'),
]);
const count = (min: number) =>
  z.number().int(`must be an integer of at least ${min}`).min(min, `must be an integer of at least ${min}`);
const part = z.strictObject({ node_id: anyText, signature: anyText, epoch: count(0), sequence: count(1) });
const checkpoint = { state_digest: hexDigest, boundary: count(0), next_table_hash: hexDigest };
const signedParts = [
  part.extend({ what: z.literal('decision'), batch_digest: hexDigest }),
  part.extend({ what: z.literal('checkpoint'), ...checkpoint }),
] as const;
const share = z.discriminatedUnion('what', signedParts, 'must be decision or checkpoint');

export const validatorStatus = z.object({
  total_validations: whole.describe(
    'The number of consensus messages that the validator checked, plus the validation requests that it answered.',
  ),
  success_rate: ratio
    .nullable()
    .describe('The fraction of validations whose input was valid. Null before the first validation.'),
  average_confidence: ratio.nullable(),
  security_events: whole.describe('The number of stored pieces of evidence.'),
});

export const VALIDATION = topic('Validation', ['validator'], {
  get_validator_status: {
    summary: "Returns the validator's statistics since it started.",
    role: 'reader',
    http: 'GET /api/v1/validate',
    verb: 'validator.status',
    answer: named('ValidatorStatus', validatorStatus),
  },
  validate_message: {
    summary: 'Verifies a consensus message.',
    ...validationRoute('message'),
    raw: 'document',
    document: named('MessageQuestion', fields({ message: encoded })),
  },
  validate_certificate: {
    summary: 'Verifies a certificate.',
    ...validationRoute('certificate'),
    request: named('CertificateQuestion', certificate),
    errors: ['SWARM_KEY_UNKNOWN'],
  },
  validate_evidence: {
    summary: 'Verifies evidence of misbehaviour.',
    ...validationRoute('evidence'),
    raw: 'document',
    document: named('EvidenceQuestion', object.extend({ proof: encoded })),
  },
  validate_ballot: {
    summary: 'Verifies the record of a ballot, or a single ballot vote.',
    ...validationRoute('ballot'),
    request: named('BallotQuestion', ballot),
    errors: ['POOL_FULL'],
  },
  validate_partial_signature: {
    summary: 'Verifies a partial signature that a member made with its share of the swarm key.',
    ...validationRoute('threshold-share'),
    request: named('ThresholdShareQuestion', share),
    errors: ['SWARM_KEY_UNKNOWN'],
  },
});
