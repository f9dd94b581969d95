import { type Committee, type Digest, type MemberIndex, unlessError } from '@concordat/protocol';
import { withoutUnsignedMessage } from '../failures/messages';
import type { Result } from '../results';
import type { ReadQuestion } from './question';
import { answerDigest, verifyStatement, type ReadBasis, type ReadStatement, type VerifiedStatement } from './statement';

/** A revision at which an answer is linearizable, and the statements that prove this. */
export interface ProvenRevision {
  readonly revision: number;
  /** At most two statements of each member. */
  readonly statements: readonly ReadStatement[];
}

/** The response to a question. */
export interface ReadResponse extends ProvenRevision {
  readonly results: readonly object[];
}

interface Claim extends VerifiedStatement {
  readonly since: number;
}

function claimsOf(statements: readonly VerifiedStatement[], digest: Digest): Claim[] {
  return statements.flatMap(({ signer, statement }) => {
    const answer = statement.answers.find((each) => each.digest === digest);
    return answer === undefined ? [] : [{ signer, statement, since: answer.since }];
  });
}

/**
 * The acceptance rule for equal answers (Spec §14.10).
 *
 * The answer is not stale if a quorum gave it at this revision or earlier. That quorum includes an honest member that
 * voted for the last write before the read, and answered only after executing that write.
 *
 * The answer is true if f + 1 members have reached this revision, and state that the results held there.
 */
function proofAt(committee: Committee, claims: readonly Claim[], revision: number): ProvenRevision | undefined {
  const notLater = new Map<MemberIndex, ReadStatement>();
  const witnesses = new Map<MemberIndex, ReadStatement>();
  for (const { signer, statement, since } of claims) {
    if (statement.revision <= revision) notLater.set(signer, statement);
    if (since <= revision && revision <= statement.revision) witnesses.set(signer, statement);
  }
  if (!committee.isQuorum(notLater.keys()) || !committee.hasHonest(witnesses.keys())) return undefined;
  return { revision, statements: [...new Set([...notLater.values(), ...witnesses.values()])] };
}

/** Finds a revision at which the statements prove the answer with this digest. Returns undefined if there is none. */
export function provenRevision(
  committee: Committee,
  statements: readonly VerifiedStatement[],
  digest: Digest,
): ProvenRevision | undefined {
  const claims = claimsOf(statements, digest);
  for (const revision of new Set(claims.map(({ statement }) => statement.revision))) {
    const proof = proofAt(committee, claims, revision);
    if (proof !== undefined) return proof;
  }
  return undefined;
}

/**
 * Verifies an untrusted response to the caller's own question. Returns the result of each read, in the form that an
 * ordered read has. Returns undefined if the response is invalid.
 */
export function verifyReadResponse(basis: ReadBasis, question: ReadQuestion, response: unknown): Result[] | undefined {
  const { revision, results, statements } = Object(response) as Partial<Record<keyof ReadResponse, unknown>>;
  if (typeof revision !== 'number' || !Number.isSafeInteger(revision) || !Array.isArray(results)) return undefined;
  if (!Array.isArray(statements) || statements.length > 2 * basis.committee.n) return undefined;
  const signed = (results as object[]).map(withoutUnsignedMessage);
  const digest = unlessError(RangeError, () => answerDigest(basis.hash, question, signed));
  if (digest === undefined) return undefined;
  const verified = statements.flatMap((statement) => verifyStatement(basis, statement) ?? []);
  if (proofAt(basis.committee, claimsOf(verified, digest), revision) === undefined) return undefined;
  return signed.map((result) => ({ revision, ...result }));
}
