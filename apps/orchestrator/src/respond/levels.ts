import { type ProtectionLevel, type ThreatLevel } from '@concordat/guards';

/** What an orchestrator does at a protection level. Proven threats are answered at every level. */
export interface Policy {
  /** Suspicions from this level on are answered; undefined: none is. */
  readonly suspicionFrom: ThreatLevel | undefined;
  /** The same where all that is done is to give a leader up, which takes nothing from an honest one but its turn. */
  readonly leadersFrom: ThreatLevel | undefined;
  /** What each gateway takes of its clients while there is a flood, in requests a second. */
  readonly clientRequestsPerSecond: number;
  /** How much longer a leader may get, at random, while somebody plays with time. */
  readonly timeoutPercent: number;
  /** How long limits and random timeouts last. */
  readonly lastingMs: number;
  /** The same countermeasure against the same threat is not taken again before. */
  readonly coolDownMs: number;
  /** Whether members are asked to release who was isolated long enough. */
  readonly releases: boolean;
  /** Between two looks at the newest decision, whose certificate is checked then. */
  readonly auditEveryMs: number;
}

/** The table in docs/operating/guards.md. */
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
