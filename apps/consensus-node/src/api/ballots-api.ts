import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import { type BallotQuestion, encodeQuestion, isBallotRefusal, VOTER_TAGS } from '@concordat/ballots';
import { ballotRecord, openBallotRecord } from '@concordat/client/internal';
import { encodeBallotRequest, type BallotsView, type BallotView } from '@concordat/modules';
import { type Millis, VALUE_BYTES_MAX } from '@concordat/protocol';
import { invalidFields } from '@concordat/service';
import { type KeyedBallot } from '../ballots/keyed-ballot';
import { type KeysPort, type OrderingPort } from '../member/member-port';
import { type Count } from '../worker/ballot-worker';
import { ballotAnswer, openAnswer, paperOf, refusedRequest } from './ballot-answers';
import { ordered } from './proposed';
import { poolFull } from './refusals';

/**
 * Converts the input of `open_ballot` to the ballot question that is submitted to the log. `duration_ms` is counted
 * from `now`.
 */
function questionOf(input: InputOf<'open_ballot'>, now: Millis): BallotQuestion {
  const { question, choices, secrecy, rule, threshold_percent, turnout_percent, caps } = input;
  return {
    question,
    choices,
    voters: input.voters as BallotQuestion['voters'],
    closesAt: (input.closes_at ?? now + (input.duration_ms ?? 0)) as Millis,
    ...(secrecy === 'open' && { secrecy }),
    ...(rule && { rule }),
    ...(threshold_percent !== undefined && { thresholdPercent: threshold_percent }),
    ...(turnout_percent !== undefined && { turnoutPercent: turnout_percent }),
    ...(caps && { caps: caps.toSorted((a, b) => VOTER_TAGS.indexOf(a.tag) - VOTER_TAGS.indexOf(b.tag)) }),
  };
}

/** The ballot operations (Spec §9.10). All methods throw ApiErrors for invalid requests. */
export class BallotsApi {
  constructor(private readonly member: OrderingPort & KeysPort) {}

  /** Lists all ballots that the swarm stores, in the order in which they were opened. */
  list(): AnswerOf<'list_ballots'> {
    const { ballots } = this.member;
    const { logTime } = this.member.state();
    return { ballots: this.log.all.map((view) => ballotAnswer(view, logTime, ballots.countOf(view.id))) };
  }

  /** Returns one ballot, with the data needed to vote and, once tallied, the result. */
  async get(id: string): Promise<AnswerOf<'get_ballot'>> {
    const view = this.find(id);
    const { logTime } = this.member.state();
    if (!view.isSecret) return openAnswer(view, logTime, this.member.swarmId);
    const keyed = this.member.ballots.keyed(view);
    const count = keyed !== undefined && view.stageAt(logTime) === 'tallied' ? await this.counted(keyed) : undefined;
    const answer = ballotAnswer(view, logTime, count);
    return keyed === undefined ? answer : { ...answer, paper: paperOf(this.member.swarmId, keyed) };
  }

  /** Opens a ballot, and responds once the question has been executed. */
  async open(input: InputOf<'open_ballot'>): Promise<AnswerOf<'get_ballot'>> {
    return this.get(await this.ask(questionOf(input, this.member.now())));
  }

  /**
   * Submits a ballot question to the log, waits up to `timeoutMs` for its execution, and returns the id of the new
   * ballot.
   */
  async ask(question: BallotQuestion, timeoutMs?: number): Promise<string> {
    const value = encodeQuestion(question);
    if (value.length > VALUE_BYTES_MAX) {
      // Name the field that makes the question too large: the proposed value if the question contains one, otherwise
      // the voter list.
      const field = question.proposal === undefined ? 'voters' : 'value';
      const message = `would make the question ${value.length} bytes long, but at most ${VALUE_BYTES_MAX} are allowed`;
      throw new ApiError(413, 'PAYLOAD_TOO_LARGE', `${field} ${message}`, [{ field, message }]);
    }
    return this.order(value, timeoutMs);
  }

  /**
   * Casts a vote, and responds once the vote has been executed. An invalid vote is rejected before it is ordered, so
   * that it does not use up the voter's only vote.
   */
  async cast({ ballot: id, ...cast }: InputOf<'cast_vote'>): Promise<AnswerOf<'get_ballot'>> {
    const value = encodeBallotRequest({ kind: 'cast', ballot: id, ...cast });
    const keyed = this.member.ballots.keyed(this.find(id));
    this.refuse(value);
    if (keyed && !this.member.ballots.hasRoomForVote)
      throw poolFull('too many votes are waiting for verification at this member: retry later');
    const invalid = keyed && (await this.member.ballots.verify(keyed, cast));
    if (invalid !== undefined) throw invalidFields([{ field: 'vote', message: `is invalid: ${invalid.reason}` }]);
    await this.order(value);
    return this.get(id);
  }

  /** Returns the record that proves a ballot's result. */
  async record(id: string): Promise<AnswerOf<'get_ballot_record'>> {
    const view = this.find(id);
    const stage = view.stageAt(this.member.state().logTime);
    const keyed = this.member.ballots.keyed(view);
    const signers = this.member.epochs.of(view.signedIn);
    if (stage === 'tallied' && !view.isSecret && signers !== undefined) {
      const { value: question, casts, contributions: signatures } = view;
      return openBallotRecord({ swarmId: this.member.swarmId, id, question, casts, signers, signatures });
    }
    if (stage !== 'tallied' || keyed === undefined)
      throw new ApiError(409, 'BALLOT_NOT_TALLIED', `ballot ${id} has no record yet: its status is "${stage}"`, {
        status: stage,
      });
    const count = await this.counted(keyed);
    return ballotRecord({
      swarmId: this.member.swarmId,
      id,
      question: view.value,
      makers: keyed.makers,
      key: keyed.key,
      casts: view.casts,
      signers: keyed.signers,
      signatures: view.contributions,
      tally: { ...count, sums: [] },
      result: count.result,
    });
  }

  private get log(): BallotsView {
    const { log } = this.member.ballots;
    if (log !== undefined) return log;
    throw new ApiError(404, 'NO_BALLOTS', 'this swarm has no ballots: its members sign with RSA');
  }

  private find(id: string): BallotView {
    const view = this.log.find(id);
    if (view !== undefined) return view;
    const message = `this member does not know ballot ${id}: it was never opened, or was removed to make room for newer ballots`;
    throw new ApiError(404, 'UNKNOWN_BALLOT', message, [{ field: 'ballot', message: 'is unknown to this member' }]);
  }

  private async counted(ballot: KeyedBallot): Promise<Count> {
    const count = await this.member.ballots.count(ballot);
    if (!isBallotRefusal(count)) return count;
    const message = `ballot ${ballot.view.id} cannot be decrypted: ${count.reason}`;
    throw new ApiError(503, 'BALLOT_UNREADABLE', message);
  }

  /** Throws an ApiError if the members would reject this ballot request in the current state. */
  private refuse(value: Uint8Array): void {
    const { view } = this.member.state();
    const signer = { kind: 'gateway', nodeId: this.member.nodeId, acceptedView: view } as const;
    // Validate against the current time, which is about when the request will execute. Log time may be much older,
    // because it does not advance while the swarm is idle.
    const refusal = this.log.refusalOf({ signer, id: '', value, time: this.member.now() });
    if (refusal !== undefined) throw refusedRequest(refusal.refused);
  }

  /**
   * Orders a request, and returns its proposal id once this member has executed it. Throws an ApiError if the request
   * was not decided.
   */
  private async order(value: Uint8Array, timeoutMs?: number): Promise<string> {
    this.refuse(value);
    const { proposalId, outcome } = await ordered(this.member, 'ballot', value, timeoutMs);
    if (outcome === 'decided') return proposalId;
    // The request passed validation before it was submitted, so a concurrent request may have invalidated it. Validate
    // again to obtain the reason.
    if (outcome === 'invalid') this.refuse(value);
    const message = `the request was submitted as ${proposalId} and is ${outcome ?? 'not decided yet'}: check its outcome before you retry`;
    throw new ApiError(503, 'NOT_EXECUTED', message, { proposal_id: proposalId });
  }
}
