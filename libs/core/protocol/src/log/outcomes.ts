/** The outcomes of executing an ordered request, with their codes in records and digests (Spec §9.4). */
export const OUTCOMES = {
  decided: 0,
  /** The request's nonce was already used. */
  duplicate: 1,
  /** The request's deadline had passed in log time. */
  expired: 2,
  /** The client table was full, or the nonce or the deadline was out of bounds. */
  refused: 3,
  /** A request that members interpret, such as a membership change, was unauthorized or broke the rules. */
  invalid: 4,
} as const;
/** The name of an outcome. */
export type OutcomeName = keyof typeof OUTCOMES;
/** The names of all outcomes, indexed by code. */
export const OUTCOME_NAMES = Object.keys(OUTCOMES) as readonly OutcomeName[];
/** Returns a counter for each outcome, all set to zero. */
export const noOutcomes = (): Record<OutcomeName, number> => ({
  decided: 0,
  duplicate: 0,
  expired: 0,
  refused: 0,
  invalid: 0,
});
/** Returns the number of requests with each outcome. Ignores unknown codes. */
export function countOutcomes(codes: Uint8Array): Record<OutcomeName, number> {
  const counts = noOutcomes();
  // Count runs of equal codes, because most batches consist of one run.
  for (let start = 0, end = 0; start < codes.length; start = end) {
    const code = codes[start] ?? 0;
    while (end < codes.length && codes[end] === code) end++;
    const name = OUTCOME_NAMES[code];
    if (name !== undefined) counts[name] += end - start;
  }
  return counts;
}
/** The numeric code of an outcome. */
export type Outcome = (typeof OUTCOMES)[OutcomeName];
