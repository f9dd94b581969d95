import { ApiError, errorReply } from '@concordat/api';
import { clientHandlers, MemberAccess } from '@concordat/consensus-node/parts';
import type { BusReply } from '@concordat/nats';
import { fromBase64Url, unlessError, utf8Bytes, utf8Text, writeJson } from '@concordat/protocol';
import { type Call, type Caller, checkPermission, EVERYBODY } from '@concordat/service';
import { ignore } from './lone-host';
import { type LoneMember, notSupported } from './lone-member';

type Handler = (request: unknown, call: Call) => unknown;
type Question = Readonly<Record<string, unknown>>;

const callOf = (caller?: Caller): Call => ({ document: undefined, header: ignore, caller });

/** Serves a member's handlers. It validates requests as over NATS, and checks the caller's role as over HTTP. */
export class MemberApi {
  private readonly handlers: ReturnType<typeof clientHandlers>;
  private readonly access: MemberAccess;

  constructor(private readonly member: LoneMember) {
    // A member rests between its reads of decisions, with a timer that a test may have replaced.
    this.handlers = clientHandlers(member, {
      read: (from, through) => member.decisions.read(from, through),
      bounds: member.state,
    });
    this.access = new MemberAccess(member, EVERYBODY, { pending: () => [], problems: () => [] });
  }

  /** Responds to a JSON request of the client with this key id. Rejects only if the member has a bug. */
  async respond(endpoint: string, payload: Uint8Array, keyId: string): Promise<BusReply> {
    try {
      const question = JSON.parse(utf8Text(payload)) as Question;
      const isAdmitted = this.member.shared.view.clients.get(keyId) !== undefined;
      const early = isAdmitted ? undefined : this.handleWithoutSchema(endpoint, question);
      const response = await (early ?? this.handle(endpoint, question, payload, isAdmitted ? keyId : undefined));
      return { bytes: utf8Bytes(writeJson(response)) };
    } catch (thrown) {
      const { failure } = this.member;
      if (failure !== undefined) throw new Error(`the test swarm has failed: ${failure.message}`, { cause: thrown });
      const { status, body, intended } = errorReply(thrown);
      if (!intended) throw thrown;
      return { bytes: utf8Bytes(writeJson(body)), error: { status, message: body.error.message } };
    }
  }

  /**
   * Building the API's schemas would lengthen the start by a third, so they are loaded on demand. A signed write and
   * the client's check of its epoch have one field each, and need none. Returns undefined for any other request.
   */
  private handleWithoutSchema(endpoint: string, question: Question): Promise<unknown> | undefined {
    const { envelope: text, nonce, after } = question;
    const { epoch } = this.member.epochs.newest;
    if (Object.keys(question).length !== 1) return undefined;
    if (endpoint === 'cluster.epochs' && typeof nonce === 'string' && /^[0-9a-f]{64}$/.test(nonce))
      return this.handlers.confirm_epoch({ nonce });
    if (endpoint === 'cluster.epochs' && after === epoch)
      return Promise.resolve(this.handlers.list_epochs({ after: epoch, limit: 1 }));
    if (endpoint !== 'state.submit' || typeof text !== 'string') return undefined;
    const envelope = unlessError(RangeError, () => fromBase64Url(text));
    return envelope && Promise.resolve(this.handlers.submit_state({ envelope }, callOf()));
  }

  private async handle(
    endpoint: string,
    question: Question,
    written: Uint8Array,
    admittedId?: string,
  ): Promise<unknown> {
    const { operationOf, readRequest } = await import('./schemas');
    const operation = operationOf(endpoint, question);
    const name = operation?.name ?? endpoint;
    const handler = (this.handlers as Readonly<Record<string, unknown>>)[name] as Handler | undefined;
    if (operation === undefined || handler === undefined) throw notSupported(`the operation ${name}`);
    for (;;) {
      const caller = admittedId === undefined ? undefined : this.access.byId(admittedId);
      if (caller !== undefined) checkPermission(caller, operation);
      const read = readRequest(operation, question, written);
      if ('body' in read)
        throw new ApiError(read.status, read.body.error.code, read.body.error.message, read.body.error.details);
      const response = await handler(read.request, callOf(caller));
      // The client may have lost its access while a read waited for a change.
      if (operation.role !== 'reader' || caller?.isCurrent?.() !== false) return response;
    }
  }
}
