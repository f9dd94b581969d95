import {
  invariant,
  NULL_DIGEST,
  OUTCOMES,
  type Digest,
  type Sequence,
  type Status,
  dropOldest,
} from '@concordat/protocol';
import type { Checkpoints } from './checkpoints';
import type { Context } from './context';
import type { Decisions } from './engine';

/** The maximum number of envelope ids in `spent`. */
const SPENT_MAX = 16_384;

/** Executes decided batches in sequence order, each exactly once (Spec §3.2, §9.4). */
export class Executor {
  /**
   * The envelopes that contained a request with the outcome `expired` or `refused`, oldest first, each with its sequence.
   * Such a request does not use up its nonce, so the envelope would otherwise be ordered again whenever it is resent. The
   * map is local: it affects what this member proposes, but never an outcome.
   */
  private readonly spent = new Map<Digest, Sequence>();

  constructor(
    private readonly context: Context,
    private readonly decisions: Decisions,
    private readonly checkpoints: Checkpoints,
  ) {}

  /**
   * Executes consecutive decided sequences as long as their batches are available. Returns true if any sequence was
   * executed.
   */
  run(): boolean {
    const { ledger } = this.context;
    const before = ledger.executed;
    while (this.executeNext((ledger.executed + 1) as Sequence));
    return ledger.executed > before;
  }

  /**
   * Returns true if the envelope was ordered recently and at least one of its requests had the outcome `expired` or
   * `refused`.
   */
  wasSpent(id: Digest): boolean {
    return this.spent.has(id);
  }

  /**
   * Admits a spent envelope again if a member waits for it after its sequence, as after a restart or a state transfer.
   * That member would otherwise time out alone under every leader that refuses the envelope (Spec §10.1).
   */
  onStatus({ sequence, waiting }: Status): void {
    for (const id of waiting) if ((this.spent.get(id) ?? Infinity) <= sequence) this.spent.delete(id);
  }

  private remember(id: Digest, sequence: Sequence): void {
    this.spent.set(id, sequence);
    dropOldest(this.spent, SPENT_MAX);
  }

  private executeNext(sequence: Sequence): boolean {
    const { context } = this;
    const decided = this.decisions.decided(sequence);
    if (decided?.batch === undefined) return false;
    const { certificate } = decided;
    const batch = decided.batch === 'null' ? undefined : decided.batch;
    invariant(
      certificate.sequence === sequence && certificate.digest === (batch?.digest ?? NULL_DIGEST),
      'an executed batch must be the one that its certificate names',
    );
    invariant(context.boundary === 0 || sequence <= context.boundary, 'execution must stop at the end of the epoch');
    const execution = context.ledger.execute(sequence, batch);
    const { outcomes } = execution;
    context.emit({ kind: 'commit', block: { sequence, batch, certificate, ...execution } });
    let at = 0;
    for (const envelope of batch?.envelopes ?? []) {
      context.pool.remove(envelope.id);
      const own = outcomes.subarray(at, (at += envelope.summary.count));
      if (own.some((outcome) => outcome === OUTCOMES.expired || outcome === OUTCOMES.refused))
        this.remember(envelope.id, sequence);
    }
    if (batch !== undefined) context.transit.onExecuted(batch.size);
    this.decisions.onExecuted(sequence, batch?.envelopes ?? []);
    this.checkpoints.onExecuted(sequence);
    return true;
  }
}
