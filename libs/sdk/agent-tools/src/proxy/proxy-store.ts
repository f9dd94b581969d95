import { type TicketStore } from '@concordat/client';
import { DAY_MS } from '@concordat/protocol';

/** How long a store keeps a note, and the least time for which it keeps a record that no retry uses. */
export const KEEP_MS = 30 * DAY_MS;

/** The record of a call whose result has not been delivered. Identical calls have the same name. */
export interface RecordId {
  readonly name: string;
  readonly nonce: string;
}

/**
 * The results and call records that any number of proxies share. A name has at most one nonce. Each write applies only
 * to the given nonce, so that a slow process cannot change the record of a later call.
 */
export interface ProxyStore {
  readonly results: TicketStore;
  /** The key of the hashes that cover credentials. */
  readonly secret: Uint8Array;
  read(name: string): Promise<{ readonly nonce: string; readonly isSent: boolean } | undefined>;
  /** Rejects if the store has no room for a new call. */
  checkRoom?(): Promise<void>;
  /** Creates a record, unless its name has one. */
  add(id: RecordId): Promise<void>;
  /** Tells other processes whether the record is about to be removed. Also postpones the record's expiry. */
  markSent(id: RecordId, isSent: boolean): Promise<void>;
  remove(id: RecordId): Promise<void>;
  /** Reads a short text without spaces, which is empty if none was written. */
  note(name: string): Promise<string>;
  setNote(name: string, text: string): Promise<void>;
  /** Deletes old notes. A record makes a later call a retry, so it is deleted only to make room. Calls prune `results`. */
  prune(): Promise<void>;
}
