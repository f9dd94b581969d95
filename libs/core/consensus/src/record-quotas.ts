import { isRefusal, type Envelope, type Millis, type Refusal, type Sequence } from '@concordat/protocol';
import type { Deduplication, GroupSizes } from './deduplication';
import type { ModuleStates } from './modules/module-states';

/** How long a member reuses its count of the expired records. Counting reads the whole client table. */
const RECOUNT_MS = 1000;

/** Applies a module's quotas to new records of the client table (Spec §17.3). */
export class RecordQuotas {
  private sweptAt: Sequence | undefined;
  private expired: { readonly time: Millis; readonly sizes: GroupSizes } | undefined;

  constructor(
    private readonly table: Deduplication,
    private readonly modules: ModuleStates,
  ) {}

  /**
   * Returns the groups of a new client's record during execution. If a group is full, this first removes the expired
   * records, at most once per sequence: a swarm that only this client uses would never reach its next checkpoint.
   */
  place(envelope: Envelope, sequence: Sequence, time: Millis): readonly string[] | Refusal {
    const groups = this.groupsOf(envelope);
    if (!isRefusal(groups) || this.sweptAt === sequence) return groups;
    this.sweptAt = sequence;
    this.forget(time);
    return this.groupsOf(envelope);
  }

  /** Removes the records that have expired at this log time. */
  forget(time: Millis): void {
    this.table.forget(time, this.modules.retainedClients());
    this.expired = undefined;
  }

  /** Predicts whether `place` would refuse the envelope at this time. Does not change the replicated state. */
  refusal(envelope: Envelope, time: Millis): Refusal | undefined {
    if (!this.table.isNewClient(envelope.signerKey) || !isRefusal(this.groupsOf(envelope))) return undefined;
    if (this.expired === undefined || Math.abs(time - this.expired.time) >= RECOUNT_MS) {
      this.expired = { time, sizes: new Map() };
      this.table.countExpired(time, this.modules.retainedClients(), this.expired.sizes);
    }
    const groups = this.groupsOf(envelope, this.expired.sizes);
    return isRefusal(groups) ? groups : undefined;
  }

  private groupsOf(envelope: Envelope, expired?: GroupSizes): readonly string[] | Refusal {
    const sizeOf = (group?: string): number => this.table.sizeOf(group) - (expired?.get(group) ?? 0);
    return this.modules.accessControl?.recordGroups?.(envelope, sizeOf) ?? [];
  }
}
