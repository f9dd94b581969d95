import { Assembly, type Version } from '@concordat/page-tree';
import {
  concatBytes,
  FETCH_CHUNKS_MAX,
  FETCH_PAGES_MAX,
  LayoutError,
  PAGES_CHUNK,
  PAGES_CHUNK_BYTES,
  Reader,
  STATE_CHUNK_BYTES,
  stateChunkCount,
  verifyStateChunk,
  Writer,
  type Hash,
  type SnapshotChunk,
  type SnapshotRequest,
  type StateShape,
} from '@concordat/protocol';
import type { RecoveredState } from '../replica';

/** Chunks that one FETCH asks for. */
const CHUNKS_PER_REQUEST = Math.min(8, FETCH_CHUNKS_MAX);

/** Pages of a version by their ordinals, each with its length, as the bytes of as few chunks as hold them. */
export function* packPages(version: Version | undefined, ordinals: readonly number[]): Generator<Uint8Array> {
  let [parts, bytes]: [Uint8Array[], number] = [[], 0];
  for (const ordinal of ordinals) {
    const page = version?.nodes[ordinal]?.bytes;
    if (page === undefined) break;
    if (bytes + 4 + page.length > PAGES_CHUNK_BYTES) {
      yield concatBytes(...parts);
      [parts, bytes] = [[], 0];
    }
    parts.push(new Writer(4).u32(page.length).bytes(), page);
    bytes += 4 + page.length;
  }
  if (bytes > 0) yield concatBytes(...parts);
}

/**
 * A certified state on its way, every part of it verified (Spec §10.3, §14.6). Parts have numbers: first the chunks of its encoding, then the pages
 * of its tree. Pages that the member has are not asked for.
 */
export class StateParts {
  private readonly count: number;
  private readonly chunks = new Map<number, Uint8Array>();
  private readonly tree: Assembly | undefined;

  /** `own`: the member's tree as it is. `earlier`: a state that was given up for this one. */
  constructor(
    private readonly hash: Hash,
    readonly shape: StateShape,
    own: Version | undefined,
    earlier: StateParts | undefined,
  ) {
    this.count = stateChunkCount(shape.bytes);
    this.tree = shape.shared && new Assembly(hash, shape.shared.pages, { own, earlier: earlier?.tree });
  }

  get isWhole(): boolean {
    return this.chunks.size === this.count && this.tree?.isWhole !== false;
  }

  get progress(): { readonly chunks: number; readonly chunksInAll: number } {
    const { here = 0, known = 0 } = this.tree?.progress ?? {};
    return { chunks: this.chunks.size + here, chunksInAll: this.count + known };
  }

  /** The parts for one FETCH that nobody has sent or was asked for: the first chunks in a row, else pages. `share`: of a full FETCH. */
  next(underWay: ReadonlySet<number>, share = 1): number[] {
    const parts: number[] = [];
    for (let index = 0; index < this.count && parts.length < CHUNKS_PER_REQUEST * share; index++) {
      if (!this.chunks.has(index) && !underWay.has(index)) parts.push(index);
      else if (parts.length > 0) break;
    }
    if (parts.length > 0) return parts;
    for (const ordinal of this.tree?.missing ?? [])
      if (!underWay.has(this.count + ordinal) && parts.push(this.count + ordinal) >= FETCH_PAGES_MAX * share) break;
    return parts;
  }

  /** How a FETCH asks for what `next` gave. */
  requestFor(parts: readonly number[]): Omit<SnapshotRequest, 'sequence'> {
    const [from = 0] = parts;
    return from < this.count
      ? { from, count: parts.length }
      : { from: 0, count: 0, pages: parts.map((part) => part - this.count) };
  }

  /** Whether a chunk can be an answer to a FETCH for those parts. */
  answers({ index }: SnapshotChunk, asked: ReadonlySet<number>): boolean {
    if (index !== PAGES_CHUNK) return index < this.count && asked.has(index);
    return [...asked].some((part) => part >= this.count);
  }

  /** The share of a full FETCH that those parts are. */
  shareOf(parts: readonly number[]): number {
    return parts.reduce((share, part) => share + 1 / (part < this.count ? CHUNKS_PER_REQUEST : FETCH_PAGES_MAX), 0);
  }

  /** A request for no part, beyond the last chunk. It only makes the supplier keep the state. */
  get keepAlive(): Omit<SnapshotRequest, 'sequence'> {
    return { from: this.count, count: 1 };
  }

  /** Takes what a chunk brings, and says which parts are new. Undefined for one that is not of this state. */
  take({ index, bytes, path }: SnapshotChunk): number[] | undefined {
    if (index === PAGES_CHUNK) return this.takePages(new Reader(bytes));
    if (!verifyStateChunk(this.hash, this.shape, index, bytes, path)) return undefined;
    this.chunks.set(index, bytes);
    return [index];
  }

  /** Once it is whole. */
  state(): Omit<RecoveredState, 'sequence'> {
    const bytes = new Uint8Array(this.shape.bytes);
    for (const [index, chunk] of this.chunks) bytes.set(chunk, index * STATE_CHUNK_BYTES);
    return { bytes, pages: this.tree?.version() };
  }

  private takePages(reader: Reader): number[] | undefined {
    const parts: number[] = [];
    try {
      while (reader.left > 0) {
        const ordinal = this.tree?.take(reader.long(PAGES_CHUNK_BYTES));
        if (ordinal === undefined) return undefined;
        if (ordinal !== 'known') parts.push(this.count + ordinal);
      }
    } catch (error) {
      if (error instanceof LayoutError) return undefined;
      throw error;
    }
    return parts;
  }
}
