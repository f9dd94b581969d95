import { deflate } from '@concordat/crypto';
import { type Bus, BusClosedError, isRouteProbe, PayloadTooLargeError } from '@concordat/nats';
import {
  type Committee,
  encodeMessage,
  isRejection,
  type MessageKind,
  type NodeId,
  OBSERVER,
  packMessage,
  reject,
  RELAYED,
  type Signed,
  type Statement,
  subjectsOf,
  type View,
  type WireLimits,
} from '@concordat/protocol';
import { type Done, type NetworkPort, type ReplicaHost } from '@concordat/replica-host';
import { type LocalSettings } from '../config/settings';
import { type TrafficCounts } from '../telemetry/counts';
import { type MemberRuntime } from './epoch-runtime';
import { type PeersPort } from './member-port';

/** The size limit of the subject cache. It exceeds the number of subjects that the largest swarm uses. */
const NAMES_MAX = 16_384;
/** A received message is queued without a copy if it fills at least this fraction of its buffer. */
const FILLED_SHARE_MIN = 0.98;

/**
 * Adapts the bus to the host's NetworkPort. It maps message kinds to subjects, and does not throw if a message cannot
 * be sent.
 */
export class BusNetwork implements NetworkPort {
  private readonly subjects: ReturnType<typeof subjectsOf>;
  /**
   * A bounded cache of outgoing subjects and of the senders of incoming subjects. Thousands of messages per second use
   * only a few dozen subjects.
   */
  private readonly names = new Map<string, string>();

  constructor(
    private readonly bus: Pick<Bus, 'publish' | 'flush' | 'subscribe'>,
    swarm: string,
    private readonly self: string,
    /** Called for a message that cannot be sent, because it is too large or the bus is closed. */
    private readonly onUnsendable: (kind: MessageKind, error: Error) => void,
    /** Compresses outgoing messages. If absent, messages are sent uncompressed. */
    private readonly pack?: (kind: MessageKind, bytes: Uint8Array) => Uint8Array,
  ) {
    this.subjects = subjectsOf(swarm);
  }

  broadcast(message: Signed): number {
    const { kind } = message;
    const subject = this.name(kind, () => this.subjects.consensus(this.self, kind));
    return this.publish(kind, subject, encodeMessage(message));
  }

  send(receiver: NodeId, message: Signed): number {
    const { kind } = message;
    const subject = this.name(`${receiver} ${kind}`, () => this.subjects.direct(receiver, this.self, kind));
    return this.publish(kind, subject, encodeMessage(message));
  }

  /**
   * Relays another member's message to its recipients. A HotStuff vote goes to the next leader, and any other message
   * goes to all members.
   *
   * The subject marks the message as relayed. Receivers therefore do not count it toward this member's share of their
   * inbox, and an API caller cannot use up that share by relaying many messages.
   */
  relay({ kind, view }: Pick<Statement, 'kind' | 'view'>, bytes: Uint8Array, committee: Committee): void {
    const leader = kind === 'vote' ? committee.member(committee.leaderOf((view + 1) as View)) : undefined;
    const { subjects, self } = this;
    const subject =
      leader === undefined ? subjects.consensus(self, RELAYED) : subjects.direct(leader.nodeId, self, RELAYED);
    this.publish(kind, subject, bytes);
  }

  flush(done: Done): void {
    this.bus.flush().then(() => done(), done);
  }

  /**
   * Passes each message from other members to `receive`, with the sender that its subject names. The sender is '' for a
   * relayed message.
   */
  listen(receive: (bytes: Uint8Array, via: string) => void): void {
    // `senderToken` is the position of the sender in the subject: 3 in `bft.<swarm>.consensus.<sender>.<kind>`, and 4
    // in `bft.<swarm>.direct.<receiver>.<sender>.<kind>`.
    const take =
      (senderToken: number) =>
      (bytes: Uint8Array, subject: string): void => {
        const via = this.name(subject, () =>
          subject.endsWith(`.${RELAYED}`) ? '' : (subject.split('.')[senderToken] ?? ''),
        );
        // The broker also delivers this member's own broadcasts.
        if (via === this.self || isRouteProbe(bytes)) return;
        // If `bytes` is a slice of a much larger buffer, copy it. Otherwise the whole buffer that was read from the
        // socket would stay in memory while the message is queued.
        receive(bytes.byteLength >= FILLED_SHARE_MIN * bytes.buffer.byteLength ? bytes : new Uint8Array(bytes), via);
      };
    this.bus.subscribe(this.subjects.allConsensus, take(3));
    this.bus.subscribe(this.subjects.allDirect(this.self), take(4));
  }

  private name(key: string, make: () => string): string {
    let name = this.names.get(key);
    if (name === undefined) {
      name = make();
      // Limit the cache size. The subject of a reply contains the receiver's name, and an observer can choose any name.
      if (this.names.size >= NAMES_MAX) this.names.clear();
      this.names.set(key, name);
    }
    return name;
  }

  private publish(kind: MessageKind, subject: string, bytes: Uint8Array): number {
    try {
      this.bus.publish(subject, this.pack?.(kind, bytes) ?? bytes);
    } catch (error) {
      if (!(error instanceof PayloadTooLargeError) && !(error instanceof BusClosedError)) throw error;
      this.onUnsendable(kind, error);
    }
    return bytes.length;
  }
}

/** Thrown if the broker's size limit is below this swarm's largest message. */
class BrokerLimitError extends Error {
  override readonly name = 'BrokerLimitError';
}

/** Throws a BrokerLimitError if the broker cannot carry the swarm's largest message. */
export function checkBroker(
  { maxPayloadBytes }: Pick<Bus, 'maxPayloadBytes'>,
  { messageBytesMax }: Pick<WireLimits, 'messageBytesMax'>,
): void {
  if (messageBytesMax <= maxPayloadBytes) return;
  throw new BrokerLimitError(
    `this swarm's largest message is ${messageBytesMax} bytes, but the NATS server's limit is ${maxPayloadBytes}: raise its max_payload`,
  );
}

/** Larger messages are sent uncompressed, because compressing one would block the event loop for milliseconds. */
const COMPRESSED_BYTES_MAX = 128 * 1024;

/** Compresses an outgoing message. */
export type Packer = (kind: MessageKind, bytes: Uint8Array) => Uint8Array;

/** The dependencies of a Packer. */
interface PackerParts {
  readonly limits: () => WireLimits;
  readonly traffic: Pick<TrafficCounts, 'sentBytes'>;
}

/** Returns the packer that the settings configure, or undefined if compression is disabled. */
export const packerOf = (
  {
    COMPRESSION_ENABLED,
    COMPRESSION_MIN_BYTES: bytesMin,
  }: Pick<LocalSettings, 'COMPRESSION_ENABLED' | 'COMPRESSION_MIN_BYTES'>,
  parts: PackerParts,
): Packer | undefined => (COMPRESSION_ENABLED ? createPacker({ bytesMin, ...parts }) : undefined);

/**
 * Creates a packer that compresses messages of at least `bytesMin` bytes, and corrects the sent-bytes counter to the
 * compressed size.
 */
export function createPacker({ bytesMin, limits, traffic }: PackerParts & { readonly bytesMin: number }): Packer {
  return (kind, bytes) => {
    if (bytes.length < bytesMin || bytes.length > COMPRESSED_BYTES_MAX) return bytes;
    const packed = packMessage(bytes, limits(), deflate);
    // The host counts the uncompressed size, so subtract the saving.
    traffic.sentBytes[kind] -= bytes.length - packed.length;
    return packed;
  };
}

/** The parts of the host that are needed to relay another member's message. */
interface Relaying extends Pick<ReplicaHost, 'receive'> {
  readonly runtime: Pick<MemberRuntime, 'messageVerifier' | 'committee'>;
}

/**
 * Returns a function that verifies a member's message that arrived outside the broker, and passes it to the other
 * members and to this member.
 */
export const createRelay =
  (network: Pick<BusNetwork, 'relay'>, host: Relaying): PeersPort['relay'] =>
  (bytes, kinds) => {
    const { messageVerifier, committee } = host.runtime;
    const message = messageVerifier.verify(bytes);
    if (isRejection(message)) return message;
    const { kind } = message;
    if (!kinds.includes(kind)) return reject('unknown_kind', `the message is a ${kind}, not a ${kinds.join(' or ')}`);
    network.relay(message, bytes, committee);
    host.receive(bytes, OBSERVER);
    return undefined;
  };
