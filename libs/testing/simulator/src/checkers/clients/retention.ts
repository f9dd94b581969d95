import { isFailure, isRead, type StateOperation } from '@concordat/shared-state';
import { isOpen } from '../tickets';
import { Census } from './census';
import type { ClientModel, Findings, Step } from './model';

/** Checks when members drop ended tickets (Spec §15.6). No schedule has more of them than one batch may drop. */
export class RetentionChecker {
  /** The log time from which each ended ticket may be dropped. */
  private readonly keptUntil = new Map<number, number>();
  private readonly full = new Set<string>();
  /** The accounts that lost a ticket after they had run out of bytes. */
  private readonly relieved = new Set<string>();

  constructor(
    private readonly model: ClientModel,
    private readonly findings: Findings,
  ) {}

  /** Returns the census on which a request executes, which lacks the tickets that members must drop first. */
  censusBefore(request: StateOperation, census: Census): Census {
    const old = [...census.tickets.values()].filter(({ id }) => this.isOld(id));
    if (old.length === 0 || !this.model.isActive) return census;
    this.findings.reach(isRead(request) ? 'old_ticket_kept_by_read' : 'old_ticket_dropped');
    if (isRead(request)) return census;
    for (const { account } of old) if (this.full.has(account)) this.relieved.add(account);
    return new Census(
      census.version,
      old.map(({ id }) => id),
    );
  }

  check({ request, before, after }: Pick<Step, 'request' | 'before' | 'after'>): void {
    if (before === after) return;
    const { model, findings, keptUntil } = this;
    for (const id of keptUntil.keys()) {
      const isKept = after.tickets.has(id);
      // Before protocol 4, only ticket requests drop old tickets. `checkFree` knows which ones freeing deletes.
      const mayDrop =
        request.op === 'free_client' || (this.isOld(id) && ['ask', 'upload_arguments'].includes(request.op));
      if (isKept || !mayDrop)
        findings.expect('ticket-retention', `whether ticket ${id} is kept`, isKept, before.tickets.has(id));
      if (!isKept) keptUntil.delete(id);
    }
    for (const { id, state, policy, policy_version: version } of after.tickets.values())
      if (!isOpen(state) && !keptUntil.has(id))
        keptUntil.set(id, model.time + (model.policies.get(policy)?.[version - 1]?.keep_ms ?? Infinity));
  }

  /** Notes the writes that fit only after a drop. The check of quotas verifies their results. */
  noteRoom({ actor, request, result }: Step): void {
    if (request.op !== 'put') return;
    const account = this.model.accountOf(actor);
    if (isFailure(result) && result.limit === 'bytes') this.full.add(account);
    if (!isFailure(result) && this.relieved.has(account)) this.findings.reach('room_after_drop');
  }

  private isOld(ticket: number): boolean {
    return this.model.time >= (this.keptUntil.get(ticket) ?? Infinity);
  }
}
