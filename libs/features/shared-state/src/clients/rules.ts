import { Records } from '../changes/records';
import type { Store } from '../store';
import type { AccessRules, Share } from './types';

/** The access rules, and the shares that the operators have set, by party or `POOL`. */
export interface Terms extends AccessRules {
  readonly shares: readonly (readonly [holder: string, share: Share])[];
}

const NAME = 'rules';
const OF_UPGRADED_SWARM: Terms = { closed: false, default_shares: 'off', shares: [] };
const OF_NEW_SWARM: Terms = { ...OF_UPGRADED_SWARM, default_shares: 'after_first_client' };

/** Stores the operators' rules for clients (Spec §17.4). */
export class Rules {
  private readonly records: Records<Terms>;

  /** `isNew` is true for the empty state of a swarm that was founded with protocol 4 or later. */
  constructor(
    private readonly store: Store,
    private readonly isNew: boolean,
  ) {
    this.records = new Records(store, 'accessRules');
  }

  get terms(): Terms {
    return this.records.get(NAME) ?? (this.isNew ? OF_NEW_SWARM : OF_UPGRADED_SWARM);
  }

  set(change: Partial<Terms>): void {
    this.records.set(NAME, { ...this.terms, ...change });
  }

  /** Stores a new swarm's rules with the first change of its state, because only a changed state has a tree. */
  endBatch(): void {
    if (this.isNew && this.records.size === 0 && this.store.revision > 0) this.set({});
  }
}
