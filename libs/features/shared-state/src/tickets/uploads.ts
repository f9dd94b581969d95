import { Reader, Writer, type Hash } from '@concordat/protocol';
import type { Account } from '../clients/accounts';
import { decodeJson, encodeJson, inSpace } from '../layout';
import type { Store } from '../store';
import { TICKET_BOUNDS } from './bounds';
import type { Ticket } from './types';

/** The future ticket to which uploaded parts belong. `requester` is the result of `ownerName`. */
export type UploadName = Pick<Ticket, 'requester' | 'kind' | 'key'>;

/** The bytes that a part counts towards its requester's limit, and its account unless that is the pool. */
type Charge = readonly [requester: string, bytes: number, account?: Account];

/** The maximum number of expired parts that one request deletes. */
const EXPIRED_AT_ONCE = 1024;
const TIME_BYTES = 8;

/** Returns the hex hash by which a ticket request refers to an uploaded part. */
export const partHash = (hash: Hash, data: Uint8Array): string => hash(data).toHex();

/** A small part counts as a larger one, so that the limits on bytes also bound the number of parts. */
export const chargeOf = (data: Uint8Array): number => Math.max(data.length, TICKET_BOUNDS.smallPartBytes);

const dataKey = (id: Uint8Array): Uint8Array => inSpace('upload', id.length).raw(id).bytes();
const expiryKey = (time: number, id: Uint8Array): Uint8Array =>
  inSpace('uploadExpiry', TIME_BYTES + id.length)
    .u64(time)
    .raw(id)
    .bytes();
const idIn = (expiry: Uint8Array): Uint8Array => Uint8Array.from(expiry.subarray(1 + TIME_BYTES));

/**
 * Stores the uploaded parts that belong to no ticket yet (Spec §15.9). A part is addressed by its content and not by
 * its position, so callers that share a client id, such as all callers without a key, cannot overwrite each other.
 */
export class Uploads {
  /** `charge` is called with each change of a requester's bytes, and first with the parts that are already stored. */
  constructor(
    private readonly store: Store,
    private readonly hash: Hash,
    private readonly charge: (...charge: Charge) => void,
  ) {
    for (const [, stored] of store.below(inSpace('uploadExpiry').bytes())) charge(...(decodeJson(stored) as Charge));
  }

  get(name: UploadName, part: string): Uint8Array | undefined {
    this.store.steps++;
    return this.store.tree.get(dataKey(this.idOf(name, part)))?.subarray(TIME_BYTES);
  }

  /** Stores a part that is not stored yet. `part` is the hash of `data`. */
  add(
    name: UploadName,
    part: string,
    data: Uint8Array,
    { time, account }: { time: number; account: Account | undefined },
  ): void {
    const id = this.idOf(name, part);
    const expiresAt = time + TICKET_BOUNDS.uploadMs;
    const charge: Charge =
      account === undefined ? [name.requester, chargeOf(data)] : [name.requester, chargeOf(data), account];
    this.store.set(dataKey(id), new Writer(TIME_BYTES + data.length).u64(expiresAt).raw(data).bytes(), account);
    this.store.set(expiryKey(expiresAt, id), encodeJson(charge), account);
    this.charge(...charge);
  }

  remove(name: UploadName, part: string): void {
    this.removeById(name.requester, this.idOf(name, part));
  }

  /** Deletes the oldest parts whose time has passed. */
  dropExpired(time: number): void {
    for (let dropped = 0; dropped < EXPIRED_AT_ONCE; dropped++) {
      const [oldest] = this.store.below(inSpace('uploadExpiry').bytes());
      if (oldest === undefined) return;
      const [storageKey, stored] = oldest;
      if (new Reader(storageKey.subarray(1)).u64() > time) return;
      const [requester] = decodeJson(stored) as Charge;
      this.removeById(requester, idIn(storageKey));
    }
  }

  /** Deletes the part of an entry in the key space `uploadExpiry`, if this client uploaded it. */
  free(client: string, storageKey: Uint8Array, stored: Uint8Array): void {
    const [requester] = decodeJson(stored) as Charge;
    if (requester === client) this.removeById(requester, idIn(storageKey));
  }

  private removeById(requester: string, id: Uint8Array): void {
    const stored = this.store.tree.get(dataKey(id));
    if (stored === undefined) return;
    this.charge(requester, -chargeOf(stored.subarray(TIME_BYTES)));
    const storageKey = expiryKey(new Reader(stored).u64(), id);
    const [, , account] = decodeJson(this.store.tree.get(storageKey) as Uint8Array) as Charge;
    this.store.remove(storageKey, account);
    this.store.remove(dataKey(id), account);
  }

  private idOf({ requester, kind, key }: UploadName, part: string): Uint8Array {
    return this.hash(encodeJson([requester, kind, key, part]));
  }
}
