import { decodeOpenVote, isBallotRefusal, validateVotes } from '@concordat/ballots';
import { BALLOT_FORMAT, BALLOT_PAPER_FORMAT, type EpochFollower } from '@concordat/client/internal';
import {
  type DecisionRefusal,
  type VerifierPrimitives,
  verifyBallot,
  verifyBallotPaper,
} from '@concordat/client/verify';
import { type Epoch, type Genesis } from '@concordat/protocol';
import { type LongWork } from '@concordat/service';
import { invalid, UNKNOWN_EPOCH_CONFIDENCE, valid, type Verdict } from './verdict';

/** A ballot vote to verify, with the ballot paper (the ballot's public voting data) that the voter used. */
export interface VoteInQuestion {
  readonly paper: object;
  /** The voter's zero-based index in the electorate. */
  readonly voter: number;
  readonly vote: Uint8Array;
}

/** The dependencies of the ballot checks. */
export interface BallotCheckOptions {
  readonly genesis: Genesis;
  readonly primitives: VerifierPrimitives;
  readonly follower: Pick<EpochFollower, 'epochs' | 'catchUp'>;
  /** Runs long verifications. Verifying the votes of a large ballot takes seconds. */
  readonly longChecks: LongWork;
}

const KIND_OF_VOTE = 'vote';

const epochsIn = (document: object): readonly number[] =>
  Object.entries(document).flatMap(([field, value]) =>
    (field === 'epoch' || field === 'signed_epoch') && typeof value === 'number' ? [value] : [],
  );

/** Fetches any unknown epochs that the document refers to. Returns false if one of them is still unknown afterwards. */
async function hasKnownEpochs(document: object, { follower }: BallotCheckOptions): Promise<boolean> {
  const isKnown = (): boolean => epochsIn(document).every((epoch) => follower.epochs.of(epoch as Epoch) !== undefined);
  if (!isKnown()) await follower.catchUp();
  return isKnown();
}

const refused = (kind: string, { reason }: DecisionRefusal, isKnown: boolean): Verdict =>
  invalid(kind, reason, {}, isKnown ? 1 : UNKNOWN_EPOCH_CONFIDENCE);

/** Verifies the whole record of a ballot: key, electorate, every vote, and the result (Spec, Appendix F). */
export async function checkBallotRecord(record: object, options: BallotCheckOptions): Promise<Verdict> {
  const isKnown = await hasKnownEpochs(record, options);
  const { genesis, primitives, follower, longChecks } = options;
  const verdict = await longChecks.run(() => verifyBallot(record, genesis, primitives, { epochs: follower.epochs }));
  if (!verdict.holds) return refused(BALLOT_FORMAT, verdict, isKnown);
  const { holds: _, ...details } = verdict;
  return valid(BALLOT_FORMAT, 'the result matches the votes', details);
}

/**
 * Verifies that a vote was cast by the given voter for exactly one choice of the ballot. The choice of a secret vote is
 * not revealed.
 */
export async function checkVote({ paper, voter, vote }: VoteInQuestion, options: BallotCheckOptions): Promise<Verdict> {
  const isKnown = await hasKnownEpochs(paper, options);
  const { genesis, primitives, follower } = options;
  const opened = verifyBallotPaper(paper, genesis, primitives, { epochs: follower.epochs });
  if (!opened.holds) return refused(BALLOT_PAPER_FORMAT, opened, isKnown);
  const { ballot, question, terms } = opened;
  const details = { ballot, voter };
  const voterKey = question.voters[voter]?.key;
  if (voterKey === undefined) return invalid(KIND_OF_VOTE, `the ballot has no voter ${voter}`, details);
  const verdict =
    terms === undefined
      ? decodeOpenVote(vote, question.choices.length)
      : validateVotes(terms, [{ voter, voterKey, vote }])[0];
  if (verdict === undefined || isBallotRefusal(verdict))
    return invalid(KIND_OF_VOTE, verdict?.reason ?? 'not a valid vote', { ...details, code: verdict?.code });
  return valid(KIND_OF_VOTE, 'the vote counts for exactly one choice', details);
}
