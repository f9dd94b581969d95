import { canonicalJson, Reader, utf8Bytes, utf8Text, Writer } from '@concordat/protocol';
import type { Entry } from './results';

/** The key spaces of the tree. The first byte of a storage key identifies the type of its entry (Spec §14.2). */
export const SPACES = {
  idempotencyRecord: 0x30,
  idempotencyExpiry: 0x31,
  idempotencyUsage: 0x32,
  previousCode: 0x37,
  applicationPause: 0x38,
  applicationRestore: 0x39,
  appliedChange: 0x41,
  account: 0x42,
  cancelledApproval: 0x43,
  accessRules: 0x44,
  uploadExpiry: 0x45,
  application: 0x46,
  applicationUsage: 0x47,
  haltCooldown: 0x48,
  client: 0x49,
  clientList: 0x4a,
  clientKey: 0x4b,
  arguments: 0x4c,
  clientName: 0x4e,
  pendingChange: 0x50,
  ranAction: 0x51,
  retainedArguments: 0x52,
  shrinkable: 0x53,
  ticketAccount: 0x54,
  upload: 0x55,
  voteGeneration: 0x56,
  cancelledCall: 0x58,
  invitation: 0x59,
  rejected: 0x5a,
  attachment: 0x61,
  budget: 0x62,
  dropping: 0x64,
  recordExpiry: 0x65,
  failures: 0x66,
  ticketGroup: 0x67,
  history: 0x68,
  ticketKey: 0x69,
  keyRecord: 0x6a,
  key: 0x6b,
  lease: 0x6c,
  earlierPeriods: 0x6d,
  namespace: 0x6e,
  open: 0x6f,
  policy: 0x70,
  queue: 0x71,
  readers: 0x72,
  ticket: 0x74,
  version: 0x76,
  retention: 0x77,
  halt: 0x78,
  voted: 0x7a,
} as const;
export type Space = keyof typeof SPACES;

/** Starts a storage key in the given key space. */
export const inSpace = (space: Space, room = 16): Writer => new Writer(1 + room).u8(SPACES[space]);

/** Returns the storage key of a named item, such as a user's key or a policy. */
export function storageKeyOf(space: Space, name: string): Uint8Array {
  const bytes = utf8Bytes(name);
  return inSpace(space, bytes.length).raw(bytes).bytes();
}

export function startsWith(bytes: Uint8Array, prefix: Uint8Array): boolean {
  for (let at = 0; at < prefix.length; at++) if (bytes[at] !== prefix[at]) return false;
  return true;
}

/** Returns whichever of two byte strings sorts later. */
export function later(one: Uint8Array, other: Uint8Array): Uint8Array {
  const at = one.findIndex((byte, index) => byte !== other[index]);
  return at >= 0 && (other[at] ?? -1) < (one[at] ?? 0) ? one : other;
}

/** The size of the header that precedes the value in a stored entry. */
export const ENTRY_HEAD_BYTES = 32;

/** The metadata of an entry, without its key and value. */
export type EntryHead = Omit<Entry, 'key' | 'value'>;

/** Encodes the metadata of a user's key. In the tree, the value follows it. */
export const encodeEntryHead = ({ revision, created, version, lease }: EntryHead): Uint8Array =>
  new Writer(ENTRY_HEAD_BYTES)
    .u64(revision)
    .u64(created)
    .u64(version)
    .u64(lease ?? 0)
    .bytes();

export function decodeEntryHead(stored: Uint8Array): EntryHead {
  const reader = new Reader(stored);
  const [revision, created, version, lease] = [reader.u64(), reader.u64(), reader.u64(), reader.u64()];
  return { revision, created, version, lease: lease === 0 ? null : lease };
}

/** The byte that separates a key's value from its account (Spec §17.3). It never occurs in UTF-8. */
const ACCOUNT_MARK = 0xff;
const ACCOUNT_BYTES_MAX = 64;
const NOTHING = new Uint8Array(0);

/** Returns the bytes that follow the value of a key that counts against this account. The pool's keys have none. */
export const accountSuffix = (account: string): Uint8Array =>
  account === '' ? NOTHING : new Writer(1 + account.length).u8(ACCOUNT_MARK).raw(utf8Bytes(account)).bytes();

/** Returns the length of a key's stored entry without its account. */
export function entryLength(stored: Uint8Array): number {
  const first = Math.max(ENTRY_HEAD_BYTES, stored.length - 1 - ACCOUNT_BYTES_MAX);
  const mark = stored.indexOf(ACCOUNT_MARK, first);
  return mark < 0 ? stored.length : mark;
}

export const valueOfEntry = (stored: Uint8Array): Uint8Array => stored.subarray(ENTRY_HEAD_BYTES, entryLength(stored));

export function accountOfEntry(stored: Uint8Array): string {
  const length = entryLength(stored);
  return length === stored.length ? '' : utf8Text(stored.subarray(length + 1));
}

/** Decodes the stored metadata and value of a user's key. */
export function decodeEntry(key: string, stored: Uint8Array): Entry {
  const { revision, created, version, lease } = decodeEntryHead(stored);
  return { key, value: utf8Text(valueOfEntry(stored)), revision, created, version, lease };
}

/** Encodes a ticket, policy, budget or halt for storage in the tree. */
export const encodeJson = (value: unknown): Uint8Array => utf8Bytes(canonicalJson(value));

/** Decodes the output of `encodeJson`. */
export const decodeJson = (stored: Uint8Array): unknown => JSON.parse(utf8Text(stored));
