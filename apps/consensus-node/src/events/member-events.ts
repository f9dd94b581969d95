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

/** What a member's events are made of. */
export interface MemberEventsOptions {
  readonly identity: Pick<SwarmIdentity, 'swarmId' | 'nodeId' | 'genesis'>;
  /** Of the epoch that the member is in. */
  readonly committee: () => Committee;
  readonly clock: Pick<ClockPort, 'now' | 'monotonicMs' | 'setTimer'>;
  readonly bus: Pick<Bus, 'maxPayloadBytes' | 'publish' | 'subscribe'>;
}

/** Makes events for whoever watches of all that a member hears, says and finds (Spec §13.3). */
export class MemberEvents {
  readonly live = new LiveEvents();
  private readonly messages: MessageEvents;
  private readonly threats: ThreatEvents;
  private readonly notices: DecidedNotices<Readonly<Record<string, unknown>>>;

  constructor(private readonly options: MemberEventsOptions) {
    const { identity, committee, clock } = options;
    const { swarmId, nodeId, genesis } = identity;
    const operators = (): readonly Uint8Array[] => committee().table.operators;
    const suite = signatureSuite(genesis.table.signatureScheme);
    const notes = new NoteReader({
      swarmId,
      operators,
      verify: (...signed) => suite.verify(...signed),
      now: () => clock.now(),
    });
    this.messages = new MessageEvents(this.live, committee);
    this.threats = new ThreatEvents({ live: this.live, nodeId, swarm: genesis.swarm, notes, clock });
    const subject = subjectsOf(genesis.swarm).event('decided');
    this.notices = new DecidedNotices((notice) => announce(options.bus, subject, frameBytes(notice)), clock);
  }

  /** Hears the guards from now on. */
  listen(): void {
    this.threats.listen(this.options.bus);
  }

  /** Another member said it, and its signature holds. */
  onHeard(message: Signed): void {
    this.messages.onHeard(message);
  }

  /** What this member says, as it goes. */
  onSaid(message: Signed): void {
    this.messages.onSaid(message);
  }

  /** The member executed a batch, `decided` of whose requests came out as decided. */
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

  /** Publishes what was held back. */
  flush(): void {
    this.notices.flush();
  }

  /** The member entered a view. */
  onView(view: View, leaderNode: string | undefined): void {
    this.flush();
    this.live.tell('view_change', () => ({ type: 'view_change', view, leader_node: leaderNode }));
  }

  /** The member has a proof. */
  onProof(evidence: Evidence): void {
    this.threats.onProof(evidence, this.options.committee());
  }

  /** An epoch began. */
  onEpoch({ table }: Committee): void {
    const members = table.members.map(({ nodeId }) => nodeId);
    const event = { epoch: table.epoch, members, f: table.f, first_sequence: table.baseSequence + 1 };
    this.live.tell('member', () => ({ type: 'member', ...event }));
    this.flush();
    const { bus, identity } = this.options;
    const subject = subjectsOf(identity.genesis.swarm).event('member');
    announce(bus, subject, frameBytes({ node_id: identity.nodeId, ...event }));
  }
}

/** Votes by the names of their phases, as people read them. */
const PHASES: Partial<Record<MessageKind, string>> = { prepare: 'prepare', commit: 'commit', vote: 'prepare' };
/** Events that are remembered as told: more than a window has slots, phases and voters that matter at a time. */
const TOLD_MAX = 4_096;

/** Makes events of what members say to each other. Members repeat themselves where messages get lost: each thing is told once. */
export class MessageEvents {
  private readonly told = new Set<string>();

  constructor(
    private readonly live: LiveEvents,
    /** Of the epoch that the member is in. */
    private readonly committee: () => Committee,
  ) {}

  /** Another member said it, and its signature holds. */
  onHeard(message: Signed): void {
    this.onProposal(message);
    this.onVote(message);
  }

  /** This member says it. */
  onSaid(message: Signed): void {
    this.onHeard(message);
    const phase = PHASES[message.kind];
    if (phase === undefined) return;
    const { view, sequence, digest } = message;
    this.tellOnce('phase', `${phase} ${view} ${sequence}`, () => ({ view, sequence, digest, phase }));
  }

  private onProposal(message: Signed): void {
    if (message.kind !== 'prePrepare' && message.kind !== 'proposal') return;
    const { view, sequence, digest, sender, batch } = message;
    if (batch === undefined) return;
    this.tellOnce('proposal', `${view} ${sequence}`, () => ({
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
    this.tellOnce('vote', `${phase} ${view} ${sequence} ${sender}`, () => ({ view, sequence, digest, voter, phase }));
  }

  private tellOnce(event: LiveEvent, key: string, fields: () => Readonly<Record<string, unknown>>): void {
    if (!this.live.wants(event)) return;
    const name = `${event} ${key}`;
    if (this.told.has(name)) return;
    this.told.add(name);
    dropOldest(this.told, TOLD_MAX);
    this.live.tell(event, () => ({ type: event, ...fields() }));
  }
}
