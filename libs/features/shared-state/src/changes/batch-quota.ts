import { operationEntry } from '../operations/table';
import { fail, type Failure } from '../results';
import { CHANGE_BOUNDS, type OperatorChange } from './types';

/**
 * Limits the work that one signer causes in one batch (Spec §16.7). Approvals are exempt from the shared work limit, so
 * that no caller can crowd them out, but each step of a change validates the whole member table.
 */
export class BatchQuota {
  private readonly spent = new Map<string, number>();
  private readonly hasChecked = new Set<string>();

  /** Counts the steps, or returns a failure after which clients retry. Replayed signatures must not be counted. */
  take(key: string, steps: number): Failure | undefined {
    const total = (this.spent.get(key) ?? 0) + steps;
    if (total > CHANGE_BOUNDS.batchStepsOfOne) return fail('ENVELOPE_FULL', 'too_many_approvals');
    this.spent.set(key, total);
    return undefined;
  }

  /** Allows each key one costly check of a pending change. A change without that check can still fail later. */
  mayCheck(key: string, change: OperatorChange): boolean {
    if (change.kind !== 'state' || operationEntry(change.request.op).checkInChange !== 'costly') return true;
    const isFirst = !this.hasChecked.has(key);
    this.hasChecked.add(key);
    return isFirst;
  }

  reset(): void {
    this.hasChecked.clear();
    this.spent.clear();
  }
}
