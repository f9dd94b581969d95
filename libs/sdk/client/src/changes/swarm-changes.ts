import { ANSWER_MS, FORCE_ADVICE } from '@concordat/api/routes';
import { DAY_MS, type NamedKey, type TableChange } from '@concordat/protocol';
import {
  type AppliedChange,
  CHANGE_BOUNDS,
  type ChangeApproval,
  type ChangeDraft,
  type ChangeWithdrawal,
  isTableChange,
  type OperatorChange,
  type PendingChange,
  signApproval,
  signWithdrawal,
} from '@concordat/shared-state';
import { checkOptions, checkSurplus } from '../options/check-options';
import { callLimitsOf, callOptionsOf, order } from '../state/channel';
import { type CallLimits, leftMs } from '../state/members';
import { checkedRequest, checkRevision, invalid, StateError } from '../state/state-error';
import type { CallOptions, WatchOptions } from '../state/types';
import { changesAfter } from '../state/watch';
import { call } from '../swarm/links/link';
import type { Trust } from '../swarm/trust';
import type { TicketParts } from '../tickets/ticket-parts';
import { APPROVAL_LIFE_MS, approvalExpiry, type ApprovalOutcome, identityOf, submitApproval } from './approvals';
import { captureWrite, type StateCall } from './capture';
import { majorityVerdict } from './quorum-verdict';

/** The options of a call that submits an approval. */
export interface ForceOptions extends CallOptions {
  /** Submits a change of the member table even if too few members could vote afterwards. */
  readonly force?: boolean | undefined;
}

/** The options of an approval. */
export interface ApprovalOptions extends ForceOptions {
  /** How long the approval counts, in milliseconds. The default is 7 days, and the maximum is 30 days. */
  readonly lifeMs?: number | undefined;
}

/** The operators and their pending changes. */
export interface ChangeList {
  /** The number of operators that must approve a change. */
  readonly threshold: number;
  /** The operators, including the changes whose epoch has not started yet. */
  readonly operators: readonly NamedKey[];
  /** The pending changes, sorted by id. */
  readonly changes: readonly PendingChange[];
}

/** An applied change, as a watch reports it. */
export interface WatchedChange extends AppliedChange {
  /** The change itself, or null if it is larger than 32 KiB as JSON. A deployment has `sha256` for its `code`. */
  readonly change: OperatorChange | null;
}

/** The members allow one day more, in case this machine's clock is ahead. */
const LIFE_MS_MAX = CHANGE_BOUNDS.lifeMsMax - DAY_MS;
/** An id that no change has. Reading it returns only the current revision. */
const NO_CHANGE = '0'.repeat(64);

/**
 * The changes that several operators must approve. All methods except `list` and `watch` need the genesis.
 *
 * Calls such as `tickets.setPolicy` approve their own request when necessary, and reject with `APPROVALS_PENDING` until
 * enough operators have made the same call.
 *
 * @example
 * const outcome = await swarm.changes.approve({ kind: 'leave', node_id: 'node-4' });
 * if (outcome.status === 'pending') console.log(outcome.missing);
 */
export class SwarmChanges {
  constructor(private readonly parts: TicketParts) {}

  /** Lists the operators and all pending changes. */
  async list(options: CallOptions = {}, ...surplus: []): Promise<ChangeList> {
    checkOptions('changes.list', options, surplus);
    const changes: PendingChange[] = [];
    for (;;) {
      const page = await order(this.parts.channel, { op: 'list_changes', after: changes.at(-1)?.id }, options);
      changes.push(...page.changes);
      if (!page.more) return { threshold: page.threshold, operators: page.operators, changes };
    }
  }

  /** Returns a change if it is pending, and the record of when it was last applied if the swarm still has that record. */
  async get(
    id: string,
    options: CallOptions = {},
    ...surplus: []
  ): Promise<{
    readonly revision: number;
    readonly pending: PendingChange | null;
    readonly applied: AppliedChange | null;
  }> {
    checkOptions('changes.get', options, surplus);
    return order(this.parts.channel, { op: 'get_change', id }, options);
  }

  /**
   * Approves a change with the client's key, which must belong to an operator or a member. Rejects with WOULD_LOSE_QUORUM if
   * too few members could vote after the change, unless `force` is set.
   */
  async approve(change: OperatorChange, options: ApprovalOptions = {}, ...surplus: []): Promise<ApprovalOutcome> {
    checkOptions('changes.approve', options, surplus);
    const { trust } = this;
    const limits = callOptionsOf(options);
    const draft = await this.prepare(change, { ...limits, lifeMs: options.lifeMs });
    return this.submit(signApproval(identityOf(trust), draft, trust.signer), { ...limits, force: options.force });
  }

  /**
   * Returns the change that a call would ask the operators to approve, without sending the call's write.
   *
   * @example
   * const change = await swarm.changes.of(({ tickets }) => tickets.resume('all'));
   */
  of(call: StateCall, ...surplus: []): Promise<OperatorChange> {
    checkSurplus('changes.of', surplus);
    return captureWrite(this.parts, call);
  }

  /** Returns what a key that stays offline must sign to approve a change. */
  async prepare(
    change: OperatorChange,
    options: Omit<ApprovalOptions, 'force'> = {},
    ...surplus: []
  ): Promise<ChangeDraft> {
    checkOptions('changes.prepare', options, surplus);
    const { lifeMs = APPROVAL_LIFE_MS } = options;
    if (!Number.isSafeInteger(lifeMs) || lifeMs < 1 || lifeMs > LIFE_MS_MAX)
      throw invalid('lifeMs', `must be an integer from 1 to ${LIFE_MS_MAX}`);
    const unsigned = { op: 'approve_change', change, revision: 0, expires_at: 0, key: '-', signature: '-' };
    const checked = checkedRequest(unsigned) as ChangeApproval;
    const { revision } = await this.get(NO_CHANGE, callOptionsOf(options));
    return { change: checked.change, revision, expires_at: approvalExpiry(this.parts.channel, lifeMs) };
  }

  /** Submits an approval that any operator or member has signed, and checks it like `approve`. Repeating is safe. */
  async submit(approval: ChangeApproval, options: ForceOptions = {}, ...surplus: []): Promise<ApprovalOutcome> {
    checkOptions('changes.submit', options, surplus);
    const { change } = checkedRequest({ ...approval, op: 'approve_change' }) as ChangeApproval;
    const limits = callLimitsOf(options, this.parts.channel);
    const warning = isTableChange(change) ? await this.checkQuorum(change, options.force === true, limits) : null;
    const outcome = await submitApproval(this.parts.channel, approval, limits);
    return warning === null ? outcome : { ...outcome, warning };
  }

  /**
   * Cancels all approvals of a change that the client's key has signed, also those that were never submitted. Resolves with
   * true if one of them was counted.
   */
  async withdraw(id: string, options: CallOptions = {}, ...surplus: []): Promise<boolean> {
    checkOptions('changes.withdraw', options, surplus);
    const { trust } = this;
    const limits = callOptionsOf(options);
    const { revision } = await this.get(id, limits);
    return this.submitWithdrawal(signWithdrawal(identityOf(trust).swarmId, id, revision, trust.signer), limits);
  }

  /** Submits a withdrawal that any operator or member has signed. Resolves like `withdraw`. */
  async submitWithdrawal(withdrawal: ChangeWithdrawal, options: CallOptions = {}, ...surplus: []): Promise<boolean> {
    checkOptions('changes.submitWithdrawal', options, surplus);
    return (await order(this.parts.channel, { ...withdrawal, op: 'withdraw_change' }, options)).withdrawn;
  }

  /** Yields the changes as they are applied. */
  async *watch(options: Omit<WatchOptions, 'of' | 'exact'> = {}, ...surplus: []): AsyncGenerator<WatchedChange, void> {
    checkOptions('changes.watch', options, surplus);
    const { channel, closed } = this.parts;
    checkRevision('after', options.after);
    const after = options.after ?? (await order(channel, { op: 'tick' }, options)).revision;
    for await (const change of changesAfter(channel, { of: 'changes', prefix: '', after }, [options.signal, closed]))
      if (change.kind === 'terms') yield JSON.parse(change.value) as WatchedChange;
  }

  /** Asks all members who could vote after a change, and resolves with their warning (Spec §7.14). */
  private async checkQuorum(change: TableChange, force: boolean, limits: CallLimits): Promise<string | null> {
    const { link } = this.parts.channel.members;
    const options = { signal: limits.signal, timeoutMs: Math.ceil(Math.min(ANSWER_MS, leftMs(limits) / 2)) };
    const responses = (link.addresses?.() ?? [link]).map((member) => call(member, 'check_change', { change }, options));
    const verdict = await majorityVerdict(responses).catch((thrown: unknown) => {
      if (!force) throw thrown;
    });
    if (verdict?.loses_quorum !== true || force) return verdict?.warning ?? null;
    throw new StateError('WOULD_LOSE_QUORUM', `${String(verdict.warning)}: ${FORCE_ADVICE}`);
  }

  private get trust(): Trust {
    const trust = this.parts.checks?.trust;
    if (trust === undefined)
      throw new TypeError("approving a change requires the genesis of the swarm and an operator's key");
    return trust;
  }
}
