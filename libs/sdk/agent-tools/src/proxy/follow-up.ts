import { setTimeout as pause } from 'node:timers/promises';
import { Backoff, OUTAGE_MS } from './backoff';
import {
  errorOf,
  type Fields,
  INVALID_PARAMS,
  INVALID_REQUEST,
  METHOD_NOT_FOUND,
  type Reply,
  replyIn,
  resultOf,
  withFields,
} from './json-rpc';
import { type OwnRequests, RESPONSE_MS, UpstreamError } from './upstream';

// The requests that follow the first one of a run. The tool has begun, so giving up makes its ticket unsure.

const TASK_POLL_MS = 1000;
const FINAL_CODES: readonly unknown[] = [INVALID_REQUEST, METHOD_NOT_FOUND, INVALID_PARAMS];

const lostTask = (): UpstreamError => new UpstreamError("the tool's task was cancelled or has expired", true);

function asFailure(thrown: unknown): UpstreamError {
  if (thrown instanceof UpstreamError) return thrown;
  throw thrown;
}

/** Returns the failure to retry after a request about a task. Throws if the server does not know the task. */
function taskFailure(outcome: Reply | UpstreamError): UpstreamError {
  if (outcome instanceof UpstreamError) return outcome;
  const { code, message } = errorOf(outcome);
  if (FINAL_CODES.includes(code) || /task.*(not found|expired)|(unknown|no such) task/i.test(String(message)))
    throw lostTask();
  return new UpstreamError(`the MCP server cannot report on the tool's task (error ${Number(code)})`, true);
}

const isResult = (outcome: Reply | UpstreamError): outcome is Reply & { readonly field: 'result' } =>
  'field' in outcome && outcome.field === 'result';

async function readTask(own: OwnRequests, params: string): Promise<Reply> {
  const backoff = new Backoff(OUTAGE_MS);
  for (;;) {
    const outcome = await own.request('tasks/get', params, { timeoutMs: RESPONSE_MS }).catch(asFailure);
    if (isResult(outcome)) return outcome;
    await backoff.wait(taskFailure(outcome), own.ended);
  }
}

/** Sends the host's input to a running tool. Sends it again only if the server certainly did not process it. */
export async function sendInput(own: OwnRequests, method: string, params: string): Promise<Reply> {
  const backoff = new Backoff(OUTAGE_MS);
  for (;;) {
    const outcome = await own.request(method, params, {}).catch(asFailure);
    if (!(outcome instanceof UpstreamError)) return outcome;
    if (outcome.mayHaveRun) throw outcome;
    await backoff.wait(outcome, own.ended);
  }
}

/** The result of a failed task must not count as a success. */
function endOfTask(status: 'completed' | 'failed', reply: Reply): Reply {
  if (status === 'completed' || reply.field === 'error' || resultOf(reply)['isError'] === true) return reply;
  throw new UpstreamError("the tool's task has failed without an error", true);
}

/** Follows a task of MCP 2025-11-25. An error is the tool's outcome only if the task has failed. */
export async function awaitTask(own: OwnRequests, params: string): Promise<Reply> {
  // A gateway may end the long request for the result any number of times while the task works.
  const whileWorking = new Backoff();
  const afterEnd = new Backoff(OUTAGE_MS);
  for (let backoff = whileWorking; ;) {
    const outcome = await own.request('tasks/result', params, {}).catch(asFailure);
    if (isResult(outcome)) return outcome;
    const isReply = !(outcome instanceof UpstreamError);
    if (!isReply) await backoff.wait(outcome, own.ended);
    const { status } = resultOf(await readTask(own, params));
    if (status === 'failed' && isReply) return outcome;
    if (status === 'completed' || status === 'failed') backoff = afterEnd;
    else if (status !== 'working' && status !== 'input_required') throw lostTask();
    if (isReply) await backoff.wait(taskFailure(outcome), own.ended);
  }
}

/** Follows a task of the tasks extension of MCP 2026-07-28. `askHost` resolves with the JSON text of the input. */
export async function pollTask(
  own: OwnRequests,
  params: string,
  askHost: (task: Fields) => Promise<string | undefined>,
): Promise<Reply> {
  for (;;) {
    const reply = await readTask(own, params);
    const task = resultOf(reply);
    const { status, pollIntervalMs = TASK_POLL_MS } = task;
    if (status === 'completed' || status === 'failed') return endOfTask(status, replyIn(reply.text));
    // After a failed update, the next poll shows whether the input has arrived.
    if (status === 'input_required')
      await sendInput(own, 'tasks/update', withFields(params, { inputResponses: await askHost(task) })).catch(
        asFailure,
      );
    else if (status !== 'working') throw lostTask();
    await pause(Math.min(Number(pollIntervalMs), 10 * TASK_POLL_MS));
  }
}
