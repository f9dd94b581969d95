import type { AnswerOf } from '@concordat/api';
import { parseSerializedValue } from '../json/value-texts';

/** A batch as a member reports it. */
export type ReportedBatch = AnswerOf<'follow_decisions'>['batches'][number];
type ReportedDecision = ReportedBatch['decisions'][number];

/**
 * An executed batch. All members execute batches in the same order, so `watch({ after: cursor })` can resume at any
 * member.
 */
export interface WatchedBatch extends Omit<ReportedBatch, 'view'> {
  /**
   * Only in an unverified watch. Honest members can decide one batch in different views, so they do not sign the view.
   * `swarm.decision` returns the view of a certificate.
   */
  readonly view?: number;
  /**
   * The batch's requests. `value_text` is the exact JSON text that was proposed. `value_is_exact` is false if parsing
   * that text into `value` lost information.
   */
  readonly decisions: readonly (ReportedDecision & {
    readonly value_text?: string;
    readonly value_is_exact: boolean;
  })[];
}

/** Parses the value of a decision, and adds its text. */
export function parseDecision(decision: ReportedDecision): WatchedBatch['decisions'][number] {
  const { value, text, isExact } = parseSerializedValue(decision.value, decision.value_encoding);
  return { ...decision, value, ...(text === undefined ? {} : { value_text: text }), value_is_exact: isExact };
}
