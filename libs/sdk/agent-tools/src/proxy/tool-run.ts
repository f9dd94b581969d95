import { randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { EffectError } from '@concordat/client';
import { type HostCall } from './host-call';
import {
  type Fields,
  fieldsOf,
  type Message,
  paramsLike,
  type Reply,
  replyIn,
  resultOf,
  resultReply,
  statedVersion,
  textAt,
  withFields,
} from './json-rpc';
import { type ProtectedCall, TOOL_CALL } from './screening';
import { type OwnRequests, UpstreamError } from './upstream';

const INPUT_MS = 10 * 60 * 1000;
const TASK_POLL_MS = 1000;

/**
 * One run of an approved tool, through all its rounds and to the end of its task. The run outlives the host's request.
 * The server is not told of a cancellation, because it would then send no result, and the outcome would be unknown.
 */
export class ToolRun {
  /** The requests that wait for the run. The value is true for a retry. */
  readonly calls = new Map<HostCall, boolean>();
  /** The server's open request for input. Only a call that returns its random `state` continues the run, and only once. */
  private question: { readonly state: string; readonly reply: Reply } | undefined;
  private readonly events = new EventEmitter();

  constructor(
    private readonly own: OwnRequests,
    private readonly ticket: number,
    private readonly stopping: AbortSignal,
  ) {}

  /** Adds an identical call, which is a retry or the next round. */
  join(call: HostCall): void {
    if (call.signal.aborted) return;
    const isNextRound = this.question !== undefined && call.request.params['requestState'] === this.question.state;
    this.add(call, !isNextRound);
    if (isNextRound) {
      this.question = undefined;
      this.events.emit('input', call.request);
    } else if (this.question !== undefined) call.answer(this.question.reply);
  }

  /** Resolves with the tool's final reply. Rejects with an EffectError if the server did not receive the call. */
  async run(call: HostCall, { tool, input }: ProtectedCall): Promise<Reply> {
    const { request } = call;
    const progressToken = randomUUID();
    const _meta = { ...fieldsOf(request.params['_meta']), progressToken };
    const params = JSON.stringify({ name: tool, arguments: input, task: request.params['task'], _meta });
    this.add(call, false);
    this.own.progress.set(progressToken, (progress) => this.calls.forEach((_, each) => each.relayProgress(progress)));
    try {
      const first = await this.own.request(TOOL_CALL, params).catch((thrown: unknown) => {
        throw thrown instanceof UpstreamError && !thrown.mayHaveRun
          ? new EffectError('no_effect', thrown.message)
          : thrown;
      });
      return await this.complete(request, params, first);
    } finally {
      this.own.progress.delete(progressToken);
    }
  }

  private add(call: HostCall, isRetry: boolean): void {
    call.runningTicket = this.ticket;
    this.calls.set(call, isRetry);
    call.signal.addEventListener('abort', () => this.calls.delete(call));
  }

  private async complete(request: Message, params: string, first: Reply): Promise<Reply> {
    let reply = first;
    let result = resultOf(reply);
    for (; result['resultType'] === 'input_required'; result = resultOf(reply)) {
      const round = { inputResponses: await this.askHost(result), requestState: textAt(reply.text, 'requestState') };
      reply = await this.own.request(TOOL_CALL, withFields(params, round));
    }
    if (result['resultType'] === 'task') return this.pollTask(request, result['taskId']);
    const { taskId } = fieldsOf(result['task']);
    return taskId === undefined || statedVersion(request) !== undefined ? reply : this.awaitTask(taskId);
  }

  /** Resolves with the JSON text of the host's responses. */
  private async askHost({ inputRequests }: Fields): Promise<string | undefined> {
    const state = randomUUID();
    const reply = resultReply({ resultType: 'input_required', inputRequests, requestState: state });
    const timer = setTimeout(() => this.events.emit('error', new Error('timeout')), INPUT_MS);
    const input = once(this.events, 'input', { signal: this.stopping });
    this.question = { state, reply };
    for (const call of this.calls.keys()) call.answer(reply);
    try {
      return textAt(((await input) as [Message])[0].text, 'params', 'inputResponses');
    } catch {
      throw new UpstreamError('the tool asked for input, and the host sent none', true);
    } finally {
      clearTimeout(timer);
    }
  }

  /** Follows a task of MCP 2025-11-25. An error is the tool's outcome only if the task has failed. */
  private async awaitTask(taskId: unknown): Promise<Reply> {
    const params = JSON.stringify({ taskId });
    const reply = await this.own.request('tasks/result', params);
    if (reply.field === 'result' || resultOf(await this.own.request('tasks/get', params))['status'] === 'failed')
      return reply;
    throw lostTask();
  }

  /** Follows a task of the tasks extension of MCP 2026-07-28. */
  private async pollTask(request: Message, taskId: unknown): Promise<Reply> {
    const params = paramsLike(request, { taskId });
    for (;;) {
      const reply = await this.own.request('tasks/get', params);
      const task = resultOf(reply);
      const { status, pollIntervalMs = TASK_POLL_MS } = task;
      if (status === 'completed' || status === 'failed') return replyIn(reply.text);
      if (status === 'input_required')
        await this.own.request('tasks/update', withFields(params, { inputResponses: await this.askHost(task) }));
      else if (status !== 'working') throw lostTask();
      await pause(Math.min(Number(pollIntervalMs), 10 * TASK_POLL_MS));
    }
  }
}

const lostTask = (): UpstreamError => new UpstreamError("the tool's task was cancelled or has expired", true);
