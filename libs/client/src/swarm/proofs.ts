import type { Epochs, Genesis } from '@concordat/protocol';
import { EpochFollower } from '../epoch-follower';
import type { VerifierPrimitives } from '../verifier';
import { verifyDecision, type DecisionProof } from '../verify-decision';
import { UnprovenError } from './errors';

/** Checks what members answer against the genesis that the client trusts, through all epochs. */
export class Proofs {
  private readonly follower: EpochFollower;

  constructor(
    private readonly genesis: Genesis,
    private readonly primitives: VerifierPrimitives,
    ask: (afterEpoch: number) => Promise<unknown>,
  ) {
    this.follower = new EpochFollower({
      ...{ genesis, primitives, ask, monotonicMs: () => performance.now() },
      onEpoch: () => undefined,
      onFailed: () => undefined,
    });
  }

  /** All epochs up to now, as far as a member told of them. */
  async newestEpochs(): Promise<Epochs> {
    await this.follower.catchUp();
    return this.follower.epochs;
  }

  /** As far as they are known, without asking. */
  get epochs(): Epochs {
    return this.follower.epochs;
  }

  /** Asks for the epochs that follow, if an answer names one that is not known. Never rejects. */
  async reach(epoch: unknown): Promise<void> {
    if (typeof epoch === 'number' && epoch > this.epochs.newest.epoch) await this.follower.catchUp();
  }

  /** Rejects with an UnprovenError for a certificate that does not hold, or is about another proposal. */
  async check(certificate: unknown, proposalId: string): Promise<DecisionProof> {
    const { epochs } = this.follower;
    const { epoch } = (certificate ?? {}) as { readonly epoch?: unknown };
    await this.reach(epoch);
    const verdict = verifyDecision(certificate, this.genesis, this.primitives, { epochs });
    if (!verdict.holds) throw new UnprovenError(`the certificate of ${proposalId} does not hold: ${verdict.reason}`);
    if (verdict.proposal_id === proposalId) return verdict;
    throw new UnprovenError(`the certificate is that of ${verdict.proposal_id}, not of ${proposalId}`);
  }
}
