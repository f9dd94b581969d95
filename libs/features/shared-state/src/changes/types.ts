import { DAY_MS, type NamedKey, type TableChange } from '@concordat/protocol';

/** Fixed limits of pending changes, which are part of the protocol (Spec §16.7). */
export const CHANGE_BOUNDS = {
  /** The maximum time by which an approval's expiry may be ahead of log time. */
  lifeMsMax: 31 * DAY_MS,
  /** The maximum number of pending changes that one key may have approved. */
  pendingOfOne: 64,
  /** The number of withdrawn or failed changes that are remembered for each key. */
  cancelledOfOne: 64,
  /** The approvals and withdrawals of one key that one batch executes. Each step of a combined change counts. */
  batchStepsOfOne: 32,
  /** The number of applied changes that are remembered. */
  applied: 1024,
  /** The maximum size as JSON of a change that a watch reports in full. */
  watchedBytes: 32 * 1024,
  /** The maximum size as JSON of the command in an override. */
  overrideBytes: 4096,
  /** The maximum number of halts on kinds and agents that one operator may have set alone. */
  loneHalts: 16,
  /** How long an operator may not halt alone after one of its halts was resumed. */
  haltCooldownMs: DAY_MS,
} as const;

/** The operations in a change that the command and the live page show without a description of their own. */
export type PlainOperation =
  | 'put'
  | 'delete'
  | 'delete_prefix'
  | 'txn'
  | 'revoke'
  | 'set_limits'
  | 'set_namespace'
  | 'set_policy'
  | 'set_budget'
  | 'restart_budget'
  | 'halt'
  | 'resume'
  | 'revoke_ticket'
  | 'finish';

/** The state operations that a change can execute with operator rights. */
export type OperationInChange =
  | PlainOperation
  | 'revoke_client'
  | 'free_client'
  | 'replace_client_key'
  | 'set_share'
  | 'set_access'
  | 'deploy_app'
  | 'rollback_app'
  | 'pause_app'
  | 'resume_app'
  | 'restore_app'
  | 'remove_app';

/** A request to the shared state that is executed with operator rights. */
export interface StateChange {
  readonly kind: 'state';
  readonly request: { readonly op: OperationInChange; readonly [field: string]: unknown };
}

/** A command to the orchestrator. Members only record that it was approved. */
interface OverrideChange {
  readonly kind: 'override';
  readonly command: Readonly<Record<string, unknown>>;
}

/** An action that takes effect when enough operators have approved it. */
export type OperatorChange = TableChange | StateChange | OverrideChange;

/** Returns whether a change modifies the member table. */
export const isTableChange = (change: OperatorChange): change is TableChange =>
  change.kind !== 'state' && change.kind !== 'override';

/** A change, together with the bounds within which an approval of it is valid. */
export interface ChangeDraft {
  readonly change: OperatorChange;
  /** A revision that the swarm has reached. The approval is invalid once the change was applied after this revision. */
  readonly revision: number;
  /** The time at which the approval expires, in milliseconds since 1970. */
  readonly expires_at: number;
}

/** A signature and its public key, both in base64url. */
export interface KeySignature {
  readonly key: string;
  readonly signature: string;
}

/** One key's signed approval of a change. Any caller may submit it. */
export type ChangeApproval = ChangeDraft & KeySignature;

/** One key's signed withdrawal of its approvals of a change. */
export type ChangeWithdrawal = { readonly id: string; readonly revision: number } & KeySignature;

/** The operations on pending changes (Spec §16.3). */
export type ChangeOperation =
  | ({ readonly op: 'approve_change' } & ChangeApproval)
  | ({ readonly op: 'withdraw_change' } & ChangeWithdrawal)
  | { readonly op: 'get_change'; readonly id: string }
  | { readonly op: 'list_changes'; readonly after?: string };

/** An operator or a member that can approve changes. */
export interface ChangeSigner extends NamedKey {
  readonly role: 'operator' | 'member';
}

/** The approvals of a pending change. */
export interface ChangeProgress {
  /** The hash of the swarm id and the change. */
  readonly id: string;
  /** The number of operators that must approve. */
  readonly threshold: number;
  /** The approvals that count, oldest first. */
  readonly approvals: readonly (ChangeSigner & { readonly expires_at: number })[];
  /** The operators that have not approved. If a member has approved, the members that have not are listed too. */
  readonly missing: readonly ChangeSigner[];
}

/** A change that has at least one approval, but not enough. */
export interface PendingChange extends ChangeProgress {
  readonly change: OperatorChange;
}

/** The record of an applied change. */
export interface AppliedChange {
  readonly id: string;
  /** The revision of the record. */
  readonly revision: number;
  /** The log time at which the change was applied. */
  readonly time: number;
  /** Whether the operators or a quorum of members approved. */
  readonly role: ChangeSigner['role'];
  /** The names of the approvers, at most 64. */
  readonly approvers: readonly string[];
}

/** The result fields of each operation on pending changes. */
export interface ChangeOutcomes {
  /**
   * `result` is the result of a state request, `effective_epoch` and `first_sequence` for a change of the member table,
   * or the failure. The approvals of a failed change cannot be used again. `last_applied` is set if a pending change repeats
   * one that was applied before.
   */
  approve_change:
    | ({ readonly status: 'pending'; readonly last_applied: AppliedChange | null } & ChangeProgress)
    | { readonly status: 'applied' | 'failed'; readonly id: string; readonly result: object };
  withdraw_change: { readonly withdrawn: boolean };
  get_change: { readonly pending: PendingChange | null; readonly applied: AppliedChange | null };
  list_changes: {
    readonly threshold: number;
    readonly operators: readonly NamedKey[];
    readonly changes: readonly PendingChange[];
    readonly more: boolean;
  };
}
