import { setMaxListeners } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import {
  actionDigest,
  EffectError,
  fileStore,
  StateError,
  type StoredOutcome,
  type SwarmTickets,
  type Ticket,
} from '@concordat/client';
import { messageOf, sha256, systemCode } from '@concordat/tooling';
import { type SwarmSource } from '../lasting-connection';
import { ELSEWHERE, notice, OVERTAKEN, REPEAT, stillRunning, storedReply } from './answers';
import { type CallRecord, CallRecords } from './call-records';
import { type Permit } from './call-sender';
import { type HostCall } from './host-call';
import { type Reply } from './json-rpc';
import { type ProtectedCall } from './screening';
import { ServerCheck } from './server-check';
import { TicketedCall, type TicketOptions } from './ticketed-call';
import { ToolRun } from './tool-run';
import { type OwnRequests } from './upstream';

/** The server that a ticket is for. */
export interface ServerDescription {
  /** What the approvers see. */
  readonly shown: { readonly name: string; readonly cwd?: string };
  /** The command line, or the URL and the headers. It may contain credentials, so tickets contain only a keyed hash. */
  readonly identity: string;
  /** The environment variables, if an approval is valid only for them. They may contain credentials too. */
  readonly environment?: string;
}

export interface ProtectionOptions extends TicketOptions {
  readonly swarm: SwarmSource;
  readonly server: ServerDescription;
  /** Returns the directory of the ticket store. It is known once the swarm has been found. */
  readonly storeFolder: () => string;
}

export const CALLS_MAX = 256;
const REPORT_PAUSE_MS = 1000;

const failure = (reason: string): Reply =>
  notice(
    'error',
    `this tool needs approval, and the call could not be completed: ${reason.replace(/\.$/, '')}. ${REPEAT} when that is resolved. It will not run twice.`,
  );

/** Handles the calls that need a ticket. Any error ends a call without running its tool again. */
export class ProtectedCalls {
  private readonly active = new Set<Promise<void>>();
  /** The tools that this process is running, by ticket key. */
  private readonly runs = new Map<string, ToolRun>();
  private readonly stopping = new AbortController();
  private readonly serverCheck: ServerCheck;
  private opened: { readonly storeId: string; readonly records: CallRecords } | undefined;

  constructor(
    private readonly own: OwnRequests,
    private readonly options: ProtectionOptions,
  ) {
    this.serverCheck = new ServerCheck(own, options.timeoutMs);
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
      call.answer(ticket === undefined ? failure('the swarm did not respond in time') : stillRunning(ticket));
    }, waitMs + timeoutMs);
    call.signal.addEventListener('abort', () => clearTimeout(timer));
    const handled = swarm
      .use(({ tickets }) => this.withTickets(tickets, call, wanted), call.signal)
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
  }

  private async withTickets(tickets: SwarmTickets, call: HostCall, wanted: ProtectedCall): Promise<void> {
    const { server, storeFolder, timeoutMs } = this.options;
    const store = await fileStore(storeFolder());
    if (this.opened?.storeId !== store.id)
      this.opened = { storeId: store.id, records: new CallRecords(storeFolder(), server.identity, server.environment) };
    const { records } = this.opened;
    const { tool, input, terms } = wanted;
    const approved = { server: { ...server.shown, fingerprint: records.fingerprint }, tool, input };
    const action = { kind: terms.kind, resource: terms.resource, arguments: approved };
    const hash = sha256(JSON.stringify([tickets.id, actionDigest(action), terms.cost ?? 0])).slice(0, 32);
    const foreign = await this.foreignRecord(tickets, records, hash);
    const record = foreign ?? (await records.open(hash));
    const running = this.runs.get(record.key);
    running?.join(call);
    if (running !== undefined) return;

    let run: ToolRun | undefined;
    const beforeStart = (ticket: number): Promise<void> => this.serverCheck.ready(call, tool, ticket);
    const effect = (ticket: Ticket): Promise<Reply> => {
      if (foreign !== undefined) throw new EffectError('no_effect', 'the ticket is for another environment');
      const markRun = (): void => records.markRun(hash, record, ticket.id);
      const permit: Permit = {
        ticket,
        confirm: () => tickets.start(ticket.id, { ...action, store: store.id }, { timeoutMs }).then(markRun),
        onRefusal: (refusal) => this.serverCheck.noteFailure(tool, refusal),
      };
      run = this.startRun(call, permit, record, markRun);
      return run.run(call, wanted);
    };
    const request = {
      ...action,
      key: record.key,
      costMax: terms.cost,
      purpose: `a tool call for the MCP server ${server.shown.name}`,
    };
    try {
      const ticketed = new TicketedCall({ tickets, store, request, call, beforeStart, effect }, this.options);
      const { reply, isFinal, resultOf, unreported } = await ticketed.answer();
      const doubt = foreign === undefined ? (records.isOvertaken(record) ? OVERTAKEN : undefined) : ELSEWHERE;
      for (const [each, isRetry] of run?.calls ?? [[call, true] as const]) {
        const isStored = isRetry && resultOf !== undefined;
        each.answer(isStored ? storedReply(reply, resultOf, doubt) : reply, isFinal ? record : undefined);
      }
      if (resultOf !== undefined && unreported !== undefined) void this.reportLater(resultOf, unreported);
    } catch (thrown) {
      for (const each of run?.calls.keys() ?? []) each.answer(failure(messageOf(thrown)));
      throw thrown;
    } finally {
      if (this.runs.get(record.key) === run) this.runs.delete(record.key);
    }
  }

  /**
   * A server with another environment may be the same server after a restart. Its approvals are not valid here, but a
   * run whose result was lost must not be repeated. Returns the record of such a run.
   */
  private async foreignRecord(
    tickets: SwarmTickets,
    records: CallRecords,
    hash: string,
  ): Promise<CallRecord | undefined> {
    const run = await records.runElsewhere(hash);
    if (run === undefined) return undefined;
    try {
      const { state } = await tickets.get(run.ticket, { timeoutMs: this.options.timeoutMs });
      return state === 'no_effect' ? undefined : run.record;
    } catch (thrown) {
      if (thrown instanceof StateError && thrown.code === 'UNKNOWN_TICKET') return undefined;
      throw thrown;
    }
  }

  private startRun(call: HostCall, permit: Permit, record: CallRecord, markRun: () => void): ToolRun {
    if (call.signal.aborted) throw new EffectError('no_effect', 'the call was cancelled before it reached the tool');
    try {
      markRun();
    } catch (thrown) {
      throw new EffectError(
        'no_effect',
        `the proxy cannot write to its store (${systemCode(thrown) ?? 'unknown error'})`,
      );
    }
    const run = new ToolRun(this.own, permit, this.stopping.signal);
    this.runs.set(record.key, run);
    return run;
  }

  /** Reports an outcome after an outage. The host has the result, so no retry of the call will do that. */
  private async reportLater(ticket: number, outcome: StoredOutcome): Promise<void> {
    const { swarm, timeoutMs, log } = this.options;
    const { signal } = this.stopping;
    log(`ticket ${ticket} is ${outcome.outcome}, but the swarm has not recorded that yet`);
    while (!signal.aborted) {
      try {
        await swarm.use(({ tickets }) => tickets.finish(ticket, outcome, { timeoutMs, signal }), signal);
        return;
      } catch (thrown) {
        if (thrown instanceof StateError && thrown.code !== 'UNKNOWN_OUTCOME') return;
      }
      await pause(REPORT_PAUSE_MS, undefined, { ref: false });
    }
  }
}
