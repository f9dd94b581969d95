import {
  type AnswerOf,
  type CallArguments,
  type CallName,
  httpCall,
  type Operation,
  OPERATIONS,
  patienceMs,
  type RequestOf,
  routeOf,
} from '@concordat/api';
import { localFetch, parseTold } from '@concordat/client';
import { writeJson } from '@concordat/protocol';
import { z } from 'zod';
import { commandLine } from './command-line';
import { CliError, EXIT, type ExitCode, messageOf, systemCode, usageError } from './errors';

/** A union as one object, in which a field that only some of its forms have may be absent. */
type Flat<T> = { readonly [K in keyof T & string]: T[K] } & {
  readonly [K in T extends unknown ? keyof T : never]?: T extends unknown ? (K extends keyof T ? T[K] : never) : never;
};
/** What became of a proposal. Its certificate may be of any form. */
export type ProposalState = Omit<Flat<AnswerOf<'get_proposal'>>, 'certificate'> & {
  readonly certificate?: object;
  readonly approved_in?: string;
};
/** How far a change of the member table came. */
export type ChangeState = Flat<AnswerOf<'add_member' | 'remove_member' | 'update_reputation'>>;

interface CallOptions {
  readonly timeoutMs?: number;
  readonly headers?: Readonly<Record<string, string>>;
}

const errorBody = z.object({ error: z.object({ code: z.string(), message: z.string() }) });

/** How a command ends that a member refuses. */
export function exitCodeOfStatus(status: number): ExitCode {
  // 404, 409 and everything about capacity or quorum mean "not decided"; the other 4xx mean that the request itself is wrong.
  return status >= 400 && status < 500 && ![404, 408, 409, 429].includes(status) ? EXIT.usage : EXIT.no;
}

/** A service of Concordat over HTTP. Every method rejects with a CliError. */
export class HttpApi {
  /** Option of the command line that names another one. */
  protected readonly option: string = '--server';

  constructor(
    /** Address without a slash at its end. */
    readonly server: string,
    /** For services that know their callers. */
    private readonly token?: string,
  ) {}

  /** Calls an operation. Its answer has the form that the table gives it; nothing in it is verified. */
  async call<N extends CallName>(name: N, ...[request, options]: CallArguments<N, CallOptions>): Promise<AnswerOf<N>> {
    const [route, fields] = [routeOf(name), { ...request }];
    const { timeoutMs = patienceMs(route, fields), headers } = options ?? {};
    const { path, body } = httpCall(route, fields, usageError);
    const { status, value } = await this.fetch(path, timeoutMs, body, headers);
    const { statuses = [] }: Operation = OPERATIONS[name];
    if ((status >= 200 && status < 300) || statuses.includes(status)) return this.read(name, value);
    const { data } = errorBody.safeParse(value);
    const { code, message } = data?.error ?? { code: `HTTP_${status}`, message: `answered with HTTP ${status}` };
    throw new CliError(exitCodeOfStatus(status), code, `${this.server}: ${message}`);
  }

  /** Hands a proposal in, and returns what became of it. */
  async decide(proposal: RequestOf<'propose'>, options?: CallOptions): Promise<ProposalState> {
    return this.read('get_proposal', await this.call('propose', { ...proposal, wait: true }, options));
  }

  /** The value itself, not what the schema makes of it: `--json` prints the fields of later releases too. */
  private read<N extends CallName>(name: N, value: unknown): AnswerOf<N> {
    const { error } = (OPERATIONS[name].answer as z.ZodType).safeParse(value);
    if (error === undefined) return value as AnswerOf<N>;
    const [issue] = error.issues;
    const what = issue === undefined ? '' : ` (${issue.path.join('.') || 'the answer'}: ${issue.message})`;
    throw new CliError(
      EXIT.unreachable,
      'NOT_A_MEMBER',
      `${this.server} does not answer as a Concordat member${what}.`,
    );
  }

  private async fetch(
    path: string,
    timeoutMs: number,
    body?: object,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<{ status: number; value: unknown }> {
    const who = this.token ? { authorization: `Bearer ${this.token}` } : {};
    const sent =
      body === undefined
        ? { headers: who }
        : {
            method: 'POST',
            headers: { 'content-type': 'application/json', ...who, ...headers },
            body: writeJson(body),
          };
    try {
      const response = await localFetch(`${this.server}${path}`, { ...sent, signal: AbortSignal.timeout(timeoutMs) });
      return { status: response.status, value: parseJson(await response.text()) };
    } catch (thrown) {
      throw this.unreachable(thrown, timeoutMs);
    }
  }

  private unreachable(thrown: unknown, timeoutMs: number): CliError {
    // fetch says "fetch failed" and keeps the reason in `cause`. Its errors can come from another realm: no instanceof.
    const { name, cause } = thrown as { name?: unknown; cause?: unknown };
    if (name === 'TimeoutError') {
      const message = `${this.server} did not answer within ${timeoutMs / 1000} s.`;
      return new CliError(EXIT.unreachable, 'TIMEOUT', message, { cause: thrown });
    }
    const reason = systemCode(cause) ?? messageOf(cause ?? thrown);
    const message = `nobody answers at ${this.server} (${reason}): start a swarm with \`${commandLine('up')}\`, or name another server with ${this.option}.`;
    return new CliError(EXIT.unreachable, 'UNREACHABLE', message, { cause: thrown });
  }
}

function parseJson(text: string): unknown {
  try {
    return parseTold(text);
  } catch {
    return undefined;
  }
}
