import type { EpochTable } from '@concordat/protocol';
import type { Limits } from '../limits';
import { fail, isFailure, type Failure } from '../results';
import type { Store } from '../store';
import { ARGUMENT_SHARES, TICKET_BOUNDS } from '../tickets/bounds';
import type { Rules, Terms } from './rules';
import { CLIENT_BOUNDS, POOL, SHARE_NAMES, type Resource, type SetShare } from './types';

/** The pool's part of what the default shares divide. */
const POOL_PART = 1 / 4;
/** With four parties, the large part holds the tickets and records of 1,000 actions a day for 400 days. */
const CLIENT_PART = { usual: 1 / 4, large: 2 / 3 } as const;
/** The part of the client table for the sessions of operators' and members' keys. */
export const RESERVED_RECORDS = 1 / 16;
/** The parts of the limits that default shares leave out. The bytes are for the large arguments of ended tickets. */
const UNDIVIDED: Partial<Record<Resource, number>> = { bytes: ARGUMENT_SHARES.ended, records: RESERVED_RECORDS };

/** Returns what the default shares divide, if `taken` of a limit is assigned or held by parties that have left. */
const restOf = (resource: Resource, limit: number, taken: number): number =>
  Math.max(0, Math.ceil(limit * (1 - (UNDIVIDED[resource] ?? 0))) - taken);

/** Returns the pool's share under the default shares. */
export const defaultPoolShare = (resource: Resource, limit: number, taken: number): number =>
  Math.floor(restOf(resource, limit, taken) * POOL_PART);

/** Divides the swarm's limits among the parties and the pool (Spec §17.4). */
export class Shares {
  constructor(
    private readonly store: Store,
    private readonly rules: Rules,
    private readonly table: () => EpochTable,
  ) {}

  /** Returns the part of its party's share that one client may hold by default. */
  partOfClient(resource: Resource): number {
    return resource === 'bytes' && this.rules.terms.large_quotas === true ? CLIENT_PART.large : CLIENT_PART.usual;
  }

  isParty(name: string): boolean {
    return this.table().members.some(({ nodeId }) => nodeId === name);
  }

  /** Returns true if any resource of a party's callers is limited. */
  isLimited(party: string): boolean {
    const { default_shares: defaults, shares } = this.rules.terms;
    return defaults === 'on' || shares.some(([holder]) => holder === party);
  }

  /** Returns the share of a party or the pool, or undefined if only the swarm's limit applies. */
  of(holder: string, resource: Resource): number | undefined {
    const explicit = this.explicit(holder, resource);
    if (explicit !== undefined) return explicit;
    if (holder !== POOL && !this.isParty(holder)) return 0;
    if (resource === 'clients') return holder === POOL ? undefined : this.defaultOf(holder, resource);
    const { default_shares: defaults } = this.rules.terms;
    if (defaults === 'on') return this.defaultOf(holder, resource);
    if (defaults === 'off' || holder !== POOL) return undefined;
    const assigned = sumOf(this.current, resource);
    // The pool's bytes are always limited in a new swarm, so that a part of them stays free for tickets.
    return assigned > 0 || resource === 'bytes' ? this.limitOf(resource) - assigned : undefined;
  }

  set(request: SetShare): Failure | undefined {
    const checked = this.check(request);
    if (isFailure(checked)) return checked;
    this.rules.set(checked);
    return undefined;
  }

  /** Returns the shares as they would be after a request. */
  check(request: SetShare): Pick<Terms, 'shares'> | Failure {
    const { party } = request;
    if (party !== POOL && !this.isParty(party)) return fail('INVALID_FIELD', 'not_party', { field: 'party', party });
    if (party === POOL && typeof request.clients === 'number')
      return fail('INVALID_FIELD', 'pool_has_no_clients', { field: 'clients' });
    const limits = SHARE_NAMES.flatMap((resource) => {
      const max = request[resource] === undefined ? this.explicit(party, resource) : request[resource];
      return typeof max === 'number' ? [[resource, max] as const] : [];
    });
    const others = this.current.filter(([holder]) => holder !== party);
    const shares: Terms['shares'] = limits.length === 0 ? others : [...others, [party, Object.fromEntries(limits)]];
    return this.excess(shares, this.store.limits) ?? { shares };
  }

  /** Returns the failure of `fitInto`, and changes nothing. */
  checkLimits(limits: Limits): Failure | undefined {
    return this.excess(this.current, limits);
  }

  /** Prepares for new limits of the state. Returns a failure if the shares would exceed them. */
  fitInto(limits: Limits): Failure | undefined {
    const shares = this.current;
    const refusal = this.excess(shares, limits);
    // A party that joins again must not get back a share that no longer fits.
    if (refusal === undefined && shares.length < this.rules.terms.shares.length) this.rules.set({ shares });
    return refusal;
  }

  /** The shares that operators have set, without those of parties that have left. */
  private get current(): Terms['shares'] {
    return this.rules.terms.shares.filter(([holder]) => holder === POOL || this.isParty(holder));
  }

  private explicit(holder: string, resource: Resource): number | undefined {
    const max = this.rules.terms.shares.find(([name]) => name === holder)?.[1][resource];
    return max !== undefined && (holder === POOL || this.isParty(holder)) ? max : undefined;
  }

  private defaultOf(holder: string, resource: Resource): number {
    const set = this.current.filter(([, share]) => share[resource] !== undefined);
    const limit = this.limitOf(resource);
    const taken = sumOf(set, resource) + this.heldByDeparted(resource);
    const rest = restOf(resource, limit, taken);
    const isPoolSet = set.some(([name]) => name === POOL);
    const parties = this.table().members.length - set.length + Number(isPoolSet);
    if (parties === 0) return rest;
    const ofPool = isPoolSet || resource === 'clients' ? 0 : defaultPoolShare(resource, limit, taken);
    return holder === POOL ? ofPool : Math.floor((rest - ofPool) / parties);
  }

  private heldByDeparted(resource: Resource): number {
    if (resource === 'records') return 0;
    const { accounts } = this.store;
    const { members } = this.table();
    return members.reduce((left, { nodeId }) => left - accounts.ofParty(nodeId)[resource], accounts.total[resource]);
  }

  private excess(shares: Terms['shares'], limits: Limits): Failure | undefined {
    for (const resource of SHARE_NAMES) {
      const [total, limit] = [sumOf(shares, resource), this.limitOf(resource, limits)];
      // A successor can have a smaller client table than its inherited shares. Operators must be able to lower them.
      const excessBefore = Math.max(0, sumOf(this.current, resource) - this.limitOf(resource));
      if (total - limit > excessBefore)
        return fail('INVALID_FIELD', 'shares_exceed_limit', { field: resource, total, max: limit });
    }
    return undefined;
  }

  private limitOf(resource: Resource, limits = this.store.limits): number {
    if (resource === 'tickets') return TICKET_BOUNDS.open;
    if (resource === 'records') return this.table().clientsMax;
    return resource === 'clients' ? CLIENT_BOUNDS.clients : limits[resource];
  }
}

const sumOf = (shares: Terms['shares'], resource: Resource): number =>
  shares.reduce((total, [, share]) => total + (share[resource] ?? 0), 0);
