import type { Version } from '@concordat/page-tree';
import { Writer, type Hash } from '@concordat/protocol';
import { History } from './history';
import { keyBytes } from './keys';
import { accountOfEntry, decodeEntryHead, SPACES, type Space } from './layout';
import type { Limits } from './limits';
import { Store } from './store';
import { inheritTickets } from './tickets/inherit';

/** The shared state with which a successor starts, in the form that `SharedState.read` takes. */
export interface InitialState {
  readonly pages: Version;
  readonly revision: number;
  /** The counters and limits that are stored outside the tree. */
  readonly counters: Uint8Array;
}

/** The key spaces that a successor keeps. All others refer to the old swarm's members, operators or sessions. */
const INHERITED: readonly Space[] = [
  'key',
  'namespace',
  'readers',
  'policy',
  'version',
  'budget',
  'halt',
  'failures',
  'ticket',
  'ticketKey',
  'open',
  'dropping',
  'arguments',
  'retainedArguments',
  'ticketAccount',
  'client',
  'clientName',
  'clientList',
  'clientKey',
  'earlierPeriods',
  'ticketGroup',
  'ranAction',
  'shrinkable',
  'voted',
  'rejected',
  'keyRecord',
  'recordExpiry',
];
/** The inherited key spaces that count towards no limit. */
const UNCOUNTED: ReadonlySet<number | undefined> = new Set([
  SPACES.account,
  SPACES.accessRules,
  SPACES.previousCode,
  SPACES.applicationPause,
  SPACES.applicationRestore,
  SPACES.application,
  SPACES.applicationUsage,
  SPACES.retention,
  SPACES.idempotencyRecord,
  SPACES.idempotencyExpiry,
  SPACES.idempotencyUsage,
]);

/**
 * Returns the revision after which a successor continues: the time at which the old swarm had stopped, in microseconds.
 * A swarm issues far less than one revision per microsecond, so its revision never reaches the clock. The result
 * therefore exceeds the revisions of all earlier swarms, including those that the snapshot does not know (ADR 41).
 */
export const revisionAfter = (stoppedAt: number): number => stoppedAt * 1000;

/**
 * Converts the last known state of a swarm into the initial state of its successor (Spec §7.13). A genesis contains the
 * digest of the result, so the order of the changes to the tree is part of the protocol.
 */
export function successorState(
  hash: Hash,
  old: { readonly limits: Limits; readonly pages: Version | undefined },
  stoppedAt: number,
): InitialState {
  const store = new Store(hash, old.pages);
  const inherited = new Set<number | undefined>(INHERITED.map((space) => SPACES[space]));
  for (const [storageKey, stored] of old.pages?.entries() ?? []) {
    if (UNCOUNTED.has(storageKey[0])) continue;
    const isKey = storageKey[0] === SPACES.key;
    const isLeased = isKey && decodeEntryHead(stored).lease !== null;
    if (isLeased) {
      const account = accountOfEntry(stored);
      store.accounts.add(account, 'keys', -1);
      store.accounts.add(account, 'bytes', -keyBytes(storageKey, stored.length, decodeEntryHead(stored).lease));
    }
    if (isLeased || !inherited.has(storageKey[0])) store.tree.delete(storageKey);
    else {
      store.bytes += storageKey.length + stored.length;
      store.keys += Number(isKey);
    }
  }
  store.limits = old.limits;
  store.revision = revisionAfter(stoppedAt);
  const history = new History(store);
  // A watcher of the old swarm may have seen changes that the snapshot lacks, so it must read the state again.
  history.compacted = store.revision;
  inheritTickets({ store, history }, stoppedAt);
  history.flush();
  store.accounts.dropTransient();
  store.accounts.flush();
  const counters = new Writer();
  store.write(counters);
  history.write(counters);
  return { pages: store.tree.commit(), revision: store.revision, counters: counters.bytes() };
}
