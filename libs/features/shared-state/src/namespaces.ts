import { asciiBytes, asciiText, utf8Text } from '@concordat/protocol';
import { inSpace, storageKeyOf, type Space } from './layout';
import { BOUNDS } from './limits';
import type { SetNamespace } from './requests';
import { fail, full, type Failure } from './results';
import { splitByPrefix, type KeyRange, type PrefixRange } from './scopes/key-ranges';
import type { Store } from './store';

/** The client on whose behalf a request acts. */
export interface Caller {
  /** The client id; empty if a gateway signed the request for a caller without a key. */
  readonly id: string;
  readonly isOperator: boolean;
  /** The client that signed the envelope. It differs from `id` under a delegation, and is absent for a gateway. */
  readonly signer?: string;
  /** The member whose gateway or key made the request. It may manage that party's clients. */
  readonly party?: string;
  /** The party of a caller without a key, while ownership ends at the party's border (Spec §17.9). */
  readonly ownerParty?: string;
  /** The account against which the caller's items count (Spec §17.3). Absent for the pool. */
  readonly account?: string | undefined;
  /** True for an admitted client with the role `restricted`. */
  readonly isRestricted?: boolean;
}

/** A prefix under which only the listed clients may write keys and acquire locks. */
export interface Namespace {
  readonly prefix: string;
  readonly writers: readonly string[];
  /** The restricted clients that may read besides the writers. Absent if there are none. */
  readonly readers?: readonly string[];
}

const CLIENT_ID_LENGTH = 43;

/** The clients that each namespace lists in one role, by prefix. */
type Lists = Map<string, ReadonlySet<string>>;

function readLists(store: Store, space: Space): Lists {
  const lists: Lists = new Map();
  for (const [storageKey, ids] of store.below(inSpace(space).bytes())) {
    const each = asciiText(ids).match(new RegExp(`.{${CLIENT_ID_LENGTH}}`, 'g'));
    lists.set(utf8Text(storageKey.subarray(1)), new Set(each));
  }
  return lists;
}

/**
 * Controls write access by key prefix (Spec §14.4), and the read access of restricted clients (Spec §17.7). Every other
 * caller may write the keys that are outside all namespaces.
 */
export class Namespaces {
  private readonly writers: Lists;
  private readonly readers: Lists;
  private ranges: readonly PrefixRange[] | undefined;

  constructor(private readonly store: Store) {
    this.writers = readLists(store, 'namespace');
    this.readers = readLists(store, 'readers');
  }

  /** All namespaces, sorted by prefix. */
  get all(): Namespace[] {
    return [...this.writers]
      .map(([prefix, ids]) => {
        const readers = this.readers.get(prefix);
        return { prefix, writers: [...ids], ...(readers && { readers: [...readers] }) };
      })
      .sort((a, b) => (a.prefix < b.prefix ? -1 : 1));
  }

  /**
   * Returns a failure if the caller may not write the key or acquire the lock with this name. The namespace with the
   * longest matching prefix applies.
   */
  refusal({ id, isOperator }: Caller, name: string): Failure | undefined {
    if (isOperator) return undefined;
    if (name.startsWith('~'))
      return id !== '' && name.startsWith(`~${id}/`) ? undefined : fail('NOT_PERMITTED', 'reserved_name', { name });
    const nearest = this.nearest(name);
    if (nearest === undefined || this.writers.get(nearest)?.has(id) === true) return undefined;
    return fail('NOT_PERMITTED', 'not_writer', { name, caller: id, namespace: nearest });
  }

  /** Returns true if the namespace with the longest matching prefix lists the client as a reader or a writer. */
  isReader(id: string, name: string): boolean {
    const nearest = this.nearest(name);
    return nearest !== undefined && this.lists(nearest, id);
  }

  /** Returns the names for which `isReader` is true, except those that start with `~`. */
  rangesOf(id: string): KeyRange[] {
    this.ranges ??= splitByPrefix([...this.writers.keys(), '~']);
    return this.ranges.filter(({ prefix }) => this.lists(prefix, id));
  }

  /** Creates, changes or removes a namespace. */
  set(request: SetNamespace): Failure | undefined {
    const { prefix, writers, readers } = request;
    const refusal = this.lackOfRoom(request);
    if (refusal !== undefined) return refusal;
    this.keep(this.writers, 'namespace', prefix, writers);
    if (writers === null || readers?.length === 0) this.keep(this.readers, 'readers', prefix, null);
    else if (readers !== undefined) this.keep(this.readers, 'readers', prefix, readers);
    this.ranges = undefined;
    this.store.revision++;
    return undefined;
  }

  lackOfRoom({ prefix, writers }: SetNamespace): Failure | undefined {
    const isFull = writers !== null && !this.writers.has(prefix) && this.writers.size >= BOUNDS.namespaces;
    return isFull ? full('namespaces', BOUNDS.namespaces) : undefined;
  }

  private nearest(name: string): string | undefined {
    let nearest: string | undefined;
    for (const prefix of this.writers.keys())
      if (name.startsWith(prefix) && prefix.length >= (nearest?.length ?? 0)) nearest = prefix;
    return nearest;
  }

  private lists(prefix: string, id: string): boolean {
    return this.writers.get(prefix)?.has(id) === true || this.readers.get(prefix)?.has(id) === true;
  }

  private keep(lists: Lists, space: Space, prefix: string, clients: readonly string[] | null): void {
    const storageKey = storageKeyOf(space, prefix);
    if (clients === null) {
      lists.delete(prefix);
      this.store.remove(storageKey);
    } else {
      const ids = new Set(clients);
      lists.set(prefix, ids);
      this.store.set(storageKey, asciiBytes([...ids].join('')));
    }
  }
}
