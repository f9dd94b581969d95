import {
  type AnswerOf,
  type CallArguments,
  type CallName,
  httpCall,
  type Operation,
  OPERATIONS,
  responseTimeoutMs,
  type RequestOf,
  routeOf,
} from '@concordat/api';
import { NotSentError, RefusedRequest } from '@concordat/client';
import {
  parseResponse,
  errorIn,
  httpExchange,
  isInDoubt,
  isSuccess,
  isWrite,
  quickFetch,
} from '@concordat/client/internal';
import { systemCode } from '@concordat/files';
import { unlessThrown } from '@concordat/protocol';
import type { z } from 'zod';
import { commandLine } from './command-line';
import { CliError, EXIT, exitCodeOfStatus, messageOf, usageError, type DocumentedCode } from './errors';

const RENEWAL_ADVICE = "renew the certificate in the server's HTTP_TLS_CERT_FILE, or that of its authority";

/** Flattens a union into one object type. A field that only some variants have becomes optional. */
type Flat<T> = { readonly [K in keyof T & string]: T[K] } & {
  readonly [K in T extends unknown ? keyof T : never]?: T extends unknown ? (K extends keyof T ? T[K] : never) : never;
};
/** The status of a proposal. The certificate may have any form. */
export type ProposalState = Omit<Flat<AnswerOf<'get_proposal'>>, 'certificate'> & {
  readonly certificate?: object;
  readonly approved_in?: string;
};
/** The status of a change to the member table. */
export type ChangeState = Flat<AnswerOf<'add_member' | 'remove_member' | 'update_reputation'>>;

/** The options of one call. */
export interface HttpCallOptions {
  readonly timeoutMs?: number;
  readonly headers?: Readonly<Record<string, string>>;
}

interface ServerAccess {
  /** The only certificate authorities to trust, as PEM text. */
  readonly ca?: string | undefined;
  /** Returns a current proof of the caller's key. It is sent if there is no token. */
  readonly proof?: (() => string) | undefined;
  /** The time for connecting and the TLS handshake, if `ca` is set. */
  readonly connectMs?: number | undefined;
  /** The context that supplied the address. Error messages mention it. */
  readonly context?: string | undefined;
  /** Headers to send with every request. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** Creates the error for a write that reached the server, but whose outcome is unknown. */
const unknownOutcome = (reason: string): CliError =>
  new CliError(
    EXIT.unreachable,
    'UNKNOWN_OUTCOME',
    `the request may have been executed: check before you retry it (${reason}).`,
  );

/**
 * Calls one member or guard, and rejects with a CliError on failure. The client library sends the request, reads the
 * response, and decides whether the outcome of a write is unknown. This class adds the check of the response's schema,
 * and the command's messages and exit codes.
 */
export class HttpApi {
  /** The command-line option that selects another server. Error messages mention it. */
  protected readonly option: string = '--server';

  constructor(
    /** The base URL, without a trailing slash. */
    public server: string,
    /** The bearer token, for services that require authentication. */
    private readonly token?: string,
    private readonly access: ServerAccess = {},
  ) {}

  /** Calls an API operation. The response is checked against the operation's schema, but no signatures are verified. */
  async call<N extends CallName>(
    name: N,
    ...[request, options]: CallArguments<N, HttpCallOptions>
  ): Promise<AnswerOf<N>> {
    const [route, fields] = [routeOf(name), { ...request }];
    const { timeoutMs = responseTimeoutMs(route, fields) } = options ?? {};
    const headers = { ...this.access.headers, ...options?.headers };
    const sent = {
      call: httpCall(route, fields, usageError),
      timeoutMs,
      headers,
      connectMs: this.access.ca === undefined ? undefined : this.access.connectMs,
      token: this.token || this.access.proof?.(),
    };
    const send = quickFetch(this.access.ca);
    const { status, text } = await httpExchange(send, this.server, sent).catch((thrown: unknown) => {
      throw isWrite(route) && isInDoubt(thrown)
        ? unknownOutcome(messageOf(thrown))
        : this.unreachable(thrown, timeoutMs);
    });
    const { statuses = [] }: Operation = OPERATIONS[name];
    if (isSuccess(status) || statuses.includes(status)) return this.read(name, parseJson(text), isWrite(route));
    const { code, message } = refusalIn(status, text);
    const cause = new RefusedRequest(status, code, message);
    if (isWrite(route) && isInDoubt(cause)) throw unknownOutcome(`${this.server}: ${code && `${code}: `}${message}`);
    const passedOn = (code || `HTTP_${status}`) as DocumentedCode;
    throw new CliError(exitCodeOfStatus(status), passedOn, `${this.server}: ${message}`, { cause });
  }

  /** Submits a proposal, waits for the decision, and returns the proposal's status. */
  async decide(proposal: RequestOf<'propose'>, options?: HttpCallOptions): Promise<ProposalState> {
    return this.read('get_proposal', await this.call('propose', { ...proposal, wait: true }, options), true);
  }

  /**
   * Validates a response, and returns it unchanged. The schema's output would omit unknown fields, but `--json` should
   * also print the fields that newer members add.
   */
  private read<N extends CallName>(name: N, value: unknown, wasWrite: boolean): AnswerOf<N> {
    const { error } = (OPERATIONS[name].answer as z.ZodType).safeParse(value);
    if (error === undefined) return value as AnswerOf<N>;
    const [issue] = error.issues;
    const what = issue === undefined ? '' : ` (${issue.path.join('.') || 'the response'}: ${issue.message})`;
    const reason = `${this.server} does not respond like a Concordat member${what}`;
    const advice = 'check the address. If the member is two or more releases older, use the command of its release';
    throw wasWrite ? unknownOutcome(reason) : new CliError(EXIT.unreachable, 'NOT_A_MEMBER', `${reason}: ${advice}.`);
  }

  private unreachable(thrown: unknown, timeoutMs: number): CliError {
    // Errors from fetch may come from another JavaScript realm, so `instanceof` does not work.
    const { name, cause } = Object((thrown as Error).cause) as { name?: unknown; cause?: unknown };
    if (name === 'TimeoutError') {
      const message = `${this.server} did not respond within ${timeoutMs / 1000} s.`;
      return new CliError(EXIT.unreachable, 'TIMEOUT', message, { cause: thrown });
    }
    if (!(thrown instanceof NotSentError))
      return new CliError(EXIT.unreachable, 'UNREACHABLE', `no response from ${messageOf(thrown)}.`, { cause: thrown });
    const reason = systemCode(cause) ?? messageOf(cause ?? thrown);
    const { context } = this.access;
    const advice =
      context === undefined
        ? `start a swarm with \`${commandLine('up')}\`, or select another server with ${this.option}`
        : `check that the server runs, and check the address and the CA in \`${commandLine('context', 'show', context)}\``;
    const message = `cannot connect to ${this.server} (${reason}): ${reason === 'CERT_HAS_EXPIRED' ? RENEWAL_ADVICE : advice}.`;
    return new CliError(EXIT.unreachable, 'UNREACHABLE', message, { cause: thrown });
  }
}

/** Returns a member's error. A body without both a code and a message is not from a member, and is ignored. */
function refusalIn(status: number, text: string): { readonly code: string; readonly message: string } {
  const { code, message } = errorIn(text);
  return code === undefined || message === undefined
    ? { code: '', message: `responded with HTTP ${status}` }
    : { code, message };
}

const parseJson = (text: string): unknown => unlessThrown(() => parseResponse(text));
