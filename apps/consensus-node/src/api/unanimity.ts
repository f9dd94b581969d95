import { type AnswerOf, type InputOf } from '@concordat/api';
import {
  APPROVAL_CHOICES,
  ballotOutcome,
  type BallotQuestion,
  countChoices,
  isBallotRefusal,
  parseQuestion,
} from '@concordat/ballots';
import { openVotes, type SerializedVote, serializeVotes } from '@concordat/client/internal';
import type { BallotView } from '@concordat/modules';
import { type Millis } from '@concordat/protocol';
import { proposerOf, type SettledRequest } from '@concordat/gateway';
import { TURN_MS } from '../ballots/member-ballots';
import { type KeysPort, type StatusPort } from '../member/member-port';
import { BallotsApi } from './ballots-api';
import { WAIT_SLACK_MS } from './proposed';
import { notSupported, prunedProposal, stopping } from './refusals';

/** The result of asking all members to approve a proposal. */
export interface Approval {
  /** The id of the ballot in which the members voted. */
  readonly ballot: string;
  readonly isApproved: boolean;
  /** The remaining part of the proposal's timeout. */
  readonly leftMs: number;
}

const votesIn = ({ question, casts }: BallotView): readonly SerializedVote[] =>
  serializeVotes(question, openVotes(question, casts));

const isApproved = ({ question, casts }: BallotView): boolean =>
  ballotOutcome(question, countChoices(question, openVotes(question, casts))).status === 'approved';

/**
 * Implements `require_unanimous` (Spec §9.10): a proposal is ordered only after every member that is not isolated has
 * approved it.
 */
export class Unanimity {
  constructor(
    private readonly member: StatusPort & KeysPort,
    private readonly ballots: BallotsApi,
  ) {}

  /**
   * Opens a ballot among all members, and waits until it ends or the proposal times out. Throws an ApiError if such a
   * ballot is not possible.
   */
  async ask({ value, category, timeout_ms: timeoutMs }: InputOf<'propose'>): Promise<Approval> {
    const { member } = this;
    if (member.ballots.log === undefined)
      throw notSupported(
        'require_unanimous',
        'requires a swarm whose members sign with Ed25519, because only Ed25519 keys can vote in ballots',
      );
    if (category === 'system')
      throw notSupported('require_unanimous', 'does not apply to membership changes, which have separate approvals');
    const closesAt = (member.now() + timeoutMs) as Millis;
    const { members } = member.committee.table;
    const question: BallotQuestion = {
      question: 'Shall this value be decided?',
      choices: APPROVAL_CHOICES,
      voters: members.filter(({ isolated }) => !isolated).map(({ nodeId: name, publicKey: key }) => ({ key, name })),
      closesAt,
      secrecy: 'open',
      rule: 'unanimous',
      proposal: { category, value: value.bytes },
    };
    const endMs = member.monotonicMs() + timeoutMs;
    const ballot = await this.ballots.ask(question, timeoutMs);
    // Wait longer than the ballot's deadline. Members try to close an expired ballot one after another, `TURN_MS`
    // apart, and the first f of them may be down.
    const slackMs = WAIT_SLACK_MS + member.committee.f * TURN_MS;
    await member.ballots.ended(ballot, endMs + slackMs);
    const view = this.find(ballot);
    return {
      ballot,
      isApproved: view !== undefined && isApproved(view),
      leftMs: Math.floor(endMs - member.monotonicMs()),
    };
  }

  /**
   * Returns the status of a proposal that needs unanimous approval, if the given request opened the ballot on that
   * proposal. Returns undefined for any other request. Throws an ApiError if the ballot is no longer stored.
   *
   * The status `approved` does not mean that the value was ordered. An approved value is ordered as a separate request
   * with a different proposal id.
   */
  outcomeOf({ proposalId, envelope, request, block }: SettledRequest): AnswerOf<'get_proposal'> | undefined {
    const question = request.category === 'ballot' ? parseQuestion(request.value) : undefined;
    if (question === undefined || isBallotRefusal(question) || question.proposal === undefined) return undefined;
    const ballot = this.find(proposalId);
    if (ballot === undefined) throw prunedProposal(proposalId, block.sequence);
    const common = {
      ...{ proposal_id: proposalId, current_phase: 'approval', view: block.certificate.view },
      proposer: proposerOf(envelope.signerKey, request.proposer),
    };
    if (isApproved(ballot)) {
      const reason =
        'all members approved the proposal; if it was then ordered, its decision has a separate proposal id';
      return { ...common, status: 'approved', votes_by_phase: { approval: ballot.castCount }, reason, missing: [] };
    }
    const votes = votesIn(ballot);
    const against = votes.filter(({ choice }) => choice === 'reject');
    const missing = question.voters.flatMap(({ name = '' }, voter) =>
      votes.some((vote) => vote.voter === voter) ? [] : [name],
    );
    const isOver = against.length > 0 || ballot.stageAt(this.member.state().logTime) !== 'open';
    return {
      ...common,
      status: isOver ? 'rejected' : 'active',
      votes_by_phase: { approval: votes.length - against.length },
      reason: [
        ...against.map(({ name = '', reason }) => `${name} rejects it${reason === '' ? '' : `: ${reason}`}`),
        ...(missing.length === 0 ? [] : [`not approved by ${missing.join(', ')}`]),
      ].join('; '),
      missing,
    };
  }

  /** Returns a ballot, or undefined if it is no longer stored. Throws an ApiError if the member has stopped. */
  private find(id: string): BallotView | undefined {
    const { log } = this.member.ballots;
    if (log === undefined) throw stopping();
    return log.find(id);
  }
}
