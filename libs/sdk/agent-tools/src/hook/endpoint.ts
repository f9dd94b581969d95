import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo } from 'node:net';
import { CliError, EXIT, messageOf, systemCode } from '@concordat/tooling';
import { REPORT_EVENTS, type ReportEvent } from './call-outcome';
import { type Gate } from './gate';
import { type ToolCall, toolCall } from './tool-call';
import { type Verdict } from './verdicts';

export const BODY_BYTES_MAX = 4 * 1024 * 1024;
export const CALLS_MAX = 64;
/** Timeout for receiving a complete HTTP request. */
const ARRIVAL_MS = 10_000;
const EVENTS = ['PreToolUse', ...REPORT_EVENTS] as const;
const HOST = '127.0.0.1';
/**
 * The accepted Host headers. This check defeats DNS rebinding: a web page whose domain resolves to 127.0.0.1 still
 * sends its own domain as Host.
 */
const OWN_HOST = /^(127\.0\.0\.1|localhost)(:\d+)?$/i;

/** The log entry for one tool call. It omits the tool's input, which may contain secrets. */
export interface CallLogEntry {
  readonly tool: string;
  readonly outcome: string;
  readonly ticket?: number | undefined;
}

export interface EndpointOptions {
  readonly gate: Pick<Gate, 'before' | 'after'>;
  /** The port to listen on. 0 selects a free port. */
  readonly port: number;
  readonly log: (entry: CallLogEntry) => void;
}

export interface Endpoint {
  readonly url: string;
  /** Denies all waiting calls, and resolves when every call has received a response. */
  close(): Promise<void>;
}

/**
 * Converts a verdict to the hook's response format. Never returns `permissionDecision: "allow"`, which would skip the
 * user's own permission prompt. Never returns `"ask"`, which would let the user permit a call that the approvers have
 * not approved. The format has no value for `wait`, so `wait` is sent as a denial.
 */
function answerOf({ decision, reason, ticket }: Verdict): object {
  if (decision === 'pass') return {};
  if (decision === 'allow') return { systemMessage: `Concordat: ${reason}` };
  return {
    hookSpecificOutput: {
      hookEventName: 'PreToolUse',
      permissionDecision: 'deny',
      permissionDecisionReason: `Concordat: ${decision === 'wait' ? 'WAIT: ' : ''}${reason}`,
    },
    ...(decision === 'wait' && {
      systemMessage: `Concordat: ticket ${ticket ?? ''} is waiting; the call has not run.`,
    }),
  };
}

/** Builds a hook response that shows a warning to the user (`systemMessage`) and to the model (`additionalContext`). */
const warningOf = (event: ReportEvent, warning: string): object => ({
  systemMessage: `Concordat: ${warning}`,
  hookSpecificOutput: { hookEventName: event, additionalContext: `Concordat: ${warning}` },
});

const denial = (why: string): object => answerOf({ decision: 'deny', reason: `this call is not allowed: ${why}` });

/**
 * Reads the request body, or returns undefined if it exceeds `bytesMax`. An oversized body is still read to its end,
 * because an agent whose upload is cut off would not receive the denial.
 */
async function bodyOf(request: IncomingMessage, bytesMax: number): Promise<Buffer | undefined> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>)
    if ((bytes += chunk.length) <= bytesMax) chunks.push(chunk);
  return bytes <= bytesMax ? Buffer.concat(chunks) : undefined;
}

function jsonOf(body: Buffer): { readonly hook_event_name?: unknown } | null {
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(body)) as object | null;
  } catch {
    throw new Error('the body must be JSON in UTF-8');
  }
}

function callOf(json: unknown): ToolCall {
  const { data, error } = toolCall.safeParse(json);
  if (data !== undefined) return data;
  throw new Error(error.issues.map(({ path, message }) => `${path.join('.')}: ${message}`).join('; '));
}

async function handleRequest(
  request: IncomingMessage,
  disconnected: AbortSignal,
  { gate, log }: EndpointOptions,
): Promise<object> {
  const body = await bodyOf(request, BODY_BYTES_MAX);
  if (body === undefined) throw new Error(`the body is larger than ${BODY_BYTES_MAX} bytes`);
  if (request.method !== 'POST' || !/^application\/json\s*(;|$)/i.test(request.headers['content-type'] ?? ''))
    throw new Error('the request must be a POST with content type application/json');
  const json = jsonOf(body);
  const event = EVENTS.find((each) => each === json?.hook_event_name);
  if (event === undefined) throw new Error(`hook_event_name: must be one of ${EVENTS.join(', ')}`);
  const call = callOf(json);
  const tool = call.tool_name;
  if (event === 'PreToolUse') {
    const verdict = await gate.before(call, disconnected);
    if (verdict.decision !== 'pass') log({ tool, outcome: verdict.decision, ticket: verdict.ticket });
    return answerOf(verdict);
  }
  try {
    const { ticket, warning } = (await gate.after(call, event)) ?? {};
    if (ticket !== undefined) log({ tool, outcome: ticket.state, ticket: ticket.id });
    return warning === undefined ? {} : warningOf(event, warning);
  } catch (thrown) {
    log({ tool, outcome: `unreported: ${messageOf(thrown)}` });
    return {
      systemMessage: `Concordat: the outcome of ${tool} could not be reported to the swarm: ${messageOf(thrown)}`,
    };
  }
}

/**
 * Starts the HTTP server that handles the hooks of coding agents, on any path. Agents treat an error status as a broken
 * hook and run the tool anyway, so every error is returned as a denial with status 200. Rejects with a CliError if the
 * port cannot be opened.
 */
export async function openEndpoint(options: EndpointOptions): Promise<Endpoint> {
  const calls = new Map<AbortController, Promise<unknown>>();
  const answer = async (request: IncomingMessage, disconnected: AbortSignal): Promise<readonly [number, object]> => {
    const { host = '', origin } = request.headers;
    if (!OWN_HOST.test(host) || origin !== undefined)
      return [
        403,
        denial('the hook rejects requests from web pages, and host names other than 127.0.0.1 and localhost'),
      ];
    try {
      if (calls.size < CALLS_MAX) return [200, await handleRequest(request, disconnected, options)];
      await bodyOf(request, 0);
      throw new Error(
        `the hook is already handling its maximum of ${CALLS_MAX} concurrent calls: retry this call later`,
      );
    } catch (thrown) {
      options.log({ tool: '', outcome: `deny: ${messageOf(thrown)}` });
      return [200, denial(messageOf(thrown))];
    }
  };
  const onRequest = (request: IncomingMessage, response: ServerResponse): void => {
    const disconnected = new AbortController();
    const closed = new Promise((resolve) => response.once('close', resolve));
    void answer(request, disconnected.signal).then(([status, body]) =>
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
    );
    calls.set(disconnected, closed);
    void closed.then(() => {
      calls.delete(disconnected);
      disconnected.abort(new Error('the agent has disconnected'));
    });
  };
  const server = createServer({ requestTimeout: ARRIVAL_MS, connectionsCheckingInterval: ARRIVAL_MS / 10 }, onRequest);
  try {
    await once(server.listen(options.port, HOST), 'listening');
  } catch (thrown) {
    const message = `cannot listen on port ${options.port} (${systemCode(thrown) ?? messageOf(thrown)}): choose another with --port.`;
    throw new CliError(EXIT.no, 'PORT_IN_USE', message, { cause: thrown });
  }
  return {
    url: `http://${HOST}:${(server.address() as AddressInfo).port}/`,
    async close() {
      server.close();
      for (const disconnected of calls.keys()) disconnected.abort(new Error('the hook is stopping'));
      // After `close()`, the server no longer times out incomplete requests. This timer closes the connections of such
      // requests instead.
      const timer = setTimeout(() => server.closeAllConnections(), ARRIVAL_MS);
      await Promise.all(calls.values());
      clearTimeout(timer);
      server.closeAllConnections();
    },
  };
}
