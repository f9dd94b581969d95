import { type Readable, type Writable } from 'node:stream';
import { aborted } from '@concordat/tooling';
import { notice } from './answers';
import { Host } from './host';
import { HostCall } from './host-call';
import {
  CANCELLED,
  errorReply,
  idOf,
  INTERNAL_ERROR,
  INVALID_REQUEST,
  isBatch,
  isRequest,
  type Message,
  messagesIn,
  PARSE_ERROR,
  responseTo,
} from './json-rpc';
import { linesOf, relayLine } from './lines';
import { CALLS_MAX, ProtectedCalls, type ProtectionOptions } from './protected-calls';
import { rootsIn } from './roots';
import { type ProtectedCall, Screen, type Screening, TOOL_CALL } from './screening';
import { ToolCheck, type ToolCheckOptions } from './tool-check';
import { OwnRequests, type Upstream, type UpstreamError } from './upstream';

export interface ProxyOptions extends ProtectionOptions, ToolCheckOptions {
  readonly input: Readable;
  readonly output: Writable;
  readonly upstream: Upstream;
  /** The HTTP statuses and JSON-RPC error codes that the server returns only before it runs a tool. */
  readonly refusalCodes?: readonly number[] | undefined;
  /** Receives each directory that the host offers to the server as a root. */
  readonly onRoot?: (path: string) => void;
  /** Stops the proxy without waiting for running tools. */
  readonly signal: AbortSignal;
}

/** How long approved tools may continue after the host has disconnected. */
const DRAIN_MS = 60_000;

const hasMethod = (messages: readonly Message[], wanted: string): boolean =>
  messages.some(({ method }) => method === wanted);

class Relay {
  private readonly host: Host;
  private readonly own: OwnRequests;
  private readonly screen: Screen;
  private readonly toolCheck: ToolCheck;
  private readonly protectedCalls: ProtectedCalls;
  /** The host's requests that have no response yet, by id. Requests that were passed to the server have no HostCall. */
  private readonly pending = new Map<string, HostCall | undefined>();
  /** The tool calls and cancellations that wait for the tool check, in their order. */
  private readonly held: { readonly line: string; readonly messages: readonly Message[] }[] = [];
  private released: Promise<void> | undefined;
  private isStopping = false;

  constructor(private readonly options: ProxyOptions) {
    this.host = new Host(options.output, options.log);
    this.own = new OwnRequests(options.upstream, options.refusalCodes);
    this.screen = new Screen(options.rules);
    this.toolCheck = new ToolCheck(this.own, options);
    this.protectedCalls = new ProtectedCalls(this.own, options, this.toolCheck.listedTools);
  }

  async run(): Promise<'host' | 'server'> {
    const { upstream, signal, input } = this.options;
    const serverEnded = upstream
      .listen({
        onLine: (line, messages) => this.onServerLine(line, messages),
        onFailure: (message, error) => this.onFailure(message, error),
      })
      .finally(() => this.own.end());
    const hostEnded = Promise.race([this.readHost(), aborted(signal)]).finally(() => this.endCalls(() => true));
    try {
      return await Promise.race([hostEnded.then(() => 'host' as const), serverEnded.then(() => 'server' as const)]);
    } finally {
      this.isStopping = true;
      this.endCalls((call) => call.runningTicket === undefined);
      const stopped = this.protectedCalls.stop();
      this.host.confirmAll();
      await Promise.race([stopped, aborted(signal), new Promise((resolve) => setTimeout(resolve, DRAIN_MS).unref())]);
      await upstream.close();
      this.own.end();
      await stopped;
      await this.host.flush();
      input.destroy();
    }
  }

  private endCalls(isSelected: (call: HostCall) => boolean): void {
    for (const call of this.pending.values()) if (call !== undefined && isSelected(call)) call.end();
  }

  private async readHost(): Promise<void> {
    for await (const line of linesOf(this.options.input)) {
      const messages = messagesIn(line);
      if (messages !== undefined) await this.onHostLine(line, messages);
      else this.host.write(responseTo(undefined, errorReply(PARSE_ERROR, 'each line must be one JSON-RPC message')));
    }
    await this.released;
  }

  /** Other messages pass during the tool check, because the server may need a response before it lists its tools. */
  private async onHostLine(line: string, messages: readonly Message[]): Promise<void> {
    const { held, toolCheck } = this;
    const [first] = messages;
    for (const path of messages.flatMap(rootsIn)) this.options.onRoot?.(path);
    if (held.length >= CALLS_MAX) await this.released;
    const isCall = hasMethod(messages, TOOL_CALL);
    const mustWait = held.length > 0 ? isCall || hasMethod(messages, CANCELLED) : isCall && !toolCheck.hasPassed;
    if (first === undefined || !mustWait) await this.route(line, messages);
    else if (held.push({ line, messages }) === 1)
      this.released = toolCheck.run(first).then(async (problem) => {
        await Promise.all(held.splice(0).map((each) => this.route(each.line, each.messages, problem)));
      });
    if (first?.method === 'tools/list' && !toolCheck.hasPassed) void toolCheck.run(first);
  }

  private async route(line: string, messages: readonly Message[], problem?: string): Promise<void> {
    const ownCancellations = messages.filter((message) => message.method === CANCELLED && this.cancel(message));
    if (this.isStopping) return;
    const [first] = messages;
    if (first !== undefined && !isBatch(line)) {
      if (ownCancellations.length > 0 || this.intercept(first, this.check(first, problem))) return;
    } else if (messages.some((message) => this.check(message, problem).action !== 'pass')) {
      const refusal = errorReply(
        INVALID_REQUEST,
        'the batch has a restricted or invalid call: send each message separately',
      );
      const responses = messages.filter(isRequest).map((request) => responseTo(request, refusal));
      if (responses.length > 0) this.host.write(`[${responses.join()}]`);
      return;
    }
    for (const { id } of messages.filter(isRequest)) this.pending.set(id, undefined);
    await this.options.upstream.send(line, messages);
  }

  /** Returns true if the cancelled request was the proxy's to answer. */
  private cancel({ params }: Message): boolean {
    const id = idOf(params['requestId']);
    const call = this.pending.get(id);
    this.pending.delete(id);
    call?.cancel(params['reason']);
    return this.host.cancel(id) || call !== undefined;
  }

  private check(message: Message, problem: string | undefined): Screening {
    if (problem !== undefined && message.method === TOOL_CALL) return { action: 'deny', reason: problem };
    const screening = this.screen.check(message);
    if (!isRequest(message)) return screening;
    this.host.forget(message.id);
    const earlier = this.pending.get(message.id);
    if (earlier === undefined && !(screening.action === 'protect' && this.pending.has(message.id))) return screening;
    // The host cannot tell two responses with one id apart, so neither would count as delivered.
    earlier?.end();
    return { action: 'invalid', reason: 'another request in progress has the same id: give each request its own id' };
  }

  /** Handles a message that must not reach the server as it is. Returns false for any other message. */
  private intercept(message: Message, screening: Screening): boolean {
    const { host } = this;
    if (screening.action === 'pass') return isRequest(message) && host.serveTask(message);
    if (message.id === undefined || message.id === 'null')
      this.options.log('dropped a restricted or invalid message that has no id');
    else if (screening.action === 'protect') this.protect(message, message.id, screening.call);
    else if (screening.action === 'deny')
      host.answer(message, notice('denied', `this call is not allowed: ${screening.reason}`));
    else host.write(responseTo(message, errorReply(INVALID_REQUEST, screening.reason)));
    return true;
  }

  private protect(request: Message, id: string, wanted: ProtectedCall): void {
    const call = new HostCall(request, this.host, performance.now() + this.options.waitMs);
    this.pending.set(id, call);
    call.signal.addEventListener('abort', () => this.pending.delete(id));
    this.host.confirmAll();
    this.protectedCalls.handle(call, wanted);
  }

  private async onServerLine(line: string, messages: readonly Message[] = []): Promise<void> {
    const forHost = messages.filter((message) => !this.own.take(message));
    for (const { method, id = '' } of forHost)
      if (method === undefined && this.pending.get(id) === undefined) this.pending.delete(id);
    if (forHost.length === messages.length) await relayLine(this.options.output, line);
    else for (const { text } of forHost) await relayLine(this.options.output, text);
  }

  private onFailure(message: Message, error: UpstreamError): void {
    this.options.log(error.message);
    if (!isRequest(message) || this.own.fail(message, error)) return;
    this.pending.delete(message.id);
    this.host.write(responseTo(message, errorReply(INTERNAL_ERROR, error.message)));
  }
}

/**
 * Relays MCP messages between a host and a server, and requires tickets for the tool calls that the rules select.
 * Resolves with the side that ended the connection, after the upstream is closed.
 */
export const runProxy = (options: ProxyOptions): Promise<'host' | 'server'> => new Relay(options).run();
