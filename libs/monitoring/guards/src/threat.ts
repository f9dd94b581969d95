import {
  canonicalInteger,
  type Checked,
  flag,
  hexDigest,
  id,
  list,
  oneOf,
  ratio,
  string,
  variants,
} from '@concordat/protocol/checks';

/** The kinds of threats: misbehaviour of members, and problems that affect them. */
export const THREAT_KINDS = [
  'equivocation',
  'message-flooding',
  'selective-participation',
  'timing-manipulation',
  'coordinated-attack',
  'network-partition',
  'replay',
  'malformed-traffic',
  'slow-leader',
  'censorship',
  'log-tampering',
] as const;
export type ThreatKind = (typeof THREAT_KINDS)[number];

/** The threat levels, in ascending order of severity. */
export const THREAT_LEVELS = ['low', 'medium', 'high', 'critical'] as const;
export type ThreatLevel = (typeof THREAT_LEVELS)[number];

/** The fields that proven and suspected threats share. */
const COMMON = {
  /** The threat's id, which is the same in all reports about it. */
  id,
  kind: oneOf(THREAT_KINDS),
  level: oneOf(THREAT_LEVELS),
  /** The members that are responsible, as far as known; empty if none can be identified. */
  members: list(1_024, id),
  /** Human-readable descriptions of the observations. */
  reasons: list(16, string(256)),
  /** The times at which the threat was first (`since`) and last (`seen`) observed, in milliseconds since 1970. */
  since: canonicalInteger(0),
  seen: canonicalInteger(0),
  /** True in the final report, when the threat has ended. */
  over: flag,
};

/** Validates a threat. */
export const threatShape = variants('certainty', {
  /**
   * A threat that is proven by signed messages, which anyone can verify. `proofs` contains the ids of the proofs (Spec
   * §8.1).
   */
  proven: { ...COMMON, proofs: list(16, hexDigest) },
  /**
   * A threat that is only suspected. A suspicion never justifies isolating a member (Spec §8). `score` rates the
   * anomaly from 0 to 1.
   */
  suspected: { ...COMMON, score: ratio },
});
/** One threat, as a guard reports it. */
export type Threat = Checked<typeof threatShape>;
/** A threat with proofs that anyone can verify. */
export type ProvenThreat = Extract<Threat, { certainty: 'proven' }>;
/** A threat that a guard suspects but cannot prove. */
export type SuspectedThreat = Extract<Threat, { certainty: 'suspected' }>;
