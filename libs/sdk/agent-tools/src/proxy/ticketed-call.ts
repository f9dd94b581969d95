import { setTimeout as pause } from 'node:timers/promises';
import {
  StateError,
  type StoredOutcome,
  type SwarmTickets,
  type Ticket,
  type TicketRequest,
  type TicketStore,
  withTicket,
} from '@concordat/client';
import { withPolicyAdvice } from '@concordat/client/internal';
import { messageOf } from '@concordat/tooling';
import { notice, REPEAT, stillRunning } from './answers';
import { type HostCall } from './host-call';
import { type Reply, resultOf } from './json-rpc';
import { UpstreamError } from './upstream';

export interface TicketOptions {
  /** How long one request of the host waits for votes. */
  readonly waitMs: number;
  readonly timeoutMs: number;
  /** Creates the policy of a kind, if the swarm is local. */
  readonly ensurePolicy: (tickets: SwarmTickets, kind: string) => Promise<void>;
  /** Returns how a person approves the ticket, as in "run ..., or open ...". */
  readonly howToVote: (ticket: number) => string;
  readonly settleCommand: (ticket: number) => string;
  readonly log: (message: string) => void;
}

export interface TicketedParts {
  readonly tickets: SwarmTickets;
  readonly store: TicketStore;
  readonly request: TicketRequest;
  readonly call: HostCall;
  readonly beforeStart: (ticket: number) => Promise<void>;
  readonly effect: (ticket: Ticket) => Promise<Reply>;
}

/** The end of one request. After the delivery of a final answer, an identical call gets a new ticket. */
export interface Answer {
  readonly reply: Reply;
  readonly isFinal: boolean;
  /** The ticket, if the reply came from the tool. */
  readonly resultOf?: number;
  /** The outcome that the swarm has not yet recorded. */
  readonly unreported?: StoredOutcome | undefined;
}

const PROGRESS_MS = 2000;
const BUSY_MS = 500;
const NO_BYPASS = 'Do not try to do this in another way.';

const isFailure = (reply: Reply): boolean => reply.field === 'error' || resultOf(reply)['isError'] === true;
const codeOf = (thrown: unknown): string => (thrown instanceof StateError ? thrown.code : '');
const interim = (reply: Reply): Answer => ({ reply, isFinal: false });

/** Takes one request of the host through its ticket: the wait for votes, the single run, and the outcome. */
export class TicketedCall {
  private ownReply: Reply | undefined;
  private stored: StoredOutcome | undefined;

  constructor(
    private readonly parts: TicketedParts,
    private readonly options: TicketOptions,
  ) {}

  async answer(): Promise<Answer> {
    const { tickets, request, call } = this.parts;
    for (let mayCreatePolicy = true; ; mayCreatePolicy = false) {
      try {
        const ticket = await this.approval();
        if (ticket.state === 'granted') await this.parts.beforeStart(ticket.id);
        call.signal.throwIfAborted();
        return await this.execute(ticket);
      } catch (thrown) {
        if (codeOf(thrown) === 'NO_POLICY' && mayCreatePolicy) await this.options.ensurePolicy(tickets, request.kind);
        else if (['RESOURCE_BUSY', 'WRONG_STATE'].includes(codeOf(thrown)) && this.leftMs() > BUSY_MS)
          await pause(BUSY_MS, undefined, { signal: call.signal });
        else return this.explain(withPolicyAdvice(thrown, request.kind, tickets.id ?? ''));
      }
    }
  }

  private leftMs(): number {
    return Math.max(0, this.parts.call.endMs - performance.now());
  }

  private async approval(): Promise<Ticket> {
    const { tickets, request, call } = this.parts;
    const { timeoutMs, howToVote, log } = this.options;
    let timer: NodeJS.Timeout | undefined;
    const onWaiting = ({ id, kind }: Ticket): void => {
      const message = `ticket ${id} (${kind}) is waiting for approval: ${howToVote(id)}`;
      log(message);
      call.reportWaiting(message);
      clearInterval(timer);
      timer = setInterval(() => call.reportWaiting(message), PROGRESS_MS);
    };
    return tickets
      .awaitApproval(request, { waitMs: this.leftMs(), timeoutMs, signal: call.signal, onWaiting })
      .finally(() => clearInterval(timer));
  }

  /** Returns a store that records a tool's error as `failed`, but keeps the error's text for a retry. */
  private replyStore(): TicketStore {
    const { store } = this.parts;
    const classify = (outcome: StoredOutcome): StoredOutcome =>
      this.ownReply !== undefined && isFailure(this.ownReply)
        ? { ...outcome, outcome: 'failed', reason: 'the tool returned an error' }
        : outcome;
    return {
      ...store,
      once: async (grant, work, signal) => {
        const stored = await store.once(grant, () => work(undefined).then(classify), signal);
        if (stored !== 'begun') this.stored = stored;
        return stored;
      },
    };
  }

  private async execute({ id }: Ticket): Promise<Answer> {
    const { tickets, request, effect } = this.parts;
    const terms = { kind: request.kind, resource: request.resource ?? '', store: this.replyStore() };
    const run = withTicket({ tickets }, terms, async (_, { ticket }) => (this.ownReply = await effect(ticket)));
    // The host's cancellation does not interrupt this call, because that could leave the ticket started.
    const failure = await run(id, request.arguments, { timeoutMs: this.options.timeoutMs, waitMs: this.leftMs() }).then(
      () => undefined,
      (thrown: unknown) => thrown as Error,
    );
    const reply = this.ownReply ?? (JSON.parse(this.stored?.result ?? 'null') as Reply | null);
    const unreported = codeOf(failure) === 'UNREPORTED' ? this.stored : undefined;
    if (reply !== null) return { reply, isFinal: true, resultOf: id, unreported };
    const ended = failure === undefined ? 'done' : failure instanceof StateError && failure.ticket?.state;
    if (failure !== undefined && ended !== 'done' && ended !== 'failed') throw failure;
    const text = `an identical earlier call has ended as ${String(ended)} (ticket ${id}), but its result is not available. The tool did not run again. Repeat the call only if you want it to run a second time.`;
    return { reply: notice('settled', text, id), isFinal: true };
  }

  private async explain(thrown: unknown): Promise<Answer> {
    if (codeOf(thrown) === 'INVALID_FIELD') return { reply: notice('denied', messageOf(thrown)), isFinal: true };
    if (!(thrown instanceof StateError) || thrown.ticket === undefined) throw thrown;
    const { code, message, ticket } = thrown;
    const { id } = ticket;
    const waiting = (text: string): Answer =>
      interim(notice('waiting', `${text} The tool has not run. ${REPEAT} to keep waiting, or after the approval.`, id));
    switch (code) {
      case 'STILL_WAITING':
        return waiting(
          `ticket ${id} is waiting for approval. Ask your user to ${this.options.howToVote(id)} (never vote yourself).`,
        );
      case 'RESOURCE_BUSY':
        return waiting(`ticket ${id} is granted, but ${message}.`);
      case 'STILL_RUNNING':
        return interim(stillRunning(id));
      case 'REJECTED':
        return { reply: notice('rejected', `${message} ${NO_BYPASS}`, id), isFinal: true };
      case 'NO_EFFECT':
        return interim(notice('error', `${message}. The tool did not run. ${REPEAT} to request a new ticket.`, id));
      case 'UNSURE':
        return interim(await this.reportUnsure(ticket, thrown.cause));
      default:
        throw thrown;
    }
  }

  private async reportUnsure({ id, state }: Ticket, cause: unknown): Promise<Reply> {
    const { timeoutMs, settleCommand, log } = this.options;
    const reason = cause instanceof UpstreamError ? cause.message : 'the call was interrupted';
    if (state === 'started') await this.parts.tickets.finish(id, { outcome: 'unsure', reason }, { timeoutMs });
    const text =
      `ticket ${id} is unsure: ${reason}, so the tool may have had its effect, and does not run again. The user must ` +
      `check what happened and run \`${settleCommand(id)}\`, where OUTCOME is done, failed or no_effect.`;
    log(text);
    return notice('unsure', `${text} ${NO_BYPASS}`, id);
  }
}
