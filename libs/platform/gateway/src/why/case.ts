import type { EnvelopeProgress, ReplicaState } from '@concordat/consensus';
import type { Committee, Digest, MemberIndex, Millis, NodeId, View } from '@concordat/protocol';
import type { MemberView, SwarmView } from '../liveness';
import type { OldestWait } from '../oldest-wait';

/** A waiting proposal, with the member state needed to explain why it is not decided. */
export interface WhyInput {
  readonly envelope: Digest;
  readonly progress: EnvelopeProgress;
  /** The request's deadline in log time. Undefined if this member does not have the request. */
  readonly expiresAt: Millis | undefined;
  readonly state: ReplicaState;
  readonly swarm: SwarmView;
  readonly committee: Committee;
  readonly self: MemberIndex;
  /** The current time, for comparison with deadlines. */
  readonly now: Millis;
  /** The current time on the monotonic clock, for comparison with timers. */
  readonly at: Millis;
  /** With HotStuff, the number of views that timed out since this member's last decision. Always 0 with PBFT. */
  readonly failedViews: number;
  readonly oldestWait: OldestWait;
}

/** The step that a proposal is waiting for. */
export type Stage =
  /** The proposal's sequence is decided, but this member has not executed it yet. */
  | 'execution'
  /** A new view must begin. */
  | 'view-change'
  /** A leader must propose the request. */
  | 'proposal'
  /** A quorum must vote. */
  | 'votes';

/** A `WhyInput`, plus the derived facts that the explanation rules use. */
export class WhyCase {
  readonly stage: Stage;
  /** True if the swarm runs HotStuff. */
  readonly isLinear: boolean;
  /**
   * The members that have already sent the awaited message: a vote or, during a view change, a request for the new
   * view.
   */
  readonly have: readonly MemberIndex[];
  /**
   * The sequence whose votes are counted. It is the proposal's sequence, unless an earlier undecided sequence is
   * delaying the proposal.
   */
  readonly votesAt: number | undefined;
  /** The members whose vote, proposal or view-change request is still awaited. */
  readonly missing: readonly MemberView[];

  constructor(readonly input: WhyInput) {
    const { progress, state, swarm, committee } = input;
    const { behind } = progress;
    this.isLinear = committee.table.engine === 'hotstuff';
    // With HotStuff, the certificate of a block also certifies all its ancestors, so an earlier block never delays the
    // proposal.
    const stuck = !this.isLinear && behind !== undefined && behind.phase !== 'decided' ? behind : undefined;
    const decided = progress.phase === 'decided';
    if (decided && stuck === undefined) this.stage = 'execution';
    else if (state.promisedView > state.view) this.stage = 'view-change';
    else if (stuck === undefined && !this.isProposed) this.stage = 'proposal';
    else this.stage = 'votes';
    const voting = this.stage === 'votes' && stuck !== undefined ? stuck : progress;
    this.have = this.stage === 'view-change' ? state.asking : this.counts ? voting.voters : [];
    this.votesAt = voting.sequence;
    const quorum = this.stage === 'execution' || committee.isQuorum(this.have);
    this.missing = quorum ? [] : swarm.members.filter((member) => this.isAwaited(member));
  }

  /** True if this member has seen a leader propose the request. */
  get isProposed(): boolean {
    const { sequence, voters } = this.input.progress;
    return this.isLinear ? sequence !== undefined : voters.length > 0;
  }

  /**
   * True if this member receives the awaited votes. With HotStuff, votes are sent only to the leader of the next view.
   */
  get counts(): boolean {
    if (!this.isLinear || this.stage !== 'votes') return true;
    return this.input.progress.phase === 'prepare' && this.collector?.member === this.input.self;
  }

  /**
   * Returns whether the proposal is waiting for the given member. While votes are being collected, it waits for every
   * voter that has not voted. Before the request is proposed, it waits for the leader, and also for the unreachable
   * members if there is no quorum without them.
   */
  private isAwaited({ member, inReach }: MemberView): boolean {
    const { committee, swarm } = this.input;
    if (!committee.isVoter(member) || this.have.includes(member)) return false;
    const isTurn = member === this.leader?.member || (!this.counts && member === this.collector?.member);
    return (this.stage !== 'proposal' && this.counts) || isTurn || !(inReach || swarm.reachesQuorum);
  }

  /** The leader of the view after this member's view. With HotStuff, it collects the votes. */
  get collector(): MemberView | undefined {
    const { state, committee, swarm } = this.input;
    return swarm.members[committee.leaderOf((state.view + 1) as View)];
  }

  /** The leader of the view that this member is in or is changing to. */
  get leader(): MemberView | undefined {
    const { committee, swarm } = this.input;
    return swarm.members[committee.leaderOf(this.requestedView)];
  }

  /** The member that leads after the current leader. */
  get nextLeader(): NodeId | undefined {
    const { committee } = this.input;
    return this.name(committee.leaderOf(committee.nextTermAfter(this.requestedView)));
  }

  /** The view that this member requests, or else its current view. */
  get requestedView(): View {
    const { state, committee } = this.input;
    return state.promisedView > state.view ? committee.viewAfterTimeout((state.promisedView - 1) as View) : state.view;
  }

  name(member: MemberIndex): NodeId | undefined {
    return this.input.committee.member(member)?.nodeId;
  }

  names(members: readonly MemberIndex[]): string {
    return members.length === 0 ? 'no member' : members.map((member) => this.name(member)).join(', ');
  }

  /** Milliseconds until the running view timer expires. Undefined if no timer is running. */
  get runsOutInMs(): number | undefined {
    const { timer } = this.input.state;
    return timer === undefined ? undefined : Math.max(0, timer.startedAt + timer.lengthMs - this.input.at);
  }
}
