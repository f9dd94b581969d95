import type { Phase } from '@concordat/consensus';
import { signersOf, type Committee, type MemberIndex, type Millis, type NodeId } from '@concordat/protocol';
import type { MemberState } from '../liveness';
import type { FinalStatus, SettledRequest } from '../lookup';
import { WhyCase, type WhyInput } from './case';
import { causesOf } from './causes';
import { explainClockError } from './clock-error';
import { whyMissing } from './missing';

/** A member for which the proposal is waiting. */
interface AwaitedMember {
  readonly nodeId: NodeId;
  readonly state: MemberState;
  readonly why: string;
}

/** The running view timer. */
export interface AwaitedTimer {
  readonly timer: 'progress' | 'new-view';
  /** The start time on the monotonic clock. */
  readonly startedAt: Millis;
  readonly lengthMs: number;
  readonly runsOutInMs: number;
  /**
   * True if the timer is waiting for this proposal. Otherwise it is waiting for an older request, for the end of the
   * epoch, for the next leader, or for a HotStuff view to end.
   */
  readonly isOwn: boolean;
}

/** An explanation of why a proposal is not decided, or of its final outcome. */
export interface Why {
  readonly status: 'active' | FinalStatus;
  readonly phase: Phase;
  readonly view: number;
  readonly leader: NodeId | undefined;
  /** The proposed sequence. Undefined until this member has seen a leader propose the request. */
  readonly sequence: number | undefined;
  /**
   * The members that have already sent the vote or view-change request that the proposal is waiting for, and their
   * total weight.
   */
  readonly have: { readonly members: readonly NodeId[]; readonly weight: number };
  /** The weight that a quorum requires. */
  readonly need: number;
  readonly missing: readonly AwaitedMember[];
  /** The links on which, as far as this member knows, no message has arrived for a long time. */
  readonly linksDown: readonly { readonly from: NodeId; readonly to: NodeId }[];
  readonly timer: AwaitedTimer | undefined;
  /** The reasons as complete sentences, the most serious first. Never empty. */
  readonly reasons: readonly string[];
  /** Suggested remedies, as complete sentences. */
  readonly whatWouldHelp: readonly string[];
}

const namesIn = (committee: Committee, members: readonly MemberIndex[]): NodeId[] =>
  members.map((member) => committee.member(member)?.nodeId).filter((name) => name !== undefined);

/** Explains why a waiting proposal is not decided, based on this member's state. */
export function whyWaiting(input: WhyInput): Why {
  const found = new WhyCase(input);
  const { progress, state, swarm, committee, envelope } = input;
  const causes = causesOf(found);
  const { timer } = state;
  const { runsOutInMs } = found;
  return {
    status: 'active',
    phase: found.stage === 'view-change' ? 'view-change' : progress.phase,
    view: progress.view,
    leader: found.leader?.nodeId,
    sequence: progress.sequence,
    have: { members: namesIn(committee, found.have), weight: committee.weightOf(found.have) },
    need: committee.quorumWeight,
    missing: found.missing.map((member) => ({
      nodeId: member.nodeId,
      state: member.state,
      why: whyMissing(found, member),
    })),
    linksDown: swarm.connectivity.down.flatMap(({ from, to }) => {
      const [one, other] = namesIn(committee, [from, to]);
      return one === undefined || other === undefined ? [] : [{ from: one, to: other }];
    }),
    timer:
      timer === undefined || runsOutInMs === undefined
        ? undefined
        : { ...timer, runsOutInMs, isOwn: !found.isLinear && timer.envelope === envelope },
    reasons: causes.map(({ reason }) => reason),
    whatWouldHelp: [...new Set(causes.flatMap(({ help }) => help))],
  };
}

const OUTCOME_TEXTS: Readonly<Record<FinalStatus, readonly [what: string, help: readonly string[]]>> = {
  decided: ['The proposal is decided at sequence', []],
  expired: ['The proposal was ordered after its deadline, at sequence', ['Propose it again with a longer timeout.']],
  rejected: [
    'The proposal was ordered but rejected (another request used its nonce, or it was invalid), at sequence',
    ['Propose it again as a new request.'],
  ],
};

/** Explains the outcome of an ordered proposal. `committee` must be the committee that ordered it. */
export function whySettled(settled: SettledRequest, committee: Committee): Why {
  const { status, block } = settled;
  const clockError = explainClockError(settled, committee);
  const { view, signatures } = block.certificate;
  const [what, help] = OUTCOME_TEXTS[status];
  const signers = signersOf(signatures);
  return {
    status,
    phase: 'decided',
    view,
    leader: committee.member(committee.leaderOf(view))?.nodeId,
    sequence: block.sequence,
    have: { members: namesIn(committee, signers), weight: committee.weightOf(signers) },
    need: committee.quorumWeight,
    missing: [],
    linksDown: [],
    timer: undefined,
    reasons: [`${what} ${String(block.sequence)}${clockError === undefined ? '' : `: ${clockError}`}.`],
    whatWouldHelp:
      clockError === undefined ? help : [...help, "Compare the proposer's clock with the members' clocks."],
  };
}
