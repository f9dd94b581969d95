import { BALLOT_FORMAT } from '@concordat/client/internal';
import { verifyBallotText, type AcrossEpochs, type BallotProof, type DecisionRefusal } from '@concordat/client/verify';
import { type Genesis } from '@concordat/protocol';
import { CliError, EXIT, hasFormat, primitivesOf } from '@concordat/tooling';

/** Creates the error for a ballot whose data, as returned by a member, fails verification. */
export const refusedBallot = (id: string, reason: string): CliError =>
  new CliError(EXIT.no, 'BALLOT_REFUSED', `ballot ${id} is invalid: ${reason}.`);

/** Returns true if the file's text declares the format of a ballot record. */
export const isBallotRecord = (text: string): boolean => hasFormat(text, BALLOT_FORMAT);

/** Verifies a ballot record, given as the text of a file. `across` supplies the epoch chain that the record needs. */
export const checkRecord = (text: string, genesis: Genesis, across: AcrossEpochs): BallotProof | DecisionRefusal =>
  verifyBallotText(text, genesis, primitivesOf(genesis), across);
