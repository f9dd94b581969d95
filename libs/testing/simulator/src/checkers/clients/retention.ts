import { isFailure, isRead, type StateOperation, type Ticket } from '@concordat/shared-state';
import type { Census } from './census';
import type { ClientModel, Findings, Step } from './model';
import type { QuotaChecker } from './quotas';
import { hasRun, isRejected, isShrunk, lifeOf, type Known } from './ticket-memory';

const idsOf = (tickets: readonly Known[]): number[] => tickets.map(({ ticket }) => ticket.id);
const votedLast = (tickets: readonly Known[]): Known[] =>
  tickets.toSorted((a, b) => Math.sign(a.ticket.votes.length) - Math.sign(b.ticket.votes.length));
const isWhole = ({ ticket }: Known, { tickets }: Census): boolean => tickets.has(ticket.id);

/**
 * Checks when members drop or shrink ended tickets, and when they forget keys (Spec §15.6, §15.11). No schedule has more
 * of them than one batch may visit.
 */
export class RetentionChecker {
  private readonly full = new Set<string>();
  /** The accounts that lost a ticket after they had run out of bytes. */
  private readonly relieved = new Set<string>();

  constructor(
    private readonly model: ClientModel,
    private readonly findings: Findings,
    private readonly quotas: Pick<QuotaChecker, 'missingBytes'>,
  ) {}

  /** Checks the state on which the first write of a batch executes. */
  checkCleanup(after: Census): void {
    const { model, findings } = this;
    const { memory } = model;
    if (model.hasKeyRecords) {
      const wasIndexed = memory.indexedAt !== undefined;
      memory.onWrite(model.time);
      if (!wasIndexed && memory.runs.length > 0) findings.reach('run_indexed_after_upgrade');
      this.extendPeriods();
      memory.hasRejectionIndex ||= model.keepsRejections;
    }
    for (const known of this.wholeTickets) {
      const isDue = model.isActive && this.isOld(known);
      findings.expect('ticket-retention', `whether ticket ${known.ticket.id} is kept`, isWhole(known, after), !isDue);
      if (isDue) this.drop(known);
    }
    this.checkRecords(after);
    this.compareRecords(after);
  }

  /** Checks what a request removed, and follows its tickets. */
  checkRequest(step: Step): void {
    const { model, findings } = this;
    const { request, before, after } = step;
    if (model.isActive && isRead(request) && this.wholeTickets.some((known) => this.isOld(known)))
      findings.reach('old_ticket_kept_by_read');
    const gone = before === after ? [] : this.wholeTickets.filter((known) => !isWhole(known, after));
    for (const known of gone.filter((each) => this.mayDelete(request, each))) model.memory.forget(known);
    this.checkEarly(
      step,
      gone.filter((known) => !this.mayDelete(request, known)),
    );
    this.noteRoom(step);
    if (before === after) return;
    model.memory.follow(after, model.time, (kind) => model.policyOf(kind));
    if (model.hasKeyRecords) this.extendPeriods();
    this.compareRecords(after);
    const isOwnRecord = (known: Known): boolean => isShrunk(known) && 'id' in request && known.account === request.id;
    if (request.op === 'free_client' && step.status === 'ok' && model.memory.runs.some(isOwnRecord))
      findings.reach('record_kept_by_free');
  }

  private get wholeTickets(): Known[] {
    return [...this.model.memory.all.values()].filter((known) => !isShrunk(known));
  }

  private isOld({ endedAt, keepMs, ticket }: Known): boolean {
    return this.model.time >= Math.max(endedAt + keepMs, ticket.settled_early === true ? (ticket.use_by ?? 0) : 0);
  }

  /** Before protocol 4, only ticket requests drop old tickets. `checkFree` knows which ones freeing deletes. */
  private mayDelete({ op }: StateOperation, known: Known): boolean {
    return op === 'free_client' || (op === 'ask' && !this.model.isActive && this.isOld(known));
  }

  private extendPeriods(): void {
    for (const policy of this.model.currentPolicies)
      for (const known of this.model.memory.extend(policy))
        if (known.endedAt < Infinity) this.findings.reach(isShrunk(known) ? 'record_extended' : 'ticket_extended');
  }

  private drop(known: Known): void {
    const { model, findings } = this;
    findings.reach('old_ticket_dropped');
    if (this.full.has(known.account)) this.relieved.add(known.account);
    const isRun = model.hasKeyRecords && hasRun(known.ticket);
    if (isRun) findings.reach(known.rememberMs > 0 ? 'ticket_shrunk' : 'key_opted_out');
    if (isRun && known.rememberMs > 0) known.firstLifeMs = lifeOf(known);
    else model.memory.forget(known);
  }

  private checkRecords({ records }: Census): void {
    const { model, findings } = this;
    const { memory, time } = model;
    const shrunk = memory.runs.filter(isShrunk);
    const isOverdue = (known: Known): boolean => time >= memory.latestEndOf(known, time);
    // Members visit records in the order of their first deadlines, and wait for one whose deadline has moved a little.
    const mayWait = shrunk.some((known) => time >= known.endedAt + (known.firstLifeMs ?? 0) && !isOverdue(known));
    for (const known of shrunk) {
      const { id, kind } = known.ticket;
      const isKept = records.has(id);
      const mustStay = time < memory.earliestEndOf(known);
      if (mustStay || (isOverdue(known) && !mayWait))
        findings.expect('key-retention', `whether the key of ticket ${id} is remembered`, isKept, mustStay);
      const policy = model.policyOf(kind);
      if (mustStay && policy !== undefined && memory.outlives(known, policy)) findings.reach('record_outlives_policy');
      if (mustStay && time >= known.endedAt + lifeOf(known)) findings.reach('record_outlives_gap');
      if (isKept) continue;
      findings.reach(known.gapMs > 0 ? 'key_forgotten_after_gap' : 'key_forgotten');
      memory.forget(known);
    }
  }

  private compareRecords({ records, indexed }: Census): void {
    const { runs } = this.model.memory;
    const sorted = (ids: ReadonlySet<number>): number[] => [...ids].sort((a, b) => a - b);
    this.findings.expect('key-retention', 'the list of key records', sorted(records), idsOf(runs.filter(isShrunk)));
    this.findings.expect('key-retention', 'the index of actions', sorted(indexed), idsOf(runs));
  }

  /** A write that lacks bytes shrinks its account's oldest tickets, as far as their policies allow, unless it cannot fit. */
  private checkEarly(step: Step, gone: readonly Known[]): void {
    const shrunk = votedLast(gone);
    const { model, findings, quotas } = this;
    const { actor, request, result, before, after } = step;
    const isFull = isFailure(result) && result.limit === 'bytes' && request.op !== 'call_app';
    if (!isFull && shrunk.length === 0) return;
    const held = this.wholeTickets.filter(({ account }) => account === model.accountOf(actor));
    const own = held.filter(({ ticket }) => this.mayShrinkEarly(ticket));
    const allowed = votedLast(own).filter(({ ticket }) => model.policyOf(ticket.kind)?.shrink_early === true);
    const [missing] = quotas.missingBytes(step, before);
    const isExact = request.op === 'put' && request.lease === undefined;
    const isUseless = missing === undefined || (isExact && missing > before.reclaimableBytes(idsOf(allowed)));
    const left = after.reclaimableBytes(idsOf(allowed.slice(shrunk.length)));
    const mayStop = !isFull || quotas.missingBytes(step, after).some((bytes) => bytes > left);
    const expected = mayStop ? allowed.slice(0, isUseless ? 0 : shrunk.length) : allowed;
    findings.expect('ticket-retention', 'the list of tickets that shrank early', idsOf(shrunk), idsOf(expected));
    if (isFull && own.length > allowed.length) findings.reach('full_without_shrinking');
    if (isFull && shrunk.length < allowed.length) findings.reach('too_large_for_shrinking');
    if (!isFull) findings.reach('room_after_early_shrink');
    const mayLose = ({ ticket }: Known): boolean => ticket.state === 'lapsed' && isRejected(ticket);
    if (shrunk.length > 0 && held.some(mayLose)) findings.reach('rejection_kept_whole');
    for (const known of shrunk) this.shrinkEarly(known);
  }

  private mayShrinkEarly(ticket: Ticket): boolean {
    const { model } = this;
    if (!model.keepsRejections) return model.hasKeyRecords && hasRun(ticket);
    return (hasRun(ticket) || ticket.state === 'lapsed') && !isRejected(ticket);
  }

  private shrinkEarly(known: Known): void {
    const { model, findings } = this;
    if (hasRun(known.ticket)) {
      if (known.rememberMs === 0) findings.reach('early_record_without_period');
      known.firstLifeMs = lifeOf(known);
    } else {
      findings.reach('lapsed_ticket_deleted_early');
      model.memory.forget(known);
    }
  }

  /** Notes the writes that fit only after a drop. The check of quotas verifies their results. */
  private noteRoom({ actor, request, result }: Step): void {
    if (request.op !== 'put') return;
    const account = this.model.accountOf(actor);
    if (isFailure(result) && result.limit === 'bytes') this.full.add(account);
    if (!isFailure(result) && this.relieved.has(account)) this.findings.reach('room_after_drop');
  }
}
