import { hadFeature, toBase64Url, type Committee, type MemberChange, type MemberIndex } from '@concordat/protocol';
import type { OperatorChange, StateChange, StateOperation, StateView } from '@concordat/shared-state';
import { factsAfter, factsOf, thresholdIn, type Facts } from '../operators/facts';
import type { Intent } from '../operators/keyring';
import { LaterKeys } from '../operators/later-keys';
import type { ExecutedBlock, ExecutedRequest } from '../operators/operator-log';
import { effectOf, findEffect } from '../operators/request-effects';
import { ticketChanges } from '../tickets/ticket-log';
import type { Blame } from '../watch';
import { SWARM } from './locks';
import { ApprovalModel, type Moment } from './operator-approvals';
import type { StateChecker } from './shared-state';

/** A halt, with the key that set it alone. `by` is empty for an approved or automatic halt. */
interface Halted {
  readonly by: string;
  readonly sequence: number;
}

/**
 * Checks the operator threshold (Spec §16) against the record of what each key really signed:
 *
 * - `operator-threshold`: a change is applied only with enough distinct approvals that count.
 * - `operator-approval`: an approval or withdrawal that does not count is rejected.
 * - `operator-alone`: a direct or system request has an effect only if one operator may make it.
 * - `operator-progress`: every valid request is accepted, and a valid change is applied with its last approval.
 * - `operator-effects`: the table and the state of each correct node show exactly the permitted effects.
 */
export class OperatorsChecker {
  /** The cases that the run has reached; see OPERATOR_EVENTS. */
  readonly reached = new Set<string>();
  /** The ids of the executed requests that had operator rights. */
  readonly withRights = new Set<string>();
  private now: Moment;
  private readonly laterKeys = new LaterKeys();
  private readonly approvals = new ApprovalModel(() => this.now, this.laterKeys);
  private readonly factsAt = new Map<number, Facts>();
  private readonly usedKeys = new Set<string>();
  private readonly systemRequests = new Set<string>();
  private readonly halts = new Map<string, Halted>();
  /** The keys whose halt was resumed. No run lasts until the end of their cooldown. */
  private readonly coolingDown = new Set<string>();

  /** With `hasTickets`, the ticket checkers verify the refusals that depend on tickets and budgets. */
  constructor(
    private readonly blame: Blame,
    committee: Committee,
    private readonly intents: ReadonlyMap<string, Intent>,
    private readonly stateChecker: Pick<StateChecker, 'expectWrite'>,
    private readonly hasTickets: boolean,
  ) {
    this.now = { sequence: 0, time: 0, committee, facts: factsOf(committee.table) };
    this.adopt(this.facts);
  }

  /** The facts after the last checked block. */
  get facts(): Facts {
    return this.now.facts;
  }

  /** The sequence of the last checked block. */
  get sequence(): number {
    return this.now.sequence;
  }

  get hasPending(): boolean {
    return this.approvals.recorded.some((each) => this.approvals.flawOf(each) === undefined);
  }

  /** Checks the next block of the log, which `committee` has ordered. With tickets, `view` must contain the block. */
  checkBlock(block: ExecutedBlock, committee: Committee, view?: StateView): void {
    this.now = { sequence: block.sequence, time: block.logTime, committee, facts: this.facts };
    for (const request of block.requests) {
      // A request that exceeds the work limits is not executed.
      if (request.status === 'ENVELOPE_FULL') continue;
      const operation = this.laterKeys.resolve(JSON.parse(request.text) as StateOperation);
      const { op } = operation;
      if (request.isSystem) this.checkSystem(request);
      else if (op === 'approve_change') this.checkApproval(request);
      else if (op === 'withdraw_change') this.checkWithdrawal(request);
      else if (findEffect(operation) !== undefined) this.checkDirect(request, operation as StateChange['request']);
      if (view !== undefined && (op === 'finish' || op === 'expire_tickets')) this.adoptAutomaticHalts(request, view);
      this.adoptReplacement(request);
    }
    this.factsAt.set(block.sequence, this.facts);
  }

  /** Compares the facts at a node with the model, if the node's last block has been checked. */
  checkMember(member: MemberIndex, sequence: number, found: Facts): void {
    const expected = this.factsAt.get(sequence);
    if (expected === undefined) return;
    const item = [...expected.keys(), ...found.keys()].find((each) => expected.get(each) !== found.get(each));
    if (item === undefined) return;
    const values = `${found.get(item) ?? 'absent'}, but must be ${expected.get(item) ?? 'absent'}`;
    this.blame('operator-effects', member, `after sequence ${sequence}, ${item} is ${values}`);
  }

  private checkApproval(request: ExecutedRequest): void {
    const approval = this.intents.get(request.text);
    const flaw = approval === undefined ? 'forged' : this.approvals.flawOf(approval);
    const isAccepted = ['pending', 'applied', 'failed'].includes(request.status);
    if (flaw !== undefined) {
      this.reached.add(`rejected_${flaw}`);
      if (isAccepted) this.report('operator-approval', request, `the approval does not count (${flaw})`);
    } else if (approval !== undefined && isAccepted) this.checkCounted(request, approval);
    else this.report('operator-progress', request, 'the approval is valid');
  }

  private checkCounted(request: ExecutedRequest, approval: Intent): void {
    const { approvals, reached } = this;
    const { epoch } = this.now.committee;
    const earlier = approvals.countingFor(approval);
    if (earlier.some(({ key }) => key === approval.key)) reached.add('approval_repeated');
    approvals.recorded.push({ ...approval, epoch, role: approvals.roleOf(approval.key) });
    const operators = approvals.tally([...earlier, approval], 'operator');
    const { keys, suffices } = operators.suffices ? operators : approvals.tally([...earlier, approval], 'member');
    const change = this.laterKeys.resolveChange(approval.change);
    const isEarlyResume = (this.haltResumedBy(change)?.sequence ?? 0) > approval.seen;
    const after = isEarlyResume ? undefined : factsAfter(this.facts, change, this.usedKeys);
    if (request.status === 'pending') {
      if (suffices) this.report('operator-progress', request, `${keys.length} approvals count, which is enough`);
      this.noteShortfall(approval, operators.keys);
    } else if (request.status === 'failed') {
      // An early refusal must be the failure that the execution would have, so the same checkers verify it.
      const wasChecked = (suffices || hadFeature(this.now.committee.table, 'earlyRefusals')) && this.mayFail(change);
      const wasExecuted = suffices && wasChecked;
      if (wasChecked) this.withRights.add(request.id);
      else if (after !== undefined) this.report('operator-progress', request, 'the change is valid');
      approvals.cancel('failed', approval, wasExecuted ? keys : [approval.key]);
      reached.add('change_failed');
    } else if (!suffices) {
      const counts = `${operators.keys.length} of ${thresholdIn(this.facts)} operators and ${keys.length} members`;
      this.report('operator-threshold', request, `only the approvals of ${counts} count`);
    } else if (after === undefined) this.report('operator-effects', request, 'the change must be refused');
    else {
      if (!operators.suffices) reached.add('applied_by_members');
      if (earlier.some((each) => each.epoch < epoch && keys.includes(each.key))) reached.add('applied_across_epochs');
      this.withRights.add(request.id);
      if (change.kind === 'state') this.noteEffect(change.request, request.revision, '');
      this.apply(approval, after);
    }
  }

  private apply(approval: Intent, after: Facts): void {
    const change = this.laterKeys.resolveChange(approval.change);
    const raise = thresholdIn(after) - thresholdIn(this.facts);
    const halt = this.haltResumedBy(change);
    if (halt !== undefined) this.coolingDown.add(halt.by);
    if (raise !== 0) this.reached.add(raise > 0 ? 'threshold_raised' : 'threshold_lowered');
    this.reached.add(`applied_${change.kind === 'state' ? change.request.op : change.kind}`);
    this.approvals.onApplied(approval, raise < 0);
    this.adopt(after);
  }

  /** Notes why a change that lacks exactly one operator does not have that approval any more. */
  private noteShortfall({ text }: Intent, operators: readonly string[]): void {
    const { approvals } = this;
    if (operators.length + 1 !== thresholdIn(this.facts)) return;
    for (const each of approvals.recorded) {
      if (each.text !== text || each.role !== 'operator' || operators.includes(each.key)) continue;
      this.reached.add(`short_by_${String(approvals.flawOf(each))}`);
    }
  }

  private checkWithdrawal(request: ExecutedRequest): void {
    const { approvals } = this;
    const withdrawal = this.intents.get(request.text);
    const isSpent = withdrawal !== undefined && approvals.isSpent(withdrawal);
    const isValid = withdrawal !== undefined && !isSpent && approvals.roleOf(withdrawal.key) !== undefined;
    this.expect(isValid, request, 'operator-approval');
    if (isValid) approvals.cancel('withdrawn', withdrawal, [withdrawal.key]);
    if (isSpent) this.reached.add('withdrawal_replayed');
  }

  private checkDirect(executed: ExecutedRequest, request: StateChange['request']): void {
    const { id, sender, status } = executed;
    const { item, value } = effectOf(request);
    const isOperator = this.approvals.roleOf(sender) === 'operator';
    const needsOthers = thresholdIn(this.facts) > 1;
    // These two requests change nothing, whoever makes them.
    if (request.op === (this.facts.has(item) ? 'halt' : 'resume')) {
      if (isOperator) this.withRights.add(id);
      return;
    }
    const isLoneHalt = isOperator && needsOthers && request.op === 'halt';
    const isValid = isLoneHalt ? !this.coolingDown.has(sender) : isOperator && !needsOthers;
    if (isValid) this.withRights.add(id);
    // A requester or an executor may end its own ticket without operator rights. The ticket checkers know who that is.
    if (value === undefined) return;
    if (isValid && status !== 'ok' && this.mayFail({ kind: 'state', request })) return;
    this.expect(isValid, executed, 'operator-alone');
    if (isLoneHalt) this.reached.add(isValid ? 'halt_alone' : 'halt_in_cooldown');
    else this.reached.add(isValid ? 'direct_accepted' : 'direct_rejected');
    if (!isValid) return;
    this.adoptRequest(request, executed.revision, sender);
  }

  private mayFail(change: OperatorChange): boolean {
    if (change.kind !== 'state') return false;
    const { dependsOnTickets = false, isCheckedElsewhere = false } = effectOf(change.request);
    return isCheckedElsewhere || (this.hasTickets && dependsOnTickets);
  }

  /** Adopts the halts that a policy sets after failed tickets. No operator takes part in them. */
  private adoptAutomaticHalts({ before, revision }: ExecutedRequest, view: StateView): void {
    for (const { scope, name, by } of ticketChanges(view, before, revision).halts)
      if (by === '') this.adoptRequest({ op: 'halt', scope, name }, revision, by);
  }

  private adoptReplacement({ replaced, revision }: ExecutedRequest): void {
    if (replaced === undefined) return;
    this.laterKeys.add(replaced);
    const resume = { op: 'resume', scope: 'agent', name: replaced.key_id } as const;
    const { item } = effectOf(resume);
    if (!this.facts.has(item)) return;
    this.adoptRequest({ op: 'halt', scope: 'agent', name: replaced.id }, revision, this.halts.get(item)?.by ?? '');
    this.adoptRequest(resume, revision, '');
  }

  private adoptRequest(request: StateChange['request'], revision: number, by: string): void {
    this.noteEffect(request, revision, by);
    this.adopt(factsAfter(this.facts, { kind: 'state', request }, this.usedKeys));
  }

  /** Records who set a halt, and which write the watchers must receive. Call it before the facts change. */
  private noteEffect(request: StateChange['request'], revision: number, by: string): void {
    const { op, key, value } = request;
    const { item } = effectOf(request);
    if (op === 'halt' && !this.facts.has(item)) this.halts.set(item, { by, sequence: this.now.sequence });
    if (op === 'put') this.stateChecker.expectWrite({ revision, key: String(key), value: String(value) });
  }

  /** In a schedule, all members sign a system request, or fewer than a quorum. It may fail if a later one overtook it. */
  private checkSystem(request: ExecutedRequest): void {
    const { operation, approvals } = JSON.parse(request.text) as {
      readonly operation: MemberChange;
      readonly approvals: readonly { readonly key: string }[];
    };
    const ofEpoch = this.now.committee.table.operators.map(toBase64Url);
    const isOperator = approvals.some(({ key }) => ofEpoch.includes(key) && this.approvals.roleOf(key) === 'operator');
    const isUnanimous = this.now.committee.table.members.every(({ publicKey }) =>
      approvals.some(({ key }) => key === toBase64Url(publicKey)),
    );
    const hasRights = isUnanimous || (isOperator && thresholdIn(this.facts) === 1);
    const isValid = hasRights && !this.systemRequests.has(request.text);
    if (isOperator || isUnanimous) this.systemRequests.add(request.text);
    this.reached.add(request.status === 'ok' ? 'system_accepted' : 'system_rejected');
    if (request.status !== 'ok') return;
    this.expect(isValid, request, 'operator-alone');
    this.adopt(factsAfter(this.facts, operation, this.usedKeys));
  }

  private haltResumedBy(change: OperatorChange): Halted | undefined {
    return change.kind === 'state' && change.request.op === 'resume'
      ? this.halts.get(effectOf(change.request).item)
      : undefined;
  }

  private adopt(facts = this.facts): void {
    this.now = { ...this.now, facts };
    for (const value of facts.values()) this.usedKeys.add(value);
  }

  private expect(isValid: boolean, request: ExecutedRequest, rule: string): void {
    if (isValid && request.status !== 'ok') this.report('operator-progress', request, 'the request is valid');
    if (!isValid && request.status === 'ok') this.report(rule, request, 'the request must be rejected');
  }

  private report(rule: string, { status, text }: ExecutedRequest, reason: string): void {
    this.blame(rule, SWARM, `sequence ${this.now.sequence} has the result ${status}, although ${reason}: ${text}`);
  }
}
