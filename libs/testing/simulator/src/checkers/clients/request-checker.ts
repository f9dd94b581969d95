import { OUTCOMES, utf8Text, type Envelope, type EpochTable, type Request } from '@concordat/protocol';
import {
  isFailure,
  type Result,
  type SharedState,
  type StateOperation,
  type StateRequest,
} from '@concordat/shared-state';
import type { ClientKeys } from '../../clients/client-keys';
import { requestInChange, resultOfChange } from '../../operators/authority';
import type { ReplayedRequest } from '../../reads/replay';
import { CancellationChecker } from './cancellations';
import { Census } from './census';
import { checkFree } from './free';
import type { Actor, ClientModel, Findings, Step } from './model';
import { QuotaChecker } from './quotas';
import { RecordChecker } from './records';
import { checkAdmission, checkRemoval } from './registry';
import { RetentionChecker } from './retention';
import { ScopeChecker } from './scope';
import { checkRules } from './shares';
import { checkPolicy } from './terms';
import { WorkChecker } from './work';

const BY_CHANGE: Actor = { id: '', party: undefined, isOperator: true, isLoneOperator: false, hasOperatorRights: true };
const SELF_SIGNED: readonly string[] = ['approve_change', 'withdraw_change'];
const READ = /^(get|list|find|query|tick)(_|$)/;
const OF_PROTOCOL_4 = /_clients?$|^set_(share|access)$/;

const parsed = (request: Pick<Request, 'category' | 'value'> | undefined): StateRequest | undefined =>
  request?.category === 'state' ? (JSON.parse(utf8Text(request.value)) as StateRequest) : undefined;

const statusOf = (result: Result): string =>
  isFailure(result) ? result.error.replace('THRESHOLD_REQUIRED', 'NOT_PERMITTED') : 'ok';

/** Determines the caller of each request in the log, checks that it is accepted (Spec §17.2), and runs the other checks. */
export class RequestChecker {
  /** The census after the last checked request. */
  census = new Census(undefined);
  readonly quotas: QuotaChecker;
  private readonly records: RecordChecker;
  private readonly work: WorkChecker;
  private readonly retention: RetentionChecker;
  private readonly cancellations: CancellationChecker;

  constructor(
    private readonly model: ClientModel,
    private readonly findings: Findings,
    private readonly keys: ClientKeys,
  ) {
    this.quotas = new QuotaChecker(model, findings);
    this.records = new RecordChecker(model, findings);
    this.work = new WorkChecker(model, findings);
    this.retention = new RetentionChecker(model, findings);
    this.cancellations = new CancellationChecker(model, findings);
  }

  /** `hasCheckpoint` tells whether a checkpoint precedes the next batch. `state` is the state after this batch. */
  endBatch(hasCheckpoint: boolean, state: SharedState): void {
    // Members store the groups of ended tickets after the batch's last request (Spec §15.11).
    const version = state.commit();
    if (version?.digest !== this.census.version?.digest) this.census = new Census(version);
    this.records.endBatch(hasCheckpoint, this.census);
    this.work.endBatch();
  }

  /** `state` is the state after the request. */
  check({ request: ordered, newest, steps }: ReplayedRequest, state: SharedState): void {
    const { envelope, outcome, result, isSystem } = ordered;
    if (outcome === OUTCOMES.duplicate) return;
    this.model.reserved = this.reservedIn(newest);
    const signer = envelope.signer.kind === 'client' ? envelope.signerKey.slice(2) : '';
    const hasRoom = signer === '' || this.reservedIn(this.model.table).has(signer);
    const owner = this.keys.callerOf(signer, parsed(envelope.requests[0])?.as) ?? signer;
    this.records.check(envelope.signerKey, hasRoom ? undefined : owner, outcome, this.census);
    if (outcome === OUTCOMES.refused || outcome === OUTCOMES.expired || isSystem) return;
    const request = parsed(ordered);
    if (request === undefined || result === undefined) {
      this.checkProposal(signer, outcome);
      return;
    }
    const before = this.recount(request, result, state);
    const { as, ...operation } = request;
    const id = this.keys.callerOf(signer, as);
    const status = statusOf(result);
    const actor = id === undefined ? undefined : this.actorOf(id, envelope, newest, request);
    this.work.check(envelope, actor, request, { result, steps });
    if (status === 'ENVELOPE_FULL') return;
    if (!this.model.isActive && OF_PROTOCOL_4.test(request.op)) {
      this.findings.expect('client-access', 'the result before the upgrade', status, 'INVALID_FIELD');
      this.findings.reach('refused_before_upgrade');
    } else if (actor === undefined)
      this.findings.expect('client-access', "the result of another key's delegation", status, 'NOT_PERMITTED');
    else {
      const step = { actor, request: operation, result, status, before, after: this.census };
      if (this.checkCaller(step)) this.checkStep(unwrapped(step), state);
      else if (as !== undefined) this.findings.reach('refused_session');
    }
  }

  /** Updates the census after a request, and returns the one on which the request executed. */
  private recount(request: StateOperation, result: Result, state: SharedState): Census {
    const before = this.retention.censusBefore(request, this.census);
    // A census after each of thousands of cancellations would take too long. The next one shows any wrong change.
    if (before === this.census && request.op === 'cancel_lock' && 'released' in result && !result.released)
      return before;
    const version = state.commit();
    if (version?.digest !== before.version?.digest) this.census = new Census(version);
    this.retention.check({ request: requestInChange(request) ?? request, before, after: this.census });
    return before;
  }

  private reservedIn({ operators, members }: EpochTable): Set<string> {
    return new Set([...operators, ...members.map(({ publicKey }) => publicKey)].map((key) => this.keys.idOf(key)));
  }

  private actorOf(
    id: string,
    { signer }: Envelope,
    { members, operators, operatorThreshold = 1 }: EpochTable,
    request: StateRequest,
  ): Actor {
    const isOwn = (key: Uint8Array): boolean => this.keys.idOf(key) === id;
    const party = signer.kind === 'gateway' ? signer.nodeId : members.find(({ publicKey }) => isOwn(publicKey))?.nodeId;
    const isOperator = operators.some(isOwn);
    const continues = request.op === 'free_client' && this.model.clients.get(request.id)?.freeing === true;
    const isLoneOperator = isOperator && operatorThreshold > 1;
    return { id, party, isOperator, isLoneOperator, hasOperatorRights: isLoneOperator ? continues : isOperator };
  }

  private checkProposal(signer: string, outcome: number): void {
    const isRefused = this.model.refusalOf(signer, false) !== undefined;
    this.findings.expect('client-access', 'whether the proposal is invalid', outcome === OUTCOMES.invalid, isRefused);
    if (isRefused) this.findings.reach('refused_proposal');
  }

  /** Returns whether members must accept the caller. */
  private checkCaller({ actor, request: { op }, status }: Step): boolean {
    const { model, findings } = this;
    const refusal = SELF_SIGNED.includes(op) ? undefined : model.refusalOf(actor.id, READ.test(op));
    if (refusal !== undefined) {
      findings.expect(
        'client-access',
        `the result (${refusal})`,
        status,
        refusal === 'reader' ? 'NOT_PERMITTED' : 'NOT_ADMITTED',
      );
      findings.reach(`refused_${refusal}`);
      return false;
    }
    const readsAll = READ.test(op) && model.clients.get(actor.id)?.role !== 'restricted';
    findings.expect(
      'client-access',
      'whether the caller is refused',
      status === 'NOT_ADMITTED' || (readsAll && status === 'NOT_PERMITTED'),
      false,
    );
    if (model.rules.closed && model.clients.has(actor.id)) findings.reach('accepted_while_closed');
    return true;
  }

  private checkStep(step: Step, state: SharedState): void {
    const { model, findings } = this;
    const { actor, request, status } = step;
    this.quotas.check(step);
    this.retention.noteRoom(step);
    if (model.clients.get(actor.id)?.role === 'restricted')
      new ScopeChecker(model, findings, state, actor.id).check(step);
    if (request.op === 'free_client' && status === 'ok') checkFree(model, findings, { ...step, request });
    switch (request.op) {
      case 'admit_client':
        checkAdmission(model, findings, { ...step, request }, this.keys);
        break;
      case 'revoke_client':
      case 'free_client':
        checkRemoval(model, findings, { ...step, request });
        break;
      case 'set_share':
      case 'set_limits':
      case 'set_access':
      case 'set_namespace':
        checkRules(model, findings, { ...step, request });
        break;
      case 'set_policy':
        checkPolicy(model, findings, { ...step, request });
        break;
      case 'lock':
      case 'cancel_lock':
        this.cancellations.check({ ...step, request });
        break;
      default:
    }
  }
}

/** Returns the step of the request inside a change, if an approval has executed it. The operators' checker verifies that. */
function unwrapped(step: Step): Step {
  const request = requestInChange(step.request);
  const result = resultOfChange(step.result);
  if (result === undefined || request === undefined) return step;
  return { ...step, actor: BY_CHANGE, request, result, status: statusOf(result) };
}
