import { equalBytes, fromHex, invariant, Reader, utf8Bytes, Writer, type Hash } from '@concordat/protocol';
import { inSpace } from '../layout';
import type { Store } from '../store';
import { callerIdOf } from '../tickets/partial';
import type { Ticket } from '../tickets/types';
import type { Group, Groups } from './groups';

/** What makes two actions exactly equal. A requester can claim any digest, so the digest alone is not enough. */
export type Action = Pick<Ticket, 'kind' | 'resource' | 'digest'>;

/** What the index of actions knows about a `done` or `failed` ticket, whether that is whole or has shrunk. */
export interface Run {
  readonly id: number;
  readonly state: 'done' | 'failed';
  /** The log time at which the ticket started. */
  readonly startedAt: number;
  readonly group: Group;
}

/** The rest of a ticket that has shrunk. */
export interface KeyRecord extends Run {
  readonly actionHash: Uint8Array;
  /** The id of the caller that the ticket's purpose named. */
  readonly callerId: string | undefined;
}

/** An entry of the index by which records are deleted. Its times are values of the age clock. */
export interface RecordExpiry {
  readonly keyHash: Uint8Array;
  readonly endedAt: number;
  /** How long after `endedAt` the key is remembered, unless its policy is given a longer period. */
  readonly lifeMs: number;
  readonly dueAt: number;
}

/** Finding another input with the same hash takes 2^128 attempts. Two colliding keys of its own gain a requester nothing. */
const HASH_BYTES = 16;
/** The size of a record with its two index entries. A caller's id adds 8 bytes. */
export const RECORD_BYTES = 120;
/** The part of that size that a whole ticket also has: its entry in the index of actions. */
export const RUN_BYTES = 42;

const recordKey = (keyHash: Uint8Array): Uint8Array => inSpace('keyRecord').raw(keyHash).bytes();
const runsOf = (actionHash: Uint8Array): Writer => inSpace('ranAction', HASH_BYTES + 8).raw(actionHash);
const runKey = (actionHash: Uint8Array, id: number): Uint8Array =>
  runsOf(actionHash)
    .u64(Number.MAX_SAFE_INTEGER - id)
    .bytes();
const expiryKey = ({ dueAt, keyHash }: RecordExpiry): Uint8Array =>
  inSpace('recordExpiry', 8 + HASH_BYTES)
    .u64(dueAt)
    .raw(keyHash)
    .bytes();

/** Stores the index of the actions that have run, and the records of ticket keys (Spec §15.11). */
export class KeyRecords {
  constructor(
    private readonly store: Store,
    private readonly hash: Hash,
    private readonly groups: Groups,
  ) {}

  /** Returns the record of a ticket key whose ticket has shrunk. */
  find(kind: string, key: string): KeyRecord | undefined {
    const stored = this.store.tree.get(recordKey(this.hashOf(`${kind}/${key}`)));
    return stored && this.decodeRecord(stored);
  }

  isFor({ actionHash }: KeyRecord, action: Action): boolean {
    return equalBytes(actionHash, this.actionHashOf(action));
  }

  /** Returns the run of an action under the ticket with this id, if there was one. */
  run(action: Action, id: number): Run | undefined {
    const stored = this.store.tree.get(runKey(this.actionHashOf(action), id));
    return stored && this.decodeRun(id, stored);
  }

  /** Yields the runs of an action, newest ticket first. */
  *runs(action: Action): Generator<Run> {
    for (const [storageKey, stored] of this.store.below(runsOf(this.actionHashOf(action)).bytes()))
      yield this.decodeRun(Number.MAX_SAFE_INTEGER - new Reader(storageKey.subarray(1 + HASH_BYTES)).u64(), stored);
  }

  addRun(ticket: Ticket, group: Group): void {
    const value = new Writer(17).u8(Number(ticket.state === 'failed')).u64(ticket.started_at ?? ticket.asked_at);
    this.store.set(runKey(this.actionHashOf(ticket), ticket.id), value.u64(group.id).bytes(), group.account);
  }

  removeRun(ticket: Ticket, { account }: Group): void {
    this.store.remove(runKey(this.actionHashOf(ticket), ticket.id), account);
  }

  /** Stores the record of a ticket whose run is in the index. */
  add(ticket: Ticket, group: Group, endedAt: number, lifeMs: number): void {
    const keyHash = this.hashOf(`${ticket.kind}/${ticket.key}`);
    const value = new Writer(32).u64(ticket.id).raw(this.actionHashOf(ticket));
    this.store.set(recordKey(keyHash), value.raw(fromHex(callerIdOf(ticket) ?? '')).bytes(), group.account);
    this.addExpiry({ keyHash, endedAt, lifeMs, dueAt: endedAt + lifeMs }, group);
    this.groups.change(group, { records: 1 });
  }

  firstExpiry(): RecordExpiry | undefined {
    const [first] = this.store.below(inSpace('recordExpiry').bytes());
    if (first === undefined) return undefined;
    const name = new Reader(first[0].slice(1));
    const value = new Reader(first[1]);
    return {
      dueAt: name.u64(),
      keyHash: first[0].slice(-HASH_BYTES),
      endedAt: value.u64(),
      lifeMs: value.u32() * 1000,
    };
  }

  recordOf({ keyHash }: RecordExpiry): KeyRecord {
    const stored = this.store.tree.get(recordKey(keyHash));
    invariant(stored !== undefined, 'a key record that an index refers to must exist');
    return this.decodeRecord(stored);
  }

  postpone(expiry: RecordExpiry, { group }: KeyRecord, dueAt: number): void {
    this.store.remove(expiryKey(expiry), group.account);
    this.addExpiry({ ...expiry, dueAt }, group);
  }

  delete(expiry: RecordExpiry, { id, actionHash, group }: KeyRecord): void {
    for (const storageKey of [runKey(actionHash, id), recordKey(expiry.keyHash), expiryKey(expiry)])
      this.store.remove(storageKey, group.account);
    this.groups.change(group, { records: -1 });
  }

  private addExpiry(expiry: RecordExpiry, { account }: Group): void {
    const value = new Writer(12).u64(expiry.endedAt).u32(Math.ceil(expiry.lifeMs / 1000));
    this.store.set(expiryKey(expiry), value.bytes(), account);
  }

  private decodeRecord(stored: Uint8Array): KeyRecord {
    const reader = new Reader(stored);
    const id = reader.u64();
    const actionHash = reader.raw(HASH_BYTES);
    const run = this.store.tree.get(runKey(actionHash, id));
    invariant(run !== undefined, 'the action of a key record must be in the index');
    const callerId = reader.left === 0 ? undefined : reader.raw(reader.left).toHex();
    return { ...this.decodeRun(id, run), actionHash, callerId };
  }

  private decodeRun(id: number, stored: Uint8Array): Run {
    const reader = new Reader(stored);
    const state = reader.u8() === 0 ? 'done' : 'failed';
    return { id, state, startedAt: reader.u64(), group: this.groups.get(reader.u64()) };
  }

  private actionHashOf({ kind, digest, resource }: Action): Uint8Array {
    return this.hashOf(`${kind}/${digest}/${resource}`);
  }

  private hashOf(text: string): Uint8Array {
    return this.hash(utf8Bytes(text)).slice(0, HASH_BYTES);
  }
}
