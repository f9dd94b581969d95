import { fromHex, type Hash } from '@concordat/protocol';
import { ShapeError, validated } from '@concordat/protocol/checks';
import { ENTRY_BYTES_MAX, entryLeaf, entryShape, entryText, NO_ENTRY, type LogEntry, type LogEvent } from './entry';
import { LogTree, type TreeBase } from './log-tree';

/** The starting point of a log whose first entries were pruned, taken from a pruning receipt. */
export interface ChainBase extends TreeBase {
  /** The hex leaf hash of the last pruned entry. */
  readonly previous: string;
}

/** The starting point of a log that was never pruned. */
export const FIRST: ChainBase = { size: 0, roots: [], previous: NO_ENTRY };

/** The first error found in a log. */
export interface ChainError {
  /** The index of the invalid entry. */
  readonly index: number;
  readonly reason: string;
}

/**
 * The hash chain and Merkle tree of an audit log. Each entry contains the hash of the previous entry, and the tree's
 * root covers all entries (Spec §12.6).
 */
export class LogChain {
  readonly tree: LogTree;
  private last: string;

  constructor(hash: Hash, base: ChainBase = FIRST) {
    this.tree = new LogTree(hash, base);
    this.last = base.previous;
  }

  get size(): number {
    return this.tree.size;
  }

  /** The hex leaf hash of the last entry. */
  get previous(): string {
    return this.last;
  }

  /** Appends a new entry and returns its text. Throws a RangeError if the entry is too long. */
  append(event: LogEvent, at: number, critical: boolean): string {
    const text = entryText({ index: this.size, previous: this.last, at, critical, event });
    const leaf = entryLeaf(text);
    if (leaf.length > ENTRY_BYTES_MAX) throw new RangeError(`the entry is too long: ${String(leaf.length)} bytes`);
    this.last = this.tree.append(leaf).toHex();
    return text;
  }

  /**
   * Appends an entry without validating it. Use this method only for an entry from the logger's own storage whose MAC
   * has been verified.
   */
  adopt(text: string): void {
    this.last = this.tree.append(entryLeaf(text)).toHex();
  }

  /** Appends a damaged entry, given its hex leaf hash. */
  skip(leaf: string): void {
    this.last = this.tree.appendHash(fromHex(leaf)).toHex();
  }

  /**
   * Validates and appends an entry from an untrusted source. Returns an error if it is not the next entry of this log.
   */
  take(text: string): LogEntry | ChainError {
    const wrong = (reason: string): ChainError => ({ index: this.size, reason });
    const entry = readEntry(text);
    if (typeof entry === 'string') return wrong(entry);
    if (entry.index !== this.size) return wrong(`found entry ${String(entry.index)} at this position`);
    if (entry.previous !== this.last) return wrong('its `previous` hash does not match the preceding entry');
    this.last = this.tree.append(entryLeaf(text)).toHex();
    return entry;
  }
}

export const isChainError = (taken: LogEntry | ChainError): taken is ChainError => 'reason' in taken;

/** Parses an entry, which must be canonical JSON. Returns an error message if it is invalid. */
export function readEntry(text: string): LogEntry | string {
  if (text.length > ENTRY_BYTES_MAX) return 'the entry exceeds the maximum length';
  try {
    const entry = validated(entryShape, JSON.parse(text));
    return entryText(entry) === text ? entry : 'the entry is not canonical JSON (RFC 8785)';
  } catch (error) {
    if (error instanceof ShapeError) return error.message;
    if (error instanceof SyntaxError || error instanceof RangeError) return 'the entry is not valid JSON';
    throw error;
  }
}
