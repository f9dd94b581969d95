import { JsonText } from '@concordat/protocol';

/** Identifies a part of the log that members attest (Spec §14.7). */
export type LogQuestion = BatchesQuestion | HistoryQuestion | BoundsQuestion;

/** Identifies the batches with a sequence above `after`, up to `through`. */
interface BatchesQuestion {
  readonly log: 'batches';
  readonly after: number;
  readonly through: number;
}

/** Identifies a page of decided requests before `cursor`, in a log that begins at the sequence `oldest`. */
export interface HistoryQuestion {
  readonly log: 'history';
  readonly cursor: string;
  readonly oldest: number;
  readonly limit: number;
  readonly scope: 'proposals' | 'requests' | 'all';
}

/** Asks a member for its own bounds, once it has executed `after` or has waited in vain for that. */
export interface BoundsQuestion {
  readonly log: 'bounds';
  readonly nonce: string;
  readonly after: number;
}

/** A member has executed the log up to `executed`, and stores it from `oldest` on. */
export interface LogBounds {
  readonly executed: number;
  readonly oldest: number;
}

/** One member's signed answer to a `BoundsQuestion`. */
export interface AttestedBounds extends LogBounds {
  readonly node_id: string;
  readonly signature: string;
}

/** A proposed value as members sign it: its JSON text, or its bytes if it is not JSON. */
export type AttestedValue = { readonly text: string } | { readonly base64url: string };

interface Request {
  readonly proposal_id: string;
  readonly category: string;
  readonly value_encoding?: string | undefined;
}

interface Batch<Decision> {
  readonly sequence: number;
  readonly digest: string;
  readonly log_time: number;
  readonly decisions: readonly Decision[];
}

/** Returns the signed form of a value in a response. A response does not keep the white space around a value. */
function attestedValue(value: unknown, encoding: string | undefined): AttestedValue {
  const text = value instanceof JsonText ? value.text.trim() : JSON.stringify(value);
  return encoding === undefined ? { text } : { base64url: (JSON.parse(text) as { $base64url: string }).$base64url };
}

/**
 * Returns the fields of a batch that members sign. They omit `view`, because honest members can decide one batch in
 * different views.
 */
export const attestedBatch = <Status extends string>({
  sequence,
  digest,
  log_time,
  decisions,
}: Batch<Request & { readonly status: Status; readonly value: unknown }>): Batch<
  Request & { readonly status: Status; readonly value: AttestedValue }
> => ({
  sequence,
  digest,
  log_time,
  decisions: decisions.map(({ proposal_id, status, category, value, value_encoding: encoding }) => ({
    proposal_id,
    status,
    category,
    value: attestedValue(value, encoding),
  })),
});

interface History<Value> {
  readonly recent_decisions: readonly (Request & { readonly timestamp: string; readonly decided_value: Value })[];
  readonly next_cursor: string | null;
}

/** Returns the fields of a page of the history that members sign. The others are each member's own measurements. */
export const attestedHistory = ({ recent_decisions: rows, next_cursor }: History<unknown>): History<AttestedValue> => ({
  recent_decisions: rows.map(
    ({ proposal_id, category, timestamp, decided_value: value, value_encoding: encoding }) => ({
      proposal_id,
      category,
      timestamp,
      decided_value: attestedValue(value, encoding),
    }),
  ),
  next_cursor,
});
