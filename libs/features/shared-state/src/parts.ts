import type { AppRegistry } from './applications/app-registry';
import type { Quotas } from './clients/quotas';
import type { History } from './history';
import type { Leases } from './leases';
import type { Namespaces } from './namespaces';
import type { Store } from './store';

/** The components that `Keys` and `Locks` share. */
export interface Parts {
  readonly store: Store;
  readonly history: History;
  readonly leases: Leases;
  readonly namespaces: Namespaces;
  readonly quotas: Quotas;
  readonly apps: AppRegistry;
}
