import { namedOperators } from '@concordat/protocol';
import { BOUNDS } from '../limits';
import type { Store } from '../store';
import { answerBytes } from '../work-limit';
import type { ChangeEffects } from './effects';
import { Records } from './records';
import type { Signers } from './signers';
import { EVERYTHING } from './subject';
import type { ChangeOutcomes, ChangeProgress, OperatorChange, PendingChange } from './types';

type Approvals = ChangeProgress['approvals'];

interface StoredChange {
  readonly change: OperatorChange;
  readonly approvals: readonly Pick<Approvals[number], 'key' | 'role' | 'expires_at'>[];
}

/** Stores the changes that lack approvals. Expired approvals and those of removed keys are never returned. */
export class PendingChanges {
  private readonly records: Records<StoredChange>;

  constructor(
    store: Store,
    private readonly signers: () => Signers,
    private readonly effects: Pick<ChangeEffects, 'subjectsOf'>,
  ) {
    this.records = new Records(store, 'pendingChange');
  }

  /** Returns the approvals of a change that count at the given time. */
  approvalsOf(id: string, time: number): Approvals {
    const signers = this.signers();
    return (this.records.get(id)?.approvals ?? []).flatMap(({ key, role, expires_at: expiresAt }) => {
      const signer = signers.get(key);
      return signer?.role === role && time < expiresAt ? { ...signer, expires_at: expiresAt } : [];
    });
  }

  /** Returns the number of pending changes that a key has approved. */
  countOf(key: string, time: number): number {
    return this.records.unordered.filter(([id]) => this.approvalsOf(id, time).some((each) => each.key === key)).length;
  }

  /** Returns true if a pending change other than the one with this id passes the test. */
  hasOther(id: string, time: number, test: (change: OperatorChange) => boolean): boolean {
    return this.records.unordered.some(
      ([other, { change }]) => other !== id && test(change) && this.approvalsOf(other, time).length > 0,
    );
  }

  progressOf(id: string, time: number): ChangeProgress {
    const { threshold, all } = this.signers();
    const approvals = this.approvalsOf(id, time);
    const approved = new Set(approvals.map(({ key }) => key));
    const hasMember = approvals.some(({ role }) => role === 'member');
    const missing = all.filter(({ key, role }) => !approved.has(key) && (role === 'operator' || hasMember));
    return { id, threshold, approvals, missing };
  }

  get(id: string, time: number): PendingChange | undefined {
    const stored = this.records.get(id);
    if (stored === undefined || this.approvalsOf(id, time).length === 0) return undefined;
    return { ...this.progressOf(id, time), change: stored.change };
  }

  /** Lists the pending changes whose ids sort after `after`. */
  list(time: number, after = ''): ChangeOutcomes['list_changes'] {
    const { threshold, table } = this.signers();
    const changes: PendingChange[] = [];
    const page = { threshold, operators: namedOperators(table), changes };
    let bytes = 0;
    for (const [id] of this.records.sorted) {
      const change = id > after ? this.get(id, time) : undefined;
      if (change === undefined) continue;
      if (bytes > BOUNDS.answerBytes) return { ...page, more: true };
      changes.push(change);
      bytes += answerBytes(change);
    }
    return { ...page, more: false };
  }

  /** Replaces the approvals of a change. A change without approvals is deleted. */
  set(id: string, change: OperatorChange, approvals: StoredChange['approvals']): void {
    if (approvals.length === 0) this.records.delete(id);
    else
      this.records.set(id, {
        change,
        approvals: approvals.map(({ key, role, expires_at }) => ({ key, role, expires_at })),
      });
  }

  /** Deletes the changes whose approvals no longer count, and the changes with one of the given subjects. */
  prune(time: number, subjects: readonly string[] = []): void {
    for (const [id, { change }] of this.records.sorted)
      if (
        [EVERYTHING, ...this.effects.subjectsOf(id, change)].some((each) => subjects.includes(each)) ||
        this.approvalsOf(id, time).length === 0
      )
        this.records.delete(id);
  }
}
