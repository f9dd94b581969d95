import type { DurableRecord, Effect, Recovered } from '@concordat/consensus';
import { invariant } from '@concordat/protocol';

/** Asserts that an effect follows the records on which a restart would depend (Spec §6.6). */
export class LogInvariants {
  private stateSequence: number;
  private stableSequence: number;
  /** A recovered reservation does not count, because the previous process may have proposed in those views. */
  private reservedView = 0;

  constructor({ state, stable }: Recovered) {
    this.stateSequence = state?.sequence ?? 0;
    this.stableSequence = stable?.sequence ?? 0;
  }

  /** Throws an InvariantError if the effect must not be performed. */
  check(effect: Effect): void {
    if (effect.kind === 'persist') this.note(effect.record);
    if (effect.kind === 'stable') {
      invariant(effect.sequence <= this.stateSequence, 'a state must be logged before older decisions are deleted');
      invariant(effect.sequence <= this.stableSequence, 'a checkpoint must be logged before older votes are deleted');
    }
    if (effect.kind !== 'vote') return;
    const { draft } = effect;
    if (draft.kind === 'checkpoint')
      invariant(draft.sequence <= this.stateSequence, 'a state must be logged before its CHECKPOINT');
    if (draft.kind === 'proposal')
      invariant(draft.view <= this.reservedView, 'a view must be reserved before its PROPOSAL');
  }

  private note(record: DurableRecord): void {
    if (record.kind === 'state') this.stateSequence = record.sequence;
    if (record.kind === 'stable') this.stableSequence = record.certificate.sequence;
    if (record.kind === 'reservation') this.reservedView = record.through;
  }
}
