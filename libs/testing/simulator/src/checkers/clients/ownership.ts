import { isFailure, type StateOperation } from '@concordat/shared-state';
import type { Census } from './census';
import type { ClientModel, Findings, Step } from './model';

const RULE = 'client-ownership';
/** The reasons with which members refuse a caller that is not the owner. */
const NOT_OWNER: readonly unknown[] = ['not_lease_owner', 'lease_of_other_party', 'may_not_revoke'];

interface Owned {
  readonly owner: string;
  readonly party?: string | undefined;
}

/** Returns the ids of the leases that a request names. */
function leasesIn(request: StateOperation): readonly number[] {
  if (request.op === 'renew') return request.leases;
  return 'lease' in request && typeof request.lease === 'number' ? [request.lease] : [];
}

const ownerOfTicket = ({ tickets }: Census, id: number): Owned | undefined => {
  const ticket = tickets.get(id);
  return ticket && { owner: ticket.requester, party: ticket.party };
};

/** Checks one request: its new items belong to its caller, and it uses or ends only the caller's items (Spec §17.9). */
export class OwnershipChecker {
  private readonly party: string | undefined;

  constructor(
    private readonly model: ClientModel,
    private readonly findings: Findings,
    private readonly step: Step,
  ) {
    this.party = model.ownerPartyOf(step.actor);
  }

  check(): void {
    const { actor, request, result, before } = this.step;
    this.checkNewItems();
    if (request.op === 'lock' || request.op === 'cancel_lock') this.checkLockCall();
    if (request.op === 'revoke_ticket' && !actor.hasOperatorRights)
      this.checkUse('ticket', ownerOfTicket(before, request.ticket), !isFailure(result));
    if (request.op === 'revoke' && actor.hasOperatorRights) return;
    for (const id of leasesIn(request)) {
      const isUsed = !isFailure(result) && !('ended' in result && result.ended.includes(id));
      this.checkUse('lease', before.leases.get(id), isUsed);
    }
  }

  private owns({ owner, party }: Owned): boolean {
    return owner === this.step.actor.id && (party === undefined || this.party === undefined || party === this.party);
  }

  private checkNewItems(): void {
    const { actor, request, before, after } = this.step;
    const expect = (item: string, found: Owned | undefined): void =>
      this.findings.expect(
        RULE,
        `the owner of ${item}`,
        [found?.owner, found?.party ?? ''],
        [actor.id, this.party ?? ''],
      );
    for (const [id, lease] of after.leases) if (!before.leases.has(id)) expect(`lease ${id}`, lease);
    for (const id of after.tickets.keys())
      if (!before.tickets.has(id)) expect(`ticket ${id}`, ownerOfTicket(after, id));
    if (request.op !== 'upload_arguments' && request.op !== 'ask') return;
    for (const [part, owner] of [...before.uploads, ...after.uploads]) {
      if (before.uploads.has(part) === after.uploads.has(part)) continue;
      this.findings.expect(RULE, `the owner of the part ${part}`, owner, this.model.ownerNameOf(actor));
      if (this.party !== undefined && request.op === 'ask') this.findings.reach('upload_of_own_party');
    }
  }

  /** A repeated or cancelled call finds only a lease of its own caller. */
  private checkLockCall(): void {
    const { result, before, after } = this.step;
    for (const [id, lease] of before.leases)
      if (!after.leases.has(id) || ('lease' in result && result.lease === id)) this.checkUse('lock', lease, true);
  }

  private checkUse(item: 'lease' | 'lock' | 'ticket', owned: Owned | undefined, isUsed: boolean): void {
    if (owned === undefined) return;
    const { findings } = this;
    const { actor, request, result } = this.step;
    const isOwn = this.owns(owned);
    const isRefused = isFailure(result) ? NOT_OWNER.includes(result.reason) : !isUsed;
    if (isUsed || isRefused) findings.expect(RULE, `whether the caller may use the ${item}`, isUsed, isOwn);
    if (isUsed && actor.id !== actor.keyId && request.op !== 'lock') findings.reach('later_key_used_item');
    if (actor.id !== '' || owned.owner !== '') return;
    if (isRefused && item !== 'lock') findings.reach(`${item}_of_other_party`);
    if (isUsed && this.party !== undefined) findings.reach(owned.party ? `${item}_of_own_party` : 'item_before_rule');
    if (isUsed && owned.party !== undefined && owned.party !== actor.party) findings.reach('item_after_rule');
  }
}
