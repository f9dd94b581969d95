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
import type { Address, RecoveredState, StableState } from '../replica';
import { stateTreeOf } from '../state-layout';
import type { Context } from './context';
import type { TakeBytes } from './engine';
import { packPages } from './state-parts';

/** Stable states besides the newest that are kept because somebody is fetching them, and for how long after it last asked. */
const PINNED_MAX = 2;
const PINNED_MS = 2000;

/** A state's encoding in its chunks, and the pages that it names. */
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
 * Whole states after checkpoints, for members to which single decisions are no help any more (Spec §10). The newest stable
 * one is always here; one that is being fetched stays for a while, so that a swarm that moves on takes nobody's progress.
 */
export class Snapshots {
  private readonly held = new Map<Sequence, Held>();

  constructor(private readonly context: Context) {}

  /** Takes in the state after a checkpoint; `certificate` when it is stable already. */
  keep(sequence: Sequence, { tree, pages }: WholeState, certificate?: CheckpointCertificate): void {
    this.held.set(sequence, { tree, pages, certificate, askedAt: undefined });
    this.tidy();
  }

  /** Takes up a state that a restarted member found; `certificate` when it is stable, and then only if it is that one. */
  restore({ sequence, bytes, pages }: RecoveredState, certificate?: CheckpointCertificate): void {
    const { committee, hash } = this.context;
    // A log may begin with the state between two checkpoints.
    if (sequence % committee.table.checkpointInterval !== 0) return;
    const tree = stateTreeOf(hash, bytes);
    if (certificate === undefined || tree.digest === certificate.content.stateDigest)
      this.keep(sequence, { tree, pages }, certificate);
  }

  /** A checkpoint became stable. */
  onStable(certificate: CheckpointCertificate): void {
    const { sequence, content } = certificate;
    const held = this.held.get(sequence);
    if (held?.tree.digest === content.stateDigest) held.certificate = certificate;
    this.tidy();
  }

  /** The state after exactly that sequence, if it is here. */
  stateAt(sequence: Sequence): RecoveredState | undefined {
    const held = this.held.get(sequence);
    return held && { sequence, bytes: held.tree.state, pages: held.pages };
  }

  /** The newest stable state that is here. */
  newest(): StableState | undefined {
    const newest = this.stable().at(-1);
    return newest && { certificate: newest.certificate, shape: newest.held.tree.shape, pages: newest.held.pages };
  }

  /** The states after that sequence and later ones that are here, ascending. */
  from(sequence: Sequence): RecoveredState[] {
    return [...this.held]
      .filter(([after]) => after >= sequence)
      .map(([after, { tree, pages }]) => ({ sequence: after, bytes: tree.state, pages }))
      .sort((a, b) => a.sequence - b.sequence);
  }

  /** Sends what was asked for: an offer, or chunks or pages as far as `takeBytes` allows. An offer too when that state is not here. */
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

  /** Stable states, ascending. */
  private stable(): { sequence: Sequence; held: Held; certificate: CheckpointCertificate }[] {
    const stable = [];
    for (const [sequence, held] of this.held) {
      const { certificate } = held;
      if (certificate !== undefined) stable.push({ sequence, held, certificate });
    }
    return stable.sort((a, b) => a.sequence - b.sequence);
  }

  /** Drops what nobody needs: states that will not become stable any more, and older stable ones that nobody fetches. */
  private tidy(): void {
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
