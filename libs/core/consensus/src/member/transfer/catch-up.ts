import {
  OBSERVER,
  QUIET_INTERVAL_MS,
  WAITING_IN_STATUS_MAX,
  type Digest,
  type Fetch,
  type MemberIndex,
  type Millis,
  type Sequence,
  type Statement,
  type Status,
  type Verified,
  type View,
} from '@concordat/protocol';
import { type Address, type PeerState } from '../../replica';
import { heartbeatMaxMs, silenceMaxMs } from '../../replica-config';
import type { Checkpoints } from '../checkpoints';
import type { Context } from '../context';
import { FetchRateLimit, FETCH_DECIDED_MAX } from './answer-bounds';
import { DecidedFetch } from './decided-fetch';
import type { EngineCatchUp, Connectivity } from '../engine';
import { fetchDraft, type Wanted } from './fetch-draft';
import { Heartbeat } from '../heartbeat';
import { ItemRequests } from './item-requests';
import { QuietMode } from '../quiet-mode';
import type { StateComparison } from '../state-comparison';
import { Resends } from './resends';
import type { SnapshotFetch } from './snapshot-fetch';
import type { Snapshots } from './snapshots';
import type { Reconfiguration, Supplier } from '../reconfiguration';

/** A member counts as unreachable after this many heartbeat intervals without a message from it. */
const UNHEARD_INTERVALS = 3;
/**
 * How many ticks this member waits for the next decision, per supplier, before it falls back to state
 * transfer. The fallback is deliberately late, because state transfer leaves a gap in the stored history, and a busy
 * supplier may just be slow.
 */
const STARVED_TURNS = 5;
/** A member whose last decisions arrived slowly waits up to this many times as long. */
const STARVED_FACTOR_MAX = 8;
/**
 * The minimum number of decisions that must arrive per tick once more than f suppliers have pruned the next decision.
 * If the remaining suppliers deliver more slowly, this member falls back to state transfer.
 */
const DECISIONS_PER_TICK_MIN = 16;
/**
 * The minimum interval between responses to one member's STATUS, so that repeated STATUS messages cause no extra work.
 */
const ANSWER_INTERVAL_MS = 50;

/**
 * Recovers from lost messages (Spec §10.1, §10.2). Core NATS delivers at most once, and a sender cannot know which
 * messages were lost. So each member broadcasts its progress in STATUS, and each receiver resends the messages that the
 * sender is missing.
 */
export class CatchUp implements Connectivity {
  private readonly peers = new Map<MemberIndex, PeerState>();
  /**
   * The highest sequence on which each member has voted, and when that vote arrived. Only a new sequence shows that the
   * member is alive, because an old vote could be a replay.
   */
  private readonly lastVotes = new Map<MemberIndex, { readonly sequence: Sequence; readonly at: Millis }>();
  private readonly answeredAt = new Map<MemberIndex, Millis>();
  /**
   * The waiting envelopes that each member listed in its last STATUS. If two consecutive STATUS messages list an
   * envelope that this member lacks, the message that relayed the envelope was probably lost.
   */
  private readonly waitingBefore = new Map<MemberIndex, ReadonlySet<Digest>>();
  /**
   * The last executed sequence at the previous tick. If it has not changed while other members are ahead, this member
   * is stuck.
   */
  private executedAtLastTick = -1;
  /** The number of consecutive ticks without progress while other members are ahead. */
  private stuckTicks = 0;
  /**
   * The number of ticks without progress in which a supplier was reachable. Other ticks are not counted, because they
   * indicate a network problem rather than a supplier that fails to deliver.
   */
  private unansweredTicks = 0;
  private starvedFactor = 1;
  /** The number of ticks with little progress since more than f suppliers pruned the next decision. */
  private slowTicks = 0;
  /** The round-robin offset that selects the member to ask for missing batches and VIEW-CHANGEs. */
  private rotation = 0;
  /** If an item must come from a specific member, its key also names that member. */
  private readonly asked = new ItemRequests();
  /** The envelopes that were requested from each member in response to its last STATUS. */
  private readonly askedEnvelopes = new Map<MemberIndex, ReadonlySet<Digest>>();
  private listeningSince: Millis | undefined;
  private readonly rateLimit = new FetchRateLimit();
  private readonly heartbeat: Heartbeat;
  private readonly quiet: QuietMode;
  private readonly decidedFetch: DecidedFetch;
  private readonly resends: Resends;

  constructor(
    private readonly context: Context,
    private readonly help: EngineCatchUp,
    private readonly checkpoints: Checkpoints,
    private readonly reconfiguration: Reconfiguration,
    private readonly snapshots: Snapshots,
    private readonly snapshotFetch: SnapshotFetch,
    private readonly comparison: StateComparison,
  ) {
    this.heartbeat = new Heartbeat(context);
    this.quiet = new QuietMode(context);
    this.decidedFetch = new DecidedFetch(context);
    this.resends = new Resends(context);
  }

  /** Returns the last STATUS received from each member, sorted by member index. */
  peerStates(): PeerState[] {
    return [...this.peers.values()]
      .map((peer) => (peer.quietIntervalMs === undefined ? peer : { ...peer, silentFrom: this.quiet.silentFrom(peer) }))
      .sort((a, b) => a.member - b.member);
  }

  /** Broadcasts this member's STATUS. An observer sends none. */
  announce(): void {
    const { context } = this;
    this.listeningSince ??= context.at;
    if (context.self === OBSERVER) return;
    this.heartbeat.onSent();
    const stateDigest = this.comparison.idleDigest;
    context.emit({
      kind: 'broadcast',
      draft: {
        kind: 'status',
        view: context.view,
        sequence: context.ledger.executed,
        promisedView: context.promisedView,
        stableSequence: context.stable,
        oldestSequence: context.oldest,
        headDigest: context.ledger.headDigest,
        slots: this.help.openSlots(),
        waiting: context.pool.oldestIds(WAITING_IN_STATUS_MAX),
        viewChangesHeld: this.help.viewChangesHeld(),
        unheard: this.unheard(),
        ...(this.quiet.isAnnounced ? { quietIntervalMs: QUIET_INTERVAL_MS } : {}),
        ...(stateDigest === undefined ? {} : { stateDigest }),
      },
    });
  }

  /**
   * Returns the members that have been silent for too long, in ascending order. Silence is measured only from the time
   * at which this member started listening.
   */
  private unheard(): MemberIndex[] {
    const { committee, self, at, config } = this.context;
    const silence = (member: MemberIndex): number => at - this.silentFrom(member);
    return committee.indexesInOrder.filter((member) => member !== self && silence(member) > silenceMaxMs(config));
  }

  private silentFrom(member: MemberIndex): Millis {
    const peer = this.peers.get(member);
    return peer === undefined ? (this.listeningSince ?? this.context.at) : this.quiet.silentFrom(peer);
  }

  /** Returns true if this member requested the envelope from a member whose last STATUS listed it as waiting. */
  wasAskedFor(id: Digest, member: MemberIndex): boolean {
    return this.askedEnvelopes.get(member)?.has(id) === true;
  }

  /**
   * True if the lack of progress may be caused by this member rather than by the leader. That is the case if this
   * member:
   *
   * - cannot reach a quorum,
   * - has not executed up to the stable checkpoint, or
   * - lags behind f + 1 members by more than the pipeline depth.
   *
   * Such a member must not start a view change. No other member would follow, and the member could not vote again until
   * the others changed views too.
   */
  get isOutOfTouch(): boolean {
    const { committee, ledger, stable, config } = this.context;
    if (ledger.executed < stable) return true;
    const inTouch = committee.indexesInOrder.filter((member) => this.isReachable(member));
    const further = [...this.peers.values()].filter((peer) => peer.executed > ledger.executed + config.pipelineDepth);
    return !committee.isQuorum(inTouch) || committee.hasHonest(further.map(({ member }) => member));
  }

  /**
   * Records a consensus message. Where votes replace heartbeats (PBFT), a vote for a new sequence
   * counts as a heartbeat.
   */
  onVote({ sender, sequence }: Statement): void {
    if (this.heartbeat.votesCountAsHeartbeats && sequence > (this.lastVotes.get(sender)?.sequence ?? 0))
      this.lastVotes.set(sender, { sequence, at: this.context.at });
  }

  /** Returns false if no message has arrived from the member for several heartbeat intervals plus `graceMs`. */
  isReachable(member: MemberIndex, graceMs = 0): boolean {
    const { self, at, config } = this.context;
    const statusAt = this.silentFrom(member);
    const unheardMs = at - Math.max(statusAt, this.lastVotes.get(member)?.at ?? statusAt);
    return member === self || unheardMs <= UNHEARD_INTERVALS * heartbeatMaxMs(config) + graceMs;
  }

  /**
   * Returns true if messages flow in both directions between this member and at least one supplier. A supplier in a
   * later epoch is assumed to be reachable.
   */
  private isInTouch(suppliers: readonly Supplier[]): boolean {
    const { committee, self } = this.context;
    const isConnected = ({ node }: Supplier): boolean => {
      const member = committee.indexOf(node);
      const peer = member === undefined ? undefined : this.peers.get(member);
      return peer !== undefined && this.isReachable(peer.member) && !peer.unheard.includes(self);
    };
    return this.reconfiguration.suppliers().length > 0 || suppliers.some(isConnected);
  }

  /** Sends STATUS and requests all missing data immediately, without waiting for the next tick. */
  reconcile(): void {
    this.announce();
    this.decidedFetch.resetTimeout();
    this.onTick();
  }

  /** Runs one tick: sends STATUS if it is due, and requests again all data that is still missing. */
  onTick(): void {
    const { executed } = this.context.ledger;
    const isBusy = this.isBusy();
    const hasMoved = this.executedAtLastTick !== executed;
    if (isBusy || hasMoved) this.quiet.onWork();
    this.checkHeartbeats();
    this.quiet.onTick(() => this.context.committee.indexesInOrder.every((member) => this.isReachable(member)));
    if (this.heartbeat.isDue(isBusy, hasMoved)) this.announce();
    const suppliers = this.suppliers();
    this.decidedFetch.onClaims([...this.membersAhead(), ...this.reconfiguration.suppliers()].map(({ node }) => node));
    const isStuck = suppliers.length > 0 && this.executedAtLastTick === executed;
    this.stuckTicks = isStuck ? this.stuckTicks + 1 : 0;
    if (!isStuck) this.starvedFactor = Math.min(STARVED_FACTOR_MAX, this.decidedFetch.timeoutTicks);
    if (!isStuck) this.unansweredTicks = 0;
    else if (this.isInTouch(suppliers)) this.unansweredTicks++;
    const progress = executed - this.executedAtLastTick;
    if (!this.isDroppedByHonest(suppliers)) this.slowTicks = 0;
    else if (progress < DECISIONS_PER_TICK_MIN && this.isInTouch(suppliers)) this.slowTicks++;
    this.executedAtLastTick = executed;
    this.snapshotFetch.onTick(suppliers, this.isStarved(suppliers));
    this.fetchDecided(this.decidedFetch.onTick(suppliers, progress > 0));
    this.asked.onTick();
    this.fetchMissing();
    if (this.quiet.isAnnounced) this.heartbeat.startQuietTimer(this.quietDeadline());
    else this.heartbeat.startTimer(isBusy);
  }

  private checkHeartbeats(): void {
    const { committee, config, transit } = this.context;
    for (const member of committee.indexesInOrder)
      transit.onHeartbeatCheck(member, !this.isReachable(member, -heartbeatMaxMs(config)));
  }

  /** Starts the timer of the first tick. */
  startTimer(): void {
    this.heartbeat.startTimer(true);
  }

  /** Runs after every event. Shortens the wait for the next tick if this member has become busy. */
  update(): void {
    if (!this.quiet.isAnnounced) this.heartbeat.update(() => this.isBusy());
    else if (this.isBusy() || this.executedAtLastTick !== this.context.ledger.executed) {
      this.quiet.onWork();
      this.heartbeat.endQuietTimer();
    } else this.heartbeat.startQuietTimer(this.quietDeadline());
  }

  /**
   * Returns the time at which the first peer becomes unreachable. Returns a time in the past unless all peers announce
   * the quiet interval.
   */
  private quietDeadline(): number {
    const { committee, config } = this.context;
    const announcing = [...this.peers.values()].filter((peer) => peer.quietIntervalMs !== undefined);
    if (announcing.length < committee.n - 1) return -Infinity;
    const dueAt = Math.min(...announcing.map((peer) => this.quiet.silentFrom(peer)));
    return dueAt + UNHEARD_INTERVALS * heartbeatMaxMs(config) + 1;
  }

  /** Returns true if work is in progress that a lost message could stall. */
  private isBusy(): boolean {
    const { pool, active, votes, boundary, stable, ledger } = this.context;
    return (
      pool.size > 0 ||
      (votes && !active) ||
      Math.min(ledger.executed, stable) < boundary ||
      ledger.executed < stable ||
      this.snapshotFetch.isUnderWay ||
      this.suppliers().length > 0 ||
      this.help.isBusy
    );
  }

  onStatus(message: Verified<Status>): void {
    const { context } = this;
    const { sender } = message;
    if (sender === context.self) return;
    this.comparison.onStatus(message);
    const before = this.peers.get(sender);
    this.peers.set(sender, {
      member: sender,
      receivedAt: context.at,
      view: message.view,
      executed: message.sequence,
      stable: message.stableSequence,
      oldest: message.oldestSequence,
      headDigest: message.headDigest,
      unheard: message.unheard,
      ...(message.quietIntervalMs === undefined ? {} : { quietIntervalMs: message.quietIntervalMs }),
    });
    const [oldest] = message.waiting;
    if (oldest !== undefined) context.pool.expedite(oldest, sender);
    const answered = this.answeredAt.get(sender);
    // A STATUS cannot reflect a response that was sent less than a round trip ago.
    const intervalMs = Math.max(ANSWER_INTERVAL_MS, context.timeouts.roundTripMs());
    if (answered !== undefined && context.at - answered < intervalMs) return;
    this.answeredAt.set(sender, context.at);
    this.help.returnViews(message);
    this.returnCheckpoint(message);
    // Resend votes only to a stalled sender. If the sender is making progress, the votes are probably in flight, and
    // resending them would double the traffic.
    if (before === undefined || before.executed === message.sequence) this.help.returnVotes(message);
    this.askForEnvelopes(message);
    if (context.ledger.executed < context.stable) this.continueFetching();
  }

  /** Runs after every event. Requests the next range of decisions as soon as the previous range is executed. */
  continueFetching(): void {
    if (this.decidedFetch.takeCompletion()) this.fetchDecided(this.suppliers());
  }

  /** Records that a state was installed at this sequence, so that the following decisions are fetched immediately. */
  onInstalled(sequence: Sequence): void {
    this.decidedFetch.onInstalled(sequence);
  }

  onDecided(message: Statement): void {
    this.decidedFetch.onDecided(message);
  }

  onFetch(message: Verified<Fetch>): void {
    const { context } = this;
    const { sender } = message;
    if (sender === context.self) return;
    if (!this.rateLimit.take(sender, context.at)) return;
    const takeBytes = (bytes: number): boolean => this.rateLimit.takeBytes(sender, bytes);
    this.help.answer(message, takeBytes);
    for (const id of new Set(message.envelopes)) {
      const envelope = context.pool.get(id);
      if (envelope === undefined) continue;
      const bytes = envelope.bytes.length;
      if (!this.resends.isLost(sender, id, context.transit.msFor(bytes)) || !takeBytes(bytes)) continue;
      context.emit({
        kind: 'send',
        to: sender,
        draft: { kind: 'requests', view: 0 as View, sequence: 0 as Sequence, envelopes: [envelope] },
      });
    }
    const { decided, snapshot } = message;
    if (snapshot !== undefined) this.snapshots.answer(sender, snapshot, takeBytes);
    if (decided === undefined || decided.from > context.ledger.executed) return;
    const through = Math.min(decided.to, decided.from + FETCH_DECIDED_MAX - 1, context.ledger.executed) as Sequence;
    if (this.resends.mayAnswer(sender, `${decided.from} ${through}`, context.transit.ms))
      context.emit({ kind: 'supply', to: sender, from: decided.from, through });
  }

  /** Immediately requests the batches and VIEW-CHANGEs that other messages refer to and that this member lacks. */
  fetchMissing(): void {
    for (const { what, digests, preferred, onlyThere = false } of this.help.lacks()) {
      if (digests.length === 0 || (what === 'batches' && !onlyThere && this.awaitsDecisions())) continue;
      this.askOnce(preferred, what, digests, !onlyThere);
    }
  }

  /** Returns true if batches are large and an honest member is ahead. The decisions will then bring their batches. */
  private awaitsDecisions(): boolean {
    const { committee, ledger, transit } = this.context;
    const ahead = [...this.peers.values()].filter(({ executed }) => executed > ledger.executed);
    return transit.ms > 0 && committee.hasHonest(ahead.map(({ member }) => member));
  }

  private askOnce(
    preferred: MemberIndex,
    what: 'batches' | 'viewChanges',
    digests: readonly Digest[],
    fromOthersToo = true,
  ): void {
    // If only one member may be asked, track the request per member. Otherwise a Byzantine member that announces a
    // batch and withholds it could be the only member that is ever asked for the batch.
    const keyOf = (digest: Digest): string => (fromOthersToo ? digest : `${preferred} ${digest}`);
    const fresh = digests.filter((digest) => this.asked.take(keyOf(digest), this.context.committee.n));
    if (fresh.length === 0) return;
    this.ask(fromOthersToo ? this.rotate(preferred) : preferred, { [what]: fresh });
  }

  /**
   * Selects the member to ask, in round-robin order from the preferred member, so that an unresponsive member cannot
   * block the fetch.
   */
  private rotate(preferred: MemberIndex): MemberIndex {
    const { n } = this.context.committee;
    let candidate = ((preferred + this.rotation) % n) as MemberIndex;
    this.rotation = (this.rotation + 1) % n;
    if (candidate === this.context.self) candidate = ((candidate + 1) % n) as MemberIndex;
    return candidate;
  }

  private ask(to: Address, wanted: Wanted): void {
    const { self, nodeId } = this.context;
    if (to === self || to === nodeId) return;
    this.context.emit({ kind: 'send', to, draft: fetchDraft(nodeId, wanted) });
  }

  /**
   * Returns the nodes that claim to have executed more than this member. The claims need not be true: they only
   * determine which node is asked, and every response carries its own proof.
   */
  private suppliers(): Supplier[] {
    const { self, nodeId, ledger, epochs } = this.context;
    const members = this.membersAhead();
    const ahead = this.reconfiguration.suppliers();
    if (self !== OBSERVER || this.stuckTicks < members.length + ahead.length) return [...members, ...ahead];
    // This observer is stuck, or receives nothing in its epoch, so the swarm may be several epochs ahead. Members will
    // not offer help, because an observer sends no STATUS. The observer therefore asks every known member, one after
    // another, and ignores the old progress reports of members that have gone silent.
    const known = [...members.filter(({ isHeard }) => isHeard), ...ahead];
    const executed = (ledger.executed + FETCH_DECIDED_MAX) as Sequence;
    const asked = new Set([nodeId, ...known.map(({ node }) => node)]);
    const others = epochs.newest.table.members
      .filter((member) => !asked.has(member.nodeId))
      .map((member) => ({ node: member.nodeId, executed, oldest: 1 as Sequence }));
    return [...known, ...others];
  }

  private membersAhead(): (Supplier & { readonly isHeard: boolean })[] {
    const { ledger, committee } = this.context;
    return this.peerStates()
      .filter((peer) => peer.executed > ledger.executed)
      .flatMap(({ member, executed, oldest }) => {
        const node = committee.member(member)?.nodeId;
        return node === undefined ? [] : [{ node, executed, oldest, isHeard: this.isReachable(member) }];
      });
  }

  /**
   * Returns true if more than f suppliers have pruned the next decision. The suppliers that still offer it may all be
   * Byzantine.
   */
  private isDroppedByHonest(suppliers: readonly Supplier[]): boolean {
    const { ledger, committee } = this.context;
    return suppliers.filter(({ oldest }) => oldest > ledger.executed + 1).length > committee.f;
  }

  /**
   * Returns true if state transfer is needed. That is the case if no supplier claims to store the next decision, if the
   * decision does not arrive although all suppliers were asked, or if decisions arrive too slowly.
   */
  private isStarved(suppliers: readonly Supplier[]): boolean {
    const ticksMax = STARVED_TURNS * (suppliers.length + 1);
    if (this.slowTicks > ticksMax) return true;
    if (this.stuckTicks === 0) return false;
    const next = this.context.ledger.executed + 1;
    return suppliers.every(({ oldest }) => oldest > next) || this.unansweredTicks > ticksMax * this.starvedFactor;
  }

  private fetchDecided(suppliers: readonly Supplier[]): void {
    if (!this.snapshotFetch.isUnderWay) this.decidedFetch.ask(suppliers);
  }

  /**
   * Resends this member's CHECKPOINTs that are newer than the STATUS sender's stable checkpoint. With a quorum of such
   * messages, the sender can make a checkpoint stable.
   */
  private returnCheckpoint(message: Verified<Status>): void {
    const { context } = this;
    const { checkpointInterval: interval, engine } = context.committee.table;
    // In HotStuff, also send the certificate of the stable checkpoint. There, each CHECKPOINT goes only to one
    // collector instead of to all members. The peer cannot rely on resent CHECKPOINTs, because the signers that are
    // still available may not form a quorum.
    if (engine === 'hotstuff') this.checkpoints.send(message.sender, message.stableSequence);
    for (
      let sequence = context.stable;
      sequence <= context.ledger.executed;
      sequence = (sequence + interval) as Sequence
    ) {
      if (sequence <= message.stableSequence) continue;
      const own = this.checkpoints.ownAt(sequence);
      if (own !== undefined) context.emit({ kind: 'forward', to: message.sender, message: own });
    }
  }

  /**
   * Fetches the envelopes that the sender of a STATUS is waiting for and that this member lacks. If the sender remained
   * the only member with such a request, it would time out and start a view change alone.
   */
  private askForEnvelopes(message: Verified<Status>): void {
    const before = this.waitingBefore.get(message.sender);
    this.waitingBefore.set(message.sender, new Set(message.waiting));
    const unknown = message.waiting.filter((id) => before?.has(id) === true && this.context.pool.get(id) === undefined);
    this.askedEnvelopes.set(message.sender, new Set(unknown));
    if (unknown.length > 0) this.ask(message.sender, { envelopes: unknown });
  }
}
