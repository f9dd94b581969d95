import { envelopePriority, type Batch, type Digest, type Envelope, type Status, dropOldest } from '@concordat/protocol';
import { REMEMBERED_MAX, keep } from './bounded';
import type { Picture } from './picture';
import type { Said } from './said';

/** A request that members know of, and that no leader has proposed. */
export interface WaitingRequest {
  readonly sinceMs: number;
  readonly priority: number;
  /** When more than f members were seen to know of it. */
  toldMs: number | undefined;
  /** Proposals since then with later and no more urgent requests. */
  passedOver: number;
}

/** Requests that were passed on so close to one another have no order. */
const TOGETHER_MS = 100;

/** What clients asked for and nobody has ordered, as members pass it on. */
export class WaitingRequests {
  private readonly waiting = new Map<Digest, WaitingRequest>();
  /** When a member first said that something waits: it may be passed on only later. */
  private readonly mentioned = new Map<Digest, number>();
  /** Proposed already: a relay may come after the proposal. */
  private readonly proposed = new Set<Digest>();

  constructor(private readonly picture: Picture) {}

  get all(): ReadonlyMap<Digest, WaitingRequest> {
    return this.waiting;
  }

  relay(envelopes: readonly Envelope[], atMs: number): void {
    for (const envelope of envelopes) {
      if (this.waiting.has(envelope.id) || this.proposed.has(envelope.id)) continue;
      this.waiting.set(envelope.id, {
        sinceMs: this.mentioned.get(envelope.id) ?? atMs,
        priority: envelopePriority(envelope),
        toldMs: undefined,
        passedOver: 0,
      });
      dropOldest(this.waiting, REMEMBERED_MAX);
    }
  }

  /** A member says what waits at it. */
  hearStatus({ waiting }: Pick<Status, 'waiting'>, atMs: number): void {
    for (const id of waiting) {
      if (!this.mentioned.has(id)) this.mentioned.set(id, atMs);
      dropOldest(this.mentioned, REMEMBERED_MAX);
      const request = this.waiting.get(id);
      if (request !== undefined && request.toldMs === undefined && this.toldUntilMs(id) !== undefined)
        request.toldMs = atMs;
    }
  }

  /** Takes out what a leader proposes, and gives what of it was known to wait. */
  propose(batch: Batch): readonly (readonly [Digest, WaitingRequest])[] {
    const taken = batch.envelopes.flatMap(({ id }) => {
      const request = this.waiting.get(id);
      this.waiting.delete(id);
      keep(this.proposed, id);
      return request === undefined ? [] : [[id, request] as const];
    });
    if (taken.length === 0) return taken;
    const latest = Math.min(...taken.map(([, { sinceMs }]) => sinceMs)) - TOGETHER_MS;
    const urgency = Math.max(...taken.map(([, { priority }]) => priority));
    for (const request of this.waiting.values())
      if (request.sinceMs < latest && request.toldMs !== undefined && request.priority >= urgency) request.passedOver++;
    return taken;
  }

  /** A leader proposes nothing at all. */
  proposeNothing(): void {
    for (const request of this.waiting.values()) if (request.toldMs !== undefined) request.passedOver++;
  }

  /**
   * The time up to which more than f members say that a request waits; undefined when their newest STATUS do not. It may have been
   * proposed since, and the proposal not heard here.
   */
  toldUntilMs(id: Digest): number | undefined {
    const { names, committee } = this.picture;
    const standings = names.flatMap((name) => this.picture.standing(name) ?? []);
    const told = standings.filter(({ status }) => status.waiting.includes(id)).map(({ atMs }) => atMs);
    return told.sort((a, b) => b - a)[committee.f];
  }

  /** Forgets what waits for so long that its deadline must have passed. */
  forgetBefore(sinceMs: number): void {
    for (const [id, request] of this.waiting) if (request.sinceMs < sinceMs) this.waiting.delete(id);
  }
}

/** The requests in a leader's proposal. */
export const proposedIn = ({ message }: Said): Batch | undefined =>
  message.kind === 'prePrepare' || message.kind === 'proposal' ? message.batch : undefined;
