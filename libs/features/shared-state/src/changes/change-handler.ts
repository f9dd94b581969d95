import { asciiBytes, fromBase64Url, isMemberChange, OPERATORS_MAX } from '@concordat/protocol';
import { recordedChange } from '../applications/recorded-request';
import { bytesOf, type Basis } from '../callers';
import { encodeJson } from '../layout';
import type { Parts } from '../parts';
import { fail, full, isFailure, type Failure } from '../results';
import { BatchQuota } from './batch-quota';
import { ClosedChanges } from './closed-changes';
import type { ChangeEffects } from './effects';
import { PendingChanges } from './pending-changes';
import { mayResolve } from './prerequisites';
import type { Signers } from './signers';
import { approvalBytes, changeId, withdrawalBytes } from './signing';
import { EVERYTHING } from './subject';
import {
  CHANGE_BOUNDS,
  type ChangeApproval,
  type ChangeOperation,
  type ChangeOutcomes,
  type ChangeSigner,
  type ChangeWithdrawal,
  type OperatorChange,
} from './types';

/** Read-only access to one member's pending changes. Approvals that have expired at `time` are omitted. */
export interface ChangeView {
  get(id: string, time: number): ChangeOutcomes['get_change'];
  list(time: number, after?: string): ChangeOutcomes['list_changes'];
}

/** The dependencies of a ChangeHandler. */
export interface ChangeParts extends Pick<Parts, 'store' | 'history'> {
  readonly basis: Pick<Basis, 'hash' | 'swarmId' | 'verify'>;
  readonly signers: () => Signers;
  readonly effects: ChangeEffects;
}

type Outcome = ChangeOutcomes['approve_change'];

/** Collects approvals, and applies a change when it has enough of them (Spec §16.4). `time` is the log time. */
export class ChangeHandler implements ChangeView {
  private readonly pending: PendingChanges;
  private readonly closed: ClosedChanges;
  private readonly quota = new BatchQuota();

  constructor(private readonly parts: ChangeParts) {
    this.pending = new PendingChanges(parts.store, parts.signers, parts.effects);
    this.closed = new ClosedChanges(parts.store);
  }

  get(id: string, time: number): ChangeOutcomes['get_change'] {
    return { pending: this.pending.get(id, time) ?? null, applied: this.closed.find(id) ?? null };
  }

  list(time: number, after?: string): ChangeOutcomes['list_changes'] {
    return this.pending.list(time, after);
  }

  run(request: ChangeOperation, time: number): object {
    switch (request.op) {
      case 'approve_change':
        return this.approve(request, time);
      case 'withdraw_change':
        return this.withdraw(request, time);
      case 'get_change':
        return this.get(request.id, time);
      case 'list_changes':
        return this.list(time, request.after);
    }
  }

  /** Must be called after each batch. */
  endBatch(): void {
    this.quota.reset();
  }

  private approve(approval: ChangeApproval, time: number): Outcome | Failure {
    const { basis, store, signers, effects } = this.parts;
    const { change, key, revision } = approval;
    const id = changeId(basis, change);
    const signer = this.signerOf(approval, approvalBytes(id, approval));
    if (isFailure(signer)) return signer;
    if (signer.role === 'member' && !isMemberChange(change))
      return fail('NOT_PERMITTED', 'change_needs_operators', { kind: change.kind });
    const invalid = this.replayRefusal(id, approval);
    if (invalid !== undefined) return invalid;
    if (approval.expires_at <= time) return fail('STALE_APPROVAL', 'approval_expired');

    const earlier = this.pending.approvalsOf(id, time);
    const own = earlier.find((each) => each.key === key);
    const expiresAt = Math.max(approval.expires_at, own?.expires_at ?? 0);
    const approvals = [...earlier.filter((each) => each !== own), { ...signer, expires_at: expiresAt }];
    const role = signers().sufficientRole(approvals);
    // Any caller can resubmit a recorded approval, so that must have no effect on a change that stays pending.
    if (role === undefined && own?.expires_at === expiresAt) return this.stillPending(id, time);
    const steps = change.kind === 'together' ? change.changes.length : 1;
    const excessive = this.quota.take(key, steps) ?? this.cancelIfTooDistant(id, signer, expiresAt, time);
    if (excessive !== undefined) return excessive;
    const needsRoom = role === undefined && own === undefined;
    const refusal = effects.refusal(change, revision) ?? (needsRoom ? this.lackOfRoom(key, time) : undefined);
    if (refusal !== undefined) return this.failed(id, [signer], refusal, time);
    if (role !== undefined)
      return this.apply(id, change, { role, approvers: approvals.filter((each) => each.role === role) }, time);
    const failure = this.quota.mayCheck(key, change) ? effects.expectedFailure(change, time) : undefined;
    if (failure !== undefined && !this.pending.hasOther(id, time, (other) => mayResolve(other, failure)))
      return this.failed(id, [signer], failure, time);
    store.revision++;
    this.pending.prune(time);
    this.pending.set(id, change, approvals);
    return this.stillPending(id, time);
  }

  /** Rejects an approval that lives too long, and cancels it, because it would otherwise become valid as time passes. */
  private cancelIfTooDistant(id: string, signer: ChangeSigner, expiresAt: number, time: number): Failure | undefined {
    const latest = time + CHANGE_BOUNDS.lifeMsMax;
    if (expiresAt <= latest) return undefined;
    this.cancel(id, [signer], time);
    return fail('INVALID_FIELD', 'above_maximum', { field: 'expires_at', max: latest });
  }

  private stillPending(id: string, time: number): Outcome {
    return { status: 'pending', ...this.pending.progressOf(id, time), last_applied: this.closed.find(id) ?? null };
  }

  private withdraw(withdrawal: ChangeWithdrawal, time: number): ChangeOutcomes['withdraw_change'] | Failure {
    const { id, key, revision } = withdrawal;
    const signer = this.signerOf(withdrawal, withdrawalBytes(this.parts.basis.swarmId, id, revision));
    if (isFailure(signer)) return signer;
    if (revision < this.closed.cancelledAt(key, id)) return fail('STALE_APPROVAL', 'withdrawal_used');
    const overQuota = this.quota.take(key, 1);
    if (overQuota !== undefined) return overQuota;
    const withdrawn = this.pending.approvalsOf(id, time).some((each) => each.key === key);
    this.cancel(id, [signer], time);
    return { withdrawn };
  }

  private signerOf(
    { key, signature, revision }: Omit<ChangeWithdrawal, 'id'>,
    bytes: Uint8Array,
  ): ChangeSigner | Failure {
    const { basis, signers, store } = this.parts;
    const signer = signers().get(key);
    if (signer === undefined) return fail('NOT_PERMITTED', 'not_change_signer');
    const raw = bytesOf(signature);
    if (raw === undefined || !basis.verify(fromBase64Url(key), bytes, raw))
      return fail('NOT_PERMITTED', 'invalid_change_signature');
    // A signature that names a future revision would remain valid after its first use.
    if (revision > store.revision)
      return fail('INVALID_FIELD', 'above_maximum', { field: 'revision', max: store.revision });
    return signer;
  }

  private replayRefusal(id: string, { change, key, revision }: ChangeApproval): Failure | undefined {
    if (this.parts.effects.subjectsOf(id, change).some((subject) => revision < this.closed.appliedAt(subject)))
      return revision < (this.closed.find(id)?.revision ?? 0)
        ? fail('ALREADY_APPLIED', 'change_applied', { id })
        : fail('STALE_APPROVAL', 'item_changed');
    if (revision < this.closed.appliedAt(EVERYTHING)) return fail('STALE_APPROVAL', 'threshold_lowered');
    return revision < this.closed.cancelledAt(key, id) ? fail('STALE_APPROVAL', 'approval_cancelled') : undefined;
  }

  private lackOfRoom(key: string, time: number): Failure | undefined {
    const { pendingOfOne } = CHANGE_BOUNDS;
    return this.pending.countOf(key, time) < pendingOfOne ? undefined : full('pending_changes_of_one', pendingOfOne);
  }

  private apply(
    id: string,
    change: OperatorChange,
    { role, approvers }: { readonly role: ChangeSigner['role']; readonly approvers: readonly ChangeSigner[] },
    time: number,
  ): Outcome {
    const { store, history, effects, signers, basis } = this.parts;
    const { threshold } = signers();
    const before = store.revision;
    const result = effects.apply(change, time);
    if (isFailure(result)) return this.failed(id, approvers, result, time);
    // A write keeps its own revision, because clients use the revision of the result as that of the written key.
    if (store.revision === before) store.revision++;
    const names = approvers.slice(0, OPERATORS_MAX).map(({ name }) => name);
    const record = { id, revision: store.revision, time, role, approvers: names };
    const subjects = effects.subjectsOf(id, change);
    // Approvals that were too few may now suffice, and any caller could apply their change by resubmitting one.
    if (signers().threshold < threshold) subjects.push(EVERYTHING);
    for (const subject of subjects) this.closed.recordApplied(subject, record);
    this.pending.prune(time, subjects);
    const recorded = recordedChange(basis.hash, change);
    const shown = encodeJson(recorded).length <= CHANGE_BOUNDS.watchedBytes ? recorded : null;
    history.record('applied', asciiBytes(`~change/${id}`), encodeJson({ ...record, change: shown }));
    return { status: 'applied', id, result };
  }

  /** Cancels the approvals of a rejected change. They could otherwise be replayed when the rules allow the change. */
  private failed(id: string, signers: readonly ChangeSigner[], result: Failure, time: number): Outcome {
    this.cancel(id, signers, time);
    return { status: 'failed', id, result };
  }

  private cancel(id: string, signers: readonly ChangeSigner[], time: number): void {
    this.parts.store.revision++;
    const keys = new Set(signers.map(({ key }) => key));
    for (const key of keys) this.closed.cancel(key, id);
    const pending = this.pending.get(id, time);
    if (pending?.approvals.some(({ key }) => keys.has(key)) === true)
      this.pending.set(
        id,
        pending.change,
        pending.approvals.filter(({ key }) => !keys.has(key)),
      );
  }
}
