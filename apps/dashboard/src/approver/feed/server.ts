import type { AnswerOf, RequestOf, ServedBy } from '@concordat/api';
import { httpCall, routeOf } from '@concordat/api/routes';
import { Refused, send } from '../../feed/requests';
import { ProblemError } from '../model/problems';

const TIMEOUT_MS = 20_000;

/** Calls the member that serves the page. The response is not verified. */
export type Server = <N extends ServedBy<'approver-page'>>(name: N, request: RequestOf<N>) => Promise<AnswerOf<N>>;

/** The session token stays in memory, so it ends with the tab. */
export const serverWith =
  (token?: string): Server =>
  async (name, request) => {
    const { path, body } = httpCall(routeOf(name), request);
    try {
      return (await send(path, body, token, TIMEOUT_MS)) as AnswerOf<typeof name>;
    } catch (cause) {
      throw cause instanceof Refused ? cause : new ProblemError('unreachable', { cause });
    }
  };
