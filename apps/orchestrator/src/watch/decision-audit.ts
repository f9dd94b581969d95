import type { Ask } from '@concordat/client';
import { verifyDecision, type VerifierPrimitives } from '@concordat/client/verify';
import { type Epochs, type Genesis } from '@concordat/protocol';
import { z } from 'zod';

const history = z.looseObject({ recent_decisions: z.array(z.looseObject({ proposal_id: z.string() })) });
const decision = z.looseObject({ certificate: z.record(z.string(), z.unknown()) });

/** The number of recent audits over which the integrity ratio is computed. */
const REMEMBERED = 100;

/** Samples the newest decision and verifies its certificate against the members' public keys. */
export class DecisionAudit {
  private readonly results: boolean[] = [];
  private last = '';

  constructor(
    private readonly ask: Ask,
    private readonly genesis: Genesis,
    private readonly epochs: Epochs,
    private readonly primitives: VerifierPrimitives,
    /** Called when a certificate is invalid. */
    private readonly onBroken: (proposalId: string, reason: string) => void,
  ) {}

  /** The fraction of recently audited decisions that had a valid certificate, or null before the first audit. */
  get integrity(): number | null {
    const { results } = this;
    return results.length === 0 ? null : results.filter((holds) => holds).length / results.length;
  }

  /**
   * Verifies the certificate of the newest decision, unless that decision was already audited. Never rejects: if no
   * member responds, the audit is skipped.
   */
  async auditNewest(): Promise<void> {
    try {
      const [newest] = history.parse(await this.ask('history', { limit: 1 })).recent_decisions;
      if (newest === undefined || newest.proposal_id === this.last) return;
      const { certificate } = decision.parse(await this.ask('consensus', { proposal_id: newest.proposal_id }));
      this.last = newest.proposal_id;
      const verdict = verifyDecision(certificate, this.genesis, this.primitives, { epochs: this.epochs });
      this.results.push(verdict.holds);
      if (this.results.length > REMEMBERED) this.results.shift();
      if (!verdict.holds) this.onBroken(newest.proposal_id, verdict.reason);
    } catch {
      // No member responded, or the decision is no longer stored, so there is nothing to verify.
    }
  }
}
