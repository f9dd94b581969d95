import { setMaxListeners } from 'node:events';
import { StateError, type SwarmClient, type SwarmTickets, type Ticket } from '@concordat/client';
import { type ActionCall, type CommandOf, runAction } from '@concordat/client/internal';
import { DAY_MS } from '@concordat/protocol';
import { messageOf } from '@concordat/tooling';
import { notice, REPEAT, stillRunning, storedReply, withoutResult } from './answers';
import { CallHistory } from './call-history';
import { CallIdentity, type ServerDescription } from './call-identity';
import { CallRecords } from './call-records';
import { type Permit } from './call-sender';
import { type Answer, type AnswerOptions, answerToError } from './error-answers';
import { type HostCall } from './host-call';
import { type Reply } from './json-rpc';
import { CLAIM_MS, claimTicket, graceMsAfter, type LateWriteOptions, LateWrites } from './late-writes';
import { type ProxyStore } from './proxy-store';
import { type ProtectedCall } from './screening';
import { ServerCheck } from './server-check';
import { type ExecutorParts, ToolExecutor } from './tool-executor';
import { ToolRun } from './tool-run';
import { type OwnRequests } from './upstream';

export interface ProtectionOptions extends Pick<AnswerOptions, 'log'>, LateWriteOptions {
  readonly howToVote: (ticket: Ticket, swarm: SwarmClient, signal: AbortSignal) => Promise<string>;
  readonly server: ServerDescription;
  /** How long one request of the host waits for votes. */
  readonly waitMs: number;
  /** Opens the store for one call. The swarm has been found by then. */
  readonly openStore: (clientId: string) => Promise<ProxyStore>;
  /** Creates the policy of a kind, if the swarm is local. */
  readonly ensurePolicy: (tickets: SwarmTickets, kind: string) => Promise<void>;
  readonly command: CommandOf;
}

/** A ticket that has run. `result` is null if the tool's reply is not available. */
interface Outcome {
  readonly ticket: Ticket;
  readonly result: Reply | null;
}

export const CALLS_MAX = 256;

const failure = (reason: string): Reply =>
  notice(
    'error',
    `this tool needs approval, and the call could not be completed: ${reason.replace(/\.$/, '')}. ${REPEAT} when that is resolved. It will not run twice.`,
  );

const isKeyTaken = (thrown: unknown, identity: CallIdentity, key: string): boolean =>
  thrown instanceof StateError &&
  thrown.code === 'KEY_REUSED' &&
  thrown.ticket?.key === key &&
  identity.isTaken(thrown.ticket);

/** Handles the calls that need a ticket. Any error ends a call without running its tool again. */
export class ProtectedCalls {
  private readonly active = new Set<Promise<void>>();
  /** The tools that this process is running, by ticket key. */
  private readonly runs = new Map<string, ToolRun>();
  private readonly stopping = new AbortController();
  private readonly serverCheck: ServerCheck;
  private readonly lateWrites: LateWrites;
  private records: CallRecords | undefined;
  private prunedMs = -Infinity;
  private pruning: Promise<void> | undefined;

  constructor(
    private readonly own: OwnRequests,
    private readonly options: ProtectionOptions,
    listedTools: ReadonlySet<string>,
  ) {
    this.lateWrites = new LateWrites(options);
    this.serverCheck = new ServerCheck(own, options.timeoutMs, listedTools);
    setMaxListeners(CALLS_MAX, this.stopping.signal);
  }

  /** Answers the call within the sum of `waitMs` and `timeoutMs`. */
  handle(call: HostCall, wanted: ProtectedCall): void {
    const { swarm, waitMs, timeoutMs, log } = this.options;
    if (this.active.size >= CALLS_MAX) {
      call.answer(failure(`the proxy is already handling its maximum of ${CALLS_MAX} protected calls`));
      return;
    }
    const timer = setTimeout(() => {
      const ticket = call.runningTicket;
      call.answer(
        ticket === undefined ? failure('the swarm or the store did not respond in time') : stillRunning(ticket),
      );
    }, waitMs + timeoutMs);
    call.signal.addEventListener('abort', () => clearTimeout(timer));
    const handled = swarm
      .use((client) => this.withClient(client, call, wanted), call.signal)
      .catch((thrown: unknown) => {
        if (!call.signal.aborted) log(`a call of ${wanted.tool} failed: ${messageOf(thrown)}`);
        const isInvalid = thrown instanceof StateError && thrown.code === 'INVALID_FIELD';
        call.answer(isInvalid ? notice('denied', thrown.message) : failure(messageOf(thrown)));
      })
      .finally(() => this.active.delete(handled));
    this.active.add(handled);
  }

  /** Resolves when all running tools have ended, and their outcomes are stored. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await Promise.all(this.active);
    await Promise.all([this.lateWrites.stop(), this.pruning]);
  }

  private async openRecords(clientId: string): Promise<CallRecords> {
    const { openStore, log } = this.options;
    const store = await openStore(clientId);
    if (this.records?.store.results.id !== store.results.id) this.records = new CallRecords(store);
    if (performance.now() - this.prunedMs > DAY_MS) {
      this.prunedMs = performance.now();
      this.pruning = store.prune().catch((thrown: unknown) => log(`cannot delete old notes: ${messageOf(thrown)}`));
    }
    return this.records;
  }

  private async withClient(client: SwarmClient, call: HostCall, wanted: ProtectedCall): Promise<void> {
    while (!(await this.attempt(client, call, wanted))) call.signal.throwIfAborted();
  }

  /** Resolves with false if the call must choose another key, because another caller has taken the one in its record. */
  private async attempt(client: SwarmClient, call: HostCall, wanted: ProtectedCall): Promise<boolean> {
    const { server, timeoutMs, log } = this.options;
    const { tickets } = client;
    const answering: AnswerOptions = {
      log,
      howToVote: (ticket) => this.options.howToVote(ticket, client, call.signal),
    };
    const records = await this.openRecords(tickets.id ?? '');
    const identity = new CallIdentity(tickets.id, server, records.store.secret, wanted);
    const history = new CallHistory(tickets, records, identity, { timeoutMs });
    const record = await history.open();
    const key = identity.keyOf(record);
    const action = await history.actionFor(record);
    const running = this.runs.get(key);
    running?.join(call);
    if (running !== undefined) return true;

    const createRun = (permit: Permit): ToolRun => {
      const run = new ToolRun(this.own, permit, this.stopping.signal);
      this.runs.set(key, run);
      return run;
    };
    const parts = {
      tickets,
      history,
      request: action.request,
      reuse: action.reuse,
      call,
      wanted,
      serverCheck: this.serverCheck,
      createRun,
    };
    const executor = new ToolExecutor(parts);
    try {
      const answer = await this.outcome(action, executor, parts, answering).then(
        (outcome) => this.answerTo(outcome, parts),
        (thrown: unknown) => (isKeyTaken(thrown, identity, key) ? undefined : answerToError(thrown, answering)),
      );
      if (answer === undefined) return await records.store.remove(record).then(() => false);
      const { reply, retryReply = reply, isFinal, ticket } = answer;
      for (const [each, isRetry] of executor.toolRun?.calls ?? [[call, true] as const])
        each.answer(isRetry ? retryReply : reply, isFinal ? history.deliveries.delivery(record, ticket) : undefined);
      return true;
    } catch (thrown) {
      for (const each of executor.toolRun?.calls.keys() ?? []) each.answer(failure(messageOf(thrown)));
      throw thrown;
    } finally {
      if (this.runs.get(key) === executor.toolRun) this.runs.delete(key);
      if (executor.toolRun === undefined) await this.keepOrWithdraw(parts);
    }
  }

  /** Takes the call through the approval loop. Meanwhile, it reports progress and claims the call's ticket. */
  private async outcome(
    action: ActionCall,
    executor: ToolExecutor,
    parts: ExecutorParts,
    { howToVote, log }: AnswerOptions,
  ): Promise<Outcome> {
    const { tickets, history, request, call } = parts;
    const { timeoutMs, command, ensurePolicy } = this.options;
    let obstacle: string | undefined;
    let claiming: Promise<unknown> | undefined;
    const tick = (): void => {
      if (executor.toolRun !== undefined || call.signal.aborted) return;
      if (obstacle !== undefined) call.reportWaiting(obstacle);
      claiming ??= claimTicket(history.store, request.key).finally(() => (claiming = undefined));
    };
    const timer = setInterval(tick, CLAIM_MS);
    tick();
    try {
      return await runAction(tickets, action, executor, {
        waitMs: Math.max(0, call.endMs - performance.now()),
        timeoutMs,
        signal: executor.signal,
        command,
        ensurePolicy: (kind) => ensurePolicy(tickets, kind),
        onBlocked: ({ message }) => void (obstacle = message),
        onWaiting: async (ticket) => {
          obstacle = `ticket ${ticket.id} (${ticket.kind}) is waiting for approval: ${await howToVote(ticket)}`;
          log(obstacle);
          call.reportWaiting(obstacle);
        },
      });
    } catch (thrown) {
      return this.outcomeIn(thrown, executor);
    } finally {
      clearInterval(timer);
      await claiming;
    }
  }

  /** Returns the outcome if the tool has run in spite of the error. Throws the error otherwise. */
  private outcomeIn(thrown: unknown, executor: ToolExecutor): Outcome {
    if (!(thrown instanceof StateError) || thrown.ticket === undefined) throw thrown;
    const { code, ticket } = thrown;
    if (code === 'UNREPORTED' && executor.stored !== undefined) this.lateWrites.report(ticket.id, executor.stored);
    // A ticket that the swarm has forgotten cannot be settled, so the answer must end the call.
    if (code === 'UNSURE' && ticket.partial === 'shrunk') return { ticket, result: null };
    const result = executor.reply() ?? (thrown.result as Reply | undefined) ?? null;
    if (code !== 'FAILED' && (result === null || code === 'NO_EFFECT')) throw thrown;
    return { ticket, result };
  }

  private async answerTo({ ticket, result }: Outcome, { history }: ExecutorParts): Promise<Answer> {
    const isOvertaken = await history.deliveries.isOvertaken(ticket.key);
    if (result !== null)
      return { reply: result, retryReply: storedReply(result, ticket.id, isOvertaken), isFinal: true, ticket };
    return { reply: withoutResult(ticket, isOvertaken), isFinal: true, ticket };
  }

  private keepOrWithdraw({ call, history: { store, identity }, request: { key } }: ExecutorParts): Promise<void> {
    const graceMs = call.cancelReason === undefined ? undefined : graceMsAfter(call.cancelReason);
    return graceMs === undefined
      ? claimTicket(store, key)
      : this.lateWrites.withdrawAfter(graceMs, store, identity, key);
  }
}
