import { type MessageVerifiers } from '@concordat/crypto';
import { type Bus, isRouteProbe } from '@concordat/nats';
import {
  decodeTransportFrame,
  epochOfMessage,
  type Epochs,
  type Frame,
  isRejection,
  type MessageKind,
  type Rejection,
  subjectsOf,
  type Verified,
} from '@concordat/protocol';
import { type CheckBounds, ContentChecks } from './content-checks';

/** A message between members, as observed at the broker. */
export interface ObservedMessage {
  readonly bytes: Uint8Array;
  /**
   * The recipient named in the subject, or undefined for a broadcast. This is unauthenticated: any publisher can choose
   * the subject.
   */
  readonly to: string | undefined;
  /** The time of arrival, from `performance.now()`. */
  readonly receivedMs: number;
}

/** The options of MemberTraffic. */
export interface MemberTrafficOptions {
  readonly swarm: string;
  /** Tracks the known epochs, and fetches newer ones from the members. */
  readonly follower: { readonly epochs: Epochs; catchUp(): Promise<void> };
  readonly messageVerifiers: MessageVerifiers;
  /** The limits of the verification queue. */
  readonly bounds?: CheckBounds;
  /** The kinds of message that are verified on arrival, bypassing the queue. */
  readonly verifiedImmediately?: ReadonlySet<MessageKind>;
  /**
   * Called immediately for each message, when only the message's binary layout has been checked. The frame is a view
   * into the socket's buffer.
   */
  readonly onFrame?: (frame: Frame) => void;
  /** Returns false for a message that need not be verified. By default, all are verified. */
  readonly isWanted?: (kind: MessageKind, bytes: number, receivedMs: number) => boolean;
  /** Called later with the verified message, or with the reason why it was rejected. */
  readonly onVerified: (outcome: Verified | Rejection, message: ObservedMessage) => void;
  /** Called for each message that is skipped because of overload. */
  readonly onUnchecked: () => void;
}

/**
 * The limits on buffered messages of the next epoch, which wait until that epoch's member table is known. The oldest
 * are dropped first.
 */
const HELD = { messagesMax: 10_000, bytesMax: 16 * 1024 * 1024 };
const NOTHING: ReadonlySet<MessageKind> = new Set();
/** The position of the receiver in the subject `bft.<swarm>.direct.<receiver>...`. */
const RECEIVER_TOKEN = 3;

/** Receives all messages between members, regardless of the recipient, and verifies them in idle time. */
export class MemberTraffic {
  private readonly checks: ContentChecks<ObservedMessage>;
  private held: ObservedMessage[] = [];
  private heldBytes = 0;

  constructor(private readonly options: MemberTrafficOptions) {
    this.checks = new ContentChecks(
      (message) => this.verify(message),
      () => options.onUnchecked(),
      options.bounds,
    );
  }

  /** The number of messages that wait for verification. */
  get waiting(): number {
    return this.checks.size;
  }

  /** Subscribes to the members' broadcasts and direct messages. */
  listen(bus: Pick<Bus, 'subscribe'>): void {
    const subjects = subjectsOf(this.options.swarm);
    bus.subscribe(subjects.allConsensus, (bytes) => this.receive(bytes, undefined));
    bus.subscribe(subjects.allDirects, (bytes, subject) => this.receive(bytes, subject.split('.')[RECEIVER_TOKEN]));
  }

  /** Processes the buffered messages. Call this when a new epoch becomes known. */
  onEpoch(): void {
    const held = this.held;
    [this.held, this.heldBytes] = [[], 0];
    for (const { bytes, to } of held) this.receive(bytes, to);
  }

  stop(): void {
    this.checks.stop();
  }

  private receive(view: Uint8Array, to: string | undefined): void {
    if (isRouteProbe(view)) return;
    const { follower, verifiedImmediately = NOTHING, onFrame, isWanted, onVerified } = this.options;
    const { epochs } = follower;
    const receivedMs = performance.now();
    const frame = decodeTransportFrame(view, epochs.limits);
    if (isRejection(frame)) {
      onVerified(frame, { bytes: new Uint8Array(0), to, receivedMs });
      return;
    }
    const { epoch, kind } = frame.statement;
    // Copy the bytes, because `view` points into the socket's buffer.
    const copy = (): ObservedMessage => ({ bytes: new Uint8Array(view), to, receivedMs });
    // The next epoch has probably begun, and its member table has not arrived yet.
    if (epoch === epochs.newest.epoch + 1) {
      this.hold(copy());
      return;
    }
    // This process was disconnected or paused during several epoch changes.
    if (epoch > epochs.newest.epoch) void follower.catchUp();
    onFrame?.(frame);
    if (verifiedImmediately.has(kind)) this.verify(copy());
    else if (isWanted?.(kind, view.length, receivedMs) !== false) this.checks.add(copy());
  }

  private verify(message: ObservedMessage): void {
    const { bytes } = message;
    this.options.onVerified(this.options.messageVerifiers.verify(bytes, epochOfMessage(bytes)), message);
  }

  private hold(message: ObservedMessage): void {
    this.held.push(message);
    this.heldBytes += message.bytes.length;
    while (this.held.length > HELD.messagesMax || this.heldBytes > HELD.bytesMax) {
      this.heldBytes -= this.held.shift()?.bytes.length ?? 0;
      this.options.onUnchecked();
    }
    void this.options.follower.catchUp();
  }
}
