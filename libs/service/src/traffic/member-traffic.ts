import { type Openers } from '@concordat/crypto';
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

/** A message between members, as it passed the broker. */
export interface HeardMessage {
  readonly bytes: Uint8Array;
  /** The node whose subject it came on; undefined for what is said to all. Whoever may publish may choose it. */
  readonly to: string | undefined;
  /** `performance.now()`. */
  readonly heardMs: number;
}

/** What listening to members needs. */
export interface MemberTrafficOptions {
  readonly swarm: string;
  /** Knows the epochs, and asks members for those that it does not know. */
  readonly follower: { readonly epochs: Epochs; catchUp(): Promise<void> };
  readonly openers: Openers;
  /** What waits at most to be opened. */
  readonly bounds?: CheckBounds;
  /** Kinds that are opened as they arrive, ahead of what waits. */
  readonly openedAtOnce?: ReadonlySet<MessageKind>;
  /** Told of each message at once; nothing of it is checked but its layout. The frame is a view into what the socket delivered. */
  readonly onFrame?: (frame: Frame) => void;
  /** Told later what a message is, or why it is none. */
  readonly onOpened: (outcome: Verified | Rejection, message: HeardMessage) => void;
  /** A message will not be opened: there is no time for it. */
  readonly onUnchecked: () => void;
}

/** Messages of the next epoch are kept until members have told of it, the newest of them. */
const HELD = { messagesMax: 10_000, bytesMax: 16 * 1024 * 1024 };
const NOTHING: ReadonlySet<MessageKind> = new Set();
/** `bft.<swarm>.direct.<receiver>...` */
const RECEIVER_TOKEN = 3;

/** Hears every message between members, whoever it is for, and opens it when there is time. */
export class MemberTraffic {
  private readonly checks: ContentChecks<HeardMessage>;
  private held: HeardMessage[] = [];
  private heldBytes = 0;

  constructor(private readonly options: MemberTrafficOptions) {
    this.checks = new ContentChecks(
      (message) => this.open(message),
      () => options.onUnchecked(),
      options.bounds,
    );
  }

  /** Messages that wait to be opened. */
  get waiting(): number {
    return this.checks.size;
  }

  /** Listens to all that members send to all, and to one another. */
  listen(bus: Pick<Bus, 'subscribe'>): void {
    const subjects = subjectsOf(this.options.swarm);
    bus.subscribe(subjects.allConsensus, (bytes) => this.receive(bytes, undefined));
    bus.subscribe(subjects.allDirects, (bytes, subject) => this.receive(bytes, subject.split('.')[RECEIVER_TOKEN]));
  }

  /** An epoch more is known: what was said in it is heard now. */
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
    const { follower, openedAtOnce = NOTHING, onFrame, onOpened } = this.options;
    const { epochs } = follower;
    const heardMs = performance.now();
    const frame = decodeTransportFrame(view, epochs.limits);
    if (isRejection(frame)) {
      onOpened(frame, { bytes: new Uint8Array(0), to, heardMs });
      return;
    }
    const { epoch, kind } = frame.statement;
    // What arrived is a view into what the socket delivered.
    const message = { bytes: new Uint8Array(view), to, heardMs };
    // Most likely the next epoch has begun, and the news of it are on their way.
    if (epoch === epochs.newest.epoch + 1) {
      this.hold(message);
      return;
    }
    onFrame?.(frame);
    if (openedAtOnce.has(kind)) this.open(message);
    else this.checks.add(message);
  }

  private open(message: HeardMessage): void {
    const { bytes } = message;
    this.options.onOpened(this.options.openers.open(bytes, epochOfMessage(bytes)), message);
  }

  private hold(message: HeardMessage): void {
    this.held.push(message);
    this.heldBytes += message.bytes.length;
    while (this.held.length > HELD.messagesMax || this.heldBytes > HELD.bytesMax) {
      this.heldBytes -= this.held.shift()?.bytes.length ?? 0;
      this.options.onUnchecked();
    }
    void this.options.follower.catchUp();
  }
}
