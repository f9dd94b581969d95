import { lengthOf } from '@concordat/page-tree';
import { Reader, utf8Bytes, utf8Text, Writer } from '@concordat/protocol';
import { decodeEntry, inSpace, startsWith } from './layout';
import { BOUNDS } from './limits';
import { ANSWER_ITEM_BYTES, type Change } from './results';
import type { Scope } from './scopes/scope';
import type { Store } from './store';

/** The kinds of changes. A kind's index in this list is its code in the stored format. */
const KINDS = ['put', 'delete', 'acquired', 'released', 'ticket', 'terms', 'applied', 'access'] as const;
type Kind = (typeof KINDS)[number];
/** The categories of changes that a client can watch. */
export const WATCHED = ['keys', 'locks', 'tickets', 'changes', 'access'] as const;
const KINDS_OF: Readonly<Record<WatchQuestion['of'], readonly Kind[]>> = {
  keys: ['put', 'delete'],
  locks: ['acquired', 'released'],
  tickets: ['ticket', 'terms'],
  changes: ['applied'],
  access: ['applied', 'access'],
};
/**
 * The size in bytes up to which changes are stored together in one tree entry. A separate entry for each change would
 * double the cost of a write.
 */
const GROUP_BYTES = 3000;
/** The maximum bytes of history that one watch request scans. */
export const SCAN_BYTES_MAX = 2 * 1024 * 1024;
const ALL = inSpace('history').bytes();
const NOTHING = new Uint8Array(0);

/** The parameters of a watch request. */
export interface WatchQuestion {
  readonly of: (typeof WATCHED)[number];
  readonly prefix: string;
  /** The last revision that the watcher has seen. */
  readonly after: number;
  /** The last revision to include. */
  readonly through?: number;
  /** The id of the client for which the changes are filtered (Spec §17.7). */
  readonly reader?: string;
}

/**
 * All changes that match a watch request, up to and including `revision`. The watcher passes `revision` as `after` in
 * its next request.
 */
export interface Changes {
  readonly revision: number;
  readonly changes: readonly Change[];
}

/** The changes that a scan found, and the number of history bytes that it read. */
export interface Scan {
  readonly found: Changes;
  readonly bytes: number;
}

/** Encodes the lease id and value of a lock holder, as the body of an `acquired` or `released` change. */
export const encodeHolder = (lease: number, value: Uint8Array): Uint8Array =>
  new Writer(8 + value.length).u64(lease).raw(value).bytes();

function decodeChange(kind: Kind, revision: number, key: string, body: Uint8Array): Change {
  if (kind === 'put') return { kind, ...decodeEntry(key, body) };
  if (kind === 'delete') return { kind, key, revision };
  if (kind === 'applied' || kind === 'access') return { kind: 'terms', key, revision, value: utf8Text(body) };
  if (kind === 'ticket' || kind === 'terms') return { kind, key, revision, value: utf8Text(body) };
  return { kind, key, revision, lease: new Reader(body).u64(), value: utf8Text(body.subarray(8)) };
}

/**
 * The log of recent changes that serves watch requests. It is stored in the tree, so that all members have the same
 * history after restarts and state transfers, and can attest to each other's watch responses.
 */
export class History {
  bytes = 0;
  /** Changes up to this revision may have been discarded. */
  compacted = 0;
  private groups = 0;
  private group: Uint8Array[] = [];
  private groupBytes = 0;
  private groupRevision = 0;

  constructor(private readonly store: Store) {}

  /**
   * Records a change at the current revision. `body` is the entry for a put, the holder for a lock, or the JSON of a
   * ticket, policy, budget, halt, applied change or audited request. Its parts are copied only by `flush`, and must not
   * change until then.
   */
  record(kind: Kind, name: Uint8Array, ...body: readonly Uint8Array[]): void {
    const { revision } = this.store;
    const bodyBytes = lengthOf(body);
    const head = new Writer(15 + name.length).u64(revision).u8(KINDS.indexOf(kind)).short(name).u32(bodyBytes).bytes();
    const changeBytes = head.length + bodyBytes;
    if (this.groupBytes + changeBytes > GROUP_BYTES) this.flush();
    this.group.push(head, ...body);
    this.groupBytes += changeBytes;
    this.groupRevision = revision;
  }

  /**
   * Writes the recorded changes to the tree, and discards the oldest changes that exceed the history limit. Called
   * after each batch.
   */
  flush(): void {
    const { tree, limits } = this.store;
    if (this.group.length > 0)
      tree.put(inSpace('history').u64(this.groupRevision).u64(this.groups++).bytes(), ...this.group);
    this.bytes += this.groupBytes;
    [this.group, this.groupBytes] = [[], 0];
    while (this.bytes > limits.history_bytes) {
      const [[storageKey, group] = [ALL, NOTHING]] = this.store.below(ALL);
      this.compacted = new Reader(storageKey.slice(1)).u64();
      this.bytes -= group.length;
      tree.delete(storageKey);
    }
  }

  /**
   * Returns the changes that match a watch request, never splitting a revision. Returns undefined if some of the
   * requested revisions were already discarded.
   */
  scan({ of, prefix, after, through = Infinity }: WatchQuestion, scope: Scope): Scan | undefined {
    if (after < this.compacted) return undefined;
    const last = Math.max(after, Math.min(through, this.store.revision));
    const wanted = utf8Bytes(prefix);
    const changes: Change[] = [];
    let [reached, resultBytes, scanned] = [after, 0, 0];
    const upTo = (revision: number): Scan => ({ found: { revision, changes }, bytes: scanned });
    for (const [, group] of this.store.below(ALL, inSpace('history').u64(after).bytes())) {
      for (const reader = new Reader(group); reader.left > 0;) {
        const [revision, kind, name, body] = [
          reader.u64(),
          KINDS[reader.u8()] ?? 'put',
          reader.short(),
          reader.long(group.length),
        ];
        if (revision <= after) continue;
        if (revision > last) return upTo(last);
        if (revision > reached && (resultBytes > BOUNDS.answerBytes || scanned > SCAN_BYTES_MAX)) return upTo(reached);
        reached = revision;
        const bytes = ANSWER_ITEM_BYTES + name.length + body.length;
        scanned += bytes;
        if (!KINDS_OF[of].includes(kind) || !startsWith(name, wanted)) continue;
        const change = decodeChange(kind, revision, utf8Text(name), body);
        if (!scope.hasChange(change)) continue;
        changes.push(change);
        resultBytes += bytes;
      }
    }
    return upTo(last);
  }

  write(writer: Writer): void {
    writer.u64(this.bytes).u64(this.compacted).u64(this.groups);
  }

  /** Restores the counters that `write` serialized. Throws a LayoutError if the bytes are malformed. */
  read(reader: Reader): void {
    [this.bytes, this.compacted, this.groups] = [reader.u64(), reader.u64(), reader.u64()];
  }
}
