import { type CommittedBlock } from '@concordat/consensus';
import { type Evidence } from '@concordat/evidence';
import { NoteReader } from '@concordat/guards';
import { announce, type Bus } from '@concordat/nats';
import {
  type Committee,
  type Signed,
  subjectsOf,
  type View,
  type MessageKind,
  dropOldest,
  proposalId,
} from '@concordat/protocol';
import { type ClockPort } from '@concordat/replica-host';
import { signatureSuite } from '@concordat/crypto';
import { type SwarmIdentity } from '../identity/read-swarm';
import { DecidedNotices } from './decided-notices';
import { frameBytes, type LiveEvent } from './frames';
import { LiveEvents } from './live-events';
import { ThreatEvents } from './threat-events';

/** The options of MemberEvents. */
export interface MemberEventsOptions {
  readonly identity: Pick<SwarmIdentity, 'swarmId' | 'nodeId' | 'genesis'>;
  /** Returns the committee of the current epoch. */
  readonly committee: () => Committee;
  readonly clock: Pick<ClockPort, 'now' | 'monotonicMs' | 'setTimer'>;
  readonly bus: Pick<Bus, 'maxPayloadBytes' | 'publish' | 'subscribe'>;
}

/**
 * Creates events for watchers from the messages that a member receives and sends, and from the evidence that it finds
 * (Spec §13.3).
 */
export class MemberEvents {
  readonly live = new LiveEvents();
  private readonly messages: MessageEvents;
  private readonly threats: ThreatEvents;
  private readonly notices: DecidedNotices<Readonly<Record<string, unknown>>>;

  constructor(private readonly options: MemberEventsOptions) {
    const { identity, committee, clock } = options;
    const { swarmId, nodeId, genesis } = identity;
    const suite = signatureSuite(genesis.table.signatureScheme);
    const notes = new NoteReader({
      swarmId,
      table: () => committee().table,
      verify: (...signed) => suite.verify(...signed),
      now: () => clock.now(),
    });
    this.messages = new MessageEvents(this.live, committee);
    this.threats = new ThreatEvents({ live: this.live, nodeId, swarm: genesis.swarm, notes, clock });
    const subject = subjectsOf(genesis.swarm).event('decided');
    this.notices = new DecidedNotices((notice) => announce(options.bus, subject, frameBytes(notice)), clock);
  }

  /** Subscribes to the guards' threat reports. */
  listen(): void {
    this.threats.listen(this.options.bus);
  }

  /** Handles a message from another member, whose signature has been verified. */
  onReceived(message: Signed): void {
    this.messages.onReceived(message);
  }

  /** Handles a message that this member is sending. */
  onSent(message: Signed): void {
    this.messages.onSent(message);
  }

  /** Handles an executed batch. `decided` is the number of its requests whose outcome is decided. */
  onExecuted(block: CommittedBlock, decided: number): void {
    const { sequence, certificate, headDigest, logTime, outcomes } = block;
    this.live.onExecuted(block);
    this.notices.add({
      node_id: this.options.identity.nodeId,
      sequence,
      view: certificate.view,
      digest: certificate.digest,
      head_digest: headDigest,
      log_time: logTime,
      requests: outcomes.length,
      decided,
    });
  }

  /** Immediately publishes the `event.decided` notices that are waiting to be sent together. */
  flush(): void {
    this.notices.flush();
  }

  /** Emits the event for a view that this member has entered. */
  onView(view: View, leaderNode: string | undefined): void {
    this.flush();
    this.live.emit('view_change', () => ({ type: 'view_change', view, leader_node: leaderNode }));
  }

  /** Emits the event for new evidence. */
  onProof(evidence: Evidence): void {
    this.threats.onProof(evidence, this.options.committee());
  }

  /** Emits the events for a new epoch. */
  onEpoch({ table }: Committee): void {
    const members = table.members.map(({ nodeId }) => nodeId);
    const event = { epoch: table.epoch, members, f: table.f, first_sequence: table.baseSequence + 1 };
    this.live.emit('member', () => ({ type: 'member', ...event }));
    this.flush();
    const { bus, identity } = this.options;
    const subject = subjectsOf(identity.genesis.swarm).event('member');
    announce(bus, subject, frameBytes({ node_id: identity.nodeId, ...event }));
  }
}

/** The phase name that events use for each kind of vote message. */
const PHASES: Partial<Record<MessageKind, string>> = { prepare: 'prepare', commit: 'commit', vote: 'prepare' };
/**
 * The number of emitted events that are remembered in order to suppress duplicates. It is large enough for the votes of
 * all members on all sequences in progress.
 */
const EMITTED_MAX = 4_096;

/** Creates events from consensus messages. Members retransmit lost messages, so each event is emitted only once. */
export class MessageEvents {
  private readonly emitted = new Set<string>();

  constructor(
    private readonly live: LiveEvents,
    /** Returns the committee of the current epoch. */
    private readonly committee: () => Committee,
  ) {}

  /** Handles a message from another member, whose signature has been verified. */
  onReceived(message: Signed): void {
    this.onProposal(message);
    this.onVote(message);
  }

  /** Handles a message that this member is sending. */
  onSent(message: Signed): void {
    this.onReceived(message);
    const phase = PHASES[message.kind];
    if (phase === undefined) return;
    const { view, sequence, digest } = message;
    this.emitOnce('phase', `${phase} ${view} ${sequence}`, () => ({ view, sequence, digest, phase }));
  }

  private onProposal(message: Signed): void {
    if (message.kind !== 'prePrepare' && message.kind !== 'proposal') return;
    const { view, sequence, digest, sender, batch } = message;
    if (batch === undefined) return;
    this.emitOnce('proposal', `${view} ${sequence}`, () => ({
      ...{ view, sequence, digest, leader_node: this.committee().member(sender)?.nodeId },
      proposals: batch.envelopes.flatMap((envelope) =>
        envelope.requests.map((_, index) => proposalId(envelope, index)),
      ),
    }));
  }

  private onVote(message: Signed): void {
    const phase = PHASES[message.kind];
    if (phase === undefined) return;
    const { view, sequence, digest, sender } = message;
    const voter = this.committee().member(sender)?.nodeId;
    this.emitOnce('vote', `${phase} ${view} ${sequence} ${sender}`, () => ({ view, sequence, digest, voter, phase }));
  }

  private emitOnce(event: LiveEvent, key: string, fields: () => Readonly<Record<string, unknown>>): void {
    if (!this.live.wants(event)) return;
    const name = `${event} ${key}`;
    if (this.emitted.has(name)) return;
    this.emitted.add(name);
    dropOldest(this.emitted, EMITTED_MAX);
    this.live.emit(event, () => ({ type: event, ...fields() }));
  }
}
