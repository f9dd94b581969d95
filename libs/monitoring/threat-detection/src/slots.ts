import { type MessageKind, type Sequence, type View, dropOldest } from '@concordat/protocol';
import { REMEMBERED_MAX, keep } from './bounded';
import type { SwarmModel } from './swarm-model';
import type { ObservedMessage } from './observed-message';

/** The voting phase of each message kind. A leader's PRE-PREPARE counts as its PREPARE vote. */
const PHASE_OF: Partial<Readonly<Record<MessageKind, Phase>>> = {
  prePrepare: 'prepare',
  prepare: 'prepare',
  commit: 'commit',
  vote: 'vote',
};
/** A phase in which members vote. */
export type Phase = 'prepare' | 'commit' | 'vote';

/** One phase of one slot, with all votes that arrived within the grace period. */
export interface SettledSlot {
  readonly phase: Phase;
  readonly view: View;
  readonly sequence: Sequence;
  /** The arrival time of each member's vote, by node id. */
  readonly votes: ReadonlyMap<string, number>;
  readonly beganMs: number;
}

interface OpenSlot extends SettledSlot {
  readonly votes: Map<string, number>;
}

/** Collects the votes of each slot until its grace period ends. A later vote counts as missing. */
export class Slots {
  private readonly open = new Map<string, OpenSlot>();
  /** The view in which each sequence was first voted on. */
  private readonly firstViews = new Map<Sequence, View>();
  /** The slots whose proposal the leader sent to individual members instead of broadcasting it. */
  private readonly unicast = new Set<string>();

  constructor(
    private readonly swarmModel: SwarmModel,
    private readonly onSettled: (slot: SettledSlot, atMs: number) => void,
  ) {}

  onMessage({ message, by, to, novelty, atMs }: ObservedMessage): void {
    const phase = PHASE_OF[message.kind];
    const { kind, view, sequence, epoch } = message;
    const { swarmModel } = this;
    if (epoch !== swarmModel.committee.epoch || !swarmModel.isNear(sequence)) return;
    const slotKey = `${epoch} ${view} ${sequence}`;
    const isProposal = kind === 'prePrepare' || kind === 'proposal';
    if (isProposal && to !== undefined && novelty !== 'repeat') keep(this.unicast, slotKey);
    if (phase === undefined || this.isSecondVote(view, sequence)) return;
    const key = `${phase} ${slotKey}`;
    let slot = this.open.get(key);
    if (slot === undefined) {
      slot = { phase, view, sequence, votes: new Map(), beganMs: atMs };
      this.open.set(key, slot);
      dropOldest(this.open, REMEMBERED_MAX);
    }
    if (!slot.votes.has(by)) slot.votes.set(by, atMs);
  }

  /**
   * Stops collecting votes for the slots whose grace period has ended by `atMs`, and passes those slots to
   * the detectors.
   */
  advance(atMs: number): void {
    for (const [key, slot] of this.open) {
      if (atMs - slot.beganMs < this.swarmModel.settlingMs) return;
      this.open.delete(key);
      const wasBroadcast = !this.unicast.has(key.slice(slot.phase.length + 1));
      if (wasBroadcast && this.swarmModel.isQuorum([...slot.votes.keys(), this.collectorOf(slot)]))
        this.onSettled(slot, atMs);
    }
  }

  /**
   * For a HotStuff vote, returns the leader of the next view, which collects the votes and does not send a vote itself.
   * Returns an empty string for other phases.
   */
  private collectorOf({ phase, view }: OpenSlot): string {
    return phase === 'vote' ? this.swarmModel.leaderOf((view + 1) as View) : '';
  }

  /**
   * Returns true if the sequence was already voted on in another view. Such votes are ignored, because a member that
   * knows the decision need not vote again.
   */
  private isSecondVote(view: View, sequence: Sequence): boolean {
    const first = this.firstViews.get(sequence);
    if (first !== undefined) return view !== first;
    this.firstViews.set(sequence, view);
    dropOldest(this.firstViews, REMEMBERED_MAX);
    return false;
  }
}
