import { type ProtectionLevel, type ThreatLevel } from '@concordat/guards';

/** The orchestrator's behaviour at one protection level. It responds to proven threats at every level. */
export interface Policy {
  /**
   * The lowest severity at which a suspected threat triggers a countermeasure. If undefined, suspected threats never
   * trigger one.
   */
  readonly suspicionFrom: ThreatLevel | undefined;
  /**
   * The lowest severity at which a suspected threat triggers a leader change. This can be lower than `suspicionFrom`,
   * because a false suspicion does little harm: an honest leader is only replaced and keeps its vote.
   */
  readonly leadersFrom: ThreatLevel | undefined;
  /** The rate limit that each gateway applies to its clients during a flood, in requests per second. */
  readonly clientRequestsPerSecond: number;
  /** The maximum random increase of the view timeout during a timing attack, in percent. */
  readonly timeoutPercent: number;
  /** How long rate limits and randomized timeouts stay in force. */
  readonly lastingMs: number;
  /** The minimum time before the same countermeasure is repeated against the same threat. */
  readonly coolDownMs: number;
  /** Whether the orchestrator asks the members to release an isolated member after its probation. */
  readonly releases: boolean;
  /** The interval at which the certificate of the newest decision is verified. */
  readonly auditEveryMs: number;
}

/** The policy for each protection level. Keep it in sync with the table in the specification, 12.5. */
export const POLICIES: Readonly<Record<ProtectionLevel, Policy>> = {
  minimal: {
    suspicionFrom: undefined,
    leadersFrom: undefined,
    clientRequestsPerSecond: 5_000,
    timeoutPercent: 10,
    lastingMs: 30_000,
    coolDownMs: 120_000,
    releases: true,
    auditEveryMs: 30_000,
  },
  standard: {
    suspicionFrom: 'high',
    leadersFrom: 'low',
    clientRequestsPerSecond: 2_000,
    timeoutPercent: 25,
    lastingMs: 60_000,
    coolDownMs: 60_000,
    releases: true,
    auditEveryMs: 10_000,
  },
  enhanced: {
    suspicionFrom: 'medium',
    leadersFrom: 'low',
    clientRequestsPerSecond: 1_000,
    timeoutPercent: 50,
    lastingMs: 120_000,
    coolDownMs: 30_000,
    releases: true,
    auditEveryMs: 5_000,
  },
  maximum: {
    suspicionFrom: 'low',
    leadersFrom: 'low',
    clientRequestsPerSecond: 200,
    timeoutPercent: 100,
    lastingMs: 300_000,
    coolDownMs: 30_000,
    releases: false,
    auditEveryMs: 1_000,
  },
};
