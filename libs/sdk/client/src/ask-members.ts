import type { ApiEndpoint } from '@concordat/api';
import type { Bus, BusReply } from '@concordat/nats';
import { subjectsOf, writeJson } from '@concordat/protocol';
import { checkOptions, checkSurplus } from './options/check-options';
import { RefusedRequest } from './refused-request';

export { RefusedRequest };

const ANSWER_TIMEOUT_MS = 2_000;

const [utf8, text] = [new TextEncoder(), new TextDecoder()];

/** Options of one NATS request. */
export interface AskOptions {
  /** The node id of the member that should respond. Default: any member that is ready. */
  readonly node?: string;
  /** How long to wait for the response, in milliseconds. Default: 2,000. */
  readonly timeoutMs?: number;
  /** Additional NATS headers. */
  readonly headers?: Readonly<Record<string, string>>;
}

/**
 * Sends a NATS request to an endpoint, and resolves with the parsed response. Rejects with a {@link RefusedRequest} for
 * an error response, and with the bus's error if there is no response.
 */
export type Ask = (endpoint: ApiEndpoint, question?: object, options?: AskOptions) => Promise<unknown>;

function refusalOf(endpoint: ApiEndpoint, status: number, message: string, body: Uint8Array): RefusedRequest {
  try {
    const { error } = JSON.parse(text.decode(body)) as { readonly error?: { code?: unknown; details?: unknown } };
    const code = typeof error?.code === 'string' ? error.code : '';
    return new RefusedRequest(status, code, `${endpoint}: ${message}`, message, error?.details);
  } catch {
    return new RefusedRequest(status, '', `${endpoint}: ${message}`, message);
  }
}

/** Parses the JSON text of a response. */
export type ParseAnswer = (text: string) => unknown;
const parseJson: ParseAnswer = (answer) => JSON.parse(answer) as unknown;

/** Returns the parsed body of a NATS reply. Throws a RefusedRequest for an error reply. */
export function readAnswer(endpoint: ApiEndpoint, { error, bytes }: BusReply, parse = parseJson): unknown {
  if (error !== undefined) throw refusalOf(endpoint, error.status, error.message, bytes);
  return parse(text.decode(bytes));
}

/**
 * Returns a function that sends NATS requests to a swarm's members and guards. It does not verify the responses.
 *
 * `parse` replaces `JSON.parse`, for example to keep all digits of a proposed value.
 */
export const askMembers = (bus: Pick<Bus, 'request'>, swarm: string, parse?: ParseAnswer, ...surplus: []): Ask => {
  checkSurplus('askMembers', surplus);
  return async (endpoint, question = {}, options = {}, ...more: []) => {
    checkOptions('a function of askMembers', options, more);
    const { node, timeoutMs = ANSWER_TIMEOUT_MS, headers } = options;
    const payload = utf8.encode(writeJson(question));
    const limits = { timeoutMs, ...(headers === undefined ? {} : { headers }) };
    return readAnswer(endpoint, await bus.request(subjectsOf(swarm).api(endpoint, node), payload, limits), parse);
  };
};
