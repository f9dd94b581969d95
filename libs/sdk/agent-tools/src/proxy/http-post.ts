import { type StatusError } from './http-errors';
import { isRequest, type Message } from './json-rpc';
import { type Attempt } from './upstream';

/** One POST request, until all JSON-RPC requests in it have a response. */
export interface Post {
  readonly line: string;
  readonly first: Message;
  readonly unanswered: Map<string | undefined, Message>;
  readonly stop: AbortController;
  readonly isRepeatable: boolean;
  readonly attempt: Attempt | undefined;
  /** True if the message checks or renews the session, so that the listener expects no response. */
  readonly isInternal: boolean;
}

/** The methods that, like a response, do no harm if the server processes them twice. */
const REPEATABLE =
  /^(initialize|notifications\/.+|ping|server\/discover|(tools|prompts|resources(\/templates)?|tasks)\/list|resources\/(read|(un)?subscribe)|prompts\/get|tasks\/(get|result)|logging\/setLevel|completion\/complete)$/;

export const createPost = (line: string, first: Message, messages: readonly Message[], attempt?: Attempt): Post => ({
  line,
  first,
  attempt,
  unanswered: new Map(messages.filter(isRequest).map((request) => [request.id, request])),
  stop: new AbortController(),
  isRepeatable: messages.every(
    ({ method }) => method === undefined || (typeof method === 'string' && REPEATABLE.test(method)),
  ),
  isInternal: false,
});

/**
 * Returns true if the body of a failure counts as the server's response. For the proxy's own requests, that is so only
 * with a status that MCP specifies for JSON-RPC errors. A tool call that was refused is sent again instead.
 */
export function carriesResponse({ status, mayHaveRun }: StatusError, { attempt, isRepeatable }: Post): boolean {
  if (attempt === undefined) return status < 500;
  return status < 300 || ([400, 404].includes(status) && (mayHaveRun || isRepeatable));
}
