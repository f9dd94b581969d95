import { type Committee, OBSERVER } from '@concordat/protocol';
import { Inject, Injectable } from '@nestjs/common';
import { askClock, ClockWatch } from '../clocks/clock-watch';
import { systemClock } from '../clocks/system-clock';
import { MemberEvents } from '../events/member-events';
import { MEMBER_OPTIONS, type MemberOptions } from '../member/member-options';
import { BusNetwork, packerOf } from '../member/network-port';
import { ObserverList } from '../member/observer-list';
import { PeerBus } from '../peers/peer-bus';
import { BackReferences } from './back-references';
import { Recovery } from './recovery';
import { TelemetryPart } from './telemetry-part';

/** The member's contact with other nodes: consensus messages, calls, their clocks, observers, and events. */
@Injectable()
export class NetworkPart {
  /** Carries the replica's messages. */
  readonly messages: BusNetwork;
  /** Use this for every request to another member. */
  readonly peerBus: PeerBus;
  readonly clocks: ClockWatch;
  readonly observers: ObserverList;
  readonly events: MemberEvents;

  constructor(
    @Inject(MEMBER_OPTIONS) { identity, settings, bus, logger }: MemberOptions,
    { start }: Recovery,
    private readonly back: BackReferences,
    { traffic }: TelemetryPart,
  ) {
    const { nodeId } = identity;
    const { swarm } = identity.genesis;
    const committee = (): Committee => back.committee;
    const pack = packerOf(settings.local, { limits: () => start.epochs.limits, traffic });
    this.messages = new BusNetwork(bus, swarm, nodeId, () => traffic.unsendable++, pack);
    this.peerBus = new PeerBus(bus, { identity, committee });
    this.clocks = new ClockWatch({
      nodeId,
      committee,
      self: () => back.self,
      logTime: () => back.state().logTime,
      hasWork: () => back.state().poolEnvelopes > 0,
      ask: askClock(this.peerBus, swarm),
      clock: systemClock,
    });
    this.observers = new ObserverList({
      dataDir: settings.local.DATA_DIR,
      committee,
      monotonicMs: () => systemClock.monotonicMs(),
      logger,
    });
    this.events = new MemberEvents({ identity, committee, clock: systemClock, bus });
  }

  /** Subscribes to the other nodes' messages and events. */
  listen(): void {
    const { host } = this.back;
    // Queue each message under the sender that its NATS subject names, not the sender that the message claims.
    // Otherwise an outsider could impersonate a member and fill that member's share of the inbox.
    this.messages.listen((bytes, via) => host.receive(bytes, host.runtime.committee.indexOf(via) ?? OBSERVER));
    this.events.listen();
  }
}
