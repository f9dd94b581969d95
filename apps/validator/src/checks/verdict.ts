import { type AnswerOf } from '@concordat/api';

/** What a validator answers to a question. */
export type Verdict = AnswerOf<'validate_message'>;

type Details = Verdict['details'];

/** It holds. */
export const valid = (kind: string, reason: string, details: Details): Verdict => ({
  verdict: 'valid',
  kind,
  reason,
  confidence: 1,
  details,
});

/** It does not, and why. */
export const invalid = (kind: string, reason: string, details: Details = {}, confidence = 1): Verdict => ({
  verdict: 'invalid',
  kind,
  reason,
  confidence,
  details,
});

/** Of what is about an epoch that no member has told of: there may be one. */
export const UNKNOWN_EPOCH_CONFIDENCE = 0.9;
