import { type Digest, dropOldest, WAITING_IN_STATUS_MAX } from '@concordat/protocol';
import { REMEMBERED_MAX } from '../bounded';
import type { Detector, Sign } from '../detector';
import type { ObservedMessage } from '../observed-message';
import type { SwarmModel } from '../swarm-model';

/** The tolerated age of a request, in leader timeouts. Members tolerate as many phase timeouts in their health. */
const LIMIT_TIMEOUTS = 10;

/** The oldest requests of one member, according to its latest STATUS. */
interface Backlog {
  /** The time since which each request has waited. */
  readonly since: ReadonlyMap<Digest, number>;
  readonly ageMs: number;
}

/**
 * Detects that the oldest request has waited too long at more than f members, even if leaders keep proposing or views
 * change. It accuses no member, because a faulty member's backlog can also cause the wait under an honest leader.
 */
export class SlowProgress implements Detector {
  private readonly relayed = new Map<Digest, number>();
  private readonly backlogs = new Map<string, Backlog>();

  constructor(private readonly swarmModel: SwarmModel) {}

  onMessage({ message, atMs, by, novelty }: ObservedMessage): void {
    if (novelty === 'repeat' || message.epoch !== this.swarmModel.committee.epoch) return;
    if (message.kind === 'status') this.onStatus(by, message.waiting, atMs);
    if (message.kind !== 'requests') return;
    for (const { id } of message.envelopes) {
      if (!this.relayed.has(id)) this.relayed.set(id, atMs);
      dropOldest(this.relayed, REMEMBERED_MAX);
    }
  }

  interrupt(): void {
    this.backlogs.clear();
  }

  look(atMs: number): Sign[] {
    const { swarmModel } = this;
    const online = swarmModel.recentSenders(atMs, swarmModel.unreachableAfterMs);
    const ages = online
      .filter((name) => !swarmModel.isCatchingUp(name, atMs))
      .map((name) => this.backlogs.get(name)?.ageMs ?? 0);
    const ageMs = ages.sort((a, b) => b - a)[swarmModel.committee.f] ?? 0;
    const ratio = ageMs / (LIMIT_TIMEOUTS * swarmModel.leaderTimeoutMs);
    if (ratio < 1) return [];
    const reason = `the oldest request has waited ${Math.round(ageMs)} ms at more than f members`;
    return [{ kind: 'slow-leader', about: '', ratio, members: [], seems: [], reason, mayBeBenign: true }];
  }

  private onStatus(name: string, waiting: readonly Digest[], atMs: number): void {
    const known = this.swarmModel.isCutOff(name) ? undefined : this.backlogs.get(name)?.since;
    // A faulty member can show a relay to the monitor long before the members get it. The time of a relay therefore
    // counts only if the previous STATUS had no room for the request, and only back to the requests in that STATUS.
    const earliestMs = known?.size === WAITING_IN_STATUS_MAX ? Math.max(...known.values()) : atMs;
    const since = new Map(
      waiting.map((id) => [id, known?.get(id) ?? Math.max(earliestMs, this.relayed.get(id) ?? atMs)]),
    );
    this.backlogs.set(name, { since, ageMs: atMs - Math.min(atMs, ...since.values()) });
  }
}
