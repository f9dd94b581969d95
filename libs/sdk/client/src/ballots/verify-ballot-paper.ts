import {
  encodeOpenVote,
  encryptVote,
  type BallotQuestion,
  type BallotTerms,
  type OpenVote,
  type Voter,
} from '@concordat/ballots';
import type { Digest, Genesis } from '@concordat/protocol';
import { checkOptions } from '../options/check-options';
import { BALLOT_PAPER_FORMAT, BALLOT_FIELDS, verifyBallotFields, parseBallotFields } from './ballot-paper';
import { provenEpochs, type AcrossEpochs } from '../epochs/epoch-chain';
import { Fields } from '../json/json-fields';
import { isOpenBallot, readOpenPaper } from './open-ballot';
import { must, verdictOf, type DecisionRefusal } from '../verdict';
import type { VerifierPrimitives } from '../verifier';

/** A verified ballot paper, with everything needed to cast a vote. */
export interface OpenedPaper {
  readonly holds: true;
  /** The ballot's id. */
  readonly ballot: string;
  readonly question: BallotQuestion;
  /** The digest of the ballot, which every vote and its signature cover. */
  readonly digest: Digest;
  /** The parameters for encrypting a vote. Undefined for an open ballot, in which votes are public. */
  readonly terms?: BallotTerms;
}

/**
 * Verifies a ballot paper offline. For a secret ballot, a quorum must have signed the encryption key. Otherwise a
 * member could substitute its own key and read the vote.
 *
 * A paper without an encryption key is valid, and describes a public (non-secret) ballot. A voter that expects secrecy
 * must therefore check that the result has the field `terms`. An invalid paper returns `holds: false`.
 */
export const verifyBallotPaper = (
  paper: unknown,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs = {},
  ...surplus: []
): OpenedPaper | DecisionRefusal => {
  checkOptions('verifyBallotPaper', across, surplus);
  return verdictOf(() => {
    if (isOpenBallot(paper)) {
      const { id, question, ballot } = readOpenPaper(paper, genesis, primitives);
      return { holds: true, ballot: id, question, digest: ballot };
    }
    const fields = new Fields(paper, '', ['format', ...BALLOT_FIELDS]);
    must(fields.get('format') === BALLOT_PAPER_FORMAT, `format must be ${BALLOT_PAPER_FORMAT}`);
    const read = parseBallotFields(fields);
    const epochs = provenEpochs(genesis, primitives, across);
    const { question, terms } = verifyBallotFields(read, epochs, genesis, primitives);
    return { holds: true, ballot: read.id, question, digest: terms.ballot, terms };
  });
};

/** The index of a choice, with an optional reason. Only public (non-secret) ballots allow a reason. */
export type VoteDraft = Pick<OpenVote, 'choice'> & Partial<OpenVote>;

/**
 * Encodes a vote, and encrypts it if the ballot is secret. The voter then signs the result with `ballotCastBytes`.
 *
 * For a secret ballot, `seed` must be VOTE_SEED_BYTES fresh random bytes. Throws a RangeError for an unknown choice, a
 * reason that is too long, or any reason in a secret ballot.
 */
export function voteFor(
  { question, terms }: Pick<OpenedPaper, 'question' | 'terms'>,
  voter: Voter,
  { choice, reason = '' }: VoteDraft,
  seed: Uint8Array,
): Uint8Array {
  if (question.choices[choice] === undefined)
    throw new RangeError(`the ballot has no choice with index ${String(choice)}`);
  if (terms === undefined) return encodeOpenVote({ choice, reason });
  if (reason !== '') throw new RangeError('a secret vote cannot have a reason, which could reveal the voter');
  return encryptVote(terms, voter, choice, seed);
}
