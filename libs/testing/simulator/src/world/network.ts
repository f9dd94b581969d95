import { isRejection, type MemberIndex } from '@concordat/protocol';
import { BrokerLinks } from './broker-links';
import type { EventQueue } from './event-queue';
import type { SimulatorEvent } from './events';
import type { CountedFault, FaultWitness } from '../schedules/fault-coverage';
import type { MessageVerifier, Packet } from './packet';
import { stepOfPacket } from '../schedules/protocol-steps';
import type { Random } from '../random';
import type { MessageFilter, NetworkOptions, NetworkRule } from '../schedules/schedule';

interface Held {
  readonly from: MemberIndex;
  readonly to: MemberIndex;
  readonly packet: Packet;
}

/**
 * A passive listener at the broker. It is called once per receiver of each packet, and should observe the packet
 * `delayMs` later.
 */
export type BrokerListener = (from: MemberIndex, to: MemberIndex, packet: Packet, delayMs: number) => void;

type Arrival = Extract<SimulatorEvent, { packet: Packet }>;

/** The maximum number of packets that a clogged link buffers. */
const HELD_MAX = 512;
const LINKS_PER_MEMBER = 1024;

const faultOf = (delayMs: NetworkRule['delayMs']): CountedFault =>
  delayMs === 'lost' ? 'loss' : delayMs === 'held' ? 'clog' : 'delay';

const coversLink = (filter: MessageFilter, from: MemberIndex, to: MemberIndex): boolean =>
  filter.from?.includes(from) !== false && filter.to?.includes(to) !== false;

const coversAllMessages = ({ kinds, view, sequence }: MessageFilter): boolean =>
  kinds === undefined && view === undefined && sequence === undefined;

/** Counts of the packets that were sent, lost and duplicated. */
export interface NetworkStats {
  sent: number;
  lost: number;
  repeated: number;
}

/**
 * An untrusted broker. It loses, delays, duplicates and reorders packets, and may show different traffic to different
 * members.
 */
export class SimulatedNetwork {
  readonly stats: NetworkStats = { sent: 0, lost: 0, repeated: 0 };
  readonly brokerLinks = new BrokerLinks();
  private readonly rules = new Set<NetworkRule>();
  /** The packets that each rule holds back until it ends. */
  private readonly held = new Map<NetworkRule, Held[]>();
  /** For each link, the number of packets sent and the highest packet number that has arrived. */
  private readonly links = new Map<number, { sent: number; arrived: number }>();
  private listener: BrokerListener | undefined;
  /** The packets that each rule holds back from the broker's listener until the rule ends. */
  private readonly heldForListener = new Map<NetworkRule, Held[]>();

  constructor(
    private options: NetworkOptions,
    private readonly random: Random,
    private readonly queue: EventQueue<SimulatorEvent>,
    private readonly messageVerifier: MessageVerifier,
    private readonly witness: FaultWitness,
  ) {}

  /** Attaches a listener to the broker. Faults that affect only specific receivers do not affect the listener. */
  listen(listener: BrokerListener): void {
    this.listener = listener;
  }

  /** Activates a rule. */
  impose(rule: NetworkRule): void {
    this.rules.add(rule);
  }

  /** Ends a rule, and delivers the packets that it held back. */
  lift(rule: NetworkRule): void {
    this.rules.delete(rule);
    const held = this.held.get(rule) ?? [];
    this.held.delete(rule);
    for (const { from, to, packet } of held) this.deliver(from, to, packet, 0);
    for (const { from, to, packet } of this.heldForListener.get(rule) ?? []) this.listener?.(from, to, packet, 0);
    this.heldForListener.delete(rule);
  }

  /** Ends all rules, and stops losing, duplicating and delaying packets. Packets in flight still arrive. */
  heal(): void {
    for (const rule of [...this.rules]) this.lift(rule);
    const { latencyMinMs, latencyMaxMs } = this.options;
    this.options = { latencyMinMs, latencyMaxMs, lossRate: 0, repeatRate: 0, slowRate: 0, slowMs: 0 };
  }

  /** Passes a packet over its sender's link. Call this once, and then `send` for each receiver. */
  upload(from: MemberIndex, packet: Packet, isBroadcast: boolean): void {
    const { brokerLinks, queue } = this;
    if (!brokerLinks.areLimited) return;
    brokerLinks.upload(from, packet.length, queue.now);
    // NATS also returns a broadcast to its sender.
    if (isBroadcast)
      queue.schedule(brokerLinks.uploadMs(from, queue.now), { kind: 'route', from, to: from, packet, number: 0 });
  }

  /** Passes a packet from the broker over its receiver's link. */
  route(arrival: Arrival): void {
    const delayMs = this.brokerLinks.download(arrival.to, arrival.packet.length, this.queue.now);
    if (arrival.to !== arrival.from) this.queue.schedule(delayMs, { ...arrival, kind: 'deliver' });
  }

  /** Sends a packet, subject to the active rules and the random faults. */
  send(from: MemberIndex, to: MemberIndex, packet: Packet): void {
    const { options, random } = this;
    this.stats.sent++;
    if (this.listener !== undefined) this.notifyListener(this.listener, { from, to, packet });
    const fate = this.rules.size === 0 ? 0 : this.fateOf(from, to, packet);
    if (fate === 'gone') return;
    if (random.chance(options.lossRate)) {
      this.stats.lost++;
      this.note('loss', from, to, packet);
      return;
    }
    this.deliver(from, to, packet, fate);
    if (random.chance(options.repeatRate)) {
      this.stats.repeated++;
      this.note('repeat', from, to, packet);
      this.deliver(from, to, packet, random.between(0, options.slowMs));
    }
  }

  /**
   * Returns the delay of a request or response between members that is not a protocol message. The rules for whole
   * links apply, and a clogged link loses the call. `random` is the caller's, so that packets are not affected.
   */
  delayOfCall(from: MemberIndex, to: MemberIndex, random: Random): number | 'lost' {
    const { lossRate, slowRate, slowMs, latencyMinMs, latencyMaxMs } = this.options;
    let extraMs = random.chance(slowRate) ? random.between(0, slowMs) : 0;
    for (const rule of this.rules) {
      if (!coversLink(rule, from, to) || !coversAllMessages(rule)) continue;
      if (typeof rule.delayMs !== 'number') return 'lost';
      extraMs = Math.max(extraMs, rule.delayMs);
    }
    return random.chance(lossRate) ? 'lost' : extraMs + random.between(latencyMinMs * 4, latencyMaxMs * 4) / 4;
  }

  /** Records a packet's arrival, and counts a reordering if a later packet on the same link arrived first. */
  arrived({ from, to, packet, number }: Arrival): void {
    const link = this.linkOf(from, to);
    if (number < link.arrived) this.note('reorder', from, to, packet);
    else link.arrived = number;
  }

  private deliver(from: MemberIndex, to: MemberIndex, packet: Packet, extraMs: number): void {
    const { options, random } = this;
    const slow = random.chance(options.slowRate) ? random.between(0, options.slowMs) : 0;
    if (slow > 0) this.note('delay', from, to, packet);
    // Choose the latency in steps of a quarter millisecond. The members' clocks count whole milliseconds, so events
    // that a member sees at the same time can still arrive in different orders.
    const latency = random.between(options.latencyMinMs * 4, options.latencyMaxMs * 4) / 4;
    const number = ++this.linkOf(from, to).sent;
    const kind = this.brokerLinks.areLimited ? 'route' : 'deliver';
    const uploadMs = this.brokerLinks.uploadMs(from, this.queue.now);
    this.queue.schedule(uploadMs + latency + slow + extraMs, { kind, from, to, packet, number });
  }

  /**
   * Applies the active rules to a packet. Returns 'gone' if it is dropped or held back, and otherwise its extra delay
   * in milliseconds.
   */
  private fateOf(from: MemberIndex, to: MemberIndex, packet: Packet): number | 'gone' {
    let delay = 0;
    for (const rule of this.rules) {
      if (!this.matches(rule, from, to, packet)) continue;
      const { delayMs } = rule;
      this.note(rule.cause ?? faultOf(delayMs), from, to, packet);
      if (delayMs === 'lost') {
        this.stats.lost++;
        return 'gone';
      }
      if (delayMs === 'held') {
        this.hold(rule, { from, to, packet });
        return 'gone';
      }
      delay = Math.max(delay, delayMs);
    }
    return delay;
  }

  /**
   * Passes a packet to the listener at the broker. Only network rules without a `to` filter apply. Those rules model
   * the sender's link to the broker, while the other rules model a receiver's link.
   */
  private notifyListener(listener: BrokerListener, sent: Held): void {
    const { from, to, packet } = sent;
    let delay = 0;
    for (const rule of this.rules) {
      const { delayMs } = rule;
      if (rule.to !== undefined || !this.matches(rule, from, to, packet)) continue;
      if (delayMs === 'lost') return;
      if (delayMs === 'held') {
        this.heldForListener.set(rule, [...(this.heldForListener.get(rule) ?? []), sent].slice(-HELD_MAX));
        return;
      }
      delay = Math.max(delay, delayMs);
    }
    listener(from, to, packet, delay);
  }

  private hold(rule: NetworkRule, packet: Held): void {
    const held = this.held.get(rule);
    if (held === undefined) this.held.set(rule, [packet]);
    // A broker drops packets when a slow receiver's buffer is full.
    else if (held.length < HELD_MAX) held.push(packet);
    else this.stats.lost++;
  }

  private note(fault: CountedFault, from: MemberIndex, to: MemberIndex, packet: Packet): void {
    this.messageVerifier.frame(packet);
    this.witness.hit(fault, stepOfPacket(packet), from, to);
  }

  private linkOf(from: MemberIndex, to: MemberIndex): { sent: number; arrived: number } {
    const key = from * LINKS_PER_MEMBER + to;
    return this.links.getOrInsertComputed(key, () => ({ sent: 0, arrived: 0 }));
  }

  private matches(filter: MessageFilter, from: MemberIndex, to: MemberIndex, packet: Packet): boolean {
    if (!coversLink(filter, from, to)) return false;
    if (coversAllMessages(filter)) return true;
    const frame = this.messageVerifier.frame(packet);
    if (isRejection(frame)) return false;
    const { kind, view, sequence } = frame.statement;
    return (
      filter.kinds?.includes(kind) !== false &&
      (filter.view === undefined || filter.view === view) &&
      (filter.sequence === undefined || filter.sequence === sequence)
    );
  }
}
