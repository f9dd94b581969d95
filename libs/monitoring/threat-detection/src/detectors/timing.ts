import type { Detector, Sign } from '../detector';
import type { SwarmModel } from '../swarm-model';
import type { DetectionSettings } from '../settings';
import type { Phase, SettledSlot } from '../slots';
import { median, medianDeviation, quantile, Recent, VOTE_SPACING_MS } from '../statistics';

const VOTES = 16;
const VOTES_MIN = 8;
/**
 * The quantile of a member's vote delays that is compared with the limit. A quantile ignores the few late votes of a
 * member that stalled once, but not the many late votes of a member that delays on purpose.
 */
const LATE_QUANTILE = 0.65;

interface Lateness {
  readonly ms: number;
  /** The delay divided by the delay that was tolerated at that moment. */
  readonly ratio: number;
}

/**
 * Detects a member whose votes repeatedly arrive long after the other members' votes. Such a member may be delaying its
 * votes on purpose until just before the timeout.
 */
export class Timing implements Detector {
  /** The delay of each vote relative to the other members' votes, by phase and then by member. */
  private readonly lateness = new Map<Phase, Map<string, Recent<Lateness>>>();

  constructor(
    private readonly swarmModel: SwarmModel,
    private readonly settings: DetectionSettings,
  ) {}

  settle({ phase, votes, beganMs }: SettledSlot, settledMs: number): void {
    if (votes.size < 2) return;
    const lateness = this.lateness.getOrInsertComputed(phase, () => new Map<string, Recent<Lateness>>());
    for (const [name, atMs] of votes) {
      if (!this.swarmModel.wasSteady(name, beganMs, settledMs)) continue;
      const others = [...votes].flatMap(([other, at]) => (other === name ? [] : [at]));
      const last = lateness.getOrInsertComputed(name, () => new Recent<Lateness>(VOTES, VOTE_SPACING_MS));
      const ms = atMs - median(others);
      last.add({ ms, ratio: ms / (this.settings.lateShare * this.swarmModel.leaderTimeoutMs) }, beganMs);
    }
  }

  look(atMs: number): Sign[] {
    return [...this.lateness].flatMap(([phase, lateness]) => this.lookAt(phase, lateness, atMs));
  }

  private lookAt(phase: Phase, lateness: Map<string, Recent<Lateness>>, atMs: number): Sign[] {
    const { swarmModel } = this;
    for (const name of lateness.keys()) if (!swarmModel.voters.includes(name)) lateness.delete(name);
    return [...lateness].flatMap(([name, recent]): Sign[] => {
      const values = recent.values(atMs);
      if (values.length < VOTES_MIN) return [];
      const delays = values.map(({ ms }) => ms);
      const ratios = values.map((value) => value.ratio);
      const lateMs = quantile(delays, LATE_QUANTILE);
      const ratio = quantile(ratios, LATE_QUANTILE);
      const spread = Math.round(medianDeviation(delays));
      const mayBeBenign = swarmModel.fitsDistance(lateMs);
      const reason = `sends ${phase} votes ${Math.round(lateMs)} ms later than the other members (median deviation ${spread} ms)`;
      return [{ kind: 'timing-manipulation', about: name, ratio, members: [], seems: [name], reason, mayBeBenign }];
    });
  }
}
