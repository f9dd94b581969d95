import { type Batch, type Digest, type Envelope, type Status, dropOldest } from '@concordat/protocol';
import { REMEMBERED_MAX, keep } from './bounded';
import type { SwarmModel } from './swarm-model';
import type { ObservedMessage } from './observed-message';

/** A request that members have relayed, and that no leader has proposed yet. */
export interface WaitingRequest {
  readonly sinceMs: number;
  readonly priority: number;
  /** The time at which more than f members had reported the request as waiting. */
  reportedMs: number | undefined;
  /**
   * The number of proposals that skipped this request after members reported it as waiting. A proposal counts only if
   * all its requests arrived later and have no higher priority.
   */
  passedOver: number;
}

/** Requests that are relayed within this interval count as simultaneous. */
const TOGETHER_MS = 100;

/** Tracks the client requests that members have relayed and that are not yet proposed. */
export class WaitingRequests {
  private readonly waiting = new Map<Digest, WaitingRequest>();
  /** The time at which a member first reported each request as waiting, which can be before the request is relayed. */
  private readonly mentioned = new Map<Digest, number>();
  /** The requests that were already proposed. A relay can arrive after the proposal. */
  private readonly proposed = new Set<Digest>();
  private view = 0;

  constructor(private readonly swarmModel: SwarmModel) {}

  get all(): ReadonlyMap<Digest, WaitingRequest> {
    return this.waiting;
  }

  relay(envelopes: readonly Envelope[], atMs: number): void {
    for (const envelope of envelopes) {
      if (this.waiting.has(envelope.id) || this.proposed.has(envelope.id)) continue;
      this.waiting.set(envelope.id, {
        sinceMs: this.mentioned.get(envelope.id) ?? atMs,
        priority: envelope.summary.priority,
        reportedMs: undefined,
        passedOver: 0,
      });
      dropOldest(this.waiting, REMEMBERED_MAX);
    }
  }

  /** Records the requests that a member reports as waiting in its STATUS. */
  onStatus({ waiting }: Pick<Status, 'waiting'>, atMs: number): void {
    this.followView(atMs);
    for (const id of waiting) {
      if (!this.mentioned.has(id)) this.mentioned.set(id, atMs);
      dropOldest(this.mentioned, REMEMBERED_MAX);
      const request = this.waiting.get(id);
      if (request !== undefined && request.reportedMs === undefined && this.reportedUntilMs(id) !== undefined)
        request.reportedMs = atMs;
    }
  }

  /** Removes the proposed requests, and returns those that were known to be waiting. */
  propose(batch: Batch): readonly (readonly [Digest, WaitingRequest])[] {
    const taken = batch.envelopes.flatMap(({ id }) => {
      const request = this.waiting.get(id);
      this.waiting.delete(id);
      keep(this.proposed, id);
      return request === undefined ? [] : [[id, request] as const];
    });
    if (taken.length === 0) return taken;
    const latest = Math.min(...taken.map(([, { sinceMs }]) => sinceMs)) - TOGETHER_MS * this.swarmModel.slowness;
    const urgency = Math.max(...taken.map(([, { priority }]) => priority));
    for (const request of this.waiting.values())
      if (request.sinceMs < latest && request.reportedMs !== undefined && request.priority >= urgency)
        request.passedOver++;
    return taken;
  }

  /** Records an empty proposal, which skips all requests that were reported as waiting. */
  proposeNothing(): void {
    for (const request of this.waiting.values()) if (request.reportedMs !== undefined) request.passedOver++;
  }

  /**
   * Returns the latest time at which more than f members still reported a request as waiting. Returns undefined if the
   * request is in the latest STATUS of at most f members. After the returned time, the request may have been proposed
   * without the monitor seeing the proposal.
   */
  reportedUntilMs(id: Digest): number | undefined {
    const { names, committee } = this.swarmModel;
    const statuses = names.flatMap((name) => this.swarmModel.latestStatus(name) ?? []);
    const reported = statuses.filter(({ status }) => status.waiting.includes(id)).map(({ atMs }) => atMs);
    return reported.sort((a, b) => b - a)[committee.f];
  }

  /** Restarts every wait in a new PBFT view, because its leader is not responsible for the time before. */
  private followView(atMs: number): void {
    const { view, committee } = this.swarmModel;
    if (view === this.view || committee.table.engine !== 'pbft') return;
    this.view = view;
    this.mentioned.clear();
    for (const [id, request] of this.waiting)
      this.waiting.set(id, { ...request, sinceMs: atMs, reportedMs: undefined, passedOver: 0 });
  }

  /** Removes the requests that have waited so long that their deadline must have passed. */
  forgetBefore(sinceMs: number): void {
    for (const [id, request] of this.waiting) if (request.sinceMs < sinceMs) this.waiting.delete(id);
  }
}

/** Returns the batch of a leader's proposal, or undefined for any other message. */
export const proposedIn = ({ message }: ObservedMessage): Batch | undefined =>
  message.kind === 'prePrepare' || message.kind === 'proposal' ? message.batch : undefined;
