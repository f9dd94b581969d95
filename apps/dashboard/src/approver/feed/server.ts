import type { AnswerOf, RequestOf, ServedBy } from '@concordat/api';
import { httpCall, routeOf } from '@concordat/api/routes';
import { ProxyError, Refused, send } from '../../feed/requests';
import { type Problem, ProblemError } from '../model/problems';

const TIMEOUT_MS = 20_000;

/** Calls the member that serves the page. The response is not verified. */
export type Server = <N extends ServedBy<'approver-page'>>(name: N, request: RequestOf<N>) => Promise<AnswerOf<N>>;

function connectionProblem(cause: unknown): Problem {
  const status = cause instanceof ProxyError ? cause.status : 0;
  if (status === 429) return 'busy';
  return status > 500 ? 'party_down' : 'unreachable';
}

/** The session token stays in memory, so it ends with the tab. */
export const serverWith =
  (token?: string): Server =>
  async (name, request) => {
    const { path, body } = httpCall(routeOf(name), request);
    try {
      return (await send(path, body, token, TIMEOUT_MS)) as AnswerOf<typeof name>;
    } catch (cause) {
      throw cause instanceof Refused ? cause : new ProblemError(connectionProblem(cause), { cause });
    }
  };
