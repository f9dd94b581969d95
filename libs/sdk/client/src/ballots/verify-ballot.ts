import {
  checkTallyParts,
  isBallotRefusal,
  tallyResult,
  tallyVotes,
  type BallotRefusalCode,
  type Tally,
  type TallyKey,
} from '@concordat/ballots';
import { type Committee, type Epochs, type Genesis } from '@concordat/protocol';
import { checkOptions } from '../options/check-options';
import { readBallotRecord, type ReadBallot } from './ballot-format';
import { accepted, verifyBallotFields } from './ballot-paper';
import { openSums, secretSums, type BallotSums } from './ballot-result';
import { checkCasts, checkSigners } from './ballot-signatures';
import { provenEpochs, type AcrossEpochs } from '../epochs/epoch-chain';
import { sameJson } from '../json/json-value';
import {
  isOpenBallot,
  openVotes,
  readOpenRecord,
  serializeVotes,
  type ReadOpenRecord,
  type SerializedVote,
} from './open-ballot';
import { must, verdictOf, verdictOfText, type DecisionRefusal } from '../verdict';
import type { VerifierPrimitives } from '../verifier';

/** The content of a valid ballot record: the question, the votes for each choice, and the outcome. */
export interface BallotProof extends BallotSums {
  readonly holds: true;
  readonly swarm: string;
  /** The proposal id of the request that opened the ballot. */
  readonly ballot: string;
  /**
   * For a secret ballot, the epoch whose members generated the key. For a public ballot, the epoch whose members signed
   * the record.
   */
  readonly epoch: number;
  readonly question: string;
  /** The number of eligible voters. */
  readonly voters: number;
  /** The number of votes cast. */
  readonly cast: number;
  /** The votes that failed verification and were not counted, with the reasons. */
  readonly invalid: readonly { readonly voter: number; readonly code: BallotRefusalCode }[];
  /** Each vote, ordered by voter index. Present only for public (non-secret) ballots. */
  readonly votes?: readonly SerializedVote[];
}

/**
 * Decrypts the vote counts with the record's partial decryptions. Each partial decryption must be valid, and the record
 * must not contain more of them than decryption needs.
 */
function countsOf(key: TallyKey, tally: Tally, { parts }: ReadBallot, committee: Committee): readonly number[] {
  let previous = -1;
  const offered = parts.map(({ nodeId, parts: own }, at) => {
    const member = committee.indexOf(nodeId);
    must(member !== undefined && member > previous, `parts[${String(at)}].node_id is not a member, or is out of order`);
    previous = member;
    return { member: member + 1, parts: own };
  });
  must(offered.length <= key.threshold, `parts: must come from at most ${String(key.threshold)} members`);
  const result = tallyResult(key, tally, offered);
  // If too few parts are valid, report the error of the first invalid one.
  const bad = isBallotRefusal(result) ? offered.map((each) => checkTallyParts(key, tally, each)) : [];
  return accepted(bad.find((fault) => fault !== undefined) ?? result, 'parts').counts;
}

/** Verifies that the record's stated result and outcome equal the recomputed ones. */
function checkSums(sums: BallotSums, read: Pick<ReadBallot, 'result' | 'outcome'>): BallotSums {
  must(sameJson(sums.result, read.result), 'result: does not match the sum of the votes');
  must(sameJson(sums.outcome, read.outcome), 'outcome: does not follow from the votes');
  return sums;
}

function secretProof(read: ReadBallot, genesis: Genesis, epochs: Epochs, primitives: VerifierPrimitives): BallotProof {
  const { id, casts } = read;
  const { committee, key, question, terms } = verifyBallotFields(read, epochs, genesis, primitives);
  const { voters } = question;
  checkCasts(read, question, terms.ballot, primitives);
  must(read.signedEpoch >= read.key.epoch, 'signed_epoch is earlier than the epoch of the ballot key');
  const { record } = checkSigners(read, terms.ballot, epochs, primitives);
  const votes = casts.map((cast) => ({ ...cast, voterKey: voters[cast.voter]?.key ?? new Uint8Array(0) }));
  const tally = tallyVotes(terms, record, votes);
  const invalid = tally.invalid.map(({ voter, refusal }) => ({ voter, code: refusal.code }));
  must(sameJson(invalid, read.invalid), 'invalid: does not match the votes that fail verification, or their reasons');
  const sums = checkSums(secretSums(question, countsOf(key, tally, read, committee)), read);
  const summary = { swarm: genesis.swarm, ballot: id, epoch: committee.epoch, question: question.question };
  return { holds: true, ...summary, ...sums, voters: voters.length, cast: casts.length, invalid };
}

function openProof(
  read: ReadOpenRecord,
  genesis: Genesis,
  epochs: Epochs,
  primitives: VerifierPrimitives,
): BallotProof {
  const { id, ballot, question, casts } = read;
  const { voters } = question;
  checkCasts(read, question, ballot, primitives);
  const { signers } = checkSigners(read, ballot, epochs, primitives);
  const decodedVotes = openVotes(question, casts);
  const sums = checkSums(openSums(question, decodedVotes), read);
  const summary = { swarm: genesis.swarm, ballot: id, epoch: signers.epoch, question: question.question };
  return {
    holds: true,
    ...summary,
    ...sums,
    voters: voters.length,
    cast: casts.length,
    invalid: [],
    votes: serializeVotes(question, decodedVotes),
  };
}

/**
 * Verifies a ballot record offline, trusting only the genesis.
 *
 * It verifies each voter's signature and that the list of votes is complete, then recomputes the result and the
 * outcome. For a secret ballot it also verifies the key, each vote's proofs, and the partial decryptions of f + 1
 * members. It never decrypts an individual vote. An invalid record returns `holds: false`.
 */
export const verifyBallot = (
  record: unknown,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs = {},
  ...surplus: []
): BallotProof | DecisionRefusal => {
  checkOptions('verifyBallot', across, surplus);
  return verdictOf(() => {
    const epochs = provenEpochs(genesis, primitives, across);
    return isOpenBallot(record)
      ? openProof(readOpenRecord(record, genesis, primitives), genesis, epochs, primitives)
      : secretProof(readBallotRecord(record), genesis, epochs, primitives);
  });
};

/** Parses the JSON text of a ballot record, and verifies it with {@link verifyBallot}. */
export const verifyBallotText = (
  text: string,
  genesis: Genesis,
  primitives: VerifierPrimitives,
  across: AcrossEpochs = {},
  ...surplus: []
): BallotProof | DecisionRefusal => {
  checkOptions('verifyBallotText', across, surplus);
  return verdictOfText(text, (value) => verifyBallot(value, genesis, primitives, across));
};
