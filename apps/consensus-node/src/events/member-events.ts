import { type Evidence } from '@concordat/evidence';
import { NoteReader } from '@concordat/guards';
import { announce, type Bus } from '@concordat/nats';
import { type Committee, type Signed, subjectsOf, type View } from '@concordat/protocol';
import { type ClockPort } from '@concordat/replica-host';
import { signatureSuite } from '@concordat/crypto';
import { type SwarmIdentity } from '../identity/read-swarm';
import { frameBytes } from './frames';
import { LiveEvents } from './live-events';
import { MessageEvents } from './message-events';
import { ThreatEvents } from './threat-events';

/** What a member's events are made of. */
export interface MemberEventsOptions {
  readonly identity: Pick<SwarmIdentity, 'swarmId' | 'nodeId' | 'genesis'>;
  /** Of the epoch that the member is in. */
  readonly committee: () => Committee;
  readonly clock: Pick<ClockPort, 'now' | 'monotonicMs'>;
  readonly bus: Pick<Bus, 'maxPayloadBytes' | 'publish' | 'subscribe'>;
}

/** Makes events for whoever watches of all that a member hears, says and finds (Spec §13.3). */
export class MemberEvents {
  readonly live = new LiveEvents();
  private readonly messages: MessageEvents;
  private readonly threats: ThreatEvents;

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

  /** The member entered a view. */
  onView(view: View, leaderNode: string | undefined): void {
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
    const { bus, identity } = this.options;
    const subject = subjectsOf(identity.genesis.swarm).event('member');
    announce(bus, subject, frameBytes({ node_id: identity.nodeId, ...event }));
  }
}
