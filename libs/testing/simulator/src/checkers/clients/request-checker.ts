import {
  OUTCOMES,
  hadFeature,
  utf8Text,
  type Envelope,
  type EpochTable,
  type Hash,
  type Request,
  type ProtocolFeature,
} from '@concordat/protocol';
import { isFailure, type Result, type SharedState, type StateRequest } from '@concordat/shared-state';
import type { ClientKeys } from '../../clients/client-keys';
import { requestInChange, resultOfChange } from '../../operators/authority';
import type { ReplayedRequest } from '../../reads/replay';
import { CancellationChecker } from './cancellations';
import { Census } from './census';
import { checkEqual } from './equal-actions';
import { checkFree } from './free';
import type { Actor, ClientModel, Findings, Step } from './model';
import { OwnershipChecker } from './ownership';
import { QuotaChecker } from './quotas';
import { RecordChecker } from './records';
import { checkAdmission, checkRemoval } from './registry';
import { RepeatChecker } from './repeats';
import { checkIdentity, checkReplacement, withClientIds } from './replacements';
import { RetentionChecker } from './retention';
import { ScopeChecker } from './scope';
import { checkRules } from './shares';
import { checkPolicy } from './terms';
import { WorkChecker } from './work';

const NOBODY: Actor = {
  id: '',
  keyId: '',
  party: undefined,
  isOperator: false,
  isLoneOperator: false,
  hasOperatorRights: false,
};
const BY_CHANGE: Actor = { ...NOBODY, isOperator: true, hasOperatorRights: true };
const SELF_SIGNED: readonly string[] = ['approve_change', 'withdraw_change'];
const READ = /^(get|list|find|equal|query|tick)(_|$)/;
/** The operations of the workload that older protocols lack. */
const NEWER_OPERATIONS: readonly (readonly [RegExp, ProtocolFeature])[] = [
  [/_clients?$|^set_(share|access)$/, 'admittedClients'],
  [/^equal_tickets$/, 'equalSearch'],
  [/^replace_client_key$/, 'keyReplacement'],
];

const parsed = (request: Pick<Request, 'category' | 'value'> | undefined): StateRequest | undefined =>
  request?.category === 'state' ? (JSON.parse(utf8Text(request.value)) as StateRequest) : undefined;

const statusOf = (result: Result): string =>
  isFailure(result) ? result.error.replace('THRESHOLD_REQUIRED', 'NOT_PERMITTED') : 'ok';

/** Determines the caller of each request in the log, checks that it is accepted (Spec §17.2), and runs the other checks. */
export class RequestChecker {
  /** The census after the last checked request. */
  census = new Census(undefined);
  readonly quotas: QuotaChecker;
  private revision = 0;
  private readonly records: RecordChecker;
  private readonly work: WorkChecker;
  private readonly retention: RetentionChecker;
  private readonly repeats: RepeatChecker;
  private readonly cancellations: CancellationChecker;

  constructor(
    private readonly model: ClientModel,
    private readonly findings: Findings,
    private readonly keys: ClientKeys,
    hash: Hash,
  ) {
    this.quotas = new QuotaChecker(model, findings);
    this.records = new RecordChecker(model, findings);
    this.work = new WorkChecker(model, findings);
    this.retention = new RetentionChecker(model, findings, this.quotas);
    this.repeats = new RepeatChecker(model, findings, hash);
    this.cancellations = new CancellationChecker(model, findings);
  }

  /** `state` is the state on which the first write of a batch executes. */
  checkCleanup(state: SharedState): void {
    this.recount(state);
    this.retention.checkCleanup(this.census);
  }

  /** `hasCheckpoint` tells whether a checkpoint precedes the next batch. `state` is the state after this batch. */
  endBatch(hasCheckpoint: boolean, state: SharedState): void {
    // Members store the groups of ended tickets after the batch's last request (Spec §15.11).
    this.recount(state);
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
    const before = this.census;
    // A census after each of thousands of cancellations would take too long. The next one shows any wrong change.
    if (request.op !== 'cancel_lock' || !('released' in result) || result.released) this.recount(state);
    const { as, ...operation } = request;
    const keyId = this.keys.callerOf(signer, as);
    const status = statusOf(result);
    const actor = keyId === undefined ? undefined : this.actorOf(keyId, envelope, newest, request);
    this.work.check(envelope, actor, request, { result, steps });
    const sent = { actor: actor ?? NOBODY, request: operation, result, status, before, after: this.census };
    const inner = unwrapped(sent);
    const step = { ...inner, request: withClientIds(this.model, inner.request) };
    if (this.isExecuted(sent, actor !== undefined, as !== undefined)) this.checkStep(step, state);
    this.retention.checkRequest(step);
  }

  private recount(state: SharedState): void {
    const version = state.commit();
    const { census: before, revision } = this;
    this.revision = state.revision;
    if (version?.digest === before.version?.digest) return;
    this.census = new Census(version, before);
    // Members that answer an unordered read at one revision must find the same tickets.
    if (this.model.isActive && revision === state.revision)
      this.findings.expect('ticket-retention', `the tickets at revision ${revision}`, this.census.found, before.found);
  }

  /** Checks the refusals that precede the execution of a request. `hasCaller` is false for another key's delegation. */
  private isExecuted(step: Step, hasCaller: boolean, isSession: boolean): boolean {
    const { model, findings } = this;
    const { request, status } = step;
    if (status === 'ENVELOPE_FULL') return false;
    const isTooNew = NEWER_OPERATIONS.some(
      ([ops, feature]) => !hadFeature(model.table, feature) && ops.test(request.op),
    );
    if (isTooNew) {
      findings.expect('client-access', 'the result before the upgrade', status, 'INVALID_FIELD');
      findings.reach('refused_before_upgrade');
    } else if (!hasCaller)
      findings.expect('client-access', "the result of another key's delegation", status, 'NOT_PERMITTED');
    else if (this.checkCaller(step)) return true;
    else if (isSession) {
      findings.reach('refused_session');
      if (model.refusalOf(step.actor.keyId, true) === 'replaced') findings.reach('refused_session_of_replaced_key');
    }
    return false;
  }

  private reservedIn({ operators, members }: EpochTable): Set<string> {
    return new Set([...operators, ...members.map(({ publicKey }) => publicKey)].map((key) => this.keys.idOf(key)));
  }

  private actorOf(
    keyId: string,
    { signer }: Envelope,
    { members, operators, operatorThreshold = 1 }: EpochTable,
    request: StateRequest,
  ): Actor {
    const isOwn = (key: Uint8Array): boolean => this.keys.idOf(key) === keyId;
    const party = signer.kind === 'gateway' ? signer.nodeId : members.find(({ publicKey }) => isOwn(publicKey))?.nodeId;
    const isOperator = operators.some(isOwn);
    const continues = this.model.continuesFreeing(request);
    const isLoneOperator = isOperator && operatorThreshold > 1;
    const id = this.model.clientActingWith(keyId)?.id ?? keyId;
    const hasOperatorRights = isLoneOperator ? continues : isOperator;
    return { id, keyId, party, isOperator, isLoneOperator, hasOperatorRights };
  }

  private checkProposal(signer: string, outcome: number): void {
    const isRefused = this.model.refusalOf(signer, false) !== undefined;
    this.findings.expect('client-access', 'whether the proposal is invalid', outcome === OUTCOMES.invalid, isRefused);
    if (isRefused) this.findings.reach('refused_proposal');
  }

  /** Returns whether members must accept the caller. */
  private checkCaller({ actor, request: { op }, status }: Step): boolean {
    const { model, findings } = this;
    const refusal = SELF_SIGNED.includes(op) ? undefined : model.refusalOf(actor.keyId, READ.test(op));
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
    const readsAll = READ.test(op) && !model.isRestricted(actor.id);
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
    this.repeats.check(step);
    new OwnershipChecker(model, findings, step).check();
    checkIdentity(findings, step, state);
    if (model.isRestricted(actor.id)) new ScopeChecker(model, findings, state, actor.id).check(step);
    if (request.op === 'free_client' && status === 'ok') checkFree(model, findings, { ...step, request });
    switch (request.op) {
      case 'admit_client':
        checkAdmission(model, findings, { ...step, request }, this.keys);
        break;
      case 'revoke_client':
      case 'free_client':
        checkRemoval(model, findings, { ...step, request });
        break;
      case 'replace_client_key':
        checkReplacement(model, findings, { ...step, request }, this.keys);
        break;
      case 'equal_tickets':
        checkEqual(model, findings, { ...step, request });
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
