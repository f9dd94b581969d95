import { ApiError, errorReply, integer, OPERATIONS } from '@concordat/api';
import { JSON_DEPTH_MAX, readJson } from '@concordat/client/internal';
import { type Caller, type CallSource, checkPermission, parsed, withTexts } from '@concordat/service';
import { z } from 'zod';
import { type NodeApi } from '../api/node-api';
import { type RelayApi } from '../api/relay-api';
import { forbidden, readerOf } from '../api/scoped-reads';
import { LIVE_EVENTS } from '../events/frames';
import { createJob } from '../load/member-load';
import { type FrameCall } from './state-calls';
import { StateWatches, unwatchRequest, type WatchPorts, watchRequest } from './state-watches';
import { type Subscriber } from './subscriber';

/** The identity and role of a WebSocket client. */
export type Rights = Caller & CallSource;

/** The dependencies of a Conversation. */
export interface ConversationPorts {
  readonly api: Pick<NodeApi, 'propose'>;
  readonly relay: Pick<RelayApi, 'vote' | 'viewChange'>;
  /** The API operations that a frame may name as its `type`. */
  readonly calls: ReadonlyMap<string, FrameCall>;
  readonly member: WatchPorts['member'];
  readonly subscriber: Pick<Subscriber, 'subscribe' | 'sendFrame' | 'sendInOrder' | 'cursor' | 'isCut'>;
  readonly rights: Rights;
  readonly now: () => number;
  readonly view: () => number;
  /** Called for an unexpected error, whose details are hidden from the client. */
  readonly onError: (error: unknown) => void;
}

const events = z
  .array(z.enum(LIVE_EVENTS, `must be one of ${LIVE_EVENTS.join(', ')}`), 'must be a list')
  .max(LIVE_EVENTS.length);
const after = integer(0).optional();
const ask = z.object(
  {
    type: z.string('must be a string'),
    request_id: z
      .union([z.string().max(128), z.number()], 'must be a number, or a string of at most 128 characters')
      .optional(),
  },
  'must be a JSON object',
);
const subscription = z.strictObject({ events, after });

/** Validates a client's subscription. Throws an ApiError. */
export function checkedSubscription({ role }: Rights, fields: unknown): z.output<typeof subscription> {
  const wanted = parsed(subscription, fields);
  if (role === 'restricted' && wanted.events.length > 0)
    throw forbidden('may not subscribe to events, because they are not filtered: use a watch frame');
  return wanted;
}

/** Handles the frames of one WebSocket client (Spec §13.3). An error affects only the frame that caused it. */
export class Conversation {
  private readonly watches: StateWatches;

  constructor(private readonly ports: ConversationPorts) {
    const { member, subscriber, rights: source } = ports;
    this.watches = new StateWatches({
      member,
      subscriber,
      source,
      reader: readerOf({ caller: source }),
      refuse: (thrown, about) => this.refuse(thrown, about),
    });
  }

  /** Handles one text frame. Never rejects. */
  async onFrame(bytes: Uint8Array): Promise<void> {
    let about: object = {};
    try {
      const reading = readJson(bytes, JSON_DEPTH_MAX + 1);
      if (!reading.ok) throw new ApiError(400, 'MALFORMED_JSON', `the frame is ${reading.reason}`);
      const { type, request_id: id } = parsed(ask, reading.value);
      if (id !== undefined) about = { request_id: id };
      const { type: _, request_id: __, ...fields } = reading.value as Readonly<Record<string, unknown>>;
      const answer = await this.answer(type, fields, bytes, about);
      if (answer !== undefined) this.ports.subscriber.sendFrame({ ...answer, ...about });
    } catch (thrown) {
      this.refuse(thrown, about);
    }
  }

  /** Ends all watches. Call this when the connection has closed. */
  end(): void {
    this.watches.end();
  }

  private refuse(thrown: unknown, about: object): void {
    const { body, intended } = errorReply(thrown);
    if (!intended) this.ports.onError(thrown);
    this.ports.subscriber.sendFrame({ type: 'error', ...body.error, ...about });
  }

  private async answer(
    type: string,
    fields: Readonly<Record<string, unknown>>,
    frame: Uint8Array,
    about: object,
  ): Promise<Readonly<Record<string, unknown>> | undefined> {
    const { api, relay, calls, member, subscriber, rights, now, view } = this.ports;
    switch (type) {
      case 'heartbeat':
        return { type: 'heartbeat_ack', time: now(), view: view(), cursor: subscriber.cursor };
      case 'subscribe': {
        const wanted = checkedSubscription(rights, fields);
        subscriber.subscribe(wanted.events, wanted.after);
        return undefined;
      }
      case 'propose': {
        checkPermission(rights, OPERATIONS.propose);
        const proposal = parsed(OPERATIONS.propose.request, withTexts(OPERATIONS.propose, fields, frame));
        await member.load.thread.enter(createJob(type, 'normal', rights, proposal.timeout_ms));
        return { type: proposal.wait ? 'result' : 'accepted', ...(await api.propose(proposal)) };
      }
      case 'vote':
        await member.load.thread.enter(createJob(type, 'normal', rights));
        return { type: 'vote_relayed', ...relay.vote(fields['vote']) };
      case 'view_change':
        await member.load.thread.enter(createJob(type, 'normal', rights));
        return { type: 'view_change_relayed', ...relay.viewChange(fields) };
      case 'watch':
        this.watches.watch(parsed(watchRequest, fields), about);
        return undefined;
      case 'unwatch': {
        const { watch_id: id } = parsed(unwatchRequest, fields);
        this.watches.unwatch(id);
        return { type: 'unwatched', watch_id: id };
      }
      default: {
        const call = calls.get(type);
        if (call === undefined)
          throw new ApiError(
            400,
            'UNKNOWN_TYPE',
            `type: ${type.slice(0, 80)} is not a frame type that this server accepts`,
          );
        // Skip the request if the client was already disconnected for reading too slowly. Its queued frames could
        // otherwise make this member build large responses that are never sent.
        if (subscriber.isCut) return undefined;
        return { type: 'answer', operation: type, ...(await call(rights, fields, frame)) };
      }
    }
  }
}
