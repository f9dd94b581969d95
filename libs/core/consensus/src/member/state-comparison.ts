import {
  isServed,
  type Committee,
  type Digest,
  type MemberIndex,
  type Sequence,
  type Status,
} from '@concordat/protocol';
import type { StateSplit } from '../replica';
import type { Checkpoints } from './checkpoints';
import type { Context } from './context';

/** A member reports its state in STATUS once it has executed nothing for this long, so a busy member hashes nothing. */
export const IDLE_REPORT_AFTER_MS = 3_000;

/** A member's signed statement of its state after a sequence. */
interface Report {
  readonly sender: MemberIndex;
  readonly sequence: Sequence;
  readonly digest: Digest;
}

/**
 * Finds members that computed different states from the same decisions (Spec §3.6). Compares the CHECKPOINTs that are
 * not stable yet, and the digests in the STATUS of idle members, which may never reach the next checkpoint.
 */
export class StateComparison {
  /** The last report of each idle member. It outlasts new requests, because they rarely remove a difference. */
  private readonly idleReports = new Map<MemberIndex, Report>();
  private readonly reportsWhenIdle: boolean;
  private executed: Sequence | undefined;
  private executedAt = 0;
  /** The digest for this member's STATUS. Undefined unless the member is idle between two stable checkpoints. */
  idleDigest: Digest | undefined;

  constructor(
    private readonly context: Context,
    private readonly checkpoints: Checkpoints,
  ) {
    // Members of an older release, which may still run before a migration, cannot decode the digest.
    this.reportsWhenIdle = context.votes && isServed(context.committee.table);
  }

  /** Runs after every event, and hashes the state once this member is idle. Throws an ExecutionFailure. */
  update(): void {
    const { ledger, at, stable, self } = this.context;
    if (ledger.executed !== this.executed) {
      this.executed = ledger.executed;
      this.executedAt = at;
      this.idleDigest = undefined;
    }
    const isDue = this.reportsWhenIdle && ledger.executed > stable && at - this.executedAt >= IDLE_REPORT_AFTER_MS;
    if (!isDue || this.idleDigest !== undefined) return;
    this.idleDigest = ledger.stateDigest();
    this.idleReports.set(self, { sender: self, sequence: ledger.executed, digest: this.idleDigest });
  }

  onStatus({ sender, sequence, stateDigest }: Status): void {
    if (stateDigest !== undefined) this.idleReports.set(sender, { sender, sequence, digest: stateDigest });
  }

  /** Returns the first proven split, preferably at a checkpoint. Without one, returns the first disputed checkpoint. */
  split(): StateSplit | undefined {
    const atCheckpoints = this.splitsIn(this.checkpoints.pending(), true);
    const all = [...atCheckpoints, ...this.splitsIn([...this.idleReports.values()], false)];
    return all.find(({ isProven }) => isProven) ?? atCheckpoints[0];
  }

  private splitsIn(reports: readonly Report[], isCheckpoint: boolean): StateSplit[] {
    const { committee, stable } = this.context;
    const counted = reports.filter(({ sender, sequence }) => sequence > stable && committee.isVoter(sender));
    const splits: StateSplit[] = [];
    for (const [sequence, ofSequence] of Map.groupBy(counted, (report) => report.sequence)) {
      const ascending = ofSequence.toSorted((a, b) => a.sender - b.sender);
      const groups = Map.groupBy(ascending, ({ digest }) => digest);
      if (groups.size < 2) continue;
      const sides = [...groups.values()].map((side) => side.map(({ sender }) => sender));
      splits.push({ sequence, sides, isCheckpoint, isProven: isProven(committee, sides) });
    }
    return splits.sort((a, b) => a.sequence - b.sequence);
  }
}

/**
 * Returns true if honest members differ, and no side can reach a quorum even with all members that have not reported.
 * Neither condition implies the other: while one of four members is isolated, a single liar prevents every quorum.
 */
function isProven(committee: Committee, sides: readonly (readonly MemberIndex[])[]): boolean {
  return sides.every((side) => {
    const opponents = sides.filter((other) => other !== side).flat();
    const possible = committee.indexesInOrder.filter((member) => !opponents.includes(member));
    return committee.hasHonest(opponents) && !committee.isQuorum(possible);
  });
}
