import { type EngineName, type MessageKind, dropOldest } from '@concordat/protocol';
import { keep } from '../bounded';
import type { Detector, Sign } from '../detector';
import type { SwarmModel } from '../swarm-model';
import type { DetectionSettings } from '../settings';
import { median, medianDeviation, WindowCount } from '../statistics';
import type { ObservedMessage } from '../observed-message';

/**
 * The message kinds that a member sends in response to a FETCH. They do not count as flooding, because the peer that
 * sent the FETCH determines how many there are.
 */
const ANSWERS: readonly MessageKind[] = ['batch', 'decided', 'snapshot', 'chunk', 'epochChange', 'requests'];
const ASKED_MS = 5_000;
const ASKED_MAX = 4_096;

/** The number of votes that a member signs per decided sequence. */
const VOTES: Readonly<Record<EngineName, number>> = { pbft: 2, hotstuff: 1 };

interface Counts {
  readonly sent: WindowCount;
  readonly relayed: WindowCount;
}

/**
 * Detects a member that signs far too many messages. The member's rate is compared with the rate of the other members,
 * and also with the number of votes that the decided sequences require. The second comparison is needed because the
 * monitor may not receive the other members' votes. Repeated messages are not counted, because anyone can replay them.
 */
export class Flooding implements Detector {
  private readonly counts = new Map<string, Counts>();
  /**
   * The time of the last FETCH from one node to another. The map key is the recipient's name and the requester's name,
   * separated by a space.
   */
  private readonly asked = new Map<string, number>();
  /** The members that were sent decisions or state after their last FETCH. */
  private readonly supplied = new Set<string>();
  private readonly decided: WindowCount;
  private executed: number | undefined;

  constructor(
    private readonly swarmModel: SwarmModel,
    private readonly settings: DetectionSettings,
  ) {
    this.decided = new WindowCount(settings.rateWindowMs);
  }

  onMessage(observed: ObservedMessage): void {
    const { message, by, to, atMs, novelty } = observed;
    if (message.kind === 'status') this.noteDecided(atMs);
    if (message.kind === 'fetch' && to !== undefined) this.noteAsked(`${to} ${message.origin}`, atMs);
    if ((message.kind === 'decided' || message.kind === 'chunk') && to !== undefined && to !== by)
      keep(this.supplied, to);
    if (novelty !== 'new' || this.isAnswer(observed) || this.continuesCatchUp(observed)) return;
    const { rateWindowMs } = this.settings;
    const counts = this.counts.getOrInsertComputed(by, () => ({
      sent: new WindowCount(rateWindowMs),
      relayed: new WindowCount(rateWindowMs),
    }));
    // A REQUESTS message without envelopes is not a relay, and counts as an ordinary message.
    const isRelay = message.kind === 'requests' && message.envelopes.length > 0;
    counts[isRelay ? 'relayed' : 'sent'].add(atMs);
  }

  look(atMs: number): Sign[] {
    const { swarmModel, settings } = this;
    const seconds = settings.rateWindowMs / 1_000;
    for (const name of this.counts.keys()) if (!swarmModel.names.includes(name)) this.counts.delete(name);
    const votes = VOTES[swarmModel.committee.table.engine] * this.decided.total(atMs);
    const isSwarmVisible = swarmModel.hasHonest(swarmModel.recentSenders(atMs, settings.silenceMs));
    const totals = swarmModel.names.map((name) => ({ name, said: this.counts.get(name)?.sent.total(atMs) ?? 0 }));
    return totals.flatMap(({ name, said }): Sign[] => {
      const others = totals.filter((other) => other.name !== name).map((other) => other.said);
      const usual = Math.max(votes, median(others) + medianDeviation(others));
      const limit = settings.floodTimesPeers * usual + settings.floodPerSecond * seconds;
      const relayed = this.counts.get(name)?.relayed.total(atMs) ?? 0;
      const ratio = Math.max(said / limit, relayed / (settings.relaysPerSecond * seconds));
      const rate = Math.round(Math.max(said, relayed) / seconds);
      const reason = `signs ${rate} messages per second, while the median of the other members is ${Math.round(median(others) / seconds)}`;
      const members = isSwarmVisible ? [name] : [];
      return [{ kind: 'message-flooding', about: name, ratio, members, seems: [name], reason }];
    });
  }

  private isAnswer({ message, by, to, atMs }: ObservedMessage): boolean {
    if (to === undefined || !ANSWERS.includes(message.kind)) return false;
    // Any response to a node that is not a member counts as requested. Such a node does not sign its requests, and
    // members already limit how many responses they send to it (Spec §10.2).
    if (this.swarmModel.committee.indexOf(to) === undefined) return true;
    return atMs - (this.asked.get(`${by} ${to}`) ?? -Infinity) < ASKED_MS;
  }

  /** Returns true for the first FETCH after a delivery. A lagging member sends these as fast as it is supplied. */
  private continuesCatchUp({ message, by, atMs }: ObservedMessage): boolean {
    return message.kind === 'fetch' && this.supplied.delete(by) && this.swarmModel.wasRecovering(by, atMs);
  }

  private noteDecided(atMs: number): void {
    const { executed } = this.swarmModel;
    if (executed === undefined) return;
    const before = this.executed ?? executed;
    if (executed > before) this.decided.add(atMs, executed - before);
    this.executed = Math.max(before, executed);
  }

  private noteAsked(pair: string, atMs: number): void {
    this.asked.delete(pair);
    this.asked.set(pair, atMs);
    dropOldest(this.asked, ASKED_MAX);
  }
}
