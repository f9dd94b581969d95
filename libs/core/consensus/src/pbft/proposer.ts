import { createBatch, NULL_DIGEST, type Sequence } from '@concordat/protocol';
import type { Context } from '../member/context';
import type { OwnVotes } from './own-votes';
import type { Slots } from './slots';

/** The leader's part of PBFT (Spec §3.1): assigns sequences to batches from the pool, and sends their PRE-PREPAREs. */
export class Proposer {
  /** The next sequence that this member proposes when it leads. */
  private nextSequence: Sequence;

  constructor(
    private readonly context: Context,
    private readonly slots: Slots,
    private readonly ownVotes: OwnVotes,
  ) {
    this.nextSequence = (context.committee.table.baseSequence + 1) as Sequence;
  }

  /** Continues after `last`, the highest sequence that the view's NEW-VIEW covers (Spec §3.4). */
  enterView(last: Sequence): void {
    const { context } = this;
    this.nextSequence = (Math.max(last, context.stable, context.ledger.executed) + 1) as Sequence;
  }

  /** Continues after the proposals that this member made in the current view before a restart. */
  restore(): void {
    const { context } = this;
    const last = Math.max(this.ownVotes.lastProposed(context.view), context.ledger.executed, context.stable);
    this.nextSequence = Math.max(this.nextSequence, last + 1) as Sequence;
  }

  /** Proposes batches from the pool, as far as the pipeline depth and the window allow. */
  propose(): void {
    const { context } = this;
    // Propose nothing while this leader's execution is behind the stable checkpoint. Such a leader cannot know which
    // requests are already executed. The backups will time out and replace it (Spec §3.4).
    if (context.ledger.executed < context.stable) return;
    // Skip the sequences that this member has executed through catch-up or state transfer.
    this.nextSequence = Math.max(this.nextSequence, context.ledger.executed + 1) as Sequence;
    while (
      context.leads &&
      context.pool.hasUnproposed &&
      this.nextSequence <= context.windowTop &&
      this.mayOpen(this.nextSequence - 1 - context.ledger.executed)
    ) {
      const sequence = this.nextSequence;
      const { requestsMax, bytesMax } = context.batchSize;
      const envelopes = context.pool.take(sequence, requestsMax, bytesMax);
      const batch = createBatch(context.hash, context.clock, envelopes);
      this.nextSequence = (sequence + 1) as typeof sequence;
      this.slots.persistBatch(this.slots.getOrCreate(sequence), batch);
      this.slots.getOrCreate(sequence).votedAt = context.at;
      this.ownVotes.cast({ kind: 'prePrepare', view: context.view, sequence, digest: batch.digest, batch });
    }
    this.fillToBoundary();
  }

  /**
   * Fills the remaining sequences of the epoch with null batches, so that the epoch ends even if no requests arrive
   * (Spec §7.5).
   */
  private fillToBoundary(): void {
    const { context } = this;
    if (context.boundary === 0 || !context.leads) return;
    for (let sequence = this.nextSequence; sequence <= context.windowTop; sequence++) {
      this.nextSequence = (sequence + 1) as Sequence;
      this.ownVotes.cast({ kind: 'prePrepare', view: context.view, sequence, digest: NULL_DIGEST, batch: undefined });
    }
  }

  /**
   * Returns true if the leader may propose another sequence while `inFlight` are not yet executed. The first
   * `eagerDepth` sequences are proposed immediately, however small their batches. Further sequences require a full
   * batch, so that under load many requests share one round of votes.
   */
  private mayOpen(inFlight: number): boolean {
    const { config, pool, transit } = this.context;
    if (inFlight < Math.min(config.eagerDepth, config.pipelineDepth)) return true;
    return inFlight < config.pipelineDepth && pool.fills(config.batchSize, transit.messageBytesMax);
  }
}
