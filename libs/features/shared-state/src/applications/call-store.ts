import { compareKey } from '@concordat/page-tree';
import { utf8Bytes, utf8Length } from '@concordat/protocol';
import { fail } from '../results';
import { StoreRefusal, type SandboxStore } from './sandbox';
import { APP_BOUNDS } from './types';

type Pair = readonly [key: string, json: string];

/** The data of an application before a call. */
export interface CommittedData {
  get(key: string): string | undefined;
  /** Yields the entries with the prefix that follow the key `after`, sorted by their UTF-8 bytes. */
  entries(prefix: string, after: string): Iterable<Pair>;
}

/** The work of one operation in tree steps, and the number of transferred bytes that count as one more step. */
const OPERATION_STEPS = 8;
const BYTES_PER_STEP = 64;

function enforce(limit: string, amount: number, max: number): void {
  if (amount > max) throw new StoreRefusal(fail('APP_LIMIT', 'app_limit_reached', { limit, max }));
}

function checkKey(key: string, bytesMin = 1): void {
  const bytes = utf8Length(key);
  if (bytes < bytesMin || bytes > APP_BOUNDS.keyBytes || /[\p{Cc}\p{Cs}]/u.test(key))
    throw new StoreRefusal(fail('APP_ERROR', 'invalid_app_key', { max: APP_BOUNDS.keyBytes }));
}

/** The store of one call (Spec §19.3). It enforces the call's limits, and only collects the writes. */
export class CallStore implements SandboxStore {
  /** The last write of each key, in the order of the first writes. `json` is undefined for a delete. */
  readonly writes = new Map<string, { readonly bytes: Uint8Array; readonly json: string | undefined }>();
  private operations = 0;
  private readBytes = 0;
  private writtenBytes = 0;
  private comparedKeys = 0;

  constructor(
    private readonly data: CommittedData,
    private readonly isWritable: boolean,
  ) {}

  /** The work so far, in tree steps. */
  get steps(): number {
    const bytes = this.readBytes + this.writtenBytes;
    return this.operations * OPERATION_STEPS + this.comparedKeys + Math.floor(bytes / BYTES_PER_STEP);
  }

  get(key: string): string | undefined {
    checkKey(key);
    const written = this.writes.get(key);
    const json = written === undefined ? this.data.get(key) : written.json;
    this.count(key, json);
    return json;
  }

  put(key: string, json: string): void {
    checkKey(key);
    enforce('value_bytes', utf8Length(json), APP_BOUNDS.jsonBytes);
    this.count('');
    this.write(key, json);
  }

  delete(key: string): boolean {
    const existed = this.get(key) !== undefined;
    this.write(key, undefined);
    return existed;
  }

  list(prefix: string, after = '', limit = Infinity): Pair[] {
    checkKey(prefix, 0);
    checkKey(after, 0);
    this.count(prefix);
    const found: Pair[] = [];
    if (limit < 1) return found;
    for (const [key, json] of this.merged(prefix, after)) {
      this.count(key, json);
      if (json !== undefined && found.push([key, json]) >= limit) break;
    }
    return found;
  }

  /** Yields the committed entries and this call's writes, including its deletes, in one order. */
  private *merged(prefix: string, after: string): Generator<readonly [string, string | undefined]> {
    const start = utf8Bytes(after);
    this.comparedKeys += this.writes.size;
    enforce('listed_writes', this.comparedKeys, APP_BOUNDS.listedWrites);
    const pending = [...this.writes]
      .filter(([key, { bytes }]) => key.startsWith(prefix) && compareKey(bytes, start) > 0)
      .sort(([, a], [, b]) => compareKey(b.bytes, a.bytes));
    for (const [key, json] of this.data.entries(prefix, after)) {
      const isReplaced = this.writes.has(key);
      if (isReplaced) this.count(key, json);
      for (let next = pending.at(-1); next && compareKey(next[1].bytes, utf8Bytes(key)) <= 0; next = pending.at(-1)) {
        pending.pop();
        yield [next[0], next[1].json];
      }
      if (!isReplaced) yield [key, json];
    }
    for (const [key, { json }] of pending.reverse()) yield [key, json];
  }

  private count(key: string, json = ''): void {
    this.readBytes += utf8Length(key) + utf8Length(json);
    enforce('store_operations', ++this.operations, APP_BOUNDS.storeOperations);
    enforce('read_bytes', this.readBytes, APP_BOUNDS.readBytes);
  }

  private write(key: string, json: string | undefined): void {
    if (!this.isWritable) throw new StoreRefusal(fail('APP_ERROR', 'query_writes'));
    const bytes = utf8Bytes(key);
    this.writes.set(key, { bytes, json });
    this.writtenBytes += bytes.length + utf8Length(json ?? '');
    enforce('written_keys', this.writes.size, APP_BOUNDS.writtenKeys);
    enforce('written_bytes', this.writtenBytes, APP_BOUNDS.writtenBytes);
  }
}
