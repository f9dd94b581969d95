import type { Millis, NodeId, Sequence, Statement } from '@concordat/protocol';
import type { Context } from '../context';
import { FetchBackoff } from './fetch-backoff';
import { fetchDraft } from './fetch-draft';
import type { Supplier } from '../reconfiguration';

/** Ends a request that was sent before the timeout grew, and whose supplier stays just within that timeout. */
const REQUEST_TICKS_MAX = 128;

/** The open request for a range. */
interface RangeRequest {
  readonly node: NodeId;
  readonly from: Sequence;
  ageTicks: number;
  pauseTicksMax: number;
  /** The response time of the probe that overtook the range. */
  probeTicks?: number;
  /** The last probe: a request for the first missing decisions only. */
  probe: { readonly length: number; readonly through: number } | undefined;
}

/**
 * Fetches decided sequences from other nodes (suppliers), one range at a time (Spec §10.2).
 *
 * The time that each request takes is charged to its supplier, and the supplier with the lowest total is asked next. A
 * slow or Byzantine supplier therefore gets only an equal share of the time, whatever its STATUS claims.
 *
 * A range that times out may be lost, or may be queued at this member. Repeating it would lengthen that queue, and cause
 * the next timeout. So the member sends a small probe to another supplier, and gives the range up only if the probe's
 * response arrives first.
 */
export class DecidedFetch {
  private readonly chargedMs = new Map<NodeId, number>();
  /**
   * The lower bound on the time charged to any supplier. Without it, a supplier that was absent would have the lowest
   * total, and would be preferred for a long time.
   */
  private baseMs = 0;
  /** The suppliers that were asked since the last sequence was executed. */
  private readonly tried = new Set<NodeId>();
  private triedAfter = 0 as Sequence;
  private request: RangeRequest | undefined;
  /** The supplier to which the current time is charged. */
  private awaited: { readonly node: NodeId; readonly since: Millis } | undefined;
  private readonly backoff = new FetchBackoff();
  /** The ticks since the last progress, and how many of them had passed when the last FETCH was sent. */
  private pause = { ticks: 0, askedAt: 0 };
  private claimants: readonly NodeId[] = [];
  private newestEpoch = 0;
  /** The last sequence of the range that is being fetched, or 0 if there is none. */
  private through = 0 as Sequence;
  /** The executed sequence that each supplier claimed at the last tick. */
  private claimed = new Map<NodeId, Sequence>();

  constructor(private readonly context: Context) {}

  get timeoutTicks(): number {
    return this.backoff.timeoutTicks;
  }

  /** Returns true exactly once after the requested range has been executed. */
  takeCompletion(): boolean {
    if (this.through === 0 || this.context.ledger.executed < this.through) return false;
    this.through = 0 as Sequence;
    // The pause of a lost range consists of timeouts, so it says nothing about the link.
    this.backoff.onCompleted(this.request?.probeTicks ?? this.request?.pauseTicksMax ?? 0);
    this.endRequest();
    return true;
  }

  /** Treats a completed state transfer like a completed range, so that the following decisions are requested next. */
  onInstalled(sequence: Sequence): void {
    this.through = sequence;
  }

  /** Records a verified DECIDED, before it is executed. */
  onDecided({ epoch, sender, sequence }: Statement): void {
    const { context, request } = this;
    if (request?.probe === undefined || sequence !== context.ledger.executed + 1) return;
    const node = context.epochs.of(epoch)?.member(sender)?.nodeId;
    const isProbed = node !== undefined && this.tried.has(node) && sequence === this.triedAfter + 1;
    if (node !== request.node) {
      if (isProbed) this.through = sequence;
      if (isProbed && node === this.awaited?.node) request.probeTicks = this.pause.ticks - this.pause.askedAt;
    } else if (node !== this.awaited?.node) {
      // The range was not lost, so the timeout was too short.
      this.backoff.grow();
      this.chargeTo(node);
      request.probe = undefined;
    }
  }

  resetTimeout(): void {
    this.backoff.reset();
  }

  /**
   * Records the nodes that report being ahead. Up to f of them may all be lying, so their silence must not delay the
   * request to a new one. A response that brings the proof of an epoch instead of decisions is no silence either.
   */
  onClaims(claimants: readonly NodeId[]): void {
    const { committee, epochs } = this.context;
    const hasNew = claimants.some((node) => !this.claimants.includes(node));
    if ((hasNew && this.claimants.length <= committee.f) || epochs.newest.epoch !== this.newestEpoch)
      this.backoff.reset();
    this.claimants = claimants;
    this.newestEpoch = epochs.newest.epoch;
  }

  /**
   * Returns the suppliers that may be asked at this tick, or an empty list if no request is needed.
   *
   * Even after progress, this member asks the suppliers that are far ahead, unless a request is already open. If any
   * progress suppressed requests, a Byzantine member could keep this member slow by sending one unsolicited decision
   * per tick.
   */
  onTick(suppliers: readonly Supplier[], hasMoved: boolean): readonly Supplier[] {
    const { ledger, config } = this.context;
    const reach = ledger.executed + config.pipelineDepth;
    const farAhead = suppliers.filter(({ node }) => (this.claimed.get(node) ?? 0) > reach);
    this.claimed = new Map(suppliers.map(({ node, executed }) => [node, executed]));
    const { request } = this;
    if (request !== undefined && ++request.ageTicks > REQUEST_TICKS_MAX) this.endRequest();
    if (hasMoved) {
      this.pause = { ticks: 0, askedAt: 0 };
      this.backoff.onProgress();
      return this.request === undefined ? farAhead : [];
    }
    this.pause.ticks++;
    if (suppliers.length === 0) this.endRequest();
    if (this.request === undefined) return suppliers;
    this.request.pauseTicksMax = Math.max(this.request.pauseTicksMax, this.pause.ticks);
    return this.pause.ticks - this.pause.askedAt >= this.backoff.timeoutTicks ? suppliers : [];
  }

  /** Asks a supplier that still stores the next decision: for a range, or with a probe if a range has timed out. */
  ask(suppliers: readonly Supplier[]): void {
    const { context, request } = this;
    const from = (context.ledger.executed + 1) as Sequence;
    const able = suppliers.filter(({ oldest }) => oldest <= from);
    const supplier = this.choose(able);
    if (supplier === undefined) return;
    const { node, executed } = supplier;
    const length = request === undefined ? this.backoff.rangeLength : this.onTimeout(request, able.length);
    const to = Math.min(executed, from + length - 1) as Sequence;
    if (request === undefined) {
      this.request = { node, from, ageTicks: 0, pauseTicksMax: 0, probe: undefined };
      this.through = to;
    }
    this.chargeTo(node);
    this.baseMs = Math.min(...able.map((each) => this.chargeOf(each.node)));
    this.tried.add(node);
    this.pause.askedAt = this.pause.ticks;
    const draft = fetchDraft(context.nodeId, { decided: { from, to } });
    context.emit({ kind: 'send', to: context.addressOf(node), draft });
  }

  /** Backs off, and returns the length of the next probe. */
  private onTimeout(request: RangeRequest, supplierCount: number): number {
    const { ledger, committee } = this.context;
    // An observer that is up to date polls for decisions that do not exist yet.
    const isExpected = this.claimants.length > 0 || ledger.executed >= request.from;
    // The only supplier cannot overtake its own response. Probes grow while exactly their decisions arrive.
    const { probe } = request;
    const isAnswered = probe?.through === ledger.executed;
    const length = isAnswered ? Math.min(2 * probe.length, this.backoff.rangeLength) : 1;
    if (isExpected && !isAnswered)
      this.backoff.onTimeout((this.awaited ?? request).node, Math.min(committee.f + 1, supplierCount));
    request.probe = { length, through: ledger.executed + length };
    return length;
  }

  /**
   * Chooses the supplier that has used the least time so far. While no decision arrives, every supplier is asked once
   * before any is asked again.
   */
  private choose(able: readonly Supplier[]): Supplier | undefined {
    const { executed } = this.context.ledger;
    if (able.length === 0) return undefined;
    if (executed !== this.triedAfter || able.every(({ node }) => this.tried.has(node))) this.tried.clear();
    if (this.awaited !== undefined && able.length > 1) this.tried.add(this.awaited.node);
    this.triedAfter = executed;
    const untried = able.filter(({ node }) => !this.tried.has(node));
    return untried.sort((a, b) => this.chargeOf(a.node) - this.chargeOf(b.node))[0];
  }

  private chargeOf(node: NodeId): number {
    return Math.max(this.baseMs, this.chargedMs.get(node) ?? 0);
  }

  private chargeTo(next: NodeId | undefined): void {
    if (this.awaited !== undefined) {
      const { node, since } = this.awaited;
      this.chargedMs.set(node, this.chargeOf(node) + Math.max(1, this.context.at - since));
    }
    this.awaited = next === undefined ? undefined : { node: next, since: this.context.at };
  }

  private endRequest(): void {
    const { request, context } = this;
    if (request !== undefined)
      this.backoff.onMeasured(context.ledger.executed + 1 - request.from, request.ageTicks - request.pauseTicksMax);
    this.chargeTo(undefined);
    this.request = undefined;
  }
}
