import type { NodeId } from '@concordat/protocol';
import { RequestPace } from './request-pace';
import type { StateParts } from './state-parts';

/** FETCHes that are under way at one time, unless f + 1 is more: liars must not be able to occupy all. */
const REQUESTS_MAX = 4;
/** Ticks for which a part is asked of one supplier only. */
const RESERVED_TICKS = 2;
/** Ticks until a supplier that offered another state is asked again. */
const DECLINED_TICKS = 3;

interface Request {
  readonly missing: Set<number>;
  /** Its size, as a share of a full FETCH. */
  readonly share: number;
  readonly askedAt: number;
  /** The tick of the supplier's last chunk; undefined before the first. */
  heardAt: number | undefined;
}

interface Source {
  /** Parts that it was ever asked for and that are still missing: a late answer counts. */
  readonly owed: Set<number>;
  request: Request | undefined;
  readonly pace: RequestPace;
  /** The first tick at which it may be asked. */
  availableAt: number;
  /** It has delivered a part, and has not offered another state since. */
  serves: boolean;
}

/**
 * Which supplier is asked for which parts of one state (Spec §10.3). Times are in ticks.
 *
 * Idle suppliers wait in a first-in, first-out queue, and only a false chunk removes one from it. A part that is overdue is
 * also asked of the next idle supplier. So a part passes at most f liars before an honest supplier is asked for it.
 */
export class PartRequests {
  /** In the order in which they became idle. */
  private readonly sources = new Map<NodeId, Source>();
  private readonly paces: Map<NodeId, RequestPace>;

  /** `first` is asked first. `earlier`: the requests for a state that was given up, whose pace still applies. */
  constructor(
    private readonly parts: StateParts,
    private readonly faultsMax: number,
    first: NodeId,
    earlier?: PartRequests,
  ) {
    this.paces = earlier?.paces ?? new Map<NodeId, RequestPace>();
    this.sourceOf(first);
  }

  /** Suppliers that deliver this state. */
  get serving(): NodeId[] {
    return [...this.sources].filter(([, { serves }]) => serves).map(([node]) => node);
  }

  /** Suppliers that deliver this state, or have a request for it. */
  get engaged(): NodeId[] {
    return [...this.sources].filter(([, { serves, request }]) => serves || request !== undefined).map(([node]) => node);
  }

  /** The missing parts that the supplier was asked for. */
  owedBy(node: NodeId): ReadonlySet<number> {
    return this.sources.get(node)?.owed ?? new Set();
  }

  /** Gives each idle supplier among `able` a request, as far as there are parts and room. Returns the new requests. */
  assign(able: readonly NodeId[], now: number): Map<NodeId, number[]> {
    for (const node of able) this.sourceOf(node);
    const assigned = new Map<NodeId, number[]>();
    for (const [node, source] of this.sources) {
      if (source.request !== undefined || source.availableAt > now || !able.includes(node)) continue;
      const range = this.nextRange(source.pace.share, now);
      if (range.length === 0) break;
      for (const part of range) source.owed.add(part);
      source.request = { missing: new Set(range), share: this.parts.shareOf(range), askedAt: now, heardAt: undefined };
      assigned.set(node, range);
    }
    return assigned;
  }

  /** A chunk of the supplier arrived, also a duplicate: the rest of its answer may be queued behind it. */
  onHeard(node: NodeId, now: number): void {
    const request = this.sources.get(node)?.request;
    if (request !== undefined) request.heardAt = now;
  }

  /** The supplier delivered new parts. They also complete the requests of others. */
  onDelivered(node: NodeId, parts: readonly number[], now: number): void {
    this.sourceOf(node).serves = true;
    for (const [each, source] of [...this.sources]) {
      const { owed, request } = source;
      for (const part of parts) {
        owed.delete(part);
        request?.missing.delete(part);
      }
      if (request?.missing.size !== 0) continue;
      if (each === node) source.pace.onAnswered(request.share, now - request.askedAt);
      this.release(each, source);
    }
  }

  /** The supplier offered another state, so it has probably dropped this one. */
  onDeclined(node: NodeId, now: number): void {
    const source = this.sourceOf(node);
    source.serves = false;
    source.availableAt = Math.max(source.availableAt, now + DECLINED_TICKS);
    this.release(node, source);
  }

  /** The supplier sent a false chunk, and is not asked for this state again. */
  ban(node: NodeId): void {
    this.onDeclined(node, Infinity);
    this.sourceOf(node).owed.clear();
  }

  /** Ends the requests whose suppliers have been silent for their timeout. */
  expire(now: number): void {
    for (const [node, source] of [...this.sources]) {
      const { request, pace } = source;
      if (request === undefined || now - (request.heardAt ?? request.askedAt) < pace.timeoutTicks) continue;
      // A partial answer may be all that the supplier's rate limit allowed.
      if (request.heardAt === undefined) pace.onLost();
      this.release(node, source);
    }
  }

  /** Parts that no supplier is asked for; when there are none, overdue ones. */
  private nextRange(share: number, now: number): number[] {
    const requests = [...this.sources.values()].flatMap(({ request }) => request ?? []);
    if (requests.length >= Math.max(REQUESTS_MAX, this.faultsMax + 1)) return [];
    const unasked = this.parts.next(partsOf(requests), share);
    if (unasked.length > 0) return unasked;
    return this.parts.next(partsOf(requests.filter(({ askedAt }) => now - askedAt < RESERVED_TICKS)), share);
  }

  /** Moves the supplier to the end of the queue. */
  private release(node: NodeId, source: Source): void {
    source.request = undefined;
    this.sources.delete(node);
    this.sources.set(node, source);
  }

  private sourceOf(node: NodeId): Source {
    const source = this.sources.get(node) ?? {
      owed: new Set(),
      request: undefined,
      pace: this.paces.get(node) ?? new RequestPace(),
      availableAt: 0,
      serves: false,
    };
    this.sources.set(node, source);
    this.paces.set(node, source.pace);
    return source;
  }
}

const partsOf = (requests: readonly Request[]): Set<number> => new Set(requests.flatMap(({ missing }) => [...missing]));
