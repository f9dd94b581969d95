import {
  OBSERVER,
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
import { type Address, type PeerState } from '../replica';
import { heartbeatMaxMs, silenceMaxMs } from '../replica-config';
import type { Checkpoints } from './checkpoints';
import type { Context } from './context';
import { Allowance, FETCH_DECIDED_MAX } from './answer-bounds';
import { DecidedFetch } from './decided-fetch';
import type { Help, Touch } from './engine';
import { fetchDraft, type Wanted } from './fetch-draft';
import { Heartbeat } from './heartbeat';
import type { SnapshotFetch } from './snapshot-fetch';
import type { Snapshots } from './snapshots';
import type { Reconfiguration, Supplier } from './reconfiguration';

/** A member that was not heard for so many heartbeats is named in STATUS as unheard. */
const UNHEARD_INTERVALS = 3;
/**
 * How often each supplier is asked in vain for the next decision before a whole state is fetched: a state in place of
 * decisions leaves a gap in the store, and members on a busy machine answer late.
 */
const STARVED_TURNS = 5;
/** Decisions per tick that the remaining suppliers must deliver once an honest one has dropped them. */
const DECISIONS_PER_TICK_MIN = 16;
/** A member's STATUS is answered at most so often: its repeats cost nobody anything. */
const ANSWER_INTERVAL_MS = 50;

/**
 * Core NATS loses messages, and a sender cannot know by itself which: members say where they stand, and whoever hears it
 * returns what the sender lacks (Spec §1, §10).
 */
export class CatchUp implements Touch {
  private readonly peers = new Map<MemberIndex, PeerState>();
  /** Each member's vote for its highest sequence: one that is said again does not show that its sender is there. */
  private readonly lastVotes = new Map<MemberIndex, { readonly sequence: Sequence; readonly at: Millis }>();
  private readonly answeredAt = new Map<MemberIndex, Millis>();
  /** What each member waited for at its last STATUS: what it names twice did not come by the usual way. */
  private readonly waitingBefore = new Map<MemberIndex, ReadonlySet<Digest>>();
  /** Where this member stood at its last STATUS: no progress since then while others are ahead means that it is behind. */
  private executedAtLastTick = -1;
  /** STATUSes in a row without progress while others are ahead. */
  private stuckTicks = 0;
  /** Of these, those in which one of the others was in touch: only then does it say something that no decision comes. */
  private unansweredTicks = 0;
  /** Ticks with little progress since more than f suppliers have dropped the next decision. */
  private slowTicks = 0;
  /** Whose turn it is to be asked for what a view names. */
  private turn = 0;
  /** What was asked for since the last tick, and of whom if that matters: a further event is no reason to ask again. */
  private readonly asked = new Set<string>();
  /** Envelopes that were asked of each member at its last STATUS. */
  private readonly askedEnvelopes = new Map<MemberIndex, ReadonlySet<Digest>>();
  private listeningSince: Millis | undefined;
  private readonly allowance = new Allowance();
  private readonly heartbeat: Heartbeat;
  private readonly decidedFetch: DecidedFetch;

  constructor(
    private readonly context: Context,
    private readonly help: Help,
    private readonly checkpoints: Checkpoints,
    private readonly reconfiguration: Reconfiguration,
    private readonly snapshots: Snapshots,
    private readonly snapshotFetch: SnapshotFetch,
  ) {
    this.heartbeat = new Heartbeat(context);
    this.decidedFetch = new DecidedFetch(context);
  }

  /** Last STATUS of each member that was heard, by index. */
  heard(): PeerState[] {
    return [...this.peers.values()].sort((a, b) => a.member - b.member);
  }

  /** Says where this member stands. Who is no member has nothing to say. */
  announce(): void {
    const { context } = this;
    this.listeningSince ??= context.at;
    if (context.self === OBSERVER) return;
    this.heartbeat.onSpoken();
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
      },
    });
  }

  /** Members that were not heard for long, ascending. Who has just begun to listen says it of nobody. */
  private unheard(): MemberIndex[] {
    const { committee, self, at, config } = this.context;
    const since = this.listeningSince ?? at;
    const silence = (member: MemberIndex): number => at - (this.peers.get(member)?.heardAt ?? since);
    return committee.indexesInOrder.filter((member) => member !== self && silence(member) > silenceMaxMs(config));
  }

  /** True for an envelope that another member misses and that was asked for at its last STATUS. */
  wasAskedFor(id: Digest): boolean {
    for (const ids of this.askedEnvelopes.values()) if (ids.has(id)) return true;
    return false;
  }

  /**
   * True while it may be this member itself that stands in the way of what it waits for: it hears no quorum, or it
   * lacks a state that a quorum has, or f + 1 members are further than a pipeline reaches. Leaving the view now it would leave alone, and could not vote again
   * until the others follow.
   */
  get isOutOfTouch(): boolean {
    const { committee, ledger, stable, config } = this.context;
    if (ledger.executed < stable) return true;
    const inTouch = committee.indexesInOrder.filter((member) => this.hears(member));
    const further = [...this.peers.values()].filter((peer) => peer.executed > ledger.executed + config.pipelineDepth);
    return !committee.isQuorum(inTouch) || committee.hasHonest(further.map(({ member }) => member));
  }

  /** A message of the engine came. Where members that vote send fewer heartbeats, one about a new sequence counts as one. */
  onVote({ sender, sequence }: Statement): void {
    if (this.heartbeat.isSpared && sequence > (this.lastVotes.get(sender)?.sequence ?? 0))
      this.lastVotes.set(sender, { sequence, at: this.context.at });
  }

  /** False for another member that was not heard for several heartbeats. */
  hears(member: MemberIndex): boolean {
    const { self, at, config } = this.context;
    const spokeAt = this.peers.get(member)?.heardAt ?? this.listeningSince ?? at;
    const unheardMs = at - Math.max(spokeAt, this.lastVotes.get(member)?.at ?? spokeAt);
    return member === self || unheardMs <= UNHEARD_INTERVALS * heartbeatMaxMs(config);
  }

  /** True when one of them is heard and hears this member. Of nodes in later epochs only what they say is known. */
  private isInTouch(suppliers: readonly Supplier[]): boolean {
    const { committee, self } = this.context;
    const isNear = ({ node }: Supplier): boolean => {
      const member = committee.indexOf(node);
      const peer = member === undefined ? undefined : this.peers.get(member);
      return peer !== undefined && this.hears(peer.member) && !peer.unheard.includes(self);
    };
    return this.reconfiguration.suppliers().length > 0 || suppliers.some(isNear);
  }

  /** Says where this member stands and asks for what it lacks, whatever the time is. */
  reconcile(): void {
    this.announce();
    this.onTick();
  }

  /** The regular STATUS, and another try at whatever is still missing. */
  onTick(): void {
    const { executed } = this.context.ledger;
    const isBusy = this.isBusy();
    if (this.heartbeat.isDue(isBusy, this.executedAtLastTick !== executed)) this.announce();
    const suppliers = this.suppliers();
    const isStuck = suppliers.length > 0 && this.executedAtLastTick === executed;
    this.stuckTicks = isStuck ? this.stuckTicks + 1 : 0;
    if (!isStuck) this.unansweredTicks = 0;
    else if (this.isInTouch(suppliers)) this.unansweredTicks++;
    const progress = executed - this.executedAtLastTick;
    if (!this.isDroppedByHonest(suppliers)) this.slowTicks = 0;
    else if (progress < DECISIONS_PER_TICK_MIN && this.isInTouch(suppliers)) this.slowTicks++;
    this.executedAtLastTick = executed;
    this.snapshotFetch.onTick(suppliers, this.isStarved(suppliers));
    this.fetchDecided(this.decidedFetch.onTick(suppliers, progress > 0));
    this.asked.clear();
    this.fetchMissing();
    this.heartbeat.startTimer(isBusy);
  }

  /** Starts the timer of the first tick. */
  startTimer(): void {
    this.heartbeat.startTimer(true);
  }

  /** After every event: whoever has something to wait for looks after it sooner. */
  update(): void {
    this.heartbeat.update(() => this.isBusy());
  }

  /** Something is under way here, which a lost message could hold up. */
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
    const before = this.peers.get(sender);
    this.peers.set(sender, {
      member: sender,
      heardAt: context.at,
      view: message.view,
      executed: message.sequence,
      stable: message.stableSequence,
      oldest: message.oldestSequence,
      headDigest: message.headDigest,
      unheard: message.unheard,
    });
    const answered = this.answeredAt.get(sender);
    if (answered !== undefined && context.at - answered < ANSWER_INTERVAL_MS) return;
    this.answeredAt.set(sender, context.at);
    this.help.returnViews(message);
    this.returnCheckpoint(message);
    // A sender that moves on is only in flight; returning to it what is on its way already would double the traffic.
    if (before === undefined || before.executed === message.sequence) this.help.returnVotes(message);
    this.askForEnvelopes(message);
    if (context.ledger.executed < context.stable) this.continueFetching();
  }

  /** After each event: the next part of a long way, as soon as the last one is executed. */
  continueFetching(): void {
    if (this.decidedFetch.takeCompletion()) this.fetchDecided(this.suppliers());
  }

  /** The state up to there was taken over: what comes next is fetched at once. */
  onInstalled(sequence: Sequence): void {
    this.decidedFetch.onInstalled(sequence);
  }

  onFetch(message: Verified<Fetch>): void {
    const { context } = this;
    const { sender } = message;
    if (sender === context.self) return;
    if (!this.allowance.take(sender, context.at)) return;
    const takeBytes = (bytes: number): boolean => this.allowance.takeBytes(sender, bytes);
    this.help.answer(message, takeBytes);
    for (const id of new Set(message.envelopes)) {
      const envelope = context.pool.get(id);
      if (envelope === undefined || !takeBytes(envelope.bytes.length)) continue;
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
    context.emit({ kind: 'supply', to: sender, from: decided.from, through });
  }

  /** Asks at once for what others name and this member lacks. */
  fetchMissing(): void {
    for (const { what, digests, preferred, onlyThere } of this.help.lacks())
      this.askOnce(preferred, what, digests, onlyThere !== true);
  }

  private askOnce(
    preferred: MemberIndex,
    what: 'batches' | 'viewChanges',
    digests: readonly Digest[],
    fromOthersToo = true,
  ): void {
    // A liar that names a batch and keeps it must not be the only one who is ever asked.
    const keyOf = (digest: Digest): string => (fromOthersToo ? digest : `${preferred} ${digest}`);
    const fresh = digests.filter((digest) => !this.asked.has(keyOf(digest)));
    if (fresh.length === 0) return;
    for (const digest of fresh) this.asked.add(keyOf(digest));
    this.ask(fromOthersToo ? this.rotate(preferred) : preferred, { [what]: fresh });
  }

  /** The preferred member first, then all others in turn: one that serves nothing is passed over. */
  private rotate(preferred: MemberIndex): MemberIndex {
    const { n } = this.context.committee;
    let candidate = ((preferred + this.turn) % n) as MemberIndex;
    this.turn = (this.turn + 1) % n;
    if (candidate === this.context.self) candidate = ((candidate + 1) % n) as MemberIndex;
    return candidate;
  }

  private ask(to: Address, wanted: Wanted): void {
    const { self, nodeId } = this.context;
    if (to === self || to === nodeId) return;
    this.context.emit({ kind: 'send', to, draft: fetchDraft(nodeId, wanted) });
  }

  /** Who says to have executed more. Their word only decides whom to ask: what they send proves itself. */
  private suppliers(): Supplier[] {
    const { self, nodeId, ledger, epochs } = this.context;
    const members = this.heard()
      .filter((peer) => peer.executed > ledger.executed)
      .flatMap(({ member, executed, oldest }) => {
        const node = this.context.committee.member(member)?.nodeId;
        return node === undefined ? [] : [{ node, executed, oldest, isHeard: this.hears(member) }];
      });
    const ahead = this.reconfiguration.suppliers();
    if (self !== OBSERVER || this.stuckTicks < members.length + ahead.length) return [...members, ...ahead];
    // Who says to be ahead does not help, or nobody is heard where this node stands: the swarm may be epochs ahead. Unlike
    // a member, an observer says nothing that others answer by themselves. It asks all whom it knows in turn, whatever
    // those that it hears no more once said to have.
    const known = [...members.filter(({ isHeard }) => isHeard), ...ahead];
    const executed = (ledger.executed + FETCH_DECIDED_MAX) as Sequence;
    const asked = new Set([nodeId, ...known.map(({ node }) => node)]);
    const others = epochs.newest.table.members
      .filter((member) => !asked.has(member.nodeId))
      .map((member) => ({ node: member.nodeId, executed, oldest: 1 as Sequence }));
    return [...known, ...others];
  }

  /** True when more than f suppliers have dropped the next decision. Those that still offer it may all be liars. */
  private isDroppedByHonest(suppliers: readonly Supplier[]): boolean {
    const { ledger, committee } = this.context;
    return suppliers.filter(({ oldest }) => oldest > ledger.executed + 1).length > committee.f;
  }

  /** True when no supplier claims to store the next decision, when it does not arrive although all were asked, or when it arrives too slowly. */
  private isStarved(suppliers: readonly Supplier[]): boolean {
    const patience = STARVED_TURNS * (suppliers.length + 1);
    if (this.slowTicks > patience) return true;
    if (this.stuckTicks === 0) return false;
    const next = this.context.ledger.executed + 1;
    return suppliers.every(({ oldest }) => oldest > next) || this.unansweredTicks > patience;
  }

  private fetchDecided(suppliers: readonly Supplier[]): void {
    if (!this.snapshotFetch.isUnderWay) this.decidedFetch.ask(suppliers);
  }

  /** This member's own CHECKPOINT: from a quorum of them the sender learns what is stable. */
  private returnCheckpoint(message: Verified<Status>): void {
    const { context } = this;
    const { checkpointInterval: interval, engine } = context.committee.table;
    // Where they go to one member alone, too few may be left that told of that state themselves.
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

  /** Requests that the sender waits for and this member does not know: a request known to one member only would make it leave the view alone. */
  private askForEnvelopes(message: Verified<Status>): void {
    const before = this.waitingBefore.get(message.sender);
    this.waitingBefore.set(message.sender, new Set(message.waiting));
    const unknown = message.waiting.filter((id) => before?.has(id) === true && this.context.pool.get(id) === undefined);
    this.askedEnvelopes.set(message.sender, new Set(unknown));
    if (unknown.length > 0) this.ask(message.sender, { envelopes: unknown });
  }
}
