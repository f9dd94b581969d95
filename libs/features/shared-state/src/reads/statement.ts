import {
  asciiBytes,
  canonicalJson,
  pooledBytes,
  purposeDigest,
  purposeHash,
  utf8Bytes,
  Writer,
  type Digest,
  type Hash,
  type MemberIndex,
} from '@concordat/protocol';
import { attesterOf, type Attestation } from '../attestation';
import type { Basis } from '../callers';
import type { Evaluation } from './evaluation';
import { READ_BOUNDS, readerField, type ReadQuestion } from './question';

/** The inputs that are needed to verify statements. */
export type ReadBasis = Pick<Basis, 'hash' | 'swarmId' | 'committee' | 'verify'>;

/** The part of a statement that its signature covers. */
export interface StatementContent {
  /** The member's revision when it evaluated the questions. */
  readonly revision: number;
  /** For each question: its `answerDigest`, and the revision since which its results have not changed. */
  readonly answers: readonly { readonly digest: Digest; readonly since: number }[];
}

/** A member's signed answers to the questions of one round (Spec §14.10). */
export interface ReadStatement extends StatementContent, Attestation {}

/** A statement with a valid signature. */
export interface VerifiedStatement {
  readonly signer: MemberIndex;
  readonly statement: ReadStatement;
}

const DOMAIN = asciiBytes('concordat/1 unordered read\n');
const DIGEST = /^[0-9a-f]{64}$/;

/** Returns the digest that binds results to a question. Throws a RangeError if JSON cannot represent a value. */
export const answerDigest = (hash: Hash, { nonce, reads, reader }: ReadQuestion, results: unknown): Digest =>
  purposeDigest(hash, 'read-answer', utf8Bytes(canonicalJson({ nonce, reads, results, ...readerField(reader) })));

/** Returns the content of a member's statement. `evaluations` has one item for each answered question. */
export function statementContent(
  hash: Hash,
  questions: readonly ReadQuestion[],
  revision: number,
  evaluations: readonly Evaluation[],
): StatementContent {
  const answers = evaluations.map(({ results, since }, index) => ({
    digest: answerDigest(hash, questions[index] as ReadQuestion, results),
    since,
  }));
  return { revision, answers };
}

/** Returns the bytes that a member signs. */
export const statementBytes = (
  { hash, swarmId, committee }: Omit<ReadBasis, 'verify'>,
  { revision, answers }: StatementContent,
): Uint8Array =>
  new Writer(pooledBytes(DOMAIN.length + 96))
    .raw(DOMAIN)
    .digest(swarmId)
    .digest(committee.hash)
    .raw(purposeHash(hash, 'read-statement', utf8Bytes(canonicalJson({ answers, revision }))))
    .bytes();

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;
const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> => Object(value) as Record<string, unknown>;

/** Verifies an untrusted statement, and returns a copy without unknown fields. Returns undefined if it is invalid. */
export function verifyStatement(basis: ReadBasis, input: unknown): VerifiedStatement | undefined {
  const { revision, answers: listed } = fieldsOf(input);
  if (!isCount(revision) || !Array.isArray(listed) || listed.length > READ_BOUNDS.questions) return undefined;
  const answers: StatementContent['answers'][number][] = [];
  for (const { digest, since } of listed.map(fieldsOf)) {
    if (typeof digest !== 'string' || !DIGEST.test(digest) || !isCount(since)) return undefined;
    answers.push({ digest: digest as Digest, since });
  }
  const signer = attesterOf(basis, statementBytes(basis, { revision, answers }), input);
  if (signer === undefined) return undefined;
  const { node_id: node, signature } = input as Attestation;
  return { signer, statement: { node_id: node, revision, answers, signature } };
}
