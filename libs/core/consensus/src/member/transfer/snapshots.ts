import { type Version } from '@concordat/page-tree';
import {
  FETCH_CHUNKS_MAX,
  PAGES_CHUNK,
  stateChunkCount,
  type CheckpointCertificate,
  type Millis,
  type Sequence,
  type SnapshotRequest,
  type StateTree,
  type View,
} from '@concordat/protocol';
import type { Address, RecoveredState, StableState } from '../../replica';
import { stateTreeOf } from '../../state-layout';
import type { Context } from '../context';
import type { TakeBytes } from '../engine';
import { packPages } from './state-parts';

/**
 * Limits for older stable states that a peer is still fetching: how many are kept, and for how long after the last
 * request.
 */
const PINNED_MAX = 2;
const PINNED_MS = 2000;

/** A complete state: its encoding split into chunks, and the pages to which it refers. */
export interface WholeState {
  readonly tree: StateTree;
  readonly pages: Version | undefined;
}

interface Held extends WholeState {
  /** Undefined until the checkpoint is stable. */
  certificate: CheckpointCertificate | undefined;
  askedAt: Millis | undefined;
}

/**
 * The sending side of state transfer (Spec §10.3): stores checkpoint states for members that are too far behind to
 * fetch decisions. The newest stable state is always kept. An older state is kept while a peer fetches it, so that new
 * checkpoints do not interrupt the transfer.
 */
export class Snapshots {
  private readonly held = new Map<Sequence, Held>();

  constructor(private readonly context: Context) {}

  /** Stores the state of a checkpoint. Pass `certificate` if the checkpoint is already stable. */
  keep(sequence: Sequence, { tree, pages }: WholeState, certificate?: CheckpointCertificate): void {
    this.held.set(sequence, { tree, pages, certificate, askedAt: undefined });
    this.prune();
  }

  /**
   * Stores a state that was recovered after a restart. If `certificate` is given, the state is stored only if it
   * matches the certificate.
   */
  restore({ sequence, bytes, pages }: RecoveredState, certificate?: CheckpointCertificate): void {
    const { committee, hash } = this.context;
    // A vote log may start with a state that lies between two checkpoints. Such a state cannot be served.
    if (sequence % committee.table.checkpointInterval !== 0) return;
    const tree = stateTreeOf(hash, bytes);
    if (certificate === undefined || tree.digest === certificate.content.stateDigest)
      this.keep(sequence, { tree, pages }, certificate);
  }

  /** Attaches the certificate of a new stable checkpoint to the matching state. */
  onStable(certificate: CheckpointCertificate): void {
    const { sequence, content } = certificate;
    const held = this.held.get(sequence);
    if (held?.tree.digest === content.stateDigest) held.certificate = certificate;
    this.prune();
  }

  /** Returns the state after exactly this sequence, if it is stored. */
  stateAt(sequence: Sequence): RecoveredState | undefined {
    const held = this.held.get(sequence);
    return held && { sequence, bytes: held.tree.state, pages: held.pages };
  }

  /** Returns the newest stored state that is stable. */
  newest(): StableState | undefined {
    const newest = this.stable().at(-1);
    if (newest === undefined) return undefined;
    const { tree, pages } = newest.held;
    return { certificate: newest.certificate, shape: tree.shape, bytes: tree.state, pages };
  }

  /** Returns the stored states at or above the sequence, in ascending order. */
  from(sequence: Sequence): RecoveredState[] {
    return [...this.held]
      .filter(([after]) => after >= sequence)
      .map(([after, { tree, pages }]) => ({ sequence: after, bytes: tree.state, pages }))
      .sort((a, b) => a.sequence - b.sequence);
  }

  /**
   * Responds to a snapshot request with an offer, or with as many chunks or pages as `takeBytes` allows. Also sends an
   * offer if the requested state is not stored.
   */
  answer(to: Address, { sequence, from, count, pages }: SnapshotRequest, takeBytes: TakeBytes): void {
    const held = this.held.get(sequence);
    if ((count === 0 && pages === undefined) || held?.certificate === undefined) {
      this.offer(to, sequence);
      return;
    }
    const { tree } = held;
    held.askedAt = this.context.at;
    for (const bytes of packPages(held.pages, pages ?? [])) {
      if (!takeBytes(bytes.length)) return;
      const draft = { kind: 'chunk', view: 0 as View, sequence, index: PAGES_CHUNK, bytes, path: [] } as const;
      this.context.emit({ kind: 'send', to, draft });
    }
    const end = Math.min(from + Math.min(count, FETCH_CHUNKS_MAX), stateChunkCount(tree.shape.bytes));
    for (let index = from; index < end; index++) {
      const bytes = tree.chunk(index);
      if (!takeBytes(bytes.length)) return;
      const draft = { kind: 'chunk', view: 0 as View, sequence, index, bytes, path: tree.path(index) } as const;
      this.context.emit({ kind: 'send', to, draft });
    }
  }

  private offer(to: Address, atLeast: Sequence): void {
    const newest = this.stable().at(-1);
    if (newest === undefined || newest.sequence < atLeast) return;
    const { sequence, held, certificate } = newest;
    held.askedAt = this.context.at;
    const { shape } = held.tree;
    this.context.emit({
      kind: 'send',
      to,
      draft: { kind: 'snapshot', view: 0 as View, sequence, certificate, shape },
    });
  }

  /** Returns the stable states in ascending order. */
  private stable(): { sequence: Sequence; held: Held; certificate: CheckpointCertificate }[] {
    const stable = [];
    for (const [sequence, held] of this.held) {
      const { certificate } = held;
      if (certificate !== undefined) stable.push({ sequence, held, certificate });
    }
    return stable.sort((a, b) => a.sequence - b.sequence);
  }

  /** Drops the states that can no longer become stable, and the older stable states that no peer is fetching. */
  private prune(): void {
    const { stable, at, committee } = this.context;
    const { windowSize, checkpointInterval } = committee.table;
    const pendingMax = Math.ceil(windowSize / checkpointInterval);
    const pending = [...this.held].filter(([, { certificate }]) => certificate === undefined).sort(([a], [b]) => a - b);
    for (const [index, [sequence]] of pending.entries())
      if (sequence <= stable || index < pending.length - pendingMax) this.held.delete(sequence);
    const older = this.stable().slice(0, -1);
    const pinned = older
      .filter(({ held: { askedAt } }) => askedAt !== undefined && at - askedAt < PINNED_MS)
      .sort((a, b) => (b.held.askedAt ?? 0) - (a.held.askedAt ?? 0))
      .slice(0, PINNED_MAX);
    for (const state of older) if (!pinned.includes(state)) this.held.delete(state.sequence);
  }
}
