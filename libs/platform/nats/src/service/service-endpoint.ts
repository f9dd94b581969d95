import { ApiError, errorReply } from '@concordat/api/api-error';
import { InvariantError, sumOf, unlessThrown } from '@concordat/protocol';
import { type MessageHandler } from '@nestjs/microservices';
import { Match, type MsgHdrs, type ServiceMsg } from 'nats';
import { firstValueFrom, isObservable } from 'rxjs';
import { headersOf } from '../bus/nats-bus';
import { toError } from '../deadline';
import { type EmitQueue } from './emit-queue';
import { type Intake } from './intake';
import { type NestEnvelope, readNestEnvelope } from './nest-envelope';
import { ServiceContext } from './service-context';
import { encodeError, encodeResponse } from './service-reply';

/** Logs unexpected errors, whose details are hidden from the caller. A pino logger satisfies this interface. */
export interface ServiceLogger {
  error(fields: Readonly<Record<string, unknown>>, message: string): void;
}

/** A request before it is parsed. */
export type ReceivedRequest = Pick<ServiceContext, 'subject' | 'payload' | 'header'>;

/** The member that has proved that it sent a request, and headers for the response or the refusal. */
export interface Authentication {
  readonly member?: string;
  readonly replyHeaders?: Readonly<Record<string, string>>;
}

/** Called for each request, in the order of arrival. It must not throw. */
export type Authenticate = (request: ReceivedRequest) => Authentication;

/** The options of one NATS endpoint. */
export interface EndpointOptions {
  readonly verb: string;
  readonly handler: MessageHandler<unknown, ServiceContext>;
  /** If true, the handler receives the raw payload instead of parsed JSON, except from Nest's envelope. */
  readonly raw: boolean;
  /** If true, the endpoint executes calls that Nest emits. */
  readonly isWrite: boolean;
  readonly emits: EmitQueue;
  readonly intake: Intake;
  /** If true, the process stays ready even if the broker rejects this endpoint's subscriptions. */
  readonly optional: boolean;
  readonly authenticate: Authenticate;
  /** The maximum number of concurrent requests. The requests of each member are counted separately. */
  readonly inFlightMax: number;
  readonly payloadBytesMax: number;
  /** Returns the broker's current limit on the size of a reply. */
  readonly replyBytesMax: () => number;
  readonly logger: ServiceLogger;
  readonly onFatal: (error: InvariantError) => void;
}

/**
 * The counters of one endpoint, which `$SRV.STATS` shows in `data`. The NATS client's own counters do not cover
 * asynchronous handlers.
 */
export interface EndpointCounts {
  requests: number;
  errors: number;
  overloaded: number;
  in_flight: number;
  processing_ms: number;
}

const UTF8 = new TextDecoder('utf-8', { fatal: true });
const HEADER_LENGTH_MAX = 200;
/** The maximum number of concurrent requests of one member to one endpoint. */
const MEMBER_IN_FLIGHT_MAX = 2_048;

/** The NATS client decodes headers on their first use, and throws if they are malformed. They then count as absent. */
const headersIn = (message: ServiceMsg): MsgHdrs | undefined => unlessThrown(() => message.headers);

/** Reads a header as HTTP does: the case of its name is ignored, and repeated values are joined. */
function headerOf(headers: MsgHdrs | undefined, name: string): string | undefined {
  const values = headers?.values(name, Match.IgnoreCase) ?? [];
  return values.length === 0 ? undefined : values.join(', ');
}

const headerBytes = (headers: MsgHdrs | undefined): number =>
  sumOf(Array.from(headers ?? [], ([name, values]) => name.length + values.join().length));

type Responder = Pick<ServiceMsg, 'respond' | 'respondError'>;

const withHeaders = (message: Responder, headers: Readonly<Record<string, string>>): Responder => ({
  respond: (bytes) => message.respond(bytes, { headers: headersOf(headers) }),
  respondError: (status, line, bytes) => message.respondError(status, line, bytes, { headers: headersOf(headers) }),
});

/** Handles the requests of one endpoint, on all of its subjects. */
export class ServiceEndpoint {
  readonly counts: EndpointCounts = { requests: 0, errors: 0, overloaded: 0, in_flight: 0, processing_ms: 0 };
  private readonly working = new Set<Promise<void>>();
  /** By member. All other callers share the key undefined. */
  private readonly inFlight = new Map<string | undefined, number>();

  constructor(readonly options: EndpointOptions) {}

  /** The message callback for the NATS client. It never throws. */
  readonly receive = (error: Error | null, message: ServiceMsg): void => {
    if (error !== null) return;
    const { subject, data: payload, reply = '' } = message;
    const nest = readNestEnvelope(payload);
    if (reply === '') {
      // Any other message is ignored, because its sender may have published it by mistake and never learns the outcome.
      if (nest !== undefined) this.enqueue(message, nest);
      return;
    }
    this.counts.requests += 1;
    const header = (name: string): string | undefined => headerOf(headersIn(message), name);
    const { member, replyHeaders } = this.options.authenticate({ subject, payload, header });
    const responder = replyHeaders === undefined ? message : withHeaders(message, replyHeaders);
    const inFlight = this.inFlight.get(member) ?? 0;
    if (inFlight >= Math.min(this.options.inFlightMax, member === undefined ? Infinity : MEMBER_IN_FLIGHT_MAX)) {
      this.counts.overloaded += 1;
      this.refuse(responder, nest, new ApiError(503, 'OVERLOADED', `${inFlight} requests are already in progress`));
      return;
    }
    this.inFlight.set(member, inFlight + 1);
    const work = this.answer(
      responder,
      nest,
      new ServiceContext([subject, header, nest?.data ?? payload, reply, member]),
    );
    this.working.add(work);
    this.counts.in_flight = this.working.size;
    void work.finally(() => {
      this.working.delete(work);
      this.inFlight.set(member, (this.inFlight.get(member) ?? 1) - 1);
      this.counts.in_flight = this.working.size;
    });
  };

  /** Resolves when all requests that are currently in progress have been answered. */
  async idle(): Promise<void> {
    await Promise.all(this.working);
  }

  private enqueue(message: ServiceMsg, nest: NestEnvelope): void {
    const { verb, emits, isWrite } = this.options;
    // The headers are decoded now, so that a waiting call does not keep the socket's buffer in memory.
    const headers = headersIn(message);
    const context = new ServiceContext([message.subject, (name) => headerOf(headers, name), nest.data]);
    const run = async (): Promise<void> => {
      this.counts.requests += 1;
      try {
        if (!isWrite) throw new ApiError(400, 'NOT_SUPPORTED', `${verb} only reads, so call it with send`);
        await this.call(nest, context);
      } catch (thrown) {
        this.countError(thrown);
        this.stopIfFatal(thrown);
        throw thrown;
      }
    };
    emits.push({ verb, bytes: nest.data.length + headerBytes(headers), run });
  }

  private async answer(message: Responder, nest: NestEnvelope | undefined, context: ServiceContext): Promise<void> {
    const startMs = performance.now();
    const start = context.member === undefined ? this.options.intake.enter(context.inbox) : undefined;
    if (start !== undefined) await start;
    try {
      const bytes = encodeResponse(await this.call(nest, context), nest, this.options.replyBytesMax());
      this.send(() => message.respond(bytes));
    } catch (thrown) {
      this.refuse(message, nest, thrown);
    }
    this.counts.processing_ms += performance.now() - startMs;
  }

  private async call(nest: NestEnvelope | undefined, context: ServiceContext): Promise<unknown> {
    const payload = this.decode(context.payload, this.options.raw && nest === undefined);
    const value: unknown = await this.options.handler(payload, context);
    return isObservable(value) ? firstValueFrom(value, { defaultValue: null }) : value;
  }

  private decode(bytes: Uint8Array, raw: boolean): unknown {
    const { payloadBytesMax } = this.options;
    if (bytes.length > payloadBytesMax) {
      throw new ApiError(413, 'PAYLOAD_TOO_LARGE', `the request exceeds the limit of ${payloadBytesMax} bytes`, {
        bytes: bytes.length,
      });
    }
    if (raw) return bytes;
    if (bytes.length === 0) return {};
    try {
      return JSON.parse(UTF8.decode(bytes)) as unknown;
    } catch (cause) {
      throw new ApiError(400, 'MALFORMED_JSON', toError(cause).message);
    }
  }

  private refuse(message: Responder, nest: NestEnvelope | undefined, thrown: unknown): void {
    const reply = errorReply(thrown);
    this.countError(thrown);
    // A header must be a single line. The body contains the full message.
    const line = reply.body.error.message.replace(/\p{Cc}+/gu, ' ').slice(0, HEADER_LENGTH_MAX);
    this.send(() => message.respondError(reply.status, line, encodeError(reply, nest, this.options.replyBytesMax())));
    this.stopIfFatal(thrown);
  }

  private countError(thrown: unknown): void {
    this.counts.errors += 1;
    if (!(thrown instanceof ApiError)) this.log(thrown, 'handler failed');
  }

  private stopIfFatal(thrown: unknown): void {
    if (thrown instanceof InvariantError) this.options.onFatal(thrown);
  }

  /** Sends a reply, and logs a failure. A reply that cannot be sent is lost, and the caller times out. */
  private send(respond: () => boolean): void {
    try {
      respond();
    } catch (thrown) {
      this.log(thrown, 'the reply could not be sent');
    }
  }

  private log(thrown: unknown, what: string): void {
    this.options.logger.error({ err: toError(thrown), verb: this.options.verb }, what);
  }
}
