import { Reader, utf8Bytes, type Hash, type Writer } from '@concordat/protocol';
import type { Account } from '../clients/accounts';
import { inSpace } from '../layout';
import type { Store } from '../store';
import { hasRejection } from './rejections';
import type { Ticket } from './types';

/** A collision only adds a candidate, because a search compares the tickets themselves. */
const HASH_BYTES = 16;
const NOTHING = new Uint8Array(0);

/** From protocol 6 on, finds the ended tickets with a rejection by their action and by their key (Spec §15.13). */
export class RejectionIndex {
  constructor(
    private readonly store: Store,
    private readonly hash: Hash,
  ) {}

  add(ticket: Ticket, account: Account): void {
    for (const storageKey of this.storageKeysOf(ticket)) this.store.set(storageKey, NOTHING, account);
  }

  /** Changes nothing, and counts no work, for a ticket that was never added. */
  remove(ticket: Ticket, account: Account): void {
    for (const storageKey of this.storageKeysOf(ticket)) this.store.remove(storageKey, account);
  }

  /** Yields the ids of the rejected tickets that have this ticket's action or key, oldest first. */
  *idsWith(subject: 'action' | 'key', ticket: Ticket): Generator<number> {
    for (const [storageKey] of this.store.below(this.prefixOf(subject, ticket).bytes()))
      yield new Reader(storageKey.subarray(-8)).u64();
  }

  private storageKeysOf(ticket: Ticket): Uint8Array[] {
    if (!hasRejection(ticket)) return [];
    return (['action', 'key'] as const).map((subject) => this.prefixOf(subject, ticket).u64(ticket.id).bytes());
  }

  private prefixOf(subject: 'action' | 'key', { kind, key, digest, resource }: Ticket): Writer {
    const name = subject === 'key' ? `key/${kind}/${key}` : `action/${kind}/${digest}/${resource}`;
    return inSpace('rejected', HASH_BYTES + 8).raw(this.hash(utf8Bytes(name)).subarray(0, HASH_BYTES));
  }
}
