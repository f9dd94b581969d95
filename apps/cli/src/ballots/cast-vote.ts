import { randomBytes } from 'node:crypto';
import { type AnswerOf } from '@concordat/api';
import { VOTE_SEED_BYTES } from '@concordat/ballots';
import { voteFor, oldestEpochOf } from '@concordat/client/internal';
import { verifyBallotPaper } from '@concordat/client/verify';
import { signatureSuite, type StoredKey } from '@concordat/crypto';
import { ballotCastBytes, equalBytes, toBase64Url, type Genesis } from '@concordat/protocol';
import { CliError, EXIT, fetchEpochs, primitivesOf, usageError, type HttpApi } from '@concordat/tooling';
import { refusedBallot } from './check-record';

/** A voter's key and choice, and the genesis that the voter trusts. */
export interface Voting {
  readonly genesis: Genesis;
  readonly key: StoredKey;
  /** The text of the chosen option. */
  readonly choice: string;
  /** The reason for the vote, or an empty string. */
  readonly reason: string;
  /** True if the voter accepts that the vote is public. */
  readonly mayBeSeen: boolean;
}

/**
 * Builds the vote locally, encrypts it if the ballot is secret, signs it and submits it. Rejects with a CliError on
 * failure.
 *
 * The contacted member is not trusted, so this function verifies that a quorum has signed the ballot's encryption key.
 * The vote is valid only for this ballot and question. A Byzantine member could claim that a secret ballot is public,
 * so an unencrypted vote is sent only if the voter has set `mayBeSeen`.
 */
export async function castVote(
  api: HttpApi,
  { ballot: id, paper }: AnswerOf<'get_ballot'>,
  { genesis, key, choice, reason, mayBeSeen }: Voting,
): Promise<AnswerOf<'get_ballot'>> {
  const epochs = await fetchEpochs(api, genesis, { since: oldestEpochOf(paper) });
  const opened = verifyBallotPaper(paper, genesis, primitivesOf(genesis), { epochs });
  if (!opened.holds) throw refusedBallot(id, opened.reason);
  if (opened.ballot !== id) throw refusedBallot(id, `the member returned ballot ${opened.ballot} instead`);
  const { question, terms, digest } = opened;
  if (terms === undefined && !mayBeSeen)
    throw usageError(`ballot ${id} is open, so your vote will be public. Pass --open to confirm.`);
  if (terms !== undefined && reason !== '')
    throw usageError(`ballot ${id} is secret, so a vote cannot include a reason. Omit --reason.`);
  const voter = question.voters.findIndex((each) => equalBytes(each.key, key.publicKey));
  if (voter < 0)
    throw new CliError(EXIT.no, 'NOT_A_VOTER', `your signing key does not belong to a voter of ballot ${id}.`);
  const chosen = question.choices.indexOf(choice);
  if (chosen < 0)
    throw usageError(`"${choice}" is not a choice in ballot ${id}. The choices are: ${question.choices.join(', ')}.`);
  const who = { voter, voterKey: key.publicKey };
  const vote = voteFor(opened, who, { choice: chosen, reason }, randomBytes(VOTE_SEED_BYTES));
  const signature = signatureSuite(key.scheme).sign(key.privateKey, ballotCastBytes(digest, voter, vote));
  return api.call('cast_vote', { ballot: id, voter, vote: toBase64Url(vote), signature: toBase64Url(signature) });
}
