import { type AnswerOf, ApiError, type InputOf, OPERATIONS, type RequestOf } from '@concordat/api';
import { parseLogName } from '@concordat/audit-log';
import { forward } from './forward';
import { type PageAnswers } from './page-answers';
import { type PageAsk } from './page-source';

type LoggerOperation = 'get_log_status' | 'search_log' | 'prove_log_entry';

const LOGGER_TIMEOUT_MS = 5_000;

/** Calls the memory logger with the node id `node`, or any. Throws NO_LOGGER if none responds. */
async function ofLogger<N extends LoggerOperation>(
  ask: PageAsk,
  node: string | undefined,
  name: N,
  request: RequestOf<N>,
): Promise<AnswerOf<N>> {
  const options = { timeoutMs: LOGGER_TIMEOUT_MS, ...(node !== undefined && { node }) };
  const silence = (): ApiError =>
    new ApiError(
      503,
      'NO_LOGGER',
      node === undefined ? 'no memory logger responds' : `the memory logger ${node} does not respond`,
    );
  return (await forward(ask(OPERATIONS[name].verb, request, options), silence)) as AnswerOf<N>;
}

/** Returns one page of a search in the audit log. */
export const searchPageLog = (
  ask: PageAsk,
  { logger, ...query }: InputOf<'search_page_log'>,
): Promise<AnswerOf<'search_log'>> => ofLogger(ask, logger, 'search_log', query);

/**
 * Returns an entry's proof for the head that a member reports, so that the page can compare the two roots. A newer entry
 * is proven for the logger's own head, as is every entry while no member responds.
 */
export async function pageLogProof(
  ask: PageAsk,
  answers: PageAnswers,
  { index, logger }: InputOf<'get_page_log_proof'>,
): Promise<AnswerOf<'get_page_log_proof'>> {
  const heads = await answers.ofMembers('list_log_heads', {}).catch(() => undefined);
  const { log, size: logged } = await ofLogger(ask, logger, 'get_log_status', {});
  const witnessed = heads?.log_heads.find((head) => head.log === log) ?? null;
  const size = witnessed !== null && index < witnessed.size && witnessed.size <= logged ? witnessed.size : logged;
  if (index >= size) throw new ApiError(404, 'UNKNOWN_ENTRY', `entry ${index}: the log has only ${logged} entries`);
  return { proof: await ofLogger(ask, parseLogName(log).logger, 'prove_log_entry', { index, size }), witnessed };
}
