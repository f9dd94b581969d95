import { describeClockOffset } from '../clocks';
import { isOverdue } from '../oldest-wait';
import type { WhyCase } from './case';
import { LINEAR_RULES } from './linear-causes';
import { soon, type Cause, type Rule } from './rule';

/** Formats a vote weight for a message: as `3 members`, or as `weight 3` if votes are weighted. */
function amount({ input: { committee } }: WhyCase, weight: number): string {
  if (committee.table.weightedVoting) return `weight ${String(weight)}`;
  return weight === 1 ? '1 member' : `${String(weight)} members`;
}

/**
 * Applies if this member cannot exchange messages with a quorum, because it is cut off, the swarm is partitioned, or
 * members are down.
 */
const partitioned: Rule = (found) => {
  const { swarm, committee, self } = found.input;
  if (swarm.reachesQuorum) return undefined;
  const { inReach, groups, silent, othersMayDecide } = swarm.connectivity;
  const away = swarm.members.filter((member) => !member.inReach).map(({ member }) => member);
  const needed = amount(found, committee.quorumWeight);
  if (inReach.length === 1 && inReach[0] === self) {
    const others = othersMayDecide ? 'The other members may be able to decide without it.' : '';
    return {
      reason:
        `This member is cut off: it cannot exchange messages with any other member, but a decision needs votes from ${needed}. ${others}`.trim(),
      help: ["Repair this member's connection to the NATS server.", 'Send the proposal to another member.'],
    };
  }
  const here = committee.weightOf(inReach);
  const reason = `This member exchanges messages only with ${found.names(inReach)}. That is ${amount(found, here)}, but a decision needs votes from ${needed}.`;
  const lack = amount(found, committee.quorumWeight - here);
  const back = `Restore at least ${lack} from among ${found.names(away)}.`;
  if (swarm.consensusPossible || othersMayDecide)
    return {
      reason: `${reason} The other members may be able to decide without it.`,
      help: [back, 'Try another member.'],
    };
  const parts = groups.slice(1).map(({ members }) => found.names(members));
  const rest = silent.length === 0 ? parts : [...parts, `${found.names(silent)} (unreachable)`];
  return { reason: `${reason} No other group has a quorum either: ${rest.join('; ')}.`, help: [back] };
};

/** Applies if this member reaches a quorum, but too few members are able to vote together. */
const noneAble: Rule = ({ input: { swarm } }) => {
  if (!swarm.reachesQuorum || swarm.consensusPossible) return undefined;
  const wrong = swarm.members.filter((member) => member.state === 'wrong-clock');
  if (wrong.length > 0) {
    const clocks = wrong.map(({ nodeId, clockAheadMs = 0 }) => `${nodeId}: ${describeClockOffset(clockAheadMs)}`);
    return {
      reason: `Too few members can vote together, because their clocks differ: ${clocks.join('; ')}.`,
      help: [`Correct the clock of ${wrong.map(({ nodeId }) => nodeId).join(', ')}.`],
    };
  }
  if (swarm.connectivity.down.length === 0)
    return {
      reason: 'Too few members have caught up far enough to vote.',
      help: ['Wait while the lagging members fetch the missing decisions.'],
    };
  return {
    reason: 'Links between other members are down. As a result, too few members can reach a quorum to make a decision.',
    help: ['Repair the links that are down.'],
  };
};

/** Applies if the votes that this member has received do not form a quorum. */
const votesMissing: Rule = (found) => {
  if (found.stage !== 'votes' || !found.counts || found.missing.length === 0) return undefined;
  const { committee, progress } = found.input;
  const { behind, phase } = progress;
  const lack = committee.quorumWeight - committee.weightOf(found.have);
  const at = String(found.votesAt);
  const stuck = behind?.sequence === found.votesAt ? behind : undefined;
  const what = (stuck?.phase ?? phase).toUpperCase();
  const why =
    stuck !== undefined ? `The earlier sequence ${at} still needs` : `The proposal's sequence ${at} still needs`;
  return {
    reason: `${why} ${what} votes from ${amount(found, lack)}, out of ${found.names(found.missing.map(({ member }) => member))}.`,
    help: [`The phase completes with further votes from ${amount(found, lack)}.`],
  };
};

/** Applies during a view change. */
const viewChange: Rule = (found) => {
  if (found.stage !== 'view-change') return undefined;
  const { state, committee } = found.input;
  const view = String(found.requestedView);
  const leader = String(found.leader?.nodeId);
  if (!committee.isQuorum(found.have))
    return {
      reason: `This member has abandoned view ${String(state.view)} and requests view ${view}. A view change needs a quorum, but so far it is requested only by ${found.names(found.have)}.`,
      help: [
        'If the leader has failed, the other members request the view change when their timers expire. Otherwise they continue without this member.',
      ],
    };
  return {
    reason: `A quorum requests view ${view}, but its leader ${leader} has not started the view yet.`,
    help: [`Either ${leader} starts the view, or ${String(found.nextLeader)} becomes the leader ${soon(found)}.`],
  };
};

/** Applies if the leader must act next but is unreachable. */
const leaderSilent: Rule = (found) => {
  const { leader } = found;
  const { self, swarm } = found.input;
  if (leader === undefined || leader.member === self || found.stage === 'execution' || !swarm.reachesQuorum)
    return undefined;
  if (leader.inReach && leader.state !== 'unreachable') return undefined;
  const how =
    leader.state === 'unreachable' ? 'is unreachable from this member' : "does not receive this member's messages";
  return {
    reason: `The leader ${leader.nodeId} ${how}.`,
    help: [
      found.stage === 'view-change'
        ? `${String(found.nextLeader)} becomes the next leader ${soon(found)}.`
        : `${found.isLinear ? "Members abandon this leader's views until the leader is" : 'Members request a view change to the leader'} ${String(found.nextLeader)}. This member abandons its view ${soon(found)}.`,
    ],
  };
};

/** Applies if the epoch is ending, so that a request that is not yet proposed must wait for the next epoch. */
const epochEnding: Rule = (found) => {
  const { state, progress } = found.input;
  if (state.boundary === 0 || (progress.sequence !== undefined && found.isProposed)) return undefined;
  return {
    reason: `The epoch ends at sequence ${String(state.boundary)} and has reached ${String(state.executed)}. No new requests are ordered until it ends.`,
    help: ['The proposal will be ordered in the next epoch, which starts automatically.'],
  };
};

/** Applies if requests wait too long although a quorum can vote. */
const slowProgress: Rule = ({ input: { oldestWait, swarm } }) => {
  if (!isOverdue(oldestWait) || !swarm.reachesQuorum || !swarm.consensusPossible) return undefined;
  return {
    reason: `Progress is slow: the oldest request at this member has waited ${String(oldestWait.ageMs)} ms, but at most ${String(oldestWait.limitMs)} ms are normal.`,
    help: ['If the members are busy, reduce the load. Otherwise check the leader, and restart it if it is slow.'],
  };
};

/** Applies if the leader cannot propose another batch yet. */
const pipelineFull: Rule = (found) => {
  const { progress, state } = found.input;
  if (found.isProposed || state.boundary > 0) return undefined;
  if (progress.proposed >= progress.windowTop)
    return {
      reason: `The window is full: sequences up to ${String(progress.windowTop)} are proposed, and further proposals must wait for a stable checkpoint.`,
      help: ['The window advances when a quorum has executed the proposed sequences and sent CHECKPOINT messages.'],
    };
  const open = progress.proposed - state.executed;
  // With HotStuff, a block can be proposed before the earlier blocks are executed.
  if (open <= 0 || found.isLinear) return undefined;
  return {
    reason: `The proposal waits behind ${String(open)} sequence${open === 1 ? '' : 's'} that ${open === 1 ? 'is' : 'are'} proposed but not executed (up to ${String(progress.proposed)}).`,
    help: ['The leader will propose it once the earlier sequences are executed.'],
  };
};

/** Applies if the leader is reachable and could propose the request, but has not done so. */
const notProposed: Rule = (found) => {
  const { state, progress, self, swarm } = found.input;
  const { leader, stage } = found;
  if (stage !== 'proposal' || !swarm.reachesQuorum || state.boundary > 0) return undefined;
  const isBehind = found.isLinear ? progress.proposed >= progress.windowTop : progress.proposed > state.executed;
  if (isBehind) return undefined;
  if (leader === undefined || !leader.inReach || leader.state === 'unreachable') return undefined;
  const who = leader.member === self ? 'This member is the leader and' : `The leader ${leader.nodeId}`;
  const envelopes = state.poolEnvelopes === 1 ? '1 envelope is' : `${String(state.poolEnvelopes)} envelopes are`;
  return {
    reason: `${who} has not proposed the request yet. ${envelopes} waiting at this member.`,
    help: [
      `Either the leader proposes it, or members request a view change to the leader ${String(found.nextLeader)}. This member abandons its view ${soon(found)}.`,
    ],
  };
};

/**
 * Applies if the request's deadline has passed and the request is not in a proposed batch yet. Once it is in a batch,
 * its deadline is compared with the batch's timestamp, so the current time no longer matters.
 */
const deadlinePassed: Rule = ({ isProposed, input: { expiresAt, now } }) =>
  !isProposed && expiresAt !== undefined && expiresAt <= now
    ? {
        reason: "The proposal's deadline has passed. If it is ordered, its outcome will be expired.",
        help: ['Propose it again with a longer timeout.'],
      }
    : undefined;

/** Applies if the proposal is decided, but this member lacks its batch or an earlier decision. */
const notExecuted: Rule = (found) => {
  if (found.stage !== 'execution') return undefined;
  const { progress, state } = found.input;
  return {
    reason: `The proposal is decided at sequence ${String(progress.sequence)}. This member has executed up to ${String(state.executed)} and is fetching the missing data.`,
    help: ['Try another member, which may already have executed the proposal.'],
  };
};

/** Applies if this node has no vote in the current epoch. */
const onlyFollows: Rule = ({ input: { state } }) =>
  state.votes
    ? undefined
    : {
        reason: 'This member has no vote in this epoch and only follows the log.',
        help: ['Try a voting member, which has more information.'],
      };

const RULES: readonly Rule[] = [
  partitioned,
  noneAble,
  leaderSilent,
  viewChange,
  epochEnding,
  slowProgress,
  votesMissing,
  ...LINEAR_RULES,
  pipelineFull,
  notProposed,
  notExecuted,
  deadlinePassed,
  onlyFollows,
];

/** Returns all causes that delay a proposal, the most serious first. The result is never empty. */
export function causesOf(found: WhyCase): readonly Cause[] {
  const causes = RULES.map((rule) => rule(found)).filter((cause) => cause !== undefined);
  if (causes.length > 0) return causes;
  return [{ reason: 'No cause of delay is known. The proposal is in progress.', help: ['Wait.'] }];
}
