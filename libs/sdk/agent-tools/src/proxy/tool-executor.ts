import {
  EffectError,
  type StoredOutcome,
  type SwarmTickets,
  type Ticket,
  type TicketRequest,
  type TicketStore,
} from '@concordat/client';
import { type Executor, rechecked, storeExecutor } from '@concordat/client/internal';
import { systemCode } from '@concordat/tooling';
import { type CallHistory } from './call-history';
import { type Permit } from './call-sender';
import { type HostCall } from './host-call';
import { type Reply } from './json-rpc';
import { outcomeOfReply } from './reply-outcome';
import { type ProtectedCall } from './screening';
import { type ServerCheck } from './server-check';
import { type ToolRun } from './tool-run';

export interface ExecutorParts {
  readonly tickets: SwarmTickets;
  readonly history: CallHistory;
  readonly request: TicketRequest;
  readonly reuse: boolean | undefined;
  readonly call: HostCall;
  readonly wanted: ProtectedCall;
  readonly serverCheck: ServerCheck;
  readonly createRun: (permit: Permit) => ToolRun;
}

type Run = Executor<Reply | null>['run'];

/** Runs the tool of one call for the approval loop. An error that ends the ticket as `failed` is stored too. */
export class ToolExecutor implements Executor<Reply | null> {
  readonly store: TicketStore;
  toolRun: ToolRun | undefined;
  /** The outcome that the store has, even if the swarm does not. */
  stored: StoredOutcome | undefined;
  private readonly unwanted = new AbortController();
  /** Aborts if the host's request ends before the tool starts. A running tool also serves the retries that join it. */
  readonly signal = this.unwanted.signal;
  private ownReply: Reply | undefined;
  private hasFailed = false;

  constructor(private readonly parts: ExecutorParts) {
    const { results } = parts.history.store;
    this.store = {
      ...results,
      once: async (grant, work, signal) => {
        const stored = await results.once(grant, async () => this.classify(await work(undefined)), signal);
        if (stored !== 'begun') this.stored = stored;
        return stored;
      },
    };
    const onEnd = (): void => (this.toolRun === undefined ? this.unwanted.abort() : undefined);
    if (parts.call.signal.aborted) onEnd();
    parts.call.signal.addEventListener('abort', onEnd);
  }

  /** Returns the tool's reply, if this executor has received it. */
  reply(): Reply | undefined {
    return this.ownReply;
  }

  beforeStart({ id }: Ticket): Promise<void> {
    const { serverCheck, call, wanted } = this.parts;
    return serverCheck.ready(call, wanted.tool, id);
  }

  run(ticket: Ticket, { timeoutMs }: Parameters<Run>[1]): ReturnType<Run> {
    const { tickets, request, reuse } = this.parts;
    this.signal.throwIfAborted();
    const effect = (started: Ticket): Promise<Reply> => this.runTool(started, timeoutMs);
    const executor = storeExecutor(tickets, request, this.store, effect, { reuse });
    // Without a wait, an outage of the swarm does not hold back a result.
    return executor.run(ticket, { timeoutMs, waitMs: 0 });
  }

  private classify(outcome: StoredOutcome): StoredOutcome {
    const reason = 'the tool returned an error, and may have had an effect';
    return this.hasFailed ? rechecked({ ...outcome, outcome: 'failed', reason }) : outcome;
  }

  private async runTool(ticket: Ticket, timeoutMs: number | undefined): Promise<Reply> {
    const { tickets, history, request, call, wanted, serverCheck, createRun } = this.parts;
    const markRun = (): Promise<void> => history.deliveries.markRun(ticket);
    await markRun().catch((thrown: unknown) => {
      const code = systemCode(thrown) ?? 'unknown error';
      throw new EffectError('no_effect', `the proxy cannot write to its store (${code})`);
    });
    if (call.signal.aborted) throw new EffectError('no_effect', 'the call was cancelled before it reached the tool');
    const { kind, resource, arguments: args, salt } = request;
    const start = { kind, resource, arguments: args, salt, store: this.store.id };
    this.toolRun = createRun({
      ticket,
      confirm: () => tickets.start(ticket.id, start, { timeoutMs }).then(markRun),
      onFailure: (failure) => serverCheck.noteFailure(wanted.tool, failure),
    });
    const reply = await this.toolRun.run(call, wanted);
    this.hasFailed = outcomeOfReply(reply) === 'failed';
    this.ownReply = reply;
    return reply;
  }
}
