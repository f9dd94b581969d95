import type { Version } from '@concordat/page-tree';
import { supports, Writer, type Hash, type ProtocolFeature } from '@concordat/protocol';
import { AppRegistry } from './applications/app-registry';
import { Rules } from './clients/rules';
import { History } from './history';
import { keyBytes } from './keys';
import { accountOfEntry, decodeEntryHead, SPACES, type Space } from './layout';
import type { Limits } from './limits';
import { CURSOR_KEYS } from './retention/backfill';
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
const APP_REPAIRS = [SPACES.previousCode, SPACES.applicationPause, SPACES.applicationRestore];
/** The inherited key spaces that count towards no limit. */
const UNCOUNTED: ReadonlySet<number | undefined> = new Set([
  SPACES.account,
  SPACES.accessRules,
  ...APP_REPAIRS,
  SPACES.application,
  SPACES.applicationUsage,
  SPACES.retention,
  SPACES.idempotencyRecord,
  SPACES.idempotencyExpiry,
  SPACES.idempotencyUsage,
]);

function hasEntries(pages: Version | undefined, space: number): boolean {
  const [first] = pages?.entries(Uint8Array.of(space)) ?? [];
  return first?.[0][0] === space;
}

/** Returns true if a state has admitted clients, their holdings or their rules, which need protocol 4. */
export const hasClientData = (pages: Version | undefined): boolean =>
  [SPACES.accessRules, SPACES.client, SPACES.account].some((space) => hasEntries(pages, space));

/** Returns true if a state has applications, which need protocol 4. */
export const hasAppData = (pages: Version | undefined): boolean => hasEntries(pages, SPACES.application);

/** Returns true if a state has key or idempotency records, replaced keys or rules that a protocol would ignore. */
export function hasUnsupportedData(hash: Hash, pages: Version | undefined, protocol: number): boolean {
  const apps = () => new AppRegistry(new Store(hash, pages)).all;
  const terms = () => new Rules(new Store(hash, pages)).terms;
  const uses: readonly (readonly [ProtocolFeature, () => boolean])[] = [
    ['keyRecords', () => hasEntries(pages, SPACES.retention)],
    ['earlierRejections', () => new Store(hash, pages).tree.get(CURSOR_KEYS.earlierRejections) !== undefined],
    ['keyReplacement', () => hasEntries(pages, SPACES.clientKey)],
    ['appRepairs', () => APP_REPAIRS.some((space) => hasEntries(pages, space))],
    ['appRepairs', () => apps().some((app) => app.lone_pause !== undefined)],
    ['sandboxVersions', () => apps().some((app) => app.sandbox !== undefined)],
    ['largeQuotas', () => terms().large_quotas !== undefined],
    ['ownershipByParty', () => terms().owners_by_party !== undefined],
  ];
  return uses.some(([feature, isUsed]) => !supports(protocol, feature) && isUsed());
}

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
