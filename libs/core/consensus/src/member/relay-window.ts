import type { Digest, Envelope } from '@concordat/protocol';
import type { Context } from './context';
import { Throughput } from './throughput';

/**
 * Limits the bytes of one priority that this member has released for ordering and not yet executed (Spec §3.9). The
 * rest of a burst waits in this member's pool. In a link's queue, it would delay heartbeats, votes and keep-alives.
 */
export class RelayWindow {
  /** The ids of the held envelopes of each signer, oldest first. The signers take turns. */
  private readonly held = new Map<string, Set<Digest>>();
  /** The size of each released envelope that was waiting at the last check. */
  private readonly released = new Map<Digest, number>();
  private releasedBytes = 0;
  private readonly throughput = new Throughput();
  private checkedSequence = 0;

  constructor(private readonly context: Context) {}

  /** Returns true if a newly admitted envelope is released at once. Otherwise, `release` returns it later. */
  add(envelope: Envelope): boolean {
    this.measure();
    if (this.held.size === 0 && this.hasRoom) {
      this.count(envelope);
      return true;
    }
    this.context.pool.hold(envelope.id);
    this.held.getOrInsertComputed(envelope.signerKey, () => new Set<Digest>()).add(envelope.id);
    return false;
  }

  /** Runs at the end of an event-loop turn. Returns the held envelopes for which there is room now. */
  release(): Envelope[] {
    const { pool, ledger } = this.context;
    if (ledger.executed !== this.checkedSequence) this.dropFinished();
    const envelopes: Envelope[] = [];
    for (const [signer, ids] of this.held) {
      if (!this.hasRoom) break;
      const [id] = ids;
      this.held.delete(signer);
      if (id === undefined) continue;
      ids.delete(id);
      if (ids.size > 0) this.held.set(signer, ids);
      const envelope = pool.release(id);
      if (envelope === undefined) continue;
      this.count(envelope);
      envelopes.push(envelope);
    }
    return envelopes;
  }

  /** Frees the room of the envelopes that have left the pool. Runs after an execution, and at each tick. */
  dropFinished(): void {
    const { pool, ledger, transit } = this.context;
    const before = this.releasedBytes;
    this.checkedSequence = ledger.executed;
    for (const [id, bytes] of this.released) {
      if (pool.get(id) !== undefined) continue;
      this.released.delete(id);
      this.releasedBytes -= bytes;
    }
    this.measure();
    if (this.releasedBytes < before) this.throughput.add(before - this.releasedBytes, transit.windowMs);
  }

  /** Every pause discards the rate, because a large window would overload links that have become narrow since. */
  private measure(): void {
    this.throughput.update(this.context.at, this.released.size + this.held.size > 0, 0);
  }

  /** Once the epoch ends, nothing is held, because this member may not be in the next one. */
  private get hasRoom(): boolean {
    const { boundary, transit } = this.context;
    return boundary > 0 || this.releasedBytes < transit.windowBytes(this.throughput.bytesPerMs);
  }

  private count({ id, bytes }: Envelope): void {
    this.releasedBytes += bytes.length - (this.released.get(id) ?? 0);
    this.released.set(id, bytes.length);
    this.measure();
  }
}
