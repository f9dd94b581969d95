import type { NodeId } from '@concordat/protocol';
import { RequestPace } from './request-pace';
import type { StateParts } from './state-parts';

/**
 * The maximum number of concurrent FETCHes. It is raised to f + 1 if that is larger, so that Byzantine suppliers cannot
 * occupy all of them.
 */
const REQUESTS_MAX = 4;
/** The number of ticks for which a part is requested from only one supplier. */
const RESERVED_TICKS = 2;
/** The number of ticks to wait before asking a supplier again after it offered a different state. */
const DECLINED_TICKS = 3;
/** The factor by which a supplier's requests for overdue parts grow while they are completed. */
const REPEAT_GROWTH = 4;

interface Request {
  readonly missing: Set<number>;
  /** The size of the request, as a fraction of a full FETCH. */
  readonly share: number;
  readonly askedAt: number;
  /** The number of parts if they were requested before, and otherwise 0. */
  readonly repeated: number;
  /** The tick at which the supplier's last chunk arrived. Undefined before the first chunk. */
  receivedAt: number | undefined;
}

interface Source {
  /** The missing parts that were ever requested from this supplier. A late response is still accepted. */
  readonly owed: Set<number>;
  request: Request | undefined;
  readonly pace: RequestPace;
  /** The maximum number of overdue parts in the next request. */
  repeatsMax: number;
  /** The first tick at which the supplier may be asked. */
  availableAt: number;
  /** True if the supplier has delivered a part and has not offered a different state since. */
  serves: boolean;
}

/**
 * Assigns the parts of one state to suppliers during state transfer (Spec §10.3). Times are in ticks.
 *
 * Idle suppliers wait in a FIFO queue. A supplier is excluded only if it sends an invalid chunk. An overdue part is
 * also requested from the next idle supplier. At most f Byzantine suppliers are therefore asked for a part before an
 * honest supplier is asked.
 */
export class PartRequests {
  /** The suppliers, in the order in which they became idle. */
  private readonly sources = new Map<NodeId, Source>();
  private readonly paces: Map<NodeId, RequestPace>;

  /**
   * `first` is the first supplier to ask. `earlier` contains the requests of an abandoned transfer; the request sizes
   * and timeouts learned there are reused.
   */
  constructor(
    private readonly parts: StateParts,
    private readonly faultsMax: number,
    first: NodeId,
    earlier?: PartRequests,
  ) {
    this.paces = earlier?.paces ?? new Map<NodeId, RequestPace>();
    this.sourceOf(first);
  }

  /** The suppliers that are delivering this state. */
  get serving(): NodeId[] {
    return [...this.sources].filter(([, { serves }]) => serves).map(([node]) => node);
  }

  /** The suppliers that are delivering this state or have an open request for it. */
  get engaged(): NodeId[] {
    return [...this.sources].filter(([, { serves, request }]) => serves || request !== undefined).map(([node]) => node);
  }

  /** Returns the missing parts that were requested from the supplier. */
  owedBy(node: NodeId): ReadonlySet<number> {
    return this.sources.get(node)?.owed ?? new Set();
  }

  /**
   * Assigns a request to each idle supplier in `able`, while parts remain and the concurrency limit allows. Returns the
   * new requests.
   */
  assign(able: readonly NodeId[], now: number): Map<NodeId, number[]> {
    for (const node of able) this.sourceOf(node);
    const assigned = new Map<NodeId, number[]>();
    for (const [node, source] of this.sources) {
      if (source.request !== undefined || source.availableAt > now || !able.includes(node)) continue;
      const { range, repeated } = this.nextRange(source, now);
      if (range.length === 0) break;
      for (const part of range) source.owed.add(part);
      source.request = {
        missing: new Set(range),
        share: this.parts.shareOf(range),
        askedAt: now,
        repeated,
        receivedAt: undefined,
      };
      assigned.set(node, range);
    }
    return assigned;
  }

  /**
   * Records that a chunk arrived from the supplier. A duplicate counts too, because the rest of the response may be
   * queued behind it.
   */
  onMessage(node: NodeId, now: number): void {
    const request = this.sources.get(node)?.request;
    if (request !== undefined) request.receivedAt = now;
  }

  /** Records new parts from the supplier, and removes those parts from the open requests to all suppliers. */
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
      source.repeatsMax = Math.max(1, REPEAT_GROWTH * request.repeated);
    }
  }

  /** Pauses requests to a supplier that offered a different state, because it has probably dropped this one. */
  onDeclined(node: NodeId, now: number): void {
    const source = this.sourceOf(node);
    source.serves = false;
    source.availableAt = Math.max(source.availableAt, now + DECLINED_TICKS);
    this.release(node, source);
  }

  /** Excludes a supplier from this transfer after it sent an invalid chunk. */
  ban(node: NodeId): void {
    this.onDeclined(node, Infinity);
    this.sourceOf(node).owed.clear();
  }

  /** Ends each request whose supplier has sent nothing within its timeout. */
  expire(now: number): void {
    for (const [node, source] of [...this.sources]) {
      const { request, pace } = source;
      if (request === undefined || now - (request.receivedAt ?? request.askedAt) < pace.timeoutTicks) continue;
      // Back off only if nothing arrived. A partial response does not indicate loss, because the supplier's rate limit
      // may have cut the response short.
      if (request.receivedAt === undefined) pace.onLost();
      this.release(node, source);
    }
  }

  /**
   * Returns parts that were never requested or, if there are none, parts that are overdue. Those may only be queued at
   * this member, so the repetition starts with a single part: the one that would arrive last.
   */
  private nextRange({ pace, repeatsMax }: Source, now: number): { range: number[]; repeated: number } {
    const sources = [...this.sources.values()];
    const requests = sources.flatMap(({ request }) => request ?? []);
    if (requests.length >= Math.max(REQUESTS_MAX, this.faultsMax + 1)) return { range: [], repeated: 0 };
    const skipped = new Set(sources.flatMap(({ owed }) => [...owed]));
    const unasked = this.parts.next(skipped, pace.share);
    if (unasked.length > 0) return { range: unasked, repeated: 0 };
    const reserved = partsOf(requests.filter(({ askedAt }) => now - askedAt < RESERVED_TICKS));
    const overdue = [...skipped].filter((part) => !reserved.has(part)).sort((a, b) => a - b);
    for (const part of overdue.slice(-repeatsMax)) skipped.delete(part);
    const range = this.parts.next(skipped, pace.share);
    return { range, repeated: range.length };
  }

  /** Moves the supplier to the end of the queue. */
  private release(node: NodeId, source: Source): void {
    source.request = undefined;
    source.repeatsMax = 1;
    this.sources.delete(node);
    this.sources.set(node, source);
  }

  private sourceOf(node: NodeId): Source {
    const source = this.sources.get(node) ?? {
      owed: new Set(),
      request: undefined,
      pace: this.paces.get(node) ?? new RequestPace(),
      repeatsMax: 1,
      availableAt: 0,
      serves: false,
    };
    this.sources.set(node, source);
    this.paces.set(node, source.pace);
    return source;
  }
}

const partsOf = (requests: readonly Request[]): Set<number> => new Set(requests.flatMap(({ missing }) => [...missing]));
