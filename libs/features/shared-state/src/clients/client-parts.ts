import type { Basis } from '../callers';
import type { Signers } from '../changes/signers';
import type { Store } from '../store';
import type { ClientRegistry } from './client-registry';
import type { Quotas } from './quotas';
import type { Rules } from './rules';
import type { Shares } from './shares';

/** The components that the classes for admitted clients share. */
export interface ClientParts {
  readonly store: Store;
  readonly basis: () => Basis;
  readonly signers: () => Signers;
  readonly registry: ClientRegistry;
  readonly rules: Rules;
  readonly shares: Shares;
  readonly quotas: Quotas;
}
