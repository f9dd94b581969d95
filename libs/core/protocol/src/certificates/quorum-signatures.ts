import type { Committee } from '../epochs/committee';
import type { MemberIndex, Sequence } from '../ids';
import type { Statement } from '../messages/kinds';
import { reject, type Rejection } from '../messages/rejection';

/** One member's signature inside a certificate. */
export interface VoteSignature {
  readonly sender: MemberIndex;
  readonly signature: Uint8Array;
}

/** One BLS signature that combines the signatures of several members on the same statement (Spec §0.6). */
export interface AggregateSignature {
  /** The signers in ascending order. */
  readonly signers: readonly MemberIndex[];
  /** The sum of the signers' shares, BLS_SIGNATURE_BYTES long. */
  readonly signature: Uint8Array;
}

/** A quorum's signatures in the form that the member table specifies. Signers are in ascending order. */
export type QuorumSignatures = readonly VoteSignature[] | AggregateSignature;

/** Returns true if the signatures are an aggregate rather than a list. */
export const isAggregate = (signatures: QuorumSignatures): signatures is AggregateSignature => 'signers' in signatures;

/** Returns the signers in ascending order. */
export const signersOf = (signatures: QuorumSignatures): readonly MemberIndex[] =>
  isAggregate(signatures) ? signatures.signers : signatures.map(({ sender }) => sender);

/** Returns the signatures as a list. Throws a RangeError for an aggregate. */
export function listedSignatures(signatures: QuorumSignatures): readonly VoteSignature[] {
  if (isAggregate(signatures)) throw new RangeError('individual signatures cannot be extracted from a BLS aggregate');
  return signatures;
}

/** Verifies a member's signature on a statement, using the keys of the statement's epoch. */
export type StatementVerifier = (statement: Statement, signature: Uint8Array) => boolean;

/** A statement without its sender. Signatures can be aggregated only if all members sign the same bytes. */
export type SharedStatement = Omit<Statement, 'sender'>;

/**
 * Verifies an aggregate on a shared statement, using the BLS keys of the statement's epoch. Returns false if a signer
 * is not a member.
 */
export type AggregateVerifier = (statement: SharedStatement, aggregate: AggregateSignature) => boolean;

/**
 * Aggregates one or more BLS signature shares for the same statement. Returns the verified aggregate or, on failure,
 * members whose shares are invalid. A member with a valid share is never reported. The function is pure, and costs
 * about the same for many shares as for one.
 */
export type ShareAdder = (
  statement: SharedStatement,
  shares: readonly VoteSignature[],
) => AggregateSignature | readonly MemberIndex[];

/** The functions that verify the signatures in certificates. */
export interface CertificateVerifier {
  readonly verifyStatement: StatementVerifier;
  readonly verifyAggregate: AggregateVerifier;
}

/** Checks that the signers are distinct members and form a quorum. Returns a rejection, or undefined if they do. */
export function checkSigners(
  committee: Committee,
  what: string,
  senders: readonly MemberIndex[],
  alreadySigned: readonly MemberIndex[] = [],
): Rejection | undefined {
  const signers = new Set<MemberIndex>(alreadySigned);
  for (const sender of senders) {
    if (committee.member(sender) === undefined)
      return reject('bad_certificate', `${what}: signer ${String(sender)} is not a member`);
    if (signers.has(sender)) return reject('bad_certificate', `${what}: signer ${String(sender)} appears twice`);
    signers.add(sender);
  }
  // Check the signers' total weight first. This check is cheap, and if the signers are not a quorum, the signatures
  // need not be verified.
  const weight = committee.weightOf(signers);
  if (weight < committee.quorumWeight) {
    return reject(
      'bad_certificate',
      `${what}: the signers have a total weight of ${String(weight)}, which is below the quorum of ${String(committee.quorumWeight)}`,
    );
  }
  return undefined;
}

/**
 * Returns a rejection if the sequence belongs to an earlier epoch, that is, if it does not exceed this epoch's base
 * sequence.
 */
export function checkSequenceInEpoch({ table }: Committee, what: string, sequence: Sequence): Rejection | undefined {
  if (sequence > table.baseSequence) return undefined;
  const problem = `sequence ${String(sequence)} is too low: the epoch begins after sequence ${String(table.baseSequence)}`;
  return reject('bad_certificate', `${what}: ${problem}`);
}

/**
 * Verifies that a list of signatures on one statement forms a quorum. Returns a rejection, or undefined if the list is
 * valid.
 */
export function checkSignatureList(
  committee: Committee,
  verify: StatementVerifier,
  what: string,
  fields: Omit<Statement, 'sender' | 'epoch'>,
  signatures: readonly VoteSignature[],
  alreadySigned: readonly MemberIndex[] = [],
): Rejection | undefined {
  const { epoch } = committee;
  const outOfEpoch = checkSequenceInEpoch(committee, what, fields.sequence);
  if (outOfEpoch !== undefined) return outOfEpoch;
  const senders = signatures.map(({ sender }) => sender);
  const tooLight = checkSigners(committee, what, senders, alreadySigned);
  if (tooLight !== undefined) return tooLight;
  for (const { sender, signature } of signatures) {
    if (!verify({ ...fields, epoch, sender }, signature)) {
      return reject('bad_certificate', `${what}: signature of member ${String(sender)} is invalid`);
    }
  }
  return undefined;
}

/**
 * Verifies a quorum's signatures on one statement, in the form that the epoch requires. Returns a rejection, or
 * undefined if they are valid.
 */
export function checkQuorumSignatures(
  committee: Committee,
  by: CertificateVerifier,
  what: string,
  fields: Omit<Statement, 'sender' | 'epoch'>,
  signatures: QuorumSignatures,
): Rejection | undefined {
  const { certificateForm } = committee.table;
  if (isAggregate(signatures) !== (certificateForm === 'bls-aggregate'))
    return reject('bad_certificate', `${what}: the signatures must have the form '${certificateForm}'`);
  if (!isAggregate(signatures)) return checkSignatureList(committee, by.verifyStatement, what, fields, signatures);
  const failed =
    checkSequenceInEpoch(committee, what, fields.sequence) ?? checkSigners(committee, what, signatures.signers);
  if (failed !== undefined) return failed;
  return by.verifyAggregate({ ...fields, epoch: committee.epoch }, signatures)
    ? undefined
    : reject('bad_certificate', `${what}: the aggregate signature is invalid`);
}
