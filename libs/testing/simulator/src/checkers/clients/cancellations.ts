import { POOL } from '@concordat/shared-state';
import type { ClientModel, Findings, Step } from './model';

const REMEMBERED = 4096;

/** Checks that members remember the latest cancelled lock calls of each party and of the pool (Spec §14.5). */
export class CancellationChecker {
  /** The position of each call among the cancellations of its party or the pool, and among all. */
  private readonly calls = new Map<string, { readonly holder: string; readonly own: number; readonly all: number }>();
  private readonly counts = new Map<string, number>();
  private total = 0;

  constructor(
    private readonly model: ClientModel,
    private readonly findings: Findings,
  ) {}

  check({ actor, request, status }: Step<'lock' | 'cancel_lock'>): void {
    if (status === 'NOT_PERMITTED') return;
    const { model, findings, calls, counts } = this;
    // Before protocol 4, members reject this field before they look up the call.
    if (status === 'INVALID_FIELD' && !model.isActive && 'unordered' in request) return;
    const name = `${model.ownerNameOf(actor)} ${request.call_id}`;
    const call = calls.get(name);
    const isRemembered = call !== undefined && (counts.get(call.holder) ?? 0) - call.own < REMEMBERED;
    if (request.op === 'lock') {
      findings.expect('lock-cancellation', 'whether the call is cancelled', status === 'LEASE_ENDED', isRemembered);
      const isOfOtherParty = (party: string): boolean => calls.has(`@${party} ${request.call_id}`);
      if (call === undefined && model.parties.some(isOfOtherParty)) findings.reach('cancellation_of_other_party');
      if (call === undefined || this.total - call.all < REMEMBERED) return;
      findings.reach(`cancellation_${isRemembered ? 'kept' : 'displaced'}`);
    } else if (!isRemembered) {
      const holder = model.partyOf(model.accountOf(actor)) ?? POOL;
      const own = (counts.get(holder) ?? 0) + 1;
      counts.set(holder, own);
      calls.set(name, { holder, own, all: ++this.total });
    }
  }
}
