import { nativeHash } from '@concordat/crypto';
import { DurableStream, LOST, type NatsBus } from '@concordat/nats';
import {
  type Committee,
  DAY_MS,
  errorMessage,
  type MemberIndex,
  OBSERVER,
  subjectsOf,
  utf8Text,
} from '@concordat/protocol';
import { pastDecisions } from '../api/past-decisions';
import { frameBytes } from '../events/frames';
import { type MemberPort } from '../member/member-port';
import { findEnd } from './stream-end';
import { type Channel, Subscriber } from './subscriber';

/** The options of DecisionStream. */
export interface DecisionStreamOptions {
  readonly bus: Pick<NatsBus, 'connection' | 'maxPayloadBytes'>;
  readonly member: Pick<MemberPort, 'committee' | 'decisions' | 'genesis' | 'live' | 'self' | 'state'>;
  /** The size limit of the stream. The oldest decisions are removed first. */
  readonly bytesMax: number;
  /** The delay before a retry while the broker cannot store the stream. The default is 5,000. */
  readonly againAfterMs?: number;
  /** Returns false if a periodic check for lost messages can be skipped. By default, none is skipped. */
  readonly isCheckDue?: () => boolean;
  readonly logger: { warn(fields: Readonly<Record<string, unknown>>, message: string): void };
}

const AGAIN_AFTER_MS = 5_000;
/** The maximum number of past sequences that this member goes back to publish decisions that the stream lacks. */
const BEHIND_MAX = 100_000;
const AGE_MAX_MS = 7 * DAY_MS;
const SKIPPED_CHECKS_MAX = 11;

/**
 * Returns an `isCheckDue` that skips most checks in a quiet swarm. It never skips the check after a reconnect, because
 * the broker may have restarted.
 */
export function rarelyWhileQuiet(isQuiet: () => boolean, reconnects: () => number): () => boolean {
  let skipped = 0;
  let reconnectsBefore = reconnects();
  return () => {
    const isDue = !isQuiet() || reconnects() !== reconnectsBefore || skipped >= SKIPPED_CHECKS_MAX;
    reconnectsBefore = reconnects();
    skipped = isDue ? 0 : skipped + 1;
    return isDue;
  };
}

/**
 * Returns whether this member publishes the decision at a sequence. Each decision is published by f + 1 members in
 * rotation, so at least one publisher is honest. The broker stores identical messages only once.
 */
export const isTurnOf = (self: MemberIndex, { n, table }: Committee, sequence: number): boolean =>
  self !== OBSERVER && (sequence + self) % n <= table.f;

/**
 * Stores executed batches at the broker for late readers (Spec §13.4), as WebSocket frames on
 * `bft.<swarm>.event.decisions`. The stream is an unverified copy for convenience. A reader that needs proof must
 * request certificates.
 */
export class DecisionStream implements Channel {
  private subscriber: Subscriber | undefined;
  private stream: DurableStream | undefined;
  private timer: NodeJS.Timeout | undefined;
  private hasStopped = false;
  /** The sequence at which this process began to publish. The process is responsible only for later sequences. */
  private begunAfter: number | undefined;
  /** The ids of the messages that the stream contained when it was opened. */
  private present: ReadonlySet<string> = new Set();
  /** The last logged error, so that a persistent error is logged only once. */
  private trouble: string | undefined;
  /** The number of bytes that the broker has not acknowledged yet. */
  bufferedBytes = 0;

  constructor(private readonly options: DecisionStreamOptions) {}

  private get subject(): string {
    return subjectsOf(this.options.member.genesis.swarm).event('decisions');
  }

  /**
   * Publishes the decisions that the stream lacks, and then new ones. Retries for as long as the broker cannot store
   * the stream.
   */
  start(): void {
    this.open().catch((error: unknown) => this.tryAgain(error));
  }

  stop(): void {
    this.hasStopped = true;
    clearTimeout(this.timer);
    this.subscriber?.end();
  }

  /** See Channel. Never rejects. */
  async send(frame: Uint8Array, sequence?: number): Promise<void> {
    const { member, bus } = this.options;
    const { stream, subscriber } = this;
    if (sequence === undefined || stream === undefined || !isTurnOf(member.self, member.committee, sequence)) return;
    const bytes = frame.length <= bus.maxPayloadBytes ? frame : withoutDecisions(frame);
    const id = `${sequence}:${nativeHash(bytes).toHex().slice(0, 32)}`;
    if (this.present.has(id)) return;
    this.bufferedBytes += bytes.length;
    try {
      await stream.append(this.subject, id, bytes);
    } catch (error) {
      if (subscriber === this.subscriber) this.tryAgain(error);
    } finally {
      this.bufferedBytes -= bytes.length;
    }
  }

  /** Called if the broker cannot keep up with the swarm. Restarts publishing from the end of the stream. */
  close(): void {
    this.tryAgain(new Error('the broker stores decisions more slowly than the swarm makes them'));
  }

  private async open(): Promise<void> {
    const { bus, member, bytesMax } = this.options;
    const name = `decisions_${member.genesis.swarm}`;
    const subjects = [this.subject];
    const { executed } = member.state();
    this.begunAfter ??= executed;
    const stream = await DurableStream.open(bus, { name, subjects, ageMaxMs: AGE_MAX_MS, bytesMax });
    const turns = { isOwn: (at: number) => isTurnOf(member.self, member.committee, at), executed };
    const end = await findEnd(stream.backwards(), { ...turns, begunAfter: this.begunAfter });
    if (this.hasStopped) return;
    this.stream = stream;
    this.present = end.present;
    this.begunAfter = Math.min(this.begunAfter, end.after);
    this.subscriber = new Subscriber(this, pastDecisions(member, 1), member.live);
    this.subscriber.subscribe(['decided'], Math.max(0, end.after, executed - BEHIND_MAX));
    this.trouble = undefined;
    this.later(() => this.look(stream));
  }

  /** Periodically checks for lost messages, because the broker can restart with fewer messages without reporting it. */
  private look(stream: DurableStream): void {
    if (this.options.isCheckDue?.() === false) {
      this.later(() => this.look(stream));
      return;
    }
    stream.hasLost().then(
      (hasLost) => {
        if (stream !== this.stream) return;
        if (hasLost) this.tryAgain(new Error(LOST));
        else this.later(() => this.look(stream));
      },
      (error: unknown) => {
        if (stream === this.stream) this.tryAgain(error);
      },
    );
  }

  private tryAgain(error: unknown): void {
    this.subscriber?.end();
    this.subscriber = undefined;
    this.stream = undefined;
    if (this.hasStopped) return;
    const reason = errorMessage(error);
    if (reason !== this.trouble)
      this.options.logger.warn({ reason }, 'decisions cannot currently be stored at the broker');
    this.trouble = reason;
    this.later(() => this.start());
  }

  private later(work: () => void): void {
    clearTimeout(this.timer);
    if (!this.hasStopped) this.timer = setTimeout(work, this.options.againAfterMs ?? AGAIN_AFTER_MS).unref();
  }
}

/** Removes the decisions from a frame that exceeds the broker's size limit. Readers must fetch them from a member. */
function withoutDecisions(frame: Uint8Array): Uint8Array {
  const { decisions: _, ...rest } = JSON.parse(utf8Text(frame)) as Readonly<Record<string, unknown>>;
  return frameBytes({ ...rest, omitted_bytes: frame.length });
}
