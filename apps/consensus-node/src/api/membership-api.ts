import { type AnswerOf, ApiError, type InputOf, SIGNATURE_HEADER } from '@concordat/api';
import type { CertifiedState } from '@concordat/client';
import { certifiedState } from '@concordat/client/internal';
import { highestNonceIn, type RequestedChange } from '@concordat/consensus';
import {
  type Approval,
  encodeSystemRequest,
  isRecord,
  isRefusal,
  type Operation,
  type OperationKind,
  parseApprovalsText,
  parseOperation,
  parseSystemRequest,
  type SystemRequest,
} from '@concordat/protocol';
import { VALUE_BYTES_MAX } from '@concordat/protocol';
import { type ExecutedEnvelope } from '@concordat/gateway';
import { type Call, checkPermission, invalidFields } from '@concordat/service';
import { type LogPort, type OrderingPort, type StatusPort } from '../member/member-port';
import { type ExecutedChange, joinAnswer, notExecuted, refusedChange } from './change-answers';
import { ChangeChecks } from './change-checks';
import { type LocalOperator } from './local-operator';
import { isObserver, registerObserver } from './observers';
import { checkCapacity, outcomeIn, proposed, WAIT_SLACK_MS } from './proposed';
import { malformedOperation, unauthorised } from './refusals';

/** The options of a membership request that set what to wait for (the decision or the new epoch), for how long, and `force`. */
type WaitOptions = InputOf<'add_member'>;
type Pending = Extract<AnswerOf<'add_member'>, { status: 'pending' }>;
type Reached = (ExecutedChange | Pending) & Pick<Pending, 'warning'>;

/** The operations that change the member table (Spec §7). All methods throw ApiErrors for invalid requests. */
export class MembershipApi {
  constructor(
    private readonly member: OrderingPort & LogPort,
    /** Signs for callers on this machine. Set only in local swarms. */
    private readonly operator?: LocalOperator,
  ) {}

  /**
   * Returns the latest state that a quorum certified. This works even after the swarm has lost its quorum. Throws an
   * ApiError before the first stable checkpoint.
   */
  certified(): CertifiedState {
    const state = certifiedState(this.member.epochs, this.member.stableCheckpoint());
    if (state !== undefined) return state;
    throw new ApiError(404, 'NO_CHECKPOINT', 'this member has no stable checkpoint yet');
  }

  /** Adds a node as a member, or registers it as an observer. */
  async join(waitOptions: WaitOptions, call: Call): Promise<AnswerOf<'add_member'>> {
    if (!isObserver(call.document, call.header(SIGNATURE_HEADER)))
      return this.change('join', joinAnswer)(waitOptions, call);
    if (call.caller !== undefined) checkPermission(call.caller, { role: 'proposer', gatewaySigns: true });
    const answer = await registerObserver(this.member, call.document, waitOptions.timeout_ms);
    if (answer.status === 'pending') call.http?.reply.status(202);
    return answer;
  }

  /**
   * Returns the handler for one kind of change. The handler responds with the result of `toResponse`, or with `pending`
   * if the outcome is not known in time.
   */
  change<Answer>(kind: OperationKind, toResponse: (member: StatusPort, executed: ExecutedChange) => Answer) {
    return async (waitOptions: WaitOptions, call: Call): Promise<Answer | Pending> => {
      const reached = await this.order(kind, waitOptions, call);
      const isComplete =
        reached.status === 'effective' || (reached.status === 'accepted' && waitOptions.wait === 'decision');
      if (!isComplete) call.http?.reply.status(202);
      const answer = reached.status === 'pending' ? reached : toResponse(this.member, reached);
      return reached.warning === undefined ? answer : { ...answer, warning: reached.warning };
    };
  }

  /**
   * Submits a membership change and waits for its outcome. The request body contains the operation, except for `kind`.
   * If the request carries no approvals and the caller may use the local operator key, this member signs the change
   * with that key. In that case the caller may also omit the nonce.
   */
  private async order(kind: OperationKind, waitOptions: WaitOptions, call: Call): Promise<Reached> {
    const [body, header] = [call.document, call.header(SIGNATURE_HEADER)];
    const approver = call.http && this.operator?.for(call.http.request);
    if (approver === undefined || header !== undefined) {
      // An unsigned request fails in any case. Its error must be about the signature, and not about a missing nonce.
      const numbered = header === undefined && isRecord(body) ? { nonce: 1, ...body } : body;
      return this.ask(
        requestOf(kind, numbered, () => approvalsOf(header)),
        waitOptions,
      );
    }
    const approvals = (operation: Operation): Approval[] => [approver.approve(this.member.swarmId, operation)];
    let used: number | undefined;
    for (let triesLeft = NONCE_TRIES; ; triesLeft--) {
      const numbered = { nonce: approver.nextNonce(used), ...(body as object) };
      try {
        return await this.ask(requestOf(kind, isRecord(body) ? numbered : body, approvals), waitOptions);
      } catch (refusal) {
        // If the nonce that this member chose was already used, retry with a higher one. Nonces are based on the clock.
        // A higher nonce may already be in the log if another member signed a change in the meantime, or if a clock was
        // set back.
        const isUsed = refusal instanceof ApiError && refusal.code === 'NONCE_USED' && !('nonce' in (body as object));
        if (!isUsed || triesLeft === 1) throw refusal;
        used = highestNonceIn(refusal.message);
      }
    }
  }

  private async ask(change: OrderedChange, waitOptions: WaitOptions): Promise<Reached> {
    const untilMs = this.member.monotonicMs() + waitOptions.timeout_ms + WAIT_SLACK_MS;
    checkCapacity(this.member, true);
    const warning = await new ChangeChecks(this.member).admitSystemRequest(change.request, waitOptions.force);
    return { ...(await this.submit(change, waitOptions, untilMs)), ...(warning !== undefined && { warning }) };
  }

  private async submit({ value, request }: OrderedChange, waitOptions: WaitOptions, untilMs: number): Promise<Reached> {
    const { proposalId, submission, requestIndex } = await proposed(this.member, {
      ...{ value, category: 'system', priority: 'critical' },
      timeoutMs: waitOptions.timeout_ms,
    });
    const executed = await this.member.proposals.executionOf(submission, untilMs);
    const pending: Pending = { status: 'pending', proposal_id: proposalId, node_id: request.operation.node_id };
    if (executed === undefined) return pending;
    const change = changeIn(executed, requestIndex);
    if (change === undefined) return pending;
    if (!change.accepted) throw refusedChange(change, this.member.committee);
    const begun = waitOptions.wait === 'epoch' && (await this.member.epochBegun(change.epoch, untilMs));
    const status = begun || this.member.committee.epoch >= change.epoch ? 'effective' : 'accepted';
    return { proposalId, sequence: executed.block.sequence, change, status };
  }
}

/** An encoded membership change, ready to be ordered. */
interface OrderedChange {
  readonly value: Uint8Array;
  readonly request: SystemRequest;
}

const NONCE_TRIES = 3;

/**
 * Parses the approvals in the signature header. They are verified later, when the change is executed. Throws an
 * ApiError.
 */
function approvalsOf(header: string | undefined): Approval[] {
  if (header === undefined || header.trim() === '')
    throw unauthorised(
      `the header ${SIGNATURE_HEADER} is missing: an operator or a quorum of members must sign. The commands of \`concordat member\` sign and send a change`,
    );
  const approvals = parseApprovalsText(header);
  if (isRefusal(approvals)) throw invalidFields([{ field: SIGNATURE_HEADER, message: approvals.refused }]);
  return approvals;
}

/** Encodes a change as the request to order, and checks that members can parse it. Throws an ApiError. */
function requestOf(
  kind: OperationKind,
  body: unknown,
  approvalsFor: (operation: Operation) => readonly Approval[],
): OrderedChange {
  if (!isRecord(body)) throw malformedOperation('body: must be a JSON object');
  if ('kind' in body) throw malformedOperation('operation.kind: must be omitted, because the route determines it');
  const operation = parseOperation({ kind, ...body });
  if (isRefusal(operation)) throw malformedOperation(operation.refused);
  const value = encodeSystemRequest({ operation, approvals: approvalsFor(operation) });
  if (value.length > VALUE_BYTES_MAX)
    throw new ApiError(
      413,
      'PAYLOAD_TOO_LARGE',
      `the change is ${value.length} bytes, but at most ${VALUE_BYTES_MAX} are allowed`,
    );
  const request = parseSystemRequest(value);
  if (isRefusal(request)) throw malformedOperation(request.refused);
  return { value, request };
}

/**
 * Returns the result of a membership request, or undefined if this member did not observe it. Throws an ApiError if the
 * request was not executed.
 */
function changeIn(executed: ExecutedEnvelope, requestIndex: number): RequestedChange | undefined {
  const change = executed.changes?.find(({ request }) => request === requestIndex);
  const outcome = outcomeIn(executed, requestIndex);
  if (change === undefined && outcome !== undefined && outcome !== 'decided' && outcome !== 'invalid')
    throw notExecuted(outcome);
  return change;
}
