import type { OperatorChange, Result, StateOperation } from '@concordat/shared-state';

/** What the other workloads of a schedule need from its operators. */
export interface Authority {
  /** Whether the operators have made their last change. */
  readonly isDone: boolean;
  /**
   * Lets the honest operators approve a request that needs operator rights. Returns the approvals that the caller must
   * submit. They may be too few, because an approval can be late or stale.
   */
  approve(request: StateOperation): StateOperation[];
  /** Like `approve`, for any change. */
  approveChange(change: OperatorChange): StateOperation[];
  /** Checks the new blocks of the log, and returns the last sequence for which `hadRights` is known. */
  checkLog(): number;
  /** Returns true if the reference model gives operator rights to the executed request with this id. */
  hadRights(id: string): boolean;
}

/** Returns the state request that an approval contains. */
export const requestInChange = (request: StateOperation): StateOperation | undefined =>
  request.op === 'approve_change' && request.change.kind === 'state'
    ? (request.change.request as StateOperation)
    : undefined;

/** Returns the result of the request inside a change, if an approval has applied the change or made it fail. */
export const resultOfChange = (result: Result | null | undefined): Result | undefined =>
  result && 'status' in result && result.status !== 'pending'
    ? { ...result.result, revision: result.revision }
    : undefined;
