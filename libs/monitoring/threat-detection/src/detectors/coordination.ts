import type { ThreatKind } from '@concordat/guards';
import type { Sign } from '../detector';

/**
 * The kinds of threats that count toward a coordinated attack, because they indicate deliberate behaviour. Slowness
 * does not count, because one bad network link can slow down two members at the same time.
 */
const CONDUCT: readonly ThreatKind[] = ['equivocation', 'message-flooding', 'selective-participation'];
/** Members that start the same misbehaviour within this interval are considered coordinated. */
const TOGETHER_MS = 2_500;

/** Detects members that start the same misbehaviour at about the same time. */
export class Coordination {
  /**
   * The time at which each member's misbehaviour first reached the threshold for a threat. The map key is the threat
   * kind and the member's name, separated by a space.
   */
  private readonly since = new Map<string, number>();

  /**
   * Returns the coordinated attacks that appear in `signs`, which contains the current measurements of all other
   * detectors.
   */
  look(signs: readonly Sign[], atMs: number): Sign[] {
    const active = signs.filter(({ kind, ratio, seems }) => ratio >= 1 && seems.length === 1 && CONDUCT.includes(kind));
    const keys = new Set(active.map(({ kind, about }) => `${kind} ${about}`));
    for (const key of this.since.keys()) if (!keys.has(key)) this.since.delete(key);
    for (const key of keys) if (!this.since.has(key)) this.since.set(key, atMs);
    return CONDUCT.flatMap((kind) =>
      this.together(
        kind,
        active.filter((sign) => sign.kind === kind),
      ),
    );
  }

  private together(kind: ThreatKind, signs: readonly Sign[]): Sign[] {
    const beganMs = ({ about }: Sign): number => this.since.get(`${kind} ${about}`) ?? 0;
    const sorted = [...signs].sort((a, b) => beganMs(a) - beganMs(b));
    const names = new Set<string>();
    for (const [index, sign] of sorted.entries()) {
      const next = sorted[index + 1];
      if (next === undefined || next.about === sign.about || beganMs(next) - beganMs(sign) > TOGETHER_MS) continue;
      names.add(sign.about).add(next.about);
    }
    if (names.size < 2) return [];
    const those = signs.filter(({ about }) => names.has(about));
    const members = [...new Set(those.flatMap((sign) => sign.members))];
    return [
      {
        kind: 'coordinated-attack',
        about: kind,
        ratio: Math.min(...those.map(({ ratio }) => ratio)),
        members,
        mayBeBenign: those.every((sign) => sign.mayBeBenign === true),
        seems: [...names],
        reason: `${[...names].join(', ')} started the same behavior at about the same time: ${kind}`,
      },
    ];
  }
}
