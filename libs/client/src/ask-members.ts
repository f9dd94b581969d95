import type { ApiVerb } from '@concordat/api';
import type { Bus, BusReply } from '@concordat/nats';
import { subjectsOf, writeJson } from '@concordat/protocol';

const ANSWER_TIMEOUT_MS = 2_000;

const [utf8, text] = [new TextEncoder(), new TextDecoder()];

/** How to ask. */
export interface AskOptions {
  /** Who is to answer. Default: anybody who is ready. */
  readonly node?: string;
  readonly timeoutMs?: number;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Asks by request/reply. Rejects when nobody answers; a refusal is a RefusedRequest. */
export type Ask = (verb: ApiVerb, question?: object, options?: AskOptions) => Promise<unknown>;

/** What was asked for is refused, and why. */
export class RefusedRequest extends Error {
  override readonly name = 'RefusedRequest';
  constructor(
    readonly status: number,
    /** In upper case, as `error.code` has it; empty where the answer has none. */
    readonly code: string,
    message: string,
    /** The message without the name of what was asked: why, in the other side's words. */
    readonly reason = message,
    /** As `error.details` has them, unchecked: of a CONFLICT, what is there now. */
    readonly details?: unknown,
  ) {
    super(message);
  }
}

function refusalOf(verb: ApiVerb, status: number, message: string, body: Uint8Array): RefusedRequest {
  try {
    const { error } = JSON.parse(text.decode(body)) as { readonly error?: { code?: unknown; details?: unknown } };
    const code = typeof error?.code === 'string' ? error.code : '';
    return new RefusedRequest(status, code, `${verb}: ${message}`, message, error?.details);
  } catch {
    return new RefusedRequest(status, '', `${verb}: ${message}`, message);
  }
}

/** Parses the JSON text of an answer. */
export type ParseAnswer = (text: string) => unknown;
const parseJson: ParseAnswer = (answer) => JSON.parse(answer) as unknown;

/** What an answer says. Throws a RefusedRequest. */
export function readAnswer(verb: ApiVerb, { error, bytes }: BusReply, parse = parseJson): unknown {
  if (error !== undefined) throw refusalOf(verb, error.status, error.message, bytes);
  return parse(text.decode(bytes));
}

/**
 * Asks members, validators and guards of a swarm. What an answer says is checked by whoever uses it. With `parseTold` as `parse` the values
 * in it stay the texts that were proposed.
 */
export const askMembers =
  (bus: Pick<Bus, 'request'>, swarm: string, parse?: ParseAnswer): Ask =>
  async (verb, question = {}, { node, timeoutMs = ANSWER_TIMEOUT_MS, headers } = {}) => {
    const payload = utf8.encode(writeJson(question));
    const options = { timeoutMs, ...(headers === undefined ? {} : { headers }) };
    return readAnswer(verb, await bus.request(subjectsOf(swarm).api(verb, node), payload, options), parse);
  };
