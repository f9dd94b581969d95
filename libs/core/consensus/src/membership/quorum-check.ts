import {
  equalBytes,
  isMemberChange,
  isRefusal,
  protocolOf,
  sumOf,
  type EpochTable,
  type Member,
  type TableChange,
  type TableStep,
  type Violation,
} from '@concordat/protocol';
import { changedTable } from './change';
import { faultMargin } from './fault-margin';

/** What is known of a node's process now: either the reason why it cannot vote at all, or its keys and release. */
export type NodeReport =
  | { readonly unavailable: string }
  | {
      /** The newest protocol that the running release supports. The member table's record may be out of date. */
      readonly protocol: number;
      /** The signing keys that the process can use. */
      readonly publicKeys: readonly Uint8Array[];
    };

/** Who could vote under a member table, if the nodes stay as they are. */
export interface QuorumCheck {
  readonly voters: readonly string[];
  readonly notVoting: readonly { readonly nodeId: string; readonly reason: string }[];
  /** The total weight of `voters`. */
  readonly weight: number;
  readonly quorumWeight: number;
  readonly hasQuorum: boolean;
  /** The number of voters that can fail, in the worst case, without losing the quorum. */
  readonly mayFail: number;
}

const stepsOf = (change: TableChange): readonly TableStep[] => (change.kind === 'together' ? change.changes : [change]);

/** Returns whether a change concerns members, their keys, their weights or the protocol. */
export const affectsVoters = (change: TableChange): boolean => stepsOf(change).some(isMemberChange);

/** Applies all steps of a change to a member table. Like `changedTable`, it verifies no approvals or proofs. */
export function tableAfterChange(table: EpochTable, change: TableChange): EpochTable | Violation {
  let after = table;
  for (const step of stepsOf(change)) {
    const changed = changedTable(after, step);
    if (isRefusal(changed)) return changed;
    after = changed;
  }
  return after;
}

function whyNotVoting(member: Member, protocol: number, report: NodeReport | undefined): string | undefined {
  if (member.isolated) return 'would be isolated';
  if (report === undefined) return 'does not respond';
  if ('unavailable' in report) return report.unavailable;
  if (report.protocol < protocol)
    return `runs a release that supports only protocol ${String(report.protocol)}, but the swarm would use protocol ${String(protocol)}`;
  if (report.publicKeys.some((key) => equalBytes(key, member.publicKey))) return undefined;
  return 'does not have the key that the member table would list';
}

/**
 * Determines who could vote under the member table that a change results in (Spec §7.14). A node's report affects only
 * its own vote, so a node that the change removes or isolates has no influence on the result.
 */
export function checkQuorumAfter(after: EpochTable, reports: ReadonlyMap<string, NodeReport>): QuorumCheck {
  const protocol = protocolOf(after);
  const notVoting = after.members.flatMap((member) => {
    const reason = whyNotVoting(member, protocol, reports.get(member.nodeId));
    return reason === undefined ? [] : { nodeId: member.nodeId, reason };
  });
  const idle = new Set<string>(notVoting.map(({ nodeId }) => nodeId));
  const voters = after.members.filter(({ nodeId }) => !idle.has(nodeId));
  const weight = sumOf(voters.map((member) => member.weight));
  const { quorumWeight, mayFail } = faultMargin(after, idle);
  return {
    voters: voters.map(({ nodeId }) => nodeId),
    notVoting,
    weight,
    quorumWeight,
    hasQuorum: weight >= quorumWeight,
    mayFail,
  };
}

/** Describes a lost quorum, or one that tolerates no further failure. Returns undefined for any other result. */
export function quorumWarning(check: QuorumCheck): string | undefined {
  const { notVoting, weight, quorumWeight, hasQuorum, mayFail } = check;
  if (mayFail > 0) return undefined;
  const reasons = notVoting.map(({ nodeId, reason }) => `${nodeId} ${reason}`).join('; ');
  const summary = hasQuorum
    ? 'after this change, the swarm tolerates no further failure'
    : `this change would stop the swarm: a decision would need ${String(quorumWeight)} votes, but the members that could vote have ${String(weight)}`;
  return reasons === '' ? summary : `${summary} (${reasons})`;
}
