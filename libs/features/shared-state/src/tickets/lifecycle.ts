import { fromBase64Url, hadFeature, supports } from '@concordat/protocol';
import type { Basis } from '../callers';
import { accountOf, type Quotas } from '../clients/quotas';
import { hasEnoughExpiryVotes, withExpiryVote, type Renewal } from '../expiry';
import { fixedSentence } from '../failures/fixed-sentences';
import { encodeJson } from '../layout';
import type { Caller } from '../namespaces';
import { isOwner, ownerName, ownerOf, partyField } from '../ownership';
import { fail, isFailure, type Failure } from '../results';
import type { Retention } from '../retention/retention';
import { UNRESTRICTED, type Scope } from '../scopes/scope';
import type { Store } from '../store';
import { belongsTo } from './approver-keys';
import { argumentsDigest } from './arguments';
import type { Budgets } from './budgets';
import { derivedCost, type DerivedCost } from './derived-cost';
import type { Halts } from './halts';
import type { LargeArguments } from './large-arguments';
import type { Policies } from './policies';
import type { Ask, Finish, Start, TicketOutcomes, UploadArguments, Vote } from './requests';
import { costRefusal } from './required-cost';
import { electorateFor, keptReason, tally } from './tally';
import { isFor, type TicketLookup } from './ticket-lookup';
import { ticketBytes, type TicketRegistry } from './ticket-registry';
import { isFinal, WITHOUT_EFFECT, type Policy, type Ticket, type TicketState } from './types';
import { approverOf } from './voter';

/** The components that the ticket state machine reads and writes. */
export interface LifecycleParts extends Pick<Basis, 'hash' | 'committee'> {
  readonly store: Pick<Store, 'revision'>;
  readonly registry: TicketRegistry;
  readonly policies: Policies;
  readonly budgets: Budgets;
  readonly halts: Halts;
  readonly large: LargeArguments;
  readonly quotas: Quotas;
  /** Both are undefined before protocol 5. */
  readonly retention: Pick<Retention, 'dueTime' | 'onEnded'> | undefined;
  readonly lookup: TicketLookup | undefined;
}

type Step = { readonly ticket: Ticket } | Failure;

/** A valid change of a ticket that is not stored yet. A repeated request has no `change`. */
interface Transition {
  readonly ticket: Ticket;
  readonly change?: Partial<Ticket> & Pick<Ticket, 'state'>;
}

const RESERVING: readonly TicketState[] = ['granted', 'started', 'unsure'];
const NOT_STARTED = { executor: null, store: null, fence: null, started_at: null, use_by: null, settle_by: null };
const NOT_ENDED = { cost: null, result: null, ended_by: null, reason: '' };

/**
 * Returns the log time until which a ticket that was settled early keeps its ticket key. Members cannot recall a
 * receipt, so a resource could accept both the old receipt and that of a new ticket.
 */
const keyHeldUntil = (ticket: Ticket): number => (ticket.settled_early === true ? (ticket.use_by ?? 0) : 0);

/** Returns true if a ticket's action has not run and can no longer run, so that its ticket key may be used again. */
export const isReplaceable = (ticket: Ticket, time: number): boolean =>
  WITHOUT_EFFECT.includes(ticket.state) && time >= keyHeldUntil(ticket);

const refuse = (ticket: Ticket, failure: Failure): Failure => ({ ...failure, ticket });
export const wrongState = (ticket: Ticket): Failure =>
  refuse(ticket, fail('WRONG_STATE', 'ticket_in_other_state', { ticket: ticket.id, state: ticket.state }));

/**
 * Returns a failure if the deadline `until` has passed in log time. Checking the ticket's state is not enough: after a
 * stall, a queued request may be ordered before the expiry votes that mark the ticket as `lapsed`.
 */
const tooLate = (ticket: Ticket, until: number, time: number): Failure | undefined =>
  time < until ? undefined : refuse(ticket, fail('WRONG_STATE', 'ticket_too_late', { ticket: ticket.id }));

const isVotedDown = (ticket: Ticket | undefined): boolean =>
  ticket?.state === 'refused' && ticket.votes.at(-1)?.approve === false;

/** Returns the result of a request whose ticket key keeps its ticket. */
function repeatOf(ticket: Ticket, { again }: Ask, isSame: boolean): TicketOutcomes['ask'] | Failure {
  const { id, state } = ticket;
  if (id === again && state === 'no_effect')
    return refuse(ticket, fail('NOT_PERMITTED', 'ticket_key_held', { ticket: id }));
  if (id === again) return wrongState(ticket);
  if (!isSame) return refuse(ticket, fail('KEY_REUSED', 'ticket_key_used', { ticket: id }));
  // The caller could neither watch nor start this ticket.
  if (ticket.partial !== undefined && !isFinal(state))
    return refuse(ticket, fail('NOT_PERMITTED', 'hidden_ticket_open', { ticket: id, state }));
  return { ticket, repeated: true };
}

/**
 * The state machine of a ticket (Spec §15.4). `time` is the log time. Every operation is idempotent: repeating an
 * executed request changes nothing.
 */
export class Lifecycle {
  constructor(private readonly parts: LifecycleParts) {}

  ask(caller: Caller, request: Ask, time: number, scope: Scope): TicketOutcomes['ask'] | Failure {
    const { registry, lookup, hash } = this.parts;
    const { kind, key, resource = '', arguments: text, cost_max: costMax = 0 } = request;
    const digest =
      text === undefined ? request.digest : argumentsDigest(hash, { kind, resource, arguments: text, salt: '' });
    if (digest === undefined || (text !== undefined && request.digest !== undefined))
      return fail('INVALID_FIELD', 'arguments_or_digest', { field: 'arguments' });
    if (text !== undefined && request.parts !== undefined)
      return fail('INVALID_FIELD', 'arguments_uploaded', { field: 'arguments' });
    const policy = this.policyFor(caller, kind);
    if (isFailure(policy)) return policy;
    const known = registry.find(kind, key);
    const shown = lookup === undefined ? known : lookup.byKey({ kind, key, resource, digest }, scope);
    if (shown === undefined) return this.open(caller, request, { policy, digest }, time);
    const ignoresClaim = (shown.partial ?? shown.cost_from ?? policy.cost_from) !== undefined;
    const isSame = isFor(shown, { resource, digest }) && (ignoresClaim || shown.cost_max === costMax);
    // A caller cannot see why a hidden ticket ended, so only the approvers' rejection of its action needs `again`.
    const isAgain = shown.id === request.again || (shown.partial === 'hidden' && !(isSame && isVotedDown(known)));
    if (known !== undefined && isAgain && isReplaceable(known, time))
      return this.open(caller, request, { policy, digest }, time);
    return repeatOf(shown, request, isSame);
  }

  upload(caller: Caller, { kind, key, data }: UploadArguments, time: number): Failure | undefined {
    const { registry, lookup, halts, large } = this.parts;
    const permitted = this.policyFor(caller, kind);
    if (isFailure(permitted)) return permitted;
    // A concurrent request has created the ticket, so nothing would use this part.
    const existing = registry.find(kind, key) ?? lookup?.byKey({ kind, key }, UNRESTRICTED);
    if (existing !== undefined && !isReplaceable(existing, time)) return undefined;
    const name = { requester: ownerName(ownerOf(caller)), kind, key };
    const halted = halts.refusal(kind, [caller.id]);
    if (halted !== undefined) return halted;
    large.uploads.dropExpired(time);
    return large.upload(caller, name, fromBase64Url(data), time);
  }

  vote(caller: Caller, ticket: Ticket, { digest, cost_max: costMax, approve, reason = '' }: Vote, time: number): Step {
    const { policies, halts } = this.parts;
    const policy = policies.recordedIn(ticket);
    const approver = approverOf(policies, policy, ticket, caller.id);
    if (isFailure(approver)) return refuse(ticket, approver);
    const { id: voter, name = '' } = approver;
    if (digest !== ticket.digest || costMax !== ticket.cost_max)
      return refuse(ticket, fail('ARGUMENTS_DIFFER', 'vote_differs', { ticket: ticket.id }));
    const cast = ticket.votes.find((vote) => vote.voter === voter);
    if (cast !== undefined)
      return cast.approve === approve ? { ticket } : refuse(ticket, fail('HAS_VOTED', 'opposite_vote', { voter }));
    if (ticket.state !== 'asked') return wrongState(ticket);
    const halted = [voter, caller.id].find((id) => halts.has({ scope: 'agent', name: id }));
    if (halted !== undefined) return refuse(ticket, fail('HALTED', 'voter_halted', { voter: halted }));
    const late = tooLate(ticket, ticket.expires_at, time);
    if (late !== undefined) return late;
    const hasKey = caller.id !== voter;
    const vote = {
      voter,
      name,
      approve,
      reason: keptReason(policy, reason, hasKey),
      ...(this.hasTimes && { at: time }),
    };
    const votes = [...ticket.votes, hasKey ? { ...vote, key: caller.id } : vote];
    return this.count({ ...ticket, votes, waiting_for: ticket.waiting_for.filter((id) => id !== voter) }, time);
  }

  revoke(caller: Caller, ticket: Ticket, reason: string, time: number): Step {
    return this.take(this.checkRevoke(caller, ticket, reason), time);
  }

  checkRevoke(caller: Caller, ticket: Ticket, reason: string): Transition | Failure {
    if (!caller.isOperator && !isOwner(caller, { id: ticket.requester, party: ticket.party }))
      return refuse(ticket, fail('NOT_PERMITTED', 'may_not_revoke'));
    if (ticket.state === 'revoked') return { ticket };
    if (ticket.state !== 'asked' && ticket.state !== 'granted') return wrongState(ticket);
    // A revocation must not fail for lack of room, but a long reason can be several times the size of its ticket.
    const fits = this.parts.quotas.refusal(caller, { bytes: encodeJson(reason).length, tickets: 0 }) === undefined;
    return { ticket, change: { state: 'revoked', ended_by: caller.id, reason: fits ? reason : '' } };
  }

  start(caller: Caller, ticket: Ticket, { kind, resource, digest, cost = 0, store }: Start, time: number): Step {
    const { registry, policies, halts } = this.parts;
    const policy = policies.recordedIn(ticket);
    // The executor must also be in the current policy, so that a removed executor cannot start tickets that were
    // granted earlier.
    if (!policy.executors.includes(caller.id) || policies.of(ticket.kind)?.executors.includes(caller.id) !== true)
      return refuse(ticket, fail('NOT_PERMITTED', 'not_executor', { caller: caller.id, policy: ticket.policy }));
    // Compare the kind and the resource as well as the digest. Otherwise a requester could request a ticket of a kind
    // that is easy to approve, and supply the digest of an action whose kind has a stricter policy.
    if (kind !== ticket.kind || resource !== ticket.resource || digest !== ticket.digest)
      return refuse(ticket, fail('ARGUMENTS_DIFFER', 'action_differs', { ticket: ticket.id }));
    if (cost > ticket.cost_max)
      return refuse(
        ticket,
        fail('ARGUMENTS_DIFFER', 'cost_exceeds_ticket', { ticket: ticket.id, max: ticket.cost_max, cost }),
      );
    const isRepeated = ticket.state === 'started' && ticket.executor === caller.id && ticket.store === store;
    if (ticket.state !== 'granted' && !isRepeated) return wrongState(ticket);
    const refusal =
      halts.refusal(ticket.kind, [ticket.requester, caller.id]) ??
      tooLate(ticket, ticket.use_by ?? ticket.expires_at, time);
    if (refusal !== undefined) return { ...refusal, ticket };
    if (isRepeated) return { ticket };
    const other = registry.blockerOf(ticket);
    if (other !== undefined) return refuse(ticket, fail('RESOURCE_BUSY', 'resource_in_use', { ticket: other }));
    const times = { started_at: time, use_by: time + policy.receipt_ms, settle_by: time + policy.settle_ms };
    return this.move(
      ticket,
      { state: 'started', executor: caller.id, store, fence: this.parts.store.revision + 1, ...times },
      time,
    );
  }

  finish(caller: Caller, ticket: Ticket, request: Finish, time: number): Step {
    return this.take(this.checkFinish(caller, ticket, request, time), time);
  }

  checkFinish(caller: Caller, ticket: Ticket, request: Finish, time: number): Transition | Failure {
    const { outcome: state, result = null, reason = '' } = request;
    const costMax = state === 'no_effect' ? 0 : ticket.cost_max;
    // Another reported cost is replaced and not rejected, because the action has already run.
    const cost = ticket.cost_from === undefined ? (request.cost ?? costMax) : costMax;
    const isExecutor = caller.id === ticket.executor;
    // A ticket that a successor inherited can be `unsure` without an executor (Spec §7.13).
    if (ticket.executor === null && ticket.state !== 'unsure') return wrongState(ticket);
    if (!isExecutor && !caller.isOperator) return refuse(ticket, fail('NOT_PERMITTED', 'may_not_finish'));
    if (ticket.state === state && (state === 'unsure' || ticket.cost === cost)) return { ticket };
    // Only the executor may finish a started ticket. An operator must wait until the ticket is `unsure`, because until
    // then a resource may still accept the ticket's receipt.
    if (ticket.state !== 'unsure' && !(ticket.state === 'started' && isExecutor)) return wrongState(ticket);
    if (state === 'unsure') return { ticket, change: { state, reason } };
    if (cost > costMax) return refuse(ticket, fail('INVALID_FIELD', 'cost_too_high', { field: 'cost', max: costMax }));
    const early = !isExecutor && time < (ticket.use_by ?? 0);
    if (early && request.early !== true)
      return refuse(
        ticket,
        fail('WRONG_STATE', 'receipt_still_valid', { ticket: ticket.id, left_ms: (ticket.use_by ?? 0) - time }),
      );
    const settled: Ticket = early ? { ...ticket, settled_early: true } : ticket;
    return { ticket: settled, change: { state, cost, result, reason, ended_by: caller.id } };
  }

  /**
   * Records a member's expiry vote. With f + 1 votes, a ticket that has not started becomes `lapsed`, and a started
   * ticket becomes `unsure`.
   */
  expire(node: string, [id, fence]: Renewal, time: number): void {
    const { registry, committee } = this.parts;
    const [ticket, timed] = [registry.open.get(id), registry.timed.get(id)];
    const votes = timed?.renewals === fence ? withExpiryVote(committee, timed, node) : undefined;
    if (ticket === undefined || votes === undefined) return;
    if (!hasEnoughExpiryVotes(committee, votes)) registry.storeExpiryVotes(ticket, votes);
    else if (ticket.state === 'started')
      this.move(ticket, { state: 'unsure', reason: 'its executor has not reported in time' }, time);
    else this.move(ticket, { state: 'lapsed' }, time);
  }

  private get hasTimes(): boolean {
    return hadFeature(this.parts.committee.table, 'ticketTimes');
  }

  private take(transition: Transition | Failure, time: number): Step {
    if (isFailure(transition) || transition.change === undefined) return transition;
    return this.move(transition.ticket, transition.change, time);
  }

  /** Returns the policy of a kind, if the caller may request tickets under it. */
  private policyFor(caller: Caller, kind: string): Policy | Failure {
    const policy = this.parts.policies.of(kind);
    if (policy === undefined) return fail('NO_POLICY', 'kind_without_policy', { kind });
    if (policy.requesters !== 'anybody' && !policy.requesters.includes(caller.id))
      return fail('NOT_PERMITTED', 'not_requester', { caller: caller.id, policy: policy.name });
    return policy;
  }

  /** Returns the cost in a request's arguments, or undefined if the policy lets the requester declare the cost. */
  private deriveCost(caller: Caller, request: Ask, policy: Policy, digest: string): DerivedCost | Failure | undefined {
    if (policy.cost_from === undefined) return undefined;
    const { kind, key, resource = '', parts } = request;
    if (parts === undefined) return derivedCost(request.arguments, policy.cost_from);
    const requester = ownerName(ownerOf(caller));
    const text = this.parts.large.read({ requester, kind, key, resource, digest }, parts);
    return typeof text === 'string' ? derivedCost(text, policy.cost_from) : text;
  }

  private open(
    caller: Caller,
    request: Ask,
    { policy, digest }: { policy: Policy; digest: string },
    time: number,
  ): TicketOutcomes['ask'] | Failure {
    const { store, registry, budgets, halts, large } = this.parts;
    const { kind, key, resource = '', purpose = '', cost_max: costMax = 0, life_ms: lifeMs = policy.life_ms } = request;
    // An exclusive ticket must name a resource. Otherwise it would conflict with every other ticket that names no
    // resource, of any kind.
    if (policy.exclusive && resource === '')
      return fail('INVALID_FIELD', 'resource_required', { field: 'resource', policy: policy.name });
    const undeclared = supports(this.parts.committee.table, 'requiredCosts') ? costRefusal(policy, request) : undefined;
    if (undeclared !== undefined) return undeclared;
    const derived = this.deriveCost(caller, request, policy, digest);
    if (derived !== undefined && isFailure(derived)) return derived;
    const id = store.revision + 1;
    const ticket: Ticket = {
      ...{ id, revision: id, state: 'asked', kind, key, resource, requester: caller.id, digest, purpose },
      ...{
        arguments: request.arguments ?? null,
        cost_max: costMax,
        ...derived,
        ...partyField(caller),
        budget: policy.budget,
        exclusive: policy.exclusive,
      },
      ...{
        policy: policy.name,
        policy_version: policy.version,
        asked_at: time,
        expires_at: time + Math.min(lifeMs, policy.life_ms),
      },
      ...{ votes: [], waiting_for: policy.approvers.flatMap((each) => (belongsTo(each, caller.id) ? [] : [each.id])) },
      ...NOT_STARTED,
      ...NOT_ENDED,
    };
    if (tally(electorateFor(policy, ticket.cost_max), [], ticket.waiting_for) === 'refused')
      return fail('NOT_PERMITTED', 'too_few_approvers', { policy: policy.name });
    const lack = budgets.lackOf(ticket, time);
    const refusal = halts.refusal(kind, [caller.id]) ?? lack;
    if (refusal !== undefined) return refusal;
    // Drop old tickets before checking the limits. Otherwise a full state would reject every request and never free any
    // space.
    if (this.parts.retention === undefined) registry.drop(time, (old) => large.stored.drop(old));
    large.uploads.dropExpired(time);
    const bytes = ticketBytes(ticket);
    const held = this.parts.quotas.heldWithoutKey(caller)?.tickets;
    const full = registry.lackOfRoom(ticket, bytes, held) ?? this.parts.quotas.refusal(caller, { bytes, tickets: 1 });
    if (full !== undefined) return full;
    const complete =
      request.parts === undefined
        ? ticket
        : large.attach(caller, ticket, request.parts, { isVerified: derived !== undefined });
    if (isFailure(complete)) return complete;
    registry.claimKey(ticket, accountOf(caller));
    return { ...this.count(complete, time), repeated: false };
  }

  /** Counts the votes of a requested ticket, and stores the ticket in the resulting state. */
  private count(ticket: Ticket, time: number): { readonly ticket: Ticket } {
    const { policies, budgets } = this.parts;
    const state = tally(electorateFor(policies.recordedIn(ticket), ticket.cost_max), ticket.votes, ticket.waiting_for);
    if (state !== 'granted')
      return this.move(ticket, { state, reason: state === 'refused' ? 'too few approve' : '' }, time);
    const lack = budgets.lackOf(ticket, time);
    if (lack !== undefined) return this.move(ticket, { state: 'refused', reason: fixedSentence(lack) }, time);
    budgets.reserve(ticket, time);
    return this.move(ticket, { state }, time);
  }

  /**
   * Moves a ticket to a new state. Every transition uses this method, so it is the only place that releases a budget
   * reservation.
   */
  private move(
    from: Ticket,
    change: Partial<Ticket> & Pick<Ticket, 'state'>,
    time: number,
  ): { readonly ticket: Ticket } {
    const { registry, policies, budgets, halts } = this.parts;
    const policy = policies.recordedIn(from);
    if (isFinal(change.state) && RESERVING.includes(from.state)) budgets.release(from, change.cost ?? 0, time);
    const earliest = Math.max(time + policy.keep_ms, keyHeldUntil(from));
    const end = isFinal(change.state) && this.hasTimes && { ended_at: time };
    const changed = { ...from, ...(change.state !== 'asked' && { waiting_for: [] }), ...change, ...end };
    const keepUntil = this.parts.retention?.dueTime(changed, earliest) ?? earliest;
    const ticket = registry.write(changed, keepUntil);
    if (isFinal(ticket.state)) {
      this.parts.large.onEnded(ticket, registry.accountOf(ticket.id));
      this.parts.retention?.onEnded(ticket, keepUntil, time);
    }
    if (from.state === 'started') halts.count(ticket.kind, ticket.state, policy.halt_after);
    return { ticket };
  }
}
