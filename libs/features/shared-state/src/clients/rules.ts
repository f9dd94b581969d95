import { type EpochTable, hadFeature } from '@concordat/protocol';
import { Records } from '../changes/records';
import type { Store } from '../store';
import type { AccessRules, Share } from './types';

/** The access rules, and the shares that the operators have set, by party or `POOL`. */
export interface Terms extends AccessRules {
  readonly shares: readonly (readonly [holder: string, share: Share])[];
  /** Present in a swarm that was founded with protocol 5 or later, whose clients have a larger default quota. */
  readonly large_quotas?: true;
}

const NAME = 'rules';
const OF_UPGRADED_SWARM: Terms = { closed: false, default_shares: 'off', shares: [] };
const OF_NEW_SWARM: Terms = { ...OF_UPGRADED_SWARM, default_shares: 'after_first_client' };

/** Returns true if each member has an operator of its own name, as `concordat party found` arranges it. */
const isOfParties = ({ members, operatorNames = [] }: EpochTable): boolean =>
  members.every(({ nodeId }) => operatorNames.includes(nodeId));

/** Returns the rules with which an empty state starts, or undefined if its protocol has no rules. */
function foundingTerms(genesis: EpochTable): Terms | undefined {
  if (!hadFeature(genesis, 'admittedClients')) return undefined;
  return {
    ...OF_NEW_SWARM,
    ...(hadFeature(genesis, 'largeQuotas') && { large_quotas: true }),
    ...(hadFeature(genesis, 'ownershipByParty') && isOfParties(genesis) && { owners_by_party: true }),
  };
}

/** Stores the operators' rules for clients (Spec §17.4). */
export class Rules {
  private readonly records: Records<Terms>;
  private readonly founding: Terms | undefined;

  /** `genesis` is passed only for an empty state. */
  constructor(
    private readonly store: Store,
    genesis?: EpochTable,
  ) {
    this.founding = genesis && foundingTerms(genesis);
    this.records = new Records(store, 'accessRules');
  }

  get terms(): Terms {
    return this.records.get(NAME) ?? this.founding ?? OF_UPGRADED_SWARM;
  }

  set(change: Partial<Terms>): void {
    this.records.set(NAME, { ...this.terms, ...change });
  }

  /** Stores a new swarm's rules with the first change of its state, because only a changed state has a tree. */
  endBatch(): void {
    if (this.founding !== undefined && this.records.size === 0 && this.store.revision > 0) this.set({});
  }
}
