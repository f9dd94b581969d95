/** All reasons for rejecting a message of this library. */
export type ThresholdRefusalCode =
  | 'malformed' // the bytes do not follow the format
  | 'wrong_version' // unknown format version
  | 'wrong_kind' // the wrong message kind, or the wrong group
  | 'not_a_point' // not a canonical encoding of a point on the curve
  | 'outside_subgroup' // on the curve, but not of the prime order
  | 'identity_point' // the identity point, which would reveal the secret
  | 'not_a_scalar' // a scalar that is not below the group order
  | 'wrong_degree' // the polynomial's degree does not match the threshold
  | 'not_a_member' // an index outside 1..n
  | 'duplicate' // a second message from the same member
  | 'bad_proof' // well formed, but the proof is invalid
  | 'bad_share' // a secret share that does not match its public share
  | 'cancels_key' // a dealing that would make the key or a public share the identity
  | 'late'; // ordered after the key was complete

/**
 * A rejection. It is returned instead of thrown, because invalid input from a peer is expected. `reason` is for people,
 * and the other fields are for programs.
 */
export interface ThresholdRefusal {
  readonly refused: true;
  readonly code: ThresholdRefusalCode;
  /** The index, from 1 to n, of the member that the rejected item belongs to, if any. */
  readonly index?: number;
  readonly reason: string;
}

export function refuse(code: ThresholdRefusalCode, reason: string, index?: number): ThresholdRefusal {
  return index === undefined ? { refused: true, code, reason } : { refused: true, code, index, reason };
}

export const isThresholdRefusal = (value: unknown): value is ThresholdRefusal =>
  typeof value === 'object' && value !== null && (value as { refused?: unknown }).refused === true;
