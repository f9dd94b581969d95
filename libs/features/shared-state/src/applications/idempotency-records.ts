import {
  DAY_MS,
  equalBytes,
  invariant,
  Reader,
  utf8Bytes,
  utf8Length,
  utf8Text,
  Writer,
  type Hash,
} from '@concordat/protocol';
import { inSpace } from '../layout';
import type { Caller } from '../namespaces';
import { isOwner, ownerName, ownerOf } from '../ownership';
import { fail, type Failure, type Result } from '../results';
import { AgeClock } from '../retention/age-clock';
import { WRITE_STEPS, type Store } from '../store';
import type { AppRecord } from './app-registry';
import { IdempotencyQuota } from './idempotency-quota';
import { inputTokens } from './input-tokens';
import type { CallApp } from './types';

/** A call with an idempotency key. */
export interface KeyedCall {
  readonly app: AppRecord;
  readonly caller: Caller;
  readonly time: number;
  /** The storage key of the record, without the caller's party. */
  readonly prefix: Uint8Array;
  /** The hash of the function's name and its input. */
  readonly fingerprint: Uint8Array;
}

const KEEP_MS = DAY_MS;
/** Each new record also deletes old ones, so that deletion keeps up with batches of any size. */
const DELETED_MAX = { perBatch: 128, perRecord: 2 } as const;
/** Only a second preimage could affect another caller, so half of a hash is enough. */
const HASH_BYTES = 16;
/** The fingerprint and the revision, which precede the output. */
const HEAD_BYTES = HASH_BYTES + 8;
/** The size that a record is charged besides its output: about that of its two entries. */
const RECORD_BYTES = 128;
/** A record changes two entries and four counters. */
const RECORD_STEPS = 6 * WRITE_STEPS;
const BYTES_PER_STEP = 64;
const EXPIRIES = inSpace('idempotencyExpiry').bytes();

/** Stores the results of calls with an idempotency key, and deletes them after a day (Spec §19.6). */
export class IdempotencyRecords {
  readonly quota: IdempotencyQuota;
  /** The revision at which a record was last added or deleted. It is not part of the agreed state. */
  lastChange = 0;
  private readonly clock: AgeClock;

  constructor(
    private readonly store: Store,
    private readonly hash: Hash,
  ) {
    this.quota = new IdempotencyQuota(store);
    this.clock = new AgeClock(store, 'idempotency');
  }

  /** Returns undefined for a call without an idempotency key. */
  identify(app: AppRecord, caller: Caller, request: CallApp, time: number): KeyedCall | undefined {
    const { idempotency_key: key, input = '{}' } = request;
    if (key === undefined) return undefined;
    const tokens = inputTokens(input);
    this.store.steps += tokens.length + Math.ceil(utf8Length(input) / BYTES_PER_STEP);
    const prefix = inSpace('idempotencyRecord')
      .u64(app.created)
      .raw(this.hashOf([caller.id, key]))
      .bytes();
    return { app, caller, time, prefix, fingerprint: this.hashOf([request.function, ...tokens]) };
  }

  /** Returns the first result of a repeated call, a failure if another call has its key, or undefined for a new key. */
  resultOf({ caller, prefix, fingerprint }: KeyedCall): Result<'call_app'> | Failure | undefined {
    let failure: Failure | undefined;
    // Operators can switch `owners_by_party` between a call and its repeat, so the party is not part of the hash.
    for (const [storageKey, stored] of this.store.below(prefix)) {
      const party = utf8Text(storageKey.subarray(prefix.length));
      if (!isOwner(caller, { id: caller.id, party: party === '' ? undefined : party })) continue;
      if (equalBytes(stored.subarray(0, HASH_BYTES), fingerprint))
        return {
          revision: new Reader(stored.subarray(HASH_BYTES)).u64(),
          output: utf8Text(stored.subarray(HEAD_BYTES)),
        };
      failure = fail('KEY_REUSED', 'idempotency_key_used');
    }
    return failure;
  }

  /** Runs `commit`, which applies the call's writes, and adds the record. After a failure, neither has happened. */
  add(call: KeyedCall, output: string, commit: () => Failure | undefined): Failure | undefined {
    const { store, clock, quota } = this;
    const { app, caller, time } = call;
    const owner = ownerName(ownerOf(caller));
    const bytes = utf8Bytes(output);
    const revision = store.revision + 1;
    const refusal = quota.refusal(app, owner, RECORD_BYTES + bytes.length) ?? commit();
    if (refusal !== undefined) return refusal;
    // A call without writes also needs a revision, because `get_app` shows the size of the records.
    this.lastChange = store.revision = revision;
    this.deleteDue(time, DELETED_MAX.perRecord);
    const storageKey = new Writer(64)
      .raw(call.prefix)
      .raw(utf8Bytes(caller.ownerParty ?? ''))
      .bytes();
    store.tree.put(storageKey, call.fingerprint, new Writer(8).u64(revision).bytes(), bytes);
    store.tree.put(
      inSpace('idempotencyExpiry').u64(clock.at(time)).u64(revision).bytes(),
      new Writer(128).short(storageKey).short(utf8Bytes(owner)).bytes(),
    );
    quota.add(app.created, owner, RECORD_BYTES + bytes.length);
    store.steps += RECORD_STEPS + Math.ceil(bytes.length / BYTES_PER_STEP);
    return undefined;
  }

  /** Must be called before the first write of each batch. It changes nothing in a state without records. */
  expire(time: number): void {
    const [oldest] = this.store.below(EXPIRIES);
    if (oldest !== undefined && this.deleteDue(time, DELETED_MAX.perBatch) > 0) this.lastChange = ++this.store.revision;
  }

  /** Advances the clock, deletes up to `max` of the oldest records, and returns their number. */
  private deleteDue(time: number, max: number): number {
    const { store, clock } = this;
    clock.advance(time);
    for (let deleted = 0; deleted < max; deleted++) {
      const [oldest] = store.below(EXPIRIES);
      if (oldest === undefined) return deleted;
      const addedAt = new Reader(oldest[0].subarray(1)).u64();
      if (clock.at(time) <= addedAt + KEEP_MS + clock.longestGapSince(addedAt)) return deleted;
      this.delete(oldest[0].slice(), new Reader(oldest[1].slice()));
    }
    return max;
  }

  private delete(expiryKey: Uint8Array, expiry: Reader): void {
    const { store, quota } = this;
    const storageKey = expiry.short();
    const owner = utf8Text(expiry.short());
    const length = store.tree.delete(storageKey);
    invariant(length !== undefined, 'an expiry entry must have its idempotency record');
    store.tree.delete(expiryKey);
    quota.add(new Reader(storageKey.subarray(1)).u64(), owner, -(RECORD_BYTES + length - HEAD_BYTES));
    store.steps += RECORD_STEPS;
  }

  private hashOf(lines: readonly string[]): Uint8Array {
    return this.hash(utf8Bytes(lines.join('\n'))).subarray(0, HASH_BYTES);
  }
}
