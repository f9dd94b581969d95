import {
  type JetStreamClient,
  type JetStreamManager,
  nanos,
  type NatsConnection,
  NatsError,
  type StoredMsg,
  type StreamConfig,
  type StreamInfo,
} from 'nats';
import { type NatsBus } from './nats-bus';

/** The name, subjects and retention limits of a stream. */
export interface DurableStreamOptions {
  /** The name of the stream, matching `[A-Za-z0-9_-]+`. */
  readonly name: string;
  readonly subjects: readonly string[];
  readonly ageMaxMs: number;
  readonly bytesMax: number;
}

/** A message stored in a stream. */
export interface KeptMessage {
  /** The id with which the message was appended. Empty if another publisher wrote the message without an id. */
  readonly id: string;
  readonly bytes: Uint8Array;
}

/** The stream sequence and id of a message that the broker is known to have stored. */
interface Mark {
  readonly sequence: number;
  readonly id: string;
}

type Config = Partial<StreamConfig> & { readonly name: string };

/** The replica counts to try, in order. A stream with only one replica is lost if its server is lost. */
const REPLICAS = [3, 2] as const;
const PAGE = 128;
const ID_HEADER = 'Nats-Msg-Id';
/** The error message for a stream that has lost messages and must be scanned again. */
export const LOST = 'the broker has lost messages that it had acknowledged';
const NOT_FOUND = new Set([404, 10_037, 10_059]);
const isNotFound = (error: unknown): boolean =>
  error instanceof NatsError && (error.code === '404' || NOT_FOUND.has(error.api_error?.err_code ?? 0));
const kept = ({ header, data }: StoredMsg): KeptMessage => ({ id: header.get(ID_HEADER), bytes: data });

/**
 * Runs `work` with the highest replica count that the NATS cluster supports. `least` is the count that the stream
 * already has.
 */
async function withReplicas(least: number, work: (more: Partial<StreamConfig>) => Promise<unknown>): Promise<void> {
  for (const replicas of REPLICAS) {
    if (replicas <= least) break;
    try {
      await work({ num_replicas: replicas });
      return;
    } catch (error) {
      // A JetStream API error means too few servers or too little space, so fewer replicas may work. Any other error
      // would recur.
      if (!(error instanceof NatsError) || error.api_error === undefined) throw error;
    }
  }
  await work({});
}

/**
 * A JetStream stream that the broker stores on disk. The broker may lose or alter messages, so readers must verify
 * their content.
 */
export class DurableStream {
  /**
   * For each connection, the latest message that the broker acknowledged on that connection. Checking only the newest
   * of these messages would not detect every loss: the broker may lose messages in a restart, and then store new ones.
   * The last message of each earlier connection must therefore be checked too.
   */
  private readonly marks = new Map<string, Mark>();

  private constructor(
    private readonly name: string,
    private readonly connection: Pick<NatsConnection, 'info'>,
    private readonly client: JetStreamClient,
    private readonly manager: JetStreamManager,
  ) {}

  /**
   * Creates the stream, or updates the existing stream of that name. Rejects with the reason if the broker cannot
   * provide the stream.
   */
  static async open(
    bus: Pick<NatsBus, 'connection'> & Partial<Pick<NatsBus, 'jetStreamDomain'>>,
    options: DurableStreamOptions,
  ): Promise<DurableStream> {
    const { name, subjects, ageMaxMs, bytesMax } = options;
    // Create a new object each time, because the NATS client mutates the options that it receives.
    const inDomain = (): { domain?: string } => (bus.jetStreamDomain ? { domain: bus.jetStreamDomain } : {});
    const manager = await bus.connection.jetstreamManager(inDomain());
    const config: Config = { name, subjects: [...subjects], max_age: nanos(ageMaxMs), max_bytes: bytesMax };
    let info: StreamInfo | undefined;
    try {
      info = await manager.streams.info(name);
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
    if (info === undefined) await withReplicas(1, (more) => manager.streams.add({ ...config, ...more }));
    // Do not request more replicas from a server that is not in a cluster. A standalone nats-server 2.9 accepts such an
    // update, but then fails to load the stream at its next start.
    else if (info.cluster?.name === undefined) await manager.streams.update(name, config);
    else await withReplicas(info.config.num_replicas, (more) => manager.streams.update(name, { ...config, ...more }));
    const stream = new DurableStream(name, bus.connection, bus.connection.jetstream(inDomain()), manager);
    // Remember the stream's last existing message, so that its loss is detected too. It may not be on the broker's disk
    // yet, and a caller that has seen it in the stream will not write it again.
    const sequence = info?.state.last_seq ?? 0;
    const last = sequence === 0 ? undefined : await stream.get({ seq: sequence });
    if (last !== undefined) stream.marks.set(stream.link, { sequence, id: last.id });
    return stream;
  }

  /** Returns the last message of a subject, or undefined if there is none. Rejects if the broker does not respond. */
  async last(subject: string): Promise<Uint8Array | undefined> {
    return (await this.get({ last_by_subj: subject }))?.bytes;
  }

  /**
   * Yields all messages in pages, newest first. An empty stream yields one empty page. `isWhole` is true if no message
   * was ever removed from the start of the stream. Rejects if the broker does not respond.
   */
  async *backwards(): AsyncGenerator<{ readonly messages: readonly KeptMessage[]; readonly isWhole: boolean }> {
    const { state } = await this.manager.streams.info(this.name);
    // `first_seq` is 0 if the stream never contained a message.
    const first = Math.max(1, state.first_seq);
    let end = state.last_seq;
    do {
      const sequences = Array.from({ length: Math.min(PAGE, Math.max(0, end - first + 1)) }, (_, back) => end - back);
      const messages = await Promise.all(sequences.map((seq) => this.get({ seq })));
      yield { messages: messages.filter((message) => message !== undefined), isWhole: first === 1 };
      end -= PAGE;
    } while (end >= first);
  }

  /**
   * Appends a message, and resolves once the broker acknowledges it. The broker deduplicates messages with the same
   * `id` for a few minutes. Rejects if the acknowledgement shows that earlier messages were lost.
   */
  async append(subject: string, id: string, bytes: Uint8Array): Promise<void> {
    const ack = await this.client.publish(subject, bytes, { msgID: id, expect: { streamName: this.name } });
    // The acknowledgement of a duplicate carries the sequence of the original message.
    if (ack.duplicate) return;
    if ([...this.marks.values()].some(({ sequence }) => ack.seq <= sequence)) throw new Error(LOST);
    this.marks.set(this.link, { sequence: ack.seq, id });
  }

  /**
   * Returns whether the broker has lost acknowledged messages. This can happen after a power loss, because the broker
   * acknowledges messages before they reach its disk. Rejects if the broker does not respond.
   */
  async hasLost(): Promise<boolean> {
    const marks = [...this.marks];
    for (const [, mark] of marks) if (await this.lacks(mark)) return true;
    // All remembered messages still exist. Keep only the latest: a broker loses its newest messages first, so any
    // future loss would include that message.
    for (const [link] of marks.slice(0, -1)) this.marks.delete(link);
    return false;
  }

  /** An identifier of the current connection. It changes with each reconnect. */
  private get link(): string {
    const { info } = this.connection;
    return info === undefined ? '' : `${info.server_id} ${String(info.client_id)}`;
  }

  private async lacks({ sequence, id }: Mark): Promise<boolean> {
    const message = await this.get({ seq: sequence });
    if (message !== undefined) return message.id !== id;
    return (await this.manager.streams.info(this.name)).state.first_seq <= sequence;
  }

  private async get(
    query: { readonly seq: number } | { readonly last_by_subj: string },
  ): Promise<KeptMessage | undefined> {
    try {
      return kept(await this.manager.streams.getMessage(this.name, query));
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw error;
    }
  }
}
