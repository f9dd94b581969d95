import { type AnswerOf, ApiError } from '@concordat/api';
import {
  ballotPaper,
  type BallotPaper,
  openBallotPaper,
  openSums,
  openVotes,
  secretSums,
  serializeValue,
  serializeVotes,
} from '@concordat/client/internal';
import type { BallotView } from '@concordat/modules';
import { type Digest, type Millis } from '@concordat/protocol';
import { type FieldProblem, invalidFields } from '@concordat/service';
import { type KeyedBallot } from '../ballots/keyed-ballot';
import { type Count } from '../worker/ballot-worker';

/**
 * Builds a ballot response without the data that voters need to cast a vote. The response includes the result if the
 * ballot is tallied and this member has counted the votes.
 */
export const ballotAnswer = (view: BallotView, time: Millis, count: Count | undefined): AnswerOf<'get_ballot'> => {
  const { question, choices, voters, closesAt, proposal } = view.question;
  const answer = {
    ballot: view.id,
    status: view.stageAt(time),
    question,
    choices,
    secrecy: view.isSecret ? ('secret' as const) : ('open' as const),
    voters: voters.length,
    cast: view.castCount,
    closes_at: closesAt,
    ...(proposal && { proposal: { category: proposal.category, ...serializeValue('value', proposal.value) } }),
  };
  if (!view.isSecret && answer.status === 'tallied')
    return { ...answer, ...openSums(view.question, openVotes(view.question, view.casts)) };
  if (count === undefined) return answer;
  const { result, invalid } = count;
  return {
    ...answer,
    ...secretSums(view.question, result.counts),
    invalid: invalid.map(({ voter, refusal }) => ({ voter, code: refusal.code })),
  };
};

/**
 * Builds the response for an open (non-secret) ballot. The response includes the data that voters need to cast a vote,
 * and the votes so far.
 */
export function openAnswer(view: BallotView, time: Millis, swarmId: Digest): AnswerOf<'get_ballot'> {
  const { id, value, question, casts } = view;
  const votes = serializeVotes(question, openVotes(question, casts));
  return { ...ballotAnswer(view, time, undefined), paper: openBallotPaper({ swarmId, id, question: value }), votes };
}

/** Returns the ballot paper: the data that a voter needs to vote in a secret ballot. */
export const paperOf = (swarmId: Digest, { view, makers, key }: KeyedBallot): BallotPaper =>
  ballotPaper({ swarmId, id: view.id, question: view.value, makers, key });

/** The field names with which a rejection reason may begin. */
const FIELDS = [
  ...['question', 'choices', 'voters', 'closes_at', 'secrecy', 'rule', 'threshold_percent', 'turnout_percent', 'caps'],
  ...['voter', 'vote', 'signature'],
];

/**
 * Returns the ApiError for a ballot request that the members would reject. `reason` explains the rejection, and may
 * begin with the name of the invalid field.
 */
export function refusedRequest(reason: string): ApiError {
  const at = reason.indexOf(': ');
  const field = reason.slice(0, at);
  const message = reason.slice(at + 2);
  if (!FIELDS.includes(field)) return new ApiError(409, 'BALLOT_REFUSED', reason);
  return message.startsWith('it has voted')
    ? new ApiError(409, 'HAS_VOTED', `${field} ${message}`, [{ field, message }] satisfies FieldProblem[])
    : invalidFields([{ field, message }]);
}
