import { type AnswerOf } from '@concordat/api';
import { PARTS_PER_VOTE } from '@concordat/ballots';
import type { BallotProof, DecisionRefusal } from '@concordat/client/verify';
import { cellText, oneLine, renderFields, renderTable, shortened } from '@concordat/tooling';
import { type Target } from '../../discovery/target';
import { describeRefusal } from '../../verification/verification';

const QUESTION_LENGTH_MAX = 60;
const REASON_LENGTH_MAX = 80;

const closing = ({ closes_at: closesAt }: AnswerOf<'get_ballot'>): string => new Date(closesAt).toISOString();

/** Formats a ballot's state, as reported by a member. */
export const describeBallot = (state: AnswerOf<'get_ballot'>, target: Target): string =>
  renderFields([
    ['ballot', state.ballot],
    ['status', state.status.replaceAll('_', ' ')],
    ['question', state.question],
    ['value', state.proposal?.value],
    ['choices', state.choices],
    ['secrecy', state.secrecy],
    ['votes', `${state.cast} of ${state.voters}`],
    ['closes', closing(state)],
    ['result', target.commandLine('ballot', 'tally', state.ballot)],
  ]);

/** Formats ballots as a table, one per row. */
export const describeBallots = (all: readonly AnswerOf<'get_ballot'>[]): string =>
  all.length === 0
    ? 'There are no ballots.'
    : renderTable(
        ['ballot', 'status', 'votes', 'closes', 'question'],
        all.map((state) => [
          state.ballot,
          state.status.replaceAll('_', ' '),
          `${state.cast} of ${state.voters}`,
          closing(state),
          shortened(
            state.proposal === undefined ? state.question : oneLine(cellText(state.proposal.value)),
            QUESTION_LENGTH_MAX,
          ),
        ]),
      );

/** Formats the result of verifying a ballot record. */
export function describeResult(verdict: BallotProof | DecisionRefusal): string {
  if (!verdict.holds) return describeRefusal('The record', verdict);
  const { ballot, epoch, question, result, voters, cast, invalid, outcome, votes = [] } = verdict;
  const isOpen = verdict.votes !== undefined;
  const fields = renderFields([
    ['question', question],
    ['ballot', `${ballot}, ${isOpen ? 'signed in' : 'encrypted with a key of'} epoch ${epoch}`],
    ['outcome', outcome.status === 'chosen' ? outcome.choice : outcome.status],
    ['votes', `${cast} of ${voters}`],
    ['invalid votes', invalid.length === 0 ? undefined : invalid.map(({ voter, code }) => `voter ${voter}: ${code}`)],
  ]);
  if (!isOpen) {
    const counts = renderTable(
      ['choice', 'votes'],
      result.map((each) => [each.choice, each.votes]),
    );
    return `The record is valid. This is the result of a secret ballot.\n${fields}\n${counts}`;
  }
  const counts = renderTable(
    ['choice', 'votes', 'weight', 'counts'],
    result.map((each) => [
      each.choice,
      each.votes,
      each.weight ?? each.votes,
      (each.counted_thousandths ?? 0) / PARTS_PER_VOTE,
    ]),
  );
  const votesTable = renderTable(
    ['voter', 'choice', 'reason'],
    votes.map(({ voter, name, choice, reason }) => [name ?? voter, choice, shortened(reason, REASON_LENGTH_MAX)]),
  );
  return `The record is valid. This is the result of an open ballot.\n${fields}\n${counts}\n${votesTable}`;
}
