import type { MemberIndex, MessageKind, Signed } from '@concordat/protocol';
import { ADVERSARY_INTERVAL_MS, type Adversary, type AdversaryTools } from './adversary';
import { packetOf, type Packet } from '../world/packet';

interface Held {
  readonly to: MemberIndex;
  readonly packet: Packet;
  /** The number of `act` calls that remain until the packet is sent. */
  left: number;
}

/** The kinds of message that only a leader originates. */
const LEADING: readonly MessageKind[] = ['prePrepare', 'newView', 'proposal'];

/** Delays selected messages by a number of `act` calls. */
export class Delayer implements Adversary {
  private held: Held[] = [];
  /** One packet per message, shared by all receivers, so that a broadcast appears as one message at the broker. */
  private readonly packets = new WeakMap<Signed, Packet>();

  constructor(
    private readonly tools: AdversaryTools,
    private readonly acts: number,
    private readonly isHeld: (message: Signed) => boolean,
  ) {}

  divert(message: Signed, to: MemberIndex): readonly Signed[] {
    if (!this.isHeld(message)) return [message];
    const packet = this.packets.getOrInsertComputed(message, () => packetOf(message));
    this.held.push({ to, packet, left: this.acts });
    return [];
  }

  act(): void {
    for (const held of this.held) if (--held.left === 0) this.tools.transmit(held.to, held.packet);
    this.held = this.held.filter(({ left }) => left > 0);
  }
}

/**
 * A leader that delays its proposals and NEW-VIEWs until just before the other members time out. It slows the swarm
 * down, but never causes a timeout that would replace it.
 */
export class SlowLeader extends Delayer {
  constructor(tools: AdversaryTools) {
    // Choose the largest number of `act` intervals whose total is less than the timeout. The actual delay is at most
    // that total, because a message is queued partway through the first interval.
    const acts = Math.max(1, Math.floor((tools.config.phaseTimeoutMs - 1) / ADVERSARY_INTERVAL_MS));
    const isPassedOn = ({ kind, sender }: Signed): boolean => kind === 'proposal' && sender !== tools.self;
    super(tools, acts, (message) => LEADING.includes(message.kind) && !isPassedOn(message));
  }
}
