import {
  LayoutError,
  ZERO_DIGEST,
  epochTableHash,
  invariant,
  type CheckpointCertificate,
  type Committee,
  type Envelope,
  type Sequence,
} from '@concordat/protocol';
import { isExecuted, type Ledger } from '../../ledger';
import { stateRecord, type RecoveredState } from '../../replica';
import { epochToResume, stateTreeOf } from '../../state-layout';
import type { Checkpoints } from '../checkpoints';
import type { Context } from '../context';
import type { Decisions } from '../engine';
import type { Reconfiguration } from '../reconfiguration';

/**
 * Completes a state transfer (Spec §10.3): replaces the member's state with a certified state, as if all sequences up
 * to that checkpoint had been executed.
 *
 * Views and votes are unchanged. The member still must not vote in views that it has left, and its votes on later
 * sequences still count.
 */
export class Installer {
  constructor(
    private readonly context: Context,
    private readonly decisions: Decisions,
    private readonly checkpoints: Checkpoints,
    private readonly reconfiguration: Reconfiguration,
  ) {}

  /**
   * Installs the state. Returns true if this replica continues from it, and false if the replica's epoch has ended or
   * the member must fail-stop.
   */
  install(certificate: CheckpointCertificate, state: RecoveredState): boolean {
    const { context } = this;
    const { sequence } = certificate;
    invariant(sequence > context.ledger.executed, 'a transferred state must be newer than the executed state');
    const owner = context.epochs.at(sequence);
    const inThisEpoch = owner.epoch === context.committee.epoch;
    const ledger = this.read(certificate, state, inThisEpoch);
    if (ledger === undefined) return false;
    const done = context.pool.all().filter(({ envelope }) => isExecuted(ledger, envelope));
    this.announce(
      ledger,
      done.map(({ envelope }) => envelope),
    );
    if (!inThisEpoch) {
      this.reconfiguration.skipTo(ledger.committee, state, certificate);
      return false;
    }
    context.emit({ kind: 'persist', record: stateRecord(state) });
    context.ledger = ledger;
    this.checkpoints.install(certificate, { tree: stateTreeOf(context.hash, state.bytes), pages: state.pages });
    const executed = done.map(({ envelope }) => envelope);
    for (const { id } of executed) context.pool.remove(id);
    this.decisions.onExecuted(sequence, executed);
    // Envelopes that were proposed in the skipped range but not executed must be proposed again.
    context.pool.unproposeThrough(sequence);
    this.decisions.dropNeedless();
    return true;
  }

  /**
   * Reports the skipped range to the host. This member knows only the resulting state, not the individual decisions.
   */
  private announce({ executed: sequence, totalDecided }: Ledger, envelopes: readonly Envelope[]): void {
    const { context } = this;
    const from = (context.ledger.executed + 1) as Sequence;
    context.oldest = (sequence + 1) as Sequence;
    context.emit({ kind: 'installed', from, sequence, totalDecided, envelopes });
  }

  /**
   * Decodes the state and checks it against its certificate. Fail-stops and returns undefined if the certified state is
   * invalid.
   */
  private read(certificate: CheckpointCertificate, state: RecoveredState, inThisEpoch: boolean): Ledger | undefined {
    const { context } = this;
    let problem = 'it does not match its certificate';
    try {
      const committee = inThisEpoch ? context.committee : epochToResume(context.epochs, state.bytes);
      const ledger = context.ledger.blank(committee);
      ledger.restore(state.bytes, state.pages);
      if (this.matches(ledger, certificate, committee)) return ledger;
    } catch (error) {
      if (!(error instanceof LayoutError)) throw error;
      problem = error.message;
    }
    const reason = `this member cannot decode the state after sequence ${String(certificate.sequence)}, although a quorum certified it: ${problem}`;
    context.emit({ kind: 'halt', reason });
    return undefined;
  }

  private matches(ledger: Ledger, { sequence, content }: CheckpointCertificate, { table }: Committee): boolean {
    if (ledger.executed !== sequence) return false;
    // For the final state of an epoch, `restore` has already compared the member tables.
    if (sequence === table.baseSequence) return true;
    const { boundary, nextTable } = ledger;
    const nextTableHash = nextTable === undefined ? ZERO_DIGEST : epochTableHash(this.context.hash, nextTable);
    return boundary === content.boundary && nextTableHash === content.nextTableHash;
  }
}
