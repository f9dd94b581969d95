/** The time from the signal that stops a member until the member serves requests again. */
export interface Outage {
  readonly member: string;
  readonly fromMs: number;
  /** Infinity while the outage lasts. */
  untilMs: number;
}

/** A guard repeats a threat report for 5 s after its last observation, and the orchestrator then needs time to act. */
const REPORT_DELAY_MS = 10_000;

/**
 * Returns whether outages explain a threat or countermeasure: every member that it names was down. One that names no
 * member concerns the whole swarm, and any outage explains it.
 */
export function isExplained(members: readonly string[], atMs: number, outages: readonly Outage[]): boolean {
  const down = outages
    .filter(({ fromMs, untilMs }) => fromMs <= atMs && atMs <= untilMs + REPORT_DELAY_MS)
    .map(({ member }) => member);
  return down.length > 0 && members.every((member) => down.includes(member));
}
