import { canonicalJson, Reader, utf8Bytes, utf8Text, Writer } from '@concordat/protocol';
import type { Entry } from './results';

/** The key spaces of the tree. The first byte of a storage key identifies the type of its entry (Spec §14.2). */
export const SPACES = {
  appliedChange: 0x41,
  cancelledApproval: 0x43,
  uploadExpiry: 0x45,
  haltCooldown: 0x48,
  arguments: 0x4c,
  pendingChange: 0x50,
  retainedArguments: 0x52,
  upload: 0x55,
  voteGeneration: 0x56,
  cancelledCall: 0x58,
  attachment: 0x61,
  budget: 0x62,
  dropping: 0x64,
  failures: 0x66,
  history: 0x68,
  ticketKey: 0x69,
  key: 0x6b,
  lease: 0x6c,
  namespace: 0x6e,
  open: 0x6f,
  policy: 0x70,
  queue: 0x71,
  ticket: 0x74,
  version: 0x76,
  halt: 0x78,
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

/** Decodes the stored metadata and value of a user's key. */
export function decodeEntry(key: string, stored: Uint8Array): Entry {
  const { revision, created, version, lease } = decodeEntryHead(stored);
  return { key, value: utf8Text(stored.subarray(ENTRY_HEAD_BYTES)), revision, created, version, lease };
}

/** Encodes a ticket, policy, budget or halt for storage in the tree. */
export const encodeJson = (value: unknown): Uint8Array => utf8Bytes(canonicalJson(value));

/** Decodes the output of `encodeJson`. */
export const decodeJson = (stored: Uint8Array): unknown => JSON.parse(utf8Text(stored));
