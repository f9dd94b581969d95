import { utf8Text, type Committee } from '@concordat/protocol';
import type { VoteGenerations } from './keep-alive/vote-generations';
import type { Keys } from './keys';
import { SPACES } from './layout';
import type { Lease } from './leases';
import type { Locks } from './locks';
import type { Caller } from './namespaces';
import type { Parts } from './parts';
import type { Expire } from './requests';
import { isFailure } from './results';

/** Ends leases that are revoked or have expired, together with their keys and locks. */
export class LeaseEnding {
  constructor(
    private readonly parts: Pick<Parts, 'store' | 'leases'> & { readonly keys: Keys; readonly locks: Locks },
    private readonly generations: VoteGenerations,
    private readonly onExpired: () => void,
  ) {}

  revoke(caller: Caller, id: number): object {
    const { leases } = this.parts;
    const lease = (caller.isOperator ? leases.all.get(id) : undefined) ?? leases.own(caller, id);
    if (isFailure(lease)) return lease;
    this.end(lease);
    return {};
  }

  /** Records a member's expiry votes, and ends the leases that have enough of them. */
  expire(committee: Committee, node: string, { leases: renewals, epoch, generation }: Expire): void {
    const { leases } = this.parts;
    const isCurrent = epoch === committee.epoch && generation === this.generations.of(node)?.generation;
    for (const renewal of renewals) {
      const lease = leases.all.get(renewal[0]);
      if (lease === undefined || (lease.renewer !== undefined && !isCurrent)) continue;
      if (!leases.isExpired(committee, node, renewal)) continue;
      this.end(lease);
      this.onExpired();
    }
  }

  /**
   * Ends a lease: deletes its keys and releases its locks at one revision. Watchers see ordinary deletes and releases.
   */
  end(lease: Lease): void {
    const { store, keys, locks, leases } = this.parts;
    store.revision++;
    for (const storageKey of leases.attachedTo(lease.id)) {
      if (storageKey[0] === SPACES.key) keys.apply(keys.plan({ key: utf8Text(storageKey.subarray(1)) }));
      else locks.removeClaim(storageKey, lease.id);
    }
    leases.remove(lease);
  }
}
