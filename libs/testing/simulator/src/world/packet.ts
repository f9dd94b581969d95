import {
  BROKER_PAYLOAD_BYTES,
  checkContent,
  committeeOf,
  decodeFrame,
  decodePayload,
  encodeMessage,
  Epochs,
  isRejection,
  provesItself,
  reject,
  wireLimits,
  type Committee,
  type EpochTable,
  type Frame,
  type Hash,
  type Rejection,
  type Signed,
  type Statement,
  type ValidityContext,
  type Verified,
  type WireLimits,
} from '@concordat/protocol';
import type { StubSignatures } from '../keys/stub-keys';

/**
 * Bytes in transit, with a cached verification result. Receivers that know the same epochs get the same result, so it
 * is computed only once.
 */
export interface Packet {
  readonly bytes: Uint8Array;
  readonly length: number;
  frame: Frame | Rejection | undefined;
  /** The verification context with which the packet was last verified. `opened` contains the result. */
  view: VerifierView | undefined;
  opened: Verified | Rejection | undefined;
}

/** Encodes a message in its real wire format. */
export const packetOf = (message: Signed): Packet => packetOfBytes(encodeMessage(message));

/** Wraps arbitrary bytes in a packet, whether or not they are well formed. */
export const packetOfBytes = (bytes: Uint8Array): Packet => ({
  bytes,
  length: bytes.length,
  frame: undefined,
  view: undefined,
  opened: undefined,
});

/**
 * The context in which a node verifies messages. It depends on the node's current epoch and on the epochs that it
 * knows.
 */
export interface VerifierView {
  readonly context: ValidityContext;
  /** The wire limits of the node's current epoch. */
  readonly limits: WireLimits;
}

/**
 * Verifies packets as a real host does: size, layout and membership first, then the signature, payload and nested
 * certificates.
 */
export class MessageVerifier {
  /**
   * The cached verification contexts, keyed by the member table hashes of a node's current epoch and of the newest
   * epoch that it knows. Those two hashes determine the whole epoch chain.
   */
  private readonly views = new Map<string, VerifierView>();
  /**
   * The packet of each signed or verified message, so that a resent or forwarded message is not encoded or decoded
   * twice.
   */
  private readonly packets = new WeakMap<Signed, Packet>();

  private readonly widest: WireLimits;

  constructor(
    private readonly hash: Hash,
    genesis: EpochTable,
    private readonly signatures: StubSignatures,
  ) {
    // Decode any message up to the broker's size limit. Each receiver's own limits are applied later.
    this.widest = { ...wireLimits(genesis), messageBytesMax: BROKER_PAYLOAD_BYTES };
  }

  /** Returns the packet for a message, from the cache if possible. */
  packetOf(message: Signed): Packet {
    return this.packets.getOrInsertComputed(message, () => packetOf(message));
  }

  /**
   * Returns the context in which a node verifies messages, given that the node is in the epoch of `committee` and knows
   * `epochs`.
   */
  viewOf(epochs: Epochs, committee: Committee): VerifierView {
    const key = `${committee.hash}${epochs.newest.hash}`;
    return this.views.getOrInsertComputed(key, () => {
      const { hash, signatures } = this;
      // Copy the epochs, because the node keeps adding to its own instance.
      const known = new Epochs(hash, epochs.all[0]?.table ?? committee.table);
      for (const change of epochs.changesUpTo(epochs.newest.epoch)) known.add(change);
      const own = known.of(committee.epoch) ?? committee;
      const context: ValidityContext = {
        committee: own,
        epochs: known,
        hash,
        verifyStatement: signatures.verifierIn(known),
        verifyAggregate: signatures.aggregateVerifierIn(known),
        verifyEnvelope: (envelope) => signatures.verifyEnvelopeIn(own, envelope),
      };
      return { context, limits: wireLimits(own.table) };
    });
  }

  /** Decodes a packet's frame without verifying it. */
  frame(packet: Packet): Frame | Rejection {
    packet.frame ??= decodeFrame(packet.bytes, this.widest);
    return packet.frame;
  }

  /** Verifies a whole message. `admit` may reject it before any signature is checked. */
  verify(
    packet: Packet,
    view: VerifierView,
    admit: (statement: Statement) => Rejection | undefined,
  ): Verified | Rejection {
    const frame = this.frame(packet);
    if (isRejection(frame)) return frame;
    const { context } = view;
    const refused = committeeOf(context.epochs, context.committee, frame.statement);
    if (isRejection(refused)) return refused;
    const unwanted = admit(frame.statement);
    if (unwanted !== undefined) return unwanted;
    if (packet.opened === undefined || packet.view !== view) {
      packet.opened = this.check(packet.bytes, view);
      packet.view = view;
      if (!isRejection(packet.opened)) this.packets.set(packet.opened, packet);
    }
    return packet.opened;
  }

  private check(bytes: Uint8Array, { context, limits }: VerifierView): Verified | Rejection {
    const { epochs, committee, verifyStatement } = context;
    const frame = decodeFrame(bytes, epochs.limits);
    if (isRejection(frame)) return frame;
    const { statement, signature } = frame;
    if (!provesItself(statement) && !verifyStatement(statement, signature))
      return reject('bad_signature', `${statement.kind} of member ${String(statement.sender)}`);
    const message = decodePayload(this.hash, frame, statement.epoch === committee.epoch ? limits : epochs.limits);
    if (isRejection(message)) return message;
    return checkContent(context, message) ?? (message as Verified);
  }
}
