import type { CommittedBlock } from '@concordat/consensus';
import { toBase64Url, type Committee, type MemberChange, type MemberIndex } from '@concordat/protocol';
import type { OperatorChange, StateChange } from '@concordat/shared-state';
import { factsAfter, factsOf, thresholdIn, type Facts } from '../operators/facts';
import type { Intent } from '../operators/keyring';
import { requestsIn, type ExecutedRequest } from '../operators/operator-log';
import type { Blame } from '../watch';
import { SWARM } from './locks';
import { ApprovalModel, type Moment } from './operator-approvals';

/** A halt, with the key that set it. */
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
  private now: Moment;
  private readonly approvals = new ApprovalModel(() => this.now);
  private readonly factsAt = new Map<number, Facts>();
  private readonly usedKeys = new Set<string>();
  private readonly systemRequests = new Set<string>();
  private readonly halts = new Map<unknown, Halted>();
  /** The keys whose halt was resumed. No run lasts until the end of their cooldown. */
  private readonly coolingDown = new Set<string>();

  constructor(
    private readonly blame: Blame,
    committee: Committee,
    private readonly intents: ReadonlyMap<string, Intent>,
  ) {
    this.now = { sequence: 0, time: 0, committee, facts: factsOf(committee.table) };
    this.adopt(this.facts);
  }

  /** The facts after the last checked block. */
  get facts(): Facts {
    return this.now.facts;
  }

  get hasPending(): boolean {
    return this.approvals.recorded.some((each) => this.approvals.flawOf(each) === undefined);
  }

  /** Checks the next block of the log, which `committee` has ordered. */
  checkBlock(block: CommittedBlock, committee: Committee): void {
    this.now = { sequence: block.sequence, time: block.logTime, committee, facts: this.facts };
    for (const request of requestsIn(block)) {
      // A request that exceeds the work limits is not executed.
      if (request.status === 'ENVELOPE_FULL') continue;
      const { op } = JSON.parse(request.text) as { readonly op?: string };
      if (request.isSystem) this.checkSystem(request);
      else if (op === 'approve_change') this.checkApproval(request);
      else if (op === 'withdraw_change') this.checkWithdrawal(request);
      else this.checkDirect(request);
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
    const isEarlyResume = (this.haltResumedBy(approval.change)?.sequence ?? 0) > approval.seen;
    const after = isEarlyResume ? undefined : factsAfter(this.facts, approval.change, this.usedKeys);
    if (request.status === 'pending') {
      if (suffices) this.report('operator-progress', request, `${keys.length} approvals count, which is enough`);
      this.noteShortfall(approval, operators.keys);
    } else if (request.status === 'failed') {
      if (after !== undefined) this.report('operator-progress', request, 'the change is valid');
      approvals.cancel('failed', approval, [approval.key]);
      reached.add('change_failed');
    } else if (!suffices) {
      const counts = `${operators.keys.length} of ${thresholdIn(this.facts)} operators and ${keys.length} members`;
      this.report('operator-threshold', request, `only the approvals of ${counts} count`);
    } else if (after === undefined) this.report('operator-effects', request, 'the change must be refused');
    else {
      if (!operators.suffices) reached.add('applied_by_members');
      if (earlier.some((each) => each.epoch < epoch && keys.includes(each.key))) reached.add('applied_across_epochs');
      this.apply(approval, after);
    }
  }

  private apply(approval: Intent, after: Facts): void {
    const { change } = approval;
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

  private checkDirect(executed: ExecutedRequest): void {
    const { sender } = executed;
    const request = JSON.parse(executed.text) as StateChange['request'];
    const isHalted = this.facts.has(`halt/${String(request['name'])}`);
    // These two requests change nothing, whoever makes them.
    if (request.op === (isHalted ? 'halt' : 'resume')) return;
    const isOperator = this.approvals.roleOf(sender) === 'operator';
    const needsOthers = thresholdIn(this.facts) > 1;
    const isLoneHalt = isOperator && needsOthers && request.op === 'halt';
    const isValid = isLoneHalt ? !this.coolingDown.has(sender) : isOperator && !needsOthers;
    this.expect(isValid, executed, 'operator-alone');
    if (isLoneHalt) this.reached.add(isValid ? 'halt_alone' : 'halt_in_cooldown');
    else this.reached.add(isValid ? 'direct_accepted' : 'direct_rejected');
    if (!isValid) return;
    if (request.op === 'halt') this.halts.set(request['name'], { by: sender, sequence: this.now.sequence });
    this.adopt(factsAfter(this.facts, { kind: 'state', request }, this.usedKeys));
  }

  /** No schedule has a system request from a quorum of members. One from an operator may fail, if a later one overtook it. */
  private checkSystem(request: ExecutedRequest): void {
    const { operation, approvals } = JSON.parse(request.text) as {
      readonly operation: MemberChange;
      readonly approvals: readonly { readonly key: string }[];
    };
    const ofEpoch = this.now.committee.table.operators.map(toBase64Url);
    const isOperator = approvals.some(({ key }) => ofEpoch.includes(key) && this.approvals.roleOf(key) === 'operator');
    const isValid = isOperator && thresholdIn(this.facts) === 1 && !this.systemRequests.has(request.text);
    if (isOperator) this.systemRequests.add(request.text);
    this.reached.add(request.status === 'ok' ? 'system_accepted' : 'system_rejected');
    if (request.status !== 'ok') return;
    this.expect(isValid, request, 'operator-alone');
    this.adopt(factsAfter(this.facts, operation, this.usedKeys));
  }

  private haltResumedBy(change: OperatorChange): Halted | undefined {
    return change.kind === 'state' && change.request.op === 'resume'
      ? this.halts.get(change.request['name'])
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
