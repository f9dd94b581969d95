import { NULL_DIGEST } from '@concordat/protocol';
import type { Detector, Sign } from '../detector';
import { LeaderSuspicion } from '../leader-suspicion';
import type { SwarmModel } from '../swarm-model';
import type { DetectionSettings } from '../settings';
import { proposedIn, WaitingRequests } from '../waiting-requests';
import type { ObservedMessage } from '../observed-message';

const FORGET_MS = 60_000;

/**
 * Detects a leader that repeatedly orders later requests, while skipping a request that more than f members report as
 * waiting.
 */
export class Censorship implements Detector {
  private readonly requests: WaitingRequests;
  private readonly suspicion: LeaderSuspicion;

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
    if (message.kind === 'requests') this.requests.relay(message.envelopes, atMs);
    if (message.kind === 'status') this.requests.onStatus(message, atMs);
    const batch = proposedIn(observed);
    if (batch !== undefined && this.requests.propose(batch).length > 0) this.evaluate(by, atMs);
    if (message.kind === 'prePrepare' && message.digest === NULL_DIGEST) this.requests.proposeNothing();
    // Members start a view change when a request has waited too long. Check the current leader for censorship now,
    // before it is replaced.
    if (message.kind === 'viewChange') this.evaluate(this.swarmModel.leaderOf(this.swarmModel.view), atMs);
  }

  interrupt(): void {
    this.requests.forgetBefore(Infinity);
    this.suspicion.drop();
  }

  look(atMs: number): Sign[] {
    this.requests.forgetBefore(atMs - FORGET_MS);
    const suspicion = this.suspicion.look(atMs);
    if (suspicion === undefined) return [];
    const { name, ratio, reason } = suspicion;
    return [{ kind: 'censorship', about: name, ratio, members: [name], seems: [name], reason }];
  }

  /** Raises a suspicion for the request that the leader has skipped for the longest time. */
  private evaluate(name: string, atMs: number): void {
    // HotStuff leaders rotate, so a long wait can be the time of other leaders.
    if (this.swarmModel.committee.table.engine === 'hotstuff') return;
    const limitMs = this.settings.passedOverShare * this.swarmModel.leaderTimeoutMs;
    for (const [id, { sinceMs, reportedMs, passedOver }] of this.requests.all) {
      if (atMs - sinceMs < limitMs || reportedMs === undefined || passedOver === 0) continue;
      if (!this.swarmModel.wasSteady(name, sinceMs, atMs)) continue;
      const untilMs = this.requests.reportedUntilMs(id);
      if (untilMs === undefined) continue;
      const waitedMs = untilMs - reportedMs - this.swarmModel.stalledMs(name, reportedMs, untilMs);
      const ratio = waitedMs / limitMs;
      const reason = `omitted a waiting request from ${passedOver} of its proposals, which delayed the request by ${Math.round(waitedMs)} ms`;
      if (ratio >= 1) this.suspicion.raise({ name, ratio, atMs, reason });
    }
  }
}
