import { Reader, Writer } from '@concordat/protocol';
import { storageKeyOf } from '../layout';
import type { Store } from '../store';

/** The run of a member's process whose expiry votes count, and the number that these votes carry. */
export interface VoteGeneration {
  readonly runId: string;
  readonly generation: number;
}

/**
 * Stores each member's vote generation (Spec §14.12). A restarted member does not know which of its expiry votes are
 * still in transit. It voids all of them by beginning a new generation.
 *
 * The entries do not count toward the limits of the state, so that leases can expire while the state is full.
 */
export class VoteGenerations {
  constructor(private readonly store: Store) {}

  of(node: string): VoteGeneration | undefined {
    const stored = this.store.tree.get(storageKeyOf('voteGeneration', node));
    if (stored === undefined) return undefined;
    const reader = new Reader(stored);
    return { generation: reader.u64(), runId: reader.text() };
  }

  begin(node: string, runId: string): void {
    const current = this.of(node);
    // A state at revision 0 is not stored, so its tree must stay empty.
    if (this.store.revision === 0 || current?.runId === runId) return;
    const record = new Writer(80).u64((current?.generation ?? 0) + 1).text(runId);
    this.store.tree.put(storageKeyOf('voteGeneration', node), record.bytes());
  }
}
