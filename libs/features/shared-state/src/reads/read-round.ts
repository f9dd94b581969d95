import type { Digest, MemberIndex } from '@concordat/protocol';
import { provenRevision, type ReadResponse } from './acceptance';
import type { Evaluation } from './evaluation';
import { verifyStatement, type ReadBasis, type ReadStatement, type VerifiedStatement } from './statement';

/**
 * How often a round may ask the members. During writes to other keys, the highest revision in a quorum's statements may
 * have fewer than f + 1 witnesses. A quorum has voted for that revision, so the second attempt finds them. The third
 * attempt allows for a write that changed a result.
 */
const ATTEMPTS_MAX = 3;

/** The asking member's own statement, with the results that it covers. */
export interface OwnStatement {
  readonly statement: ReadStatement;
  readonly evaluations: readonly Evaluation[];
}

/** What the asking member does after a response. */
export interface RoundStep {
  /** The questions that are now answered, by their index. */
  readonly answered: readonly (readonly [number, ReadResponse])[];
  /**
   * - `wait`: wait for more responses.
   * - `ask`: send the same questions to all voters again, as the attempt `round.attempt`.
   * - `wait-briefly`: a quorum has responded to the last attempt, and only a slow member can still help.
   * - `end`: the remaining questions, if there are any, must be ordered.
   */
  readonly next: 'wait' | 'ask' | 'wait-briefly' | 'end';
}

/**
 * Collects the members' statements at the member that received some questions (Spec §14.10). The other members send only
 * digests, so this member can prove only results that it has computed itself.
 */
export class ReadRound {
  attempt = 1;
  private readonly statements: VerifiedStatement[] = [];
  /** This member's results for each unanswered question, by digest. */
  private readonly open = new Map<number, Map<Digest, readonly object[]>>();
  /** The members that have sent a statement in the current attempt, and those that have failed to. */
  private readonly signed = new Set<MemberIndex>();
  private readonly failed = new Set<MemberIndex>();

  constructor(
    private readonly basis: ReadBasis,
    private readonly self: MemberIndex,
    questions: number,
  ) {
    for (let index = 0; index < questions; index++) this.open.set(index, new Map());
  }

  /** Adds this member's statement. `own` is undefined if this member cannot answer. Questions that it omits leave the round. */
  onOwn(attempt: number, own: OwnStatement | undefined): RoundStep {
    if (own === undefined) return { answered: [], next: 'end' };
    for (const index of this.open.keys()) if (index >= own.evaluations.length) this.open.delete(index);
    for (const [index, { digest }] of own.statement.answers.entries())
      this.open.get(index)?.set(digest, (own.evaluations[index] as Evaluation).results);
    return this.add(attempt, this.self, { signer: this.self, statement: own.statement });
  }

  /** Adds another member's untrusted response. `response` is undefined after a refusal or a timeout. */
  onResponse(attempt: number, member: MemberIndex, response: unknown): RoundStep {
    const verified = verifyStatement(this.basis, response);
    return this.add(attempt, member, verified?.signer === member ? verified : undefined);
  }

  private add(attempt: number, member: MemberIndex, verified: VerifiedStatement | undefined): RoundStep {
    if (attempt === this.attempt) (verified === undefined ? this.failed : this.signed).add(member);
    if (verified !== undefined) this.statements.push(verified);
    return { answered: this.takeAnswered(), next: this.advance() };
  }

  private takeAnswered(): RoundStep['answered'] {
    const { committee } = this.basis;
    const answered: [number, ReadResponse][] = [];
    if (!committee.hasHonest(this.statements.map(({ signer }) => signer))) return answered;
    for (const [index, candidates] of this.open) {
      for (const [digest, results] of candidates) {
        const proof = provenRevision(committee, this.statements, digest);
        if (proof !== undefined && this.open.delete(index)) answered.push([index, { results, ...proof }]);
      }
    }
    return answered;
  }

  private advance(): RoundStep['next'] {
    const { signed, failed } = this;
    const { committee } = this.basis;
    if (this.open.size === 0 || !committee.isQuorum(committee.voters.filter((voter) => !failed.has(voter))))
      return 'end';
    if (!signed.has(this.self) || !committee.isQuorum(signed)) return 'wait';
    if (this.attempt === ATTEMPTS_MAX)
      return signed.size + failed.size < committee.voters.length ? 'wait-briefly' : 'end';
    this.attempt++;
    signed.clear();
    failed.clear();
    return 'ask';
  }
}
