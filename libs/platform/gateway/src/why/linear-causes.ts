import { soon, type Rule } from './rule';

/**
 * For each phase of a block, the number of further certificates from consecutive views that are needed to decide the
 * block (Spec §4).
 */
const CERTIFICATES_NEEDED: Readonly<Record<string, number>> = { prepare: 3, 'pre-commit': 2, commit: 1 };

/**
 * Applies with HotStuff if the leader of the next view is unreachable. Only that member collects the votes of the
 * current view.
 */
const collectorSilent: Rule = (found) => {
  const { collector, leader, stage, isLinear } = found;
  const { self, swarm, state } = found.input;
  if (!isLinear || stage !== 'votes' || collector === undefined || !swarm.reachesQuorum) return undefined;
  if (collector.member === self || collector.member === leader?.member) return undefined;
  if (collector.inReach && collector.state !== 'unreachable') return undefined;
  const how =
    collector.state === 'unreachable' ? 'is unreachable from this member' : "does not receive this member's messages";
  return {
    reason: `The votes of view ${String(state.view)} are sent to ${collector.nodeId}, which leads the next view and ${how}.`,
    help: [
      `Members will abandon this view, and then the term of ${collector.nodeId}. This member abandons its view ${soon(found)}.`,
    ],
  };
};

/** Applies if the request's block is proposed but still needs a chain of certificates, one per view. */
const blocksMissing: Rule = (found) => {
  const { collector, leader, stage, isLinear } = found;
  const { state, progress } = found.input;
  const needed = CERTIFICATES_NEEDED[progress.phase];
  if (!isLinear || stage !== 'votes' || found.counts || needed === undefined) return undefined;
  const lack = needed === 1 ? '1 more certificate' : `${String(needed)} more certificates from consecutive views`;
  const to = String(collector?.nodeId);
  return {
    reason: `The proposal's block at sequence ${String(progress.sequence)} is in phase ${progress.phase.toUpperCase()} and needs ${lack} to be decided.`,
    help: [
      `Either ${String(leader?.nodeId)} proposes in view ${String(state.view)} and ${to} sends the certificate of the votes, or members abandon the view. This member abandons its view ${soon(found)}.`,
    ],
  };
};

/** Applies if views ended without a certificate. */
const viewsFailed: Rule = ({ isLinear, stage, input: { failedViews } }) =>
  isLinear && stage !== 'execution' && failedViews > 0
    ? {
        reason: `${failedViews === 1 ? '1 view has' : `${String(failedViews)} views have`} failed since the last decision: a quorum timed out waiting for a block or for its certificate.`,
        help: ['The view timeout doubles after each failed view, up to a limit, until a block is decided.'],
      }
    : undefined;

/** The rules that apply only to HotStuff, the most serious first. */
export const LINEAR_RULES: readonly Rule[] = [collectorSilent, blocksMissing, viewsFailed];
