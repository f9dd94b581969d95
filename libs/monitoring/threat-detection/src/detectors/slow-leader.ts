import type { Batch, MessageKind, View } from '@concordat/protocol';
import type { Detector, Sign } from '../detector';
import { LeaderSuspicion } from '../leader-suspicion';
import type { SwarmModel } from '../swarm-model';
import type { DetectionSettings } from '../settings';
import { median, Recent } from '../statistics';
import { proposedIn, WaitingRequests } from '../waiting-requests';
import type { ObservedMessage } from '../observed-message';

/**
 * The message kinds that show that voting or a view change is in progress. While members send them, the leader may have
 * to wait before it can propose, so it does not count as idle.
 */
const UNDER_WAY: readonly MessageKind[] = [
  'prepare',
  'commit',
  'vote',
  'timeout',
  'syncInfo',
  'viewChange',
  'newView',
  'checkpoint',
];
const PROPOSALS = 8;
const PROPOSALS_MIN = 4;
/**
 * The maximum threat ratio (measured delay divided by tolerated delay) for a leader that the members have already
 * replaced. The cap applies however long the leader was idle.
 */
const REPLACED_RATIO_MAX = 1.5;
const FORGET_MS = 60_000;
/** Delays explain a view change that follows within this many leader timeouts. */
const REPLACED_WITHIN_TIMEOUTS = 4;

interface Idleness {
  readonly ms: number;
  /** The idle time divided by the idle time that was tolerated at that moment. */
  readonly ratio: number;
  /** True if more than f members reported that a request was waiting. */
  readonly isReported: boolean;
}

/** A wait for a proposal that was longer than tolerated. */
interface Delay {
  readonly by: string;
  readonly ms: number;
  readonly endMs: number;
}

/**
 * Detects a leader that delays requests although no other work is in progress, or that is online but proposes nothing.
 */
export class SlowLeader implements Detector {
  private readonly requests: WaitingRequests;
  private readonly idle = new Map<string, Recent<Idleness>>();
  /** The view that each member last requested in this epoch. */
  private readonly leaving = new Map<string, View>();
  /** The time of each member's last vote. */
  private readonly lastVotes = new Map<string, number>();
  private lastProposalMs = -Infinity;
  /** The last two delays that did not overlap, including those of a leader that was not continuously online. */
  private delays: readonly Delay[] = [];
  private readonly suspicion: LeaderSuspicion;
  /** The last view whose leader was evaluated after a view change. */
  private evaluatedView: View | undefined;

  constructor(
    private readonly swarmModel: SwarmModel,
    private readonly settings: DetectionSettings,
  ) {
    this.requests = new WaitingRequests(swarmModel);
    this.suspicion = new LeaderSuspicion(swarmModel);
  }

  onMessage(observed: ObservedMessage): void {
    const { message, atMs, by, novelty } = observed;
    if (novelty === 'repeat' || message.epoch !== this.swarmModel.committee.epoch) return;
    if (message.kind === 'status') this.requests.onStatus(message, atMs);
    const batch = proposedIn(observed);
    if (batch !== undefined) this.onProposal(by, batch, atMs);
    if (message.kind === 'requests') this.requests.relay(message.envelopes, atMs);
    if (UNDER_WAY.includes(message.kind)) this.lastVotes.set(by, atMs);
    // Only PBFT view changes count against a leader. A HotStuff TIMEOUT does not identify the slow member: it may be
    // the current leader, or the next leader, which collects the votes.
    if (message.kind === 'viewChange') this.onViewChange(by, message.view, atMs);
  }

  interrupt(): void {
    this.requests.forgetBefore(Infinity);
    this.suspicion.drop();
    this.leaving.clear();
    this.delays = [];
    this.evaluatedView = undefined;
  }

  look(atMs: number): Sign[] {
    const { swarmModel } = this;
    this.requests.forgetBefore(atMs - FORGET_MS);
    for (const known of [this.idle, this.lastVotes])
      for (const name of known.keys()) if (!swarmModel.names.includes(name)) known.delete(name);
    const signs = [...this.idle].flatMap(([name, recent]): Sign[] => {
      const values = recent.values(atMs);
      if (values.length < PROPOSALS_MIN) return [];
      const idleMs = median(values.map(({ ms }) => ms));
      const isReported = values.filter((one) => one.isReported).length * 2 > values.length;
      const reason = `delays requests by ${Math.round(idleMs)} ms before proposing them`;
      const mayBeBenign = swarmModel.fitsDistance(idleMs);
      // Replacing a distant PBFT leader speeds up the swarm. HotStuff replaces every leader anyway.
      const isAccused = isReported && (!mayBeBenign || swarmModel.committee.table.engine === 'pbft');
      return [{ ...this.sign(name, median(values.map(({ ratio }) => ratio)), isAccused, reason), mayBeBenign }];
    });
    const suspicion = this.suspicion.look(atMs);
    if (suspicion === undefined) return signs;
    const { name, ratio, reason, mayBeBenign = false } = suspicion;
    return [...signs, { ...this.sign(name, ratio, !mayBeBenign, reason), mayBeBenign }];
  }

  private onProposal(by: string, batch: Batch, atMs: number): void {
    this.lastProposalMs = atMs;
    const taken = this.requests.propose(batch);
    if (taken.length === 0) return;
    const sinceMs = Math.max(this.votedMs(by), Math.min(...taken.map(([, request]) => request.sinceMs)));
    const ms = atMs - sinceMs - this.swarmModel.stalledMs(by, sinceMs, atMs);
    if (ms >= this.limitMs && this.delays.every(({ endMs }) => endMs <= sinceMs))
      this.delays = [...this.delays.slice(-1), { by, ms, endMs: atMs }];
    if (!this.swarmModel.wasSteady(by, sinceMs, atMs)) return;
    const isReported = taken.some(([id]) => this.requests.reportedUntilMs(id) !== undefined);
    const last = this.idle.getOrInsertComputed(by, () => new Recent<Idleness>(PROPOSALS));
    last.add({ ms, ratio: ms / this.limitMs, isReported }, atMs);
  }

  private get limitMs(): number {
    return this.settings.idleShare * this.swarmModel.leaderTimeoutMs;
  }

  /**
   * Returns the time of the last vote by a member other than the leader. The leader's own votes are ignored, because a
   * slow leader could delay them too, and so make its idle time look shorter.
   */
  private votedMs(leader: string): number {
    return [...this.lastVotes].reduce(
      (last, [name, atMs]) => (name === leader ? last : Math.max(last, atMs)),
      -Infinity,
    );
  }

  private sign(name: string, ratio: number, isReported: boolean, reason: string): Sign {
    return { kind: 'slow-leader', about: name, ratio, members: isReported ? [name] : [], seems: [name], reason };
  }

  /**
   * Records a member's VIEW-CHANGE. Once more than f members have sent a VIEW-CHANGE, checks how long the old leader
   * was idle. The leader is accused only if its recent messages show that it was online.
   */
  private onViewChange(by: string, next: View, atMs: number): void {
    const { swarmModel } = this;
    this.leaving.set(by, next);
    const together = [...this.leaving].filter(([, view]) => view >= next).map(([name]) => name);
    const left = swarmModel.view;
    if (!swarmModel.hasHonest(together) || next <= left || this.evaluatedView === left) return;
    this.evaluatedView = left;
    const name = swarmModel.leaderOf(left);
    const waitedMs = [...this.requests.all].map(([id, request]) => {
      const [sinceMs, untilMs] = [Math.max(request.sinceMs, this.lastProposalMs), this.requests.reportedUntilMs(id)];
      return untilMs === undefined ? -Infinity : untilMs - sinceMs - swarmModel.stalledMs(name, sinceMs, untilMs);
    });
    const last = this.idle.get(name)?.values(atMs).at(-1);
    const beforeLastMs = last !== undefined && last.ratio >= 1 ? last.ms : 0;
    const idleMs = Math.max(beforeLastMs, ...waitedMs);
    const ratio = Math.min(REPLACED_RATIO_MAX, idleMs / this.limitMs);
    const reason = `delayed requests by ${Math.round(idleMs)} ms, and members voted to replace it as leader`;
    if (ratio >= 1 && swarmModel.wasSteady(name, atMs - idleMs, atMs))
      this.suspicion.raise({ name, ratio, atMs, reason });
    else this.reportRepeatedDelay(name, atMs);
  }

  /**
   * Members replace a slow leader after a few proposals (Spec §3.8), which are too few to tell intent from pauses. The
   * report therefore accuses no member.
   */
  private reportRepeatedDelay(name: string, atMs: number): void {
    const fromMs = atMs - REPLACED_WITHIN_TIMEOUTS * this.swarmModel.leaderTimeoutMs;
    const delays = this.delays.filter(({ by, endMs }) => by === name && endMs >= fromMs);
    if (delays.length < 2) return;
    const idleMs = Math.min(...delays.map(({ ms }) => ms));
    const ratio = Math.min(REPLACED_RATIO_MAX, idleMs / this.limitMs);
    const reason = `requests repeatedly waited ${Math.round(idleMs)} ms for the leader ${name}, and members voted to replace it`;
    this.suspicion.raise({ name, ratio, atMs, reason, mayBeBenign: true });
  }
}
