import type { Store } from '../store';
import { Records } from './records';
import { CHANGE_BOUNDS, type AppliedChange } from './types';

/** The changes whose approvals by one key were cancelled, oldest first, each with the revision at which that happened. */
type Cancelled = readonly (readonly [id: string, revision: number])[];

/**
 * Remembers when changes were applied and approvals were cancelled, so that no approval counts twice (Spec §16.5). Both
 * lists are bounded. Once a list is full, its oldest revision applies to everything that it no longer contains.
 */
export class ClosedChanges {
  private readonly applied: Records<AppliedChange>;
  private readonly cancelled: Records<Cancelled>;

  constructor(private readonly store: Store) {
    this.applied = new Records(store, 'appliedChange');
    this.cancelled = new Records(store, 'cancelledApproval');
  }

  /** Returns the newest record of a change, unless later changes of its subjects have replaced it. */
  find(id: string): AppliedChange | undefined {
    const records = this.applied.unordered.flatMap(([, change]) => (change.id === id ? change : []));
    return records.sort((a, b) => b.revision - a.revision)[0];
  }

  /** Returns the lowest revision that an approval with this subject may name. */
  appliedAt(subject: string): number {
    return this.applied.get(subject)?.revision ?? this.oldestIfFull()?.[1].revision ?? 0;
  }

  /** Returns the lowest revision that this key's approval or withdrawal of a change may name. */
  cancelledAt(key: string, id: string): number {
    const list = this.cancelled.get(key) ?? [];
    const oldest = list.length >= CHANGE_BOUNDS.cancelledOfOne ? list[0] : undefined;
    return (list.find(([each]) => each === id) ?? oldest)?.[1] ?? 0;
  }

  recordApplied(subject: string, change: AppliedChange): void {
    const oldest = this.applied.get(subject) === undefined ? this.oldestIfFull() : undefined;
    if (oldest !== undefined) this.applied.delete(oldest[0]);
    this.applied.set(subject, change);
  }

  /** Cancels every approval of a change that the key has signed before the current revision. */
  cancel(key: string, id: string): void {
    const others = (this.cancelled.get(key) ?? []).filter(([each]) => each !== id);
    this.cancelled.set(key, [...others, [id, this.store.revision] as const].slice(-CHANGE_BOUNDS.cancelledOfOne));
  }

  private oldestIfFull(): [string, AppliedChange] | undefined {
    if (this.applied.size < CHANGE_BOUNDS.applied) return undefined;
    // The subjects of one change have the same revision. Their names break the tie in the same way on every member.
    return this.applied.unordered.reduce((oldest, each) =>
      (each[1].revision === oldest[1].revision ? each[0] < oldest[0] : each[1].revision < oldest[1].revision)
        ? each
        : oldest,
    );
  }
}
