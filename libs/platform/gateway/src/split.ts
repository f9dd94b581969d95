import type { StateSplit } from '@concordat/consensus';
import type { Committee, MemberIndex, NodeId } from '@concordat/protocol';

/** A difference between the members' states that needs an operator (Spec §3.6). */
export interface SplitView {
  /**
   * - `checkpoint`: honest members have signed different CHECKPOINTs, and none can get a quorum.
   * - `idle`: honest members differ in the same way between two checkpoints.
   * - `blocked`: the CHECKPOINTs of the reachable members have no quorum. Byzantine members alone could be the cause.
   */
  readonly kind: 'checkpoint' | 'idle' | 'blocked';
  readonly sequence: number;
  /** The members that report each state. */
  readonly sides: readonly (readonly NodeId[])[];
}

/** Returns undefined while the members in reach can still settle the difference, or are too few for a quorum anyway. */
export function viewSplit(
  committee: Committee,
  { sequence, sides, isCheckpoint, isProven }: StateSplit,
  inReach: readonly MemberIndex[],
): SplitView | undefined {
  const undecided = inReach.filter((member) => !sides.some((side) => side.includes(member)));
  const canSettle = sides.some((side) => committee.isQuorum([...side, ...undecided]));
  if (!isProven && (canSettle || !committee.isQuorum(inReach))) return undefined;
  return {
    kind: !isProven ? 'blocked' : isCheckpoint ? 'checkpoint' : 'idle',
    sequence,
    sides: sides.map((side) => side.flatMap((member) => committee.member(member)?.nodeId ?? [])),
  };
}
