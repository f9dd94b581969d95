import {
  canonicalInteger,
  type Checked,
  flag,
  hexDigest,
  id,
  list,
  oneOf,
  record,
  string,
} from '@concordat/protocol/checks';

/** The actions with which the orchestrator can respond to a threat. */
export const COUNTERMEASURES = [
  'isolate',
  'release',
  'view-change',
  'limit-clients',
  'randomise-timeouts',
  'reconcile',
  'watch-closely',
  'level',
  'tell-operators',
] as const;
export type Countermeasure = (typeof COUNTERMEASURES)[number];

/** The maximum number of characters in a response's `detail`. */
export const DETAIL_MAX = 512;

/** Validates the report of a countermeasure. */
export const responseShape = record(
  {
    action: oneOf(COUNTERMEASURES),
    members: list(1_024, id),
    /** True if the countermeasure took effect. */
    done: flag,
    /** A human-readable description of the result. */
    detail: string(DETAIL_MAX),
    /** The time from the threat report, or the operator's command, until the countermeasure took effect. */
    took_ms: canonicalInteger(0),
  },
  /** The trigger of the countermeasure: the id of a threat or a proof, an operator's public key, or the approvers' names. */
  { threat: id, proof: hexDigest, operator: string(1_024) },
);
/** The report of a countermeasure that succeeded or was attempted. */
export type Response = Checked<typeof responseShape>;

/**
 * Makes arbitrary text fit into a note: truncates it to `max` UTF-16 code units, and replaces unpaired surrogates,
 * which cannot be signed.
 */
export const clipped = (written: string, max: number): string => written.slice(0, max).toWellFormed();
