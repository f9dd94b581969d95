import {
  dropOldest,
  OBSERVER,
  reject,
  type Committee,
  type Envelope,
  type EpochChange,
  type EpochProof,
  type CheckpointCertificate,
  invariant,
  type Fetch,
  type NodeId,
  type Sequence,
  type Status,
  type Verified,
  type View,
} from '@concordat/protocol';
import type { Checkpoints } from './checkpoints';
import type { Context } from './context';
import { stateRecord, type DurableRecord, type RecoveredState } from '../replica';
import { FetchRateLimit, FETCH_DECIDED_MAX } from './transfer/answer-bounds';
import type { Snapshots } from './transfer/snapshots';

/** A node that claims to have decisions that this node lacks. */
export interface Supplier {
  readonly node: NodeId;
  readonly executed: Sequence;
  /** The oldest sequence from which the node claims to store all decisions. */
  readonly oldest: Sequence;
}

/**
 * Returns true if an envelope from the epoch `before` can still be ordered in the epoch `now`. It cannot if the gateway
 * that signed it has left or changed its key.
 */
export function outlivesEpoch({ signer }: Envelope, before: Committee, now: Committee): boolean {
  if (signer.kind === 'client') return true;
  const keyIn = (committee: Committee): string | undefined => {
    const index = committee.indexOf(signer.nodeId);
    return index === undefined ? undefined : committee.member(index)?.publicKey.join();
  };
  const key = keyIn(now);
  return key !== undefined && key === keyIn(before);
}

/** The end of an epoch, and the state with which the next epoch starts. */
interface EpochEnd {
  readonly change: EpochChange;
  readonly state: RecoveredState;
  /**
   * The checkpoint certificate of `state`. Set only if a state transfer delivered a state from after the start of the
   * new epoch.
   */
  readonly stable: CheckpointCertificate | undefined;
}

/** The maximum number of epoch proofs in the response to one STATUS or FETCH from an older epoch. */
const PROOFS_PER_ANSWER = 8;
/** The maximum number of nodes for which the last sent proof is remembered. */
const PROOF_RECEIVERS_MAX = 256;

/**
 * Handles the end of an epoch (Spec §7.5) and messages between nodes in different epochs (Spec §7.8). A node in an old
 * epoch first receives the proof that its epoch has ended, and then catches up in the usual way.
 */
export class Reconfiguration {
  /** The progress that nodes in later epochs last reported. Used to choose suppliers. */
  private readonly ahead = new Map<NodeId, { readonly executed: Sequence; readonly oldest: Sequence }>();
  private readonly rateLimit = new FetchRateLimit<NodeId | 'observers'>();
  /** The epoch of the last proof that was sent to each node. */
  private readonly provedThrough = new Map<NodeId, Status['epoch']>();
  private end: EpochEnd | undefined;

  constructor(
    private readonly context: Context,
    private readonly checkpoints: Checkpoints,
    private readonly snapshots: Snapshots,
  ) {}

  /**
   * Returns the records of all epoch changes up to this epoch, including its end if it has ended. A restart must read
   * these records first.
   */
  past(): DurableRecord[] {
    const { epochs, committee } = this.context;
    const epoch = this.end?.change.table.epoch ?? committee.epoch;
    return epochs.changesUpTo(epoch).map((change) => ({ kind: 'epoch', change }));
  }

  /**
   * Returns the records from which the next epoch's replica starts, or undefined if this epoch has not ended. A new log
   * file then needs no other state or votes.
   */
  start(): DurableRecord[] | undefined {
    if (this.end === undefined) return undefined;
    const { state, stable } = this.end;
    const records: DurableRecord[] = [stateRecord(state)];
    if (stable !== undefined) records.push({ kind: 'stable', certificate: stable });
    return records;
  }

  /** True once the epoch has ended on this member. */
  get isOver(): boolean {
    return this.end !== undefined;
  }

  /** The next committee, once the epoch has ended on this member. */
  get next(): Committee | undefined {
    return this.end === undefined ? undefined : this.context.epochs.of(this.end.change.table.epoch);
  }

  /** Returns the nodes in later epochs that claim to have executed more than this member, sorted by node id. */
  suppliers(): readonly Supplier[] {
    const { executed } = this.context.ledger;
    return [...this.ahead]
      .filter(([, theirs]) => theirs.executed > executed)
      .map(([node, theirs]) => ({ node, ...theirs }))
      .sort((a, b) => (a.node < b.node ? -1 : 1));
  }

  /**
   * Runs after every event. Ends the epoch once this member has executed the epoch's last sequence and the checkpoint
   * at that sequence is stable (Spec §7.5).
   */
  settle(): void {
    const { context } = this;
    const { ledger, boundary } = context;
    const { certificate } = this.checkpoints;
    const table = ledger.nextTable;
    if (this.isOver || boundary === 0 || ledger.executed !== boundary || table === undefined) return;
    if (certificate?.sequence !== boundary || this.checkpoints.hasDiverged) return;
    const state = this.snapshots.stateAt(boundary);
    invariant(state !== undefined, 'the state at the end of the epoch must be stored');
    const change: EpochChange = { certificate, table };
    this.end = { change, state, stable: undefined };
    context.epochs.add(change);
    context.emit({ kind: 'persist', record: { kind: 'epoch', change } });
    context.emit({ kind: 'epochEnded', change });
  }

  /**
   * Skips to the epoch of `next` with a certified state (Spec §10.3). The epoch proofs are persisted before the state.
   * After a crash between the two writes, the member resumes in the epoch of its old state.
   */
  skipTo(next: Committee, state: RecoveredState, certificate: CheckpointCertificate): void {
    const { context } = this;
    const changes = context.epochs.changesAfter(context.committee.epoch, next.epoch - context.committee.epoch);
    const change = changes.at(-1);
    invariant(change?.table.epoch === next.epoch, 'the proofs of all epochs up to a transferred state must be known');
    for (const each of changes) context.emit({ kind: 'persist', record: { kind: 'epoch', change: each } });
    context.emit({ kind: 'persist', record: stateRecord(state) });
    const stable = state.sequence > next.table.baseSequence ? certificate : undefined;
    if (stable !== undefined) context.emit({ kind: 'persist', record: { kind: 'stable', certificate: stable } });
    this.end = { change, state, stable };
    context.emit({ kind: 'epochEnded', change });
  }

  /**
   * Handles the proof that an epoch has ended. If it is this member's epoch, the epoch's final checkpoint becomes the
   * stable checkpoint. The proof of a later epoch adds members that can be asked for data.
   */
  onProof(message: Verified<EpochProof>): void {
    const { context } = this;
    const { change } = message;
    if (!context.epochs.add(change)) {
      context.reject(
        context.senderHere(message),
        reject('redundant', `epoch ${String(change.table.epoch)} is already known`),
      );
      return;
    }
    this.adoptEnd();
  }

  /** Adopts the proven end of this epoch as the stable checkpoint, even if this member has not executed that far. */
  adoptEnd(): void {
    const [change] = this.context.epochs.changesAfter(this.context.committee.epoch, 1);
    if (change !== undefined) this.checkpoints.adopt(change.certificate);
  }

  /** Handles a STATUS from a node in another epoch. */
  onForeignStatus(message: Verified<Status>): void {
    const { context } = this;
    const node = context.epochs.of(message.epoch)?.member(message.sender)?.nodeId;
    if (node === undefined || node === context.nodeId) return;
    if (message.epoch > context.committee.epoch)
      this.ahead.set(node, { executed: message.sequence, oldest: message.oldestSequence });
    else if (this.rateLimit.take(node, context.at)) this.sendProofs(node, message.epoch);
  }

  /**
   * Handles a FETCH from an observer or a node in another epoch. The response contains only epoch proofs, decisions and
   * states.
   */
  onForeignFetch(message: Verified<Fetch>): void {
    const { context } = this;
    const { sender, epoch, origin, decided, snapshot } = message;
    const member = context.epochs.of(epoch)?.member(sender)?.nodeId;
    // An observer's node id is not authenticated, so all observers share one rate limit.
    const [node, account] = sender === OBSERVER ? [origin, 'observers' as const] : [member, member];
    if (node === undefined || account === undefined || node === context.nodeId) return;
    // Observers that are up to date poll at every tick. Do not count those polls, or they would use up the rate limit
    // that a lagging observer needs.
    const first = Math.min(decided?.from ?? Infinity, snapshot?.sequence ?? Infinity);
    if (epoch >= context.committee.epoch && first > context.ledger.executed) return;
    if (!this.rateLimit.take(account, context.at)) return;
    if (epoch < context.committee.epoch) this.sendProofs(node, epoch);
    if (snapshot !== undefined)
      this.snapshots.answer(node, snapshot, (bytes) => this.rateLimit.takeBytes(account, bytes));
    if (decided === undefined || decided.from > context.ledger.executed) return;
    const through = Math.min(decided.to, decided.from + FETCH_DECIDED_MAX - 1, context.ledger.executed) as Sequence;
    context.emit({ kind: 'supply', to: node, from: decided.from, through, isObserver: sender === OBSERVER });
  }

  /**
   * Sends the next proofs, and starts again after the last one. A node accepts decisions only once it has all proofs,
   * and until then its messages name the same old epoch.
   */
  private sendProofs(to: NodeId, epoch: Status['epoch']): void {
    const { context } = this;
    const last = this.provedThrough.get(to) ?? epoch;
    const after = last > epoch && last < context.committee.epoch ? last : epoch;
    for (const change of context.epochs.changesAfter(after, PROOFS_PER_ANSWER)) {
      // Send no proofs of epochs that this member has not entered yet, because this member could not supply the
      // decisions of those epochs.
      if (change.table.epoch > context.committee.epoch) return;
      this.provedThrough.set(to, change.table.epoch);
      dropOldest(this.provedThrough, PROOF_RECEIVERS_MAX);
      const sequence = change.certificate.sequence;
      context.emit({ kind: 'send', to, draft: { kind: 'epochChange', view: 0 as View, sequence, change } });
    }
  }
}
