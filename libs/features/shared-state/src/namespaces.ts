import { asciiBytes, asciiText, utf8Text } from '@concordat/protocol';
import { inSpace, storageKeyOf } from './layout';
import { BOUNDS } from './limits';
import { fail, full, type Failure } from './results';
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
  /** The account against which the caller's items count (Spec §17.3). Absent for the pool. */
  readonly account?: string | undefined;
  /** True for an admitted client with the role `restricted`. */
  readonly isRestricted?: boolean;
}

/** A prefix under which only the listed clients may write keys and acquire locks. */
export interface Namespace {
  readonly prefix: string;
  readonly writers: readonly string[];
}

const CLIENT_ID_LENGTH = 43;

/**
 * Controls write access by key prefix (Spec §14.4). Every caller may write the keys that are outside all namespaces.
 */
export class Namespaces {
  private readonly writers = new Map<string, ReadonlySet<string>>();

  constructor(private readonly store: Store) {
    for (const [storageKey, ids] of store.below(inSpace('namespace').bytes())) {
      const each = asciiText(ids).match(new RegExp(`.{${CLIENT_ID_LENGTH}}`, 'g'));
      this.writers.set(utf8Text(storageKey.subarray(1)), new Set(each));
    }
  }

  /** All namespaces, sorted by prefix. */
  get all(): Namespace[] {
    return [...this.writers]
      .map(([prefix, ids]) => ({ prefix, writers: [...ids] }))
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
    let nearest: string | undefined;
    for (const prefix of this.writers.keys())
      if (name.startsWith(prefix) && prefix.length >= (nearest?.length ?? 0)) nearest = prefix;
    if (nearest === undefined || this.writers.get(nearest)?.has(id) === true) return undefined;
    return fail('NOT_PERMITTED', 'not_writer', { name, caller: id, namespace: nearest });
  }

  /** Sets the writers of a namespace. Null removes the namespace. */
  set(prefix: string, writers: readonly string[] | null): Failure | undefined {
    const storageKey = storageKeyOf('namespace', prefix);
    if (writers === null) {
      this.writers.delete(prefix);
      this.store.remove(storageKey);
    } else {
      if (!this.writers.has(prefix) && this.writers.size >= BOUNDS.namespaces)
        return full('namespaces', BOUNDS.namespaces);
      const ids = new Set(writers);
      this.writers.set(prefix, ids);
      this.store.set(storageKey, asciiBytes([...ids].join('')));
    }
    this.store.revision++;
    return undefined;
  }
}
