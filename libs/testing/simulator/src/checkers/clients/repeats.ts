import type { Hash } from '@concordat/protocol';
import { argumentsDigest, isFailure, type Ticket } from '@concordat/shared-state';
import { isOpen } from '../tickets';
import type { ClientModel, Findings, Step } from './model';
import { shownTo } from './shown-tickets';
import { hasKindInScope } from './terms';
import { hasRun, type Known } from './ticket-memory';

const RULE = 'ticket-repeat';

const ticketIn = ({ result }: Pick<Step, 'result'>): Ticket | null => ('ticket' in result && result.ticket) || null;

const isFor = (ticket: Ticket, { resource = '', digest }: { resource?: string; digest?: string }): boolean =>
  ticket.resource === resource && ticket.digest === digest;

/** Checks that a remembered key gets no second ticket, and what callers learn about its ticket (Spec §15.12). */
export class RepeatChecker {
  constructor(
    private readonly model: ClientModel,
    private readonly findings: Findings,
    private readonly hash: Hash,
  ) {}

  /** Call this before the step is applied to the model. */
  check(step: Step): void {
    const { actor, request } = step;
    if (!this.model.hasKeyRecords || !('kind' in request)) return;
    if (!hasKindInScope(this.model, actor.id, request.kind)) {
      this.findings.expect(RULE, 'the form of a ticket of a hidden kind', ticketIn(step)?.partial, undefined);
      return;
    }
    if (request.op === 'ask') this.checkAsk({ ...step, request });
    if (request.op === 'find_ticket') this.checkFind({ ...step, request });
    if (request.op === 'start') this.checkStart({ ...step, request });
  }

  private byKey(id: string, known: Known, action: { resource?: string; digest?: string }): Ticket {
    const { key, resource, digest } = known.ticket;
    return shownTo(this.model, id, known, isFor(known.ticket, action) ? { key, resource, digest } : { key });
  }

  private checkAsk(step: Step<'ask'>): void {
    const { model, findings } = this;
    const { actor, request, result, status } = step;
    const { kind, resource = '', arguments: text } = request;
    const requesters = model.policyOf(kind)?.requesters ?? [];
    if (requesters !== 'anybody' && !requesters.includes(actor.id)) return;
    const digest =
      text === undefined
        ? (request.digest ?? '')
        : argumentsDigest(this.hash, { kind, resource, arguments: text, salt: '' });
    const holder = model.memory.holderOf(request);
    const shown = holder && this.byKey(actor.id, holder, { resource, digest });
    const expected = holder && shown && this.statusOfRepeat(step, holder.ticket, shown, digest);
    const isRepeat = isFailure(result) ? ticketIn(step) !== null : 'repeated' in result && result.repeated;
    findings.expect(RULE, 'whether the key keeps its ticket', isRepeat, expected !== undefined);
    if (expected !== undefined) {
      findings.expect(RULE, 'the result', [status, ticketIn(step)], [expected, shown]);
      this.noteRepeat(shown, expected);
    } else if (status === 'ok' && shown?.partial === 'hidden') findings.reach('hidden_ticket_replaced');
    else if (status === 'ok' && model.memory.wasForgotten(request)) findings.reach('forgotten_key_reused');
  }

  /** Returns the status of a request for the key of `ticket`, or undefined if a new ticket may replace that one. */
  private statusOfRepeat({ request }: Step<'ask'>, ticket: Ticket, shown: Ticket, digest: string): string | undefined {
    const { model } = this;
    const { state, votes } = ticket;
    const isCostCompared = (shown.partial ?? ticket.cost_from ?? model.policyOf(ticket.kind)?.cost_from) === undefined;
    const isSame =
      isFor(ticket, { ...request, digest }) && (!isCostCompared || ticket.cost_max === (request.cost_max ?? 0));
    const isRejected = isSame && state === 'refused' && votes.some(({ approve }) => !approve);
    const isHeld = ticket.settled_early === true && model.time < (ticket.use_by ?? 0);
    const isAgain = request.again === ticket.id;
    if (!isOpen(state) && !hasRun(ticket) && !isHeld && (isAgain || (shown.partial === 'hidden' && !isRejected)))
      return undefined;
    if (isAgain) return state === 'no_effect' ? 'NOT_PERMITTED' : 'WRONG_STATE';
    if (!isSame) return 'KEY_REUSED';
    return shown.partial !== undefined && isOpen(state) ? 'NOT_PERMITTED' : 'ok';
  }

  private noteRepeat(shown: Ticket | undefined, status: string): void {
    if (shown?.partial === undefined) return;
    if (status === 'KEY_REUSED') this.findings.reach(`${shown.partial}_key_with_other_action`);
    else if (status === 'WRONG_STATE') this.findings.reach('partial_ticket_not_replaced');
    else if (isOpen(shown.state)) this.findings.reach('hidden_ticket_open');
    else this.findings.reach(hasRun(shown) ? `${shown.partial}_run_repeated` : 'hidden_rejection_repeated');
  }

  private checkFind(step: Step<'find_ticket'>): void {
    const { actor, request } = step;
    const holder = this.model.memory.holderOf(request);
    const shown = holder && this.byKey(actor.id, holder, request);
    this.findings.expect(RULE, 'the ticket of the key', ticketIn(step), shown ?? null);
    if (shown?.partial !== undefined) this.findings.reach(`${shown.partial}_ticket_found`);
  }

  /** An executor that presents the action of a run learns its outcome, and nothing about any other hidden ticket. */
  private checkStart(step: Step<'start'>): void {
    const { model, findings } = this;
    const { actor, request, status } = step;
    const { kind, resource, digest } = request;
    const known = model.memory.all.get(request.ticket);
    const shown = known && shownTo(model, actor.id, known, { resource, digest });
    if (shown !== undefined && shown.partial === undefined) return;
    const isPresented = known?.ticket.kind === kind && hasRun(known.ticket) && isFor(known.ticket, request);
    const expected = isPresented ? ['WRONG_STATE', shown] : ['UNKNOWN_TICKET', null];
    findings.expect(RULE, 'the result', [status, ticketIn(step)], expected);
    if (isPresented) findings.reach('partial_run_not_started');
  }
}
