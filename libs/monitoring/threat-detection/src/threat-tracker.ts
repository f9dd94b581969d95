import type { Threat, ThreatLevel } from '@concordat/guards';
import type { Sign } from './detector';

/** The interval between reports of an ongoing threat. */
const REPORT_EVERY_MS = 5_000;
/** A threat ends when it has not been observed for this long. */
const OVER_AFTER_MS = 5_000;
/**
 * The maximum number of concurrent threats. There is about one possible threat per member and kind, so only very large
 * swarms can reach this limit.
 */
const THREATS_MAX = 1_024;
const REASONS_MAX = 16;
const REASON_CHARACTERS = 256;

const LEVELS: readonly ThreatLevel[] = ['low', 'medium', 'high', 'critical'];
const rank = (level: ThreatLevel): number => LEVELS.indexOf(level);

/**
 * Converts a measurement's ratio (the measured value divided by the tolerated value) to an anomaly score from 0 to 1. A
 * ratio of 1, the threshold for a threat, gives the score 0.5.
 */
export const scoreOf = (ratio: number): number => (ratio < 1 ? ratio / 2 : 1 - 0.5 / ratio);

/**
 * Returns the threat level for a detector's measurement. Only a proven threat, or a threat that stops the swarm, is
 * critical.
 */
function levelOf({ ratio, proofs, stopsTheSwarm = false, mayBeBenign = false }: Sign): ThreatLevel {
  if (proofs !== undefined || stopsTheSwarm) return 'critical';
  if (mayBeBenign) return 'low';
  return ratio >= 2 ? 'high' : ratio >= 1.25 ? 'medium' : 'low';
}

interface Entry {
  readonly threat: Threat;
  readonly reportedMs: number;
}

/**
 * Turns the detectors' measurements into threat reports. A threat keeps the same id from its first report to its last.
 */
export class ThreatTracker {
  private readonly entries = new Map<string, Entry>();
  private opened = 0;

  /** The active threats. */
  get current(): readonly Threat[] {
    return [...this.entries.values()].map(({ threat }) => threat);
  }

  /**
   * Updates the threats from the detectors' measurements at `atMs` (milliseconds since 1970), and returns the reports
   * that are due. A threat is reported:
   *
   * - when it is new,
   * - when it gets worse or involves more members,
   * - periodically while it lasts, and
   * - when it ends.
   */
  update(signs: readonly Sign[], atMs: number): readonly Threat[] {
    const now = Math.floor(atMs);
    const reports: Threat[] = [];
    const report = (key: string, threat: Threat): void => {
      reports.push(threat);
      this.entries.set(key, { threat, reportedMs: now });
    };
    for (const sign of signs) {
      if (sign.ratio < 1) continue;
      const key = `${sign.kind} ${sign.about}`;
      const entry = this.entries.get(key);
      if (entry === undefined && this.entries.size >= THREATS_MAX) continue;
      const threat = this.threatOf(sign, entry?.threat, now);
      if (entry === undefined || isNews(threat, entry.threat) || now - entry.reportedMs >= REPORT_EVERY_MS)
        report(key, threat);
      else this.entries.set(key, { ...entry, threat });
    }
    for (const [key, { threat }] of this.entries) {
      if (now - threat.seen < OVER_AFTER_MS) continue;
      this.entries.delete(key);
      reports.push({ ...threat, over: true });
    }
    return reports;
  }

  private threatOf(sign: Sign, known: Threat | undefined, now: number): Threat {
    const level = levelOf(sign);
    const reasons = [sign.reason.slice(0, REASON_CHARACTERS), ...(known?.reasons ?? [])];
    const common = {
      id: known?.id ?? `${sign.kind}-${now.toString(36)}-${(this.opened++).toString(36)}`,
      kind: sign.kind,
      level: known !== undefined && rank(known.level) > rank(level) ? known.level : level,
      members: [...new Set([...(known?.members ?? []), ...sign.members])],
      // Keep the newest reason and the original one.
      reasons: [...new Set([reasons[0] ?? '', reasons.at(-1) ?? ''])].slice(0, REASONS_MAX),
      since: known?.since ?? now,
      seen: now,
      over: false,
    };
    if (sign.proofs !== undefined) return { ...common, certainty: 'proven', proofs: sign.proofs };
    return { ...common, certainty: 'suspected', score: scoreOf(sign.ratio) };
  }
}

const isNews = (threat: Threat, before: Threat): boolean =>
  threat.level !== before.level ||
  threat.members.length > before.members.length ||
  (threat.certainty === 'proven' && before.certainty === 'proven' && threat.proofs.length > before.proofs.length);
