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

/** What a stream keeps. */
export interface DurableStreamOptions {
  /** [A-Za-z0-9_-]+ */
  readonly name: string;
  readonly subjects: readonly string[];
  readonly ageMaxMs: number;
  readonly bytesMax: number;
}

/** A message that the broker keeps. */
export interface KeptMessage {
  /** What it was appended under; empty for one that somebody else wrote without. */
  readonly id: string;
  readonly bytes: Uint8Array;
}

/** Where the broker had a message. */
interface Mark {
  readonly place: number;
  readonly id: string;
}

type Config = Partial<StreamConfig> & { readonly name: string };

/** A stream with one replica is lost with its server. */
const REPLICAS = [3, 2] as const;
const PAGE = 128;
const ID_HEADER = 'Nats-Msg-Id';
/** Why a stream has to be looked through again. */
export const LOST = 'the broker has lost messages that it had acknowledged';
const NOT_FOUND = new Set([404, 10_037, 10_059]);
const isNotFound = (error: unknown): boolean =>
  error instanceof NatsError && (error.code === '404' || NOT_FOUND.has(error.api_error?.err_code ?? 0));
const kept = ({ header, data }: StoredMsg): KeptMessage => ({ id: header.get(ID_HEADER), bytes: data });

/** Does it with as many replicas as the cluster has room for. `least`: those that a stream has anyway. */
async function withReplicas(least: number, work: (more: Partial<StreamConfig>) => Promise<unknown>): Promise<void> {
  for (const replicas of REPLICAS) {
    if (replicas <= least) break;
    try {
      await work({ num_replicas: replicas });
      return;
    } catch (error) {
      // The broker's own answer: too few servers, or no room on them. Anything else would fail again.
      if (!(error instanceof NatsError) || error.api_error === undefined) throw error;
    }
  }
  await work({});
}

/** Messages that the broker keeps on its disk (JetStream). The broker may lose or change them: only what they say themselves counts. */
export class DurableStream {
  /**
   * The newest message that the broker was known to have, by the link that told of it. One from after a reconnect says nothing of those
   * before: other writers may have filled the places of what was lost.
   */
  private readonly marks = new Map<string, Mark>();

  private constructor(
    private readonly name: string,
    private readonly connection: Pick<NatsConnection, 'info'>,
    private readonly client: JetStreamClient,
    private readonly manager: JetStreamManager,
  ) {}

  /** Makes the stream, or takes the one of that name. Rejects while the broker keeps none, with the reason. */
  static async open(
    bus: Pick<NatsBus, 'connection'> & Partial<Pick<NatsBus, 'jetStreamDomain'>>,
    options: DurableStreamOptions,
  ): Promise<DurableStream> {
    const { name, subjects, ageMaxMs, bytesMax } = options;
    // The client changes the options that it is given.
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
    // A single nats-server 2.9 takes an update to more replicas, and refuses to load that stream at its next start.
    else if (info.cluster?.name === undefined) await manager.streams.update(name, config);
    else await withReplicas(info.config.num_replicas, (more) => manager.streams.update(name, { ...config, ...more }));
    const stream = new DurableStream(name, bus.connection, bus.connection.jetstream(inDomain()), manager);
    // What is there need not be on the disk yet, and whoever finds it does not write it again.
    const place = info?.state.last_seq ?? 0;
    const last = place === 0 ? undefined : await stream.get({ seq: place });
    if (last !== undefined) stream.marks.set(stream.link, { place, id: last.id });
    return stream;
  }

  /** The last message of a subject; undefined for none. Rejects while the broker does not answer. */
  async last(subject: string): Promise<Uint8Array | undefined> {
    return (await this.get({ last_by_subj: subject }))?.bytes;
  }

  /**
   * All messages in pages, the newest first; one empty page for none. `isWhole`: nothing was ever dropped from the beginning. Rejects while the
   * broker does not answer.
   */
  async *backwards(): AsyncGenerator<{ readonly messages: readonly KeptMessage[]; readonly isWhole: boolean }> {
    const { state } = await this.manager.streams.info(this.name);
    // 0 for a stream that never held anything.
    const first = Math.max(1, state.first_seq);
    let end = state.last_seq;
    do {
      const places = Array.from({ length: Math.min(PAGE, Math.max(0, end - first + 1)) }, (_, back) => end - back);
      const messages = await Promise.all(places.map((seq) => this.get({ seq })));
      yield { messages: messages.filter((message) => message !== undefined), isWhole: first === 1 };
      end -= PAGE;
    } while (end >= first);
  }

  /** Resolves once the broker has it. What comes twice under one `id` within minutes is kept once. Rejects also where it shows that others are lost. */
  async append(subject: string, id: string, bytes: Uint8Array): Promise<void> {
    const ack = await this.client.publish(subject, bytes, { msgID: id, expect: { streamName: this.name } });
    // The place of what came first, under the same id.
    if (ack.duplicate) return;
    if ([...this.marks.values()].some(({ place }) => ack.seq <= place)) throw new Error(LOST);
    this.marks.set(this.link, { place: ack.seq, id });
  }

  /**
   * Whether messages are gone that the broker acknowledged: it does so before they are on its disk, and goes on with less after a power loss.
   * Rejects while the broker does not answer.
   */
  async hasLost(): Promise<boolean> {
    const marks = [...this.marks];
    for (const [, mark] of marks) if (await this.lacks(mark)) return true;
    // A broker loses the newest first: from now on the last mark stands for all.
    for (const [link] of marks.slice(0, -1)) this.marks.delete(link);
    return false;
  }

  /** Another one after each reconnect. */
  private get link(): string {
    const { info } = this.connection;
    return info === undefined ? '' : `${info.server_id} ${String(info.client_id)}`;
  }

  private async lacks({ place, id }: Mark): Promise<boolean> {
    const message = await this.get({ seq: place });
    if (message !== undefined) return message.id !== id;
    return (await this.manager.streams.info(this.name)).state.first_seq <= place;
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
