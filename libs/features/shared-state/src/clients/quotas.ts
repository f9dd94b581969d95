import type { Caller } from '../namespaces';
import { fail, type Failure } from '../results';
import type { Store } from '../store';
import { keylessAccount, POOL_ACCOUNT, type Account } from './accounts';
import { fullName } from './client-record';
import type { ClientRegistry } from './client-registry';
import type { Shares } from './shares';
import { POOL, SHARE_NAMES, type AdmittedClient, type Holdings, type QuotaReport, type Resource } from './types';

/** The part of a party's share that its callers without a key may hold. */
const KEYLESS_PART = 1 / 2;
/** The part of the pool's bytes that only tickets may use. */
const FOR_TICKETS = 1 / 8;
const HELD = ['keys', 'leases', 'tickets', 'clients', 'bytes'] as const;

/** The caller against which new items count. No quota limits an operator. */
export type Payer = Pick<Caller, 'account' | 'isOperator'>;
/** What a request adds. A request for a ticket or its arguments has `tickets`, which may be 0. */
export type Growth = Partial<Holdings>;

export const accountOf = ({ account }: { readonly account?: Account | undefined }): Account => account ?? POOL_ACCOUNT;

/** Members sign failures, and those of protocol 4 must not change, so the excess is not one of their fields. */
const excesses = new WeakMap<Failure, number>();

/** Returns the amount by which a refused request would exceed its quota or share, or 0 for any other failure. */
export const excessOf = (failure: Failure): number => excesses.get(failure) ?? 0;

/** `holder` is the pool, a party or a client's full name. */
function exceeded(
  whose: 'pool_share' | 'keyless_share' | 'party_share' | 'client_quota',
  holder: string,
  limit: Resource,
  { max, wanted }: { readonly max: number; readonly wanted: number },
): Failure {
  const params = { holder, limit, max };
  const failure = { ...fail('STATE_FULL', `${whose}_reached`, params), ...params };
  excesses.set(failure, wanted - max);
  return failure;
}

/** Compares holdings with the quotas of clients and the shares of parties and the pool (Spec §17.3). */
export class Quotas {
  constructor(
    private readonly store: Store,
    private readonly shares: Shares,
    private readonly registry: ClientRegistry,
    /** Returns the amount that all accounts, including the pool, hold together. */
    private readonly totalOf: (resource: keyof Holdings) => number,
  ) {}

  /** Returns a failure if the growth would exceed a quota or share. Shrinking is always allowed. */
  refusal(payer: Payer, growth: Growth): Failure | undefined {
    if (payer.isOperator) return undefined;
    const account = accountOf(payer);
    for (const resource of HELD) {
      const more = growth[resource] ?? 0;
      if (more <= 0) continue;
      const refusal =
        account === POOL_ACCOUNT
          ? this.poolRefusal(resource, more, growth.tickets !== undefined)
          : this.partyRefusal(account, resource, more);
      if (refusal !== undefined) return refusal;
    }
    return undefined;
  }

  /**
   * Returns what a party's callers without a key hold, if the caller is one of them and the party has an account. The
   * callers of all parties share one id, so a limit for each id would let one party stop the others.
   */
  heldWithoutKey({ id, account }: Caller): Holdings | undefined {
    return id === '' && account !== undefined ? this.store.accounts.of(account) : undefined;
  }

  /** Returns true if the share of a party or the pool limits the payer's bytes. */
  hasByteShare({ account }: Payer): boolean {
    const holder = account === undefined ? POOL : this.store.accounts.partyOf(account);
    return this.shares.isLimited(holder) && this.shares.of(holder, 'bytes') !== undefined;
  }

  /** Returns the most that a client may hold, or undefined if only the swarm's limit applies. */
  maxOf({ party, quota }: AdmittedClient, resource: Resource): number | undefined {
    if (resource === 'clients') return undefined;
    return quota[resource] ?? partOf(this.shares.of(party, resource), this.shares.partOfClient(resource));
  }

  reportOfClient(client: AdmittedClient): QuotaReport {
    const held = this.store.accounts.of(client.id);
    return report(
      fullName(client),
      (resource) => this.maxOf(client, resource),
      (resource) => held[resource],
    );
  }

  reportOfShare(holder: string): QuotaReport {
    const held = this.store.accounts.ofParty(holder);
    return report(
      holder,
      (resource) => this.shares.of(holder, resource),
      (resource) => (holder === POOL ? this.heldByPool(resource) : held[resource]),
    );
  }

  private heldByPool(resource: keyof Holdings): number {
    return this.totalOf(resource) - this.store.accounts.total[resource];
  }

  private poolRefusal(resource: keyof Holdings, more: number, isForTicket: boolean): Failure | undefined {
    const share = this.shares.of(POOL, resource);
    const max = resource === 'bytes' && !isForTicket ? partOf(share, 1 - FOR_TICKETS) : share;
    if (max === undefined || this.heldByPool(resource) + more <= max) return undefined;
    return exceeded('pool_share', POOL, resource, { max, wanted: this.heldByPool(resource) + more });
  }

  private partyRefusal(account: Account, resource: keyof Holdings, more: number): Failure | undefined {
    const { accounts } = this.store;
    const party = accounts.partyOf(account);
    const share = this.shares.of(party, resource);
    const wanted = accounts.of(account)[resource] + more;
    if (account === keylessAccount(party)) {
      const max = partOf(share, KEYLESS_PART) ?? Infinity;
      if (wanted > max) return exceeded('keyless_share', party, resource, { max, wanted });
    } else {
      const client = this.registry.byId(account);
      const max = (client && this.maxOf(client, resource)) ?? Infinity;
      if (client !== undefined && wanted > max)
        return exceeded('client_quota', fullName(client), resource, { max, wanted });
    }
    if (share === undefined || accounts.ofParty(party)[resource] + more <= share) return undefined;
    return exceeded('party_share', party, resource, { max: share, wanted: accounts.ofParty(party)[resource] + more });
  }
}

const partOf = (share: number | undefined, part: number): number | undefined => share && Math.ceil(share * part);

function report(
  holder: string,
  maxOf: (resource: Resource) => number | undefined,
  heldOf: (resource: keyof Holdings) => number,
): QuotaReport {
  const limits = SHARE_NAMES.map((resource) => [resource, maxOf(resource)] as const);
  return {
    holder,
    max: Object.fromEntries(limits.filter(([, max]) => max !== undefined)),
    used: Object.fromEntries(HELD.map((resource) => [resource, heldOf(resource)])) as Holdings,
  };
}
