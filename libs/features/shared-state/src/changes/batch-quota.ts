import { fail, type Failure } from '../results';
import { CHANGE_BOUNDS } from './types';

/**
 * Limits the work that one signer causes in one batch (Spec §16.7). Approvals are exempt from the shared work limit, so
 * that no caller can crowd them out, but each step of a change validates the whole member table.
 */
export class BatchQuota {
  private readonly spent = new Map<string, number>();

  /** Counts the steps, or returns a failure after which clients retry. Replayed signatures must not be counted. */
  take(key: string, steps: number): Failure | undefined {
    const total = (this.spent.get(key) ?? 0) + steps;
    if (total > CHANGE_BOUNDS.batchStepsOfOne) return fail('ENVELOPE_FULL', 'too_many_approvals');
    this.spent.set(key, total);
    return undefined;
  }

  reset(): void {
    this.spent.clear();
  }
}
