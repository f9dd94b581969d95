import { flag, hex, id, integer, listOf, oneOf, recordWith, text, type Shaped } from './shape';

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
export const responseShape = recordWith(
  {
    action: oneOf(COUNTERMEASURES),
    members: listOf(id, 1_024),
    /** True if the countermeasure took effect. */
    done: flag,
    /** A human-readable description of the result. */
    detail: text(DETAIL_MAX),
    /** The time from the threat report, or the operator's command, until the countermeasure took effect. */
    took_ms: integer(0),
  },
  /** The trigger of the countermeasure: the id of a threat or a proof, an operator's public key, or the approvers' names. */
  { threat: id, proof: hex, operator: text(1_024) },
);
/** The report of a countermeasure that succeeded or was attempted. */
export type Response = Shaped<typeof responseShape>;
