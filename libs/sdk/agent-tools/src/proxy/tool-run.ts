import { randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { CallSender, type Permit } from './call-sender';
import { awaitTask, pollTask, sendInput } from './follow-up';
import { type HostCall } from './host-call';
import {
  type Fields,
  fieldsOf,
  type Message,
  paramsLike,
  type Reply,
  resultOf,
  resultReply,
  statedVersion,
  textAt,
  withFields,
} from './json-rpc';
import { type ProtectedCall, TOOL_CALL } from './screening';
import { type OwnRequests, UpstreamError } from './upstream';

const INPUT_MS = 10 * 60 * 1000;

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
  private readonly sender: CallSender;

  constructor(
    private readonly own: OwnRequests,
    private readonly permit: Permit,
    private readonly stopping: AbortSignal,
  ) {
    this.sender = new CallSender(own, permit, this.calls, stopping);
  }

  /** Adds an identical call, which is a retry or the next round. */
  join(call: HostCall): void {
    if (call.signal.aborted) return;
    const isNextRound = this.question !== undefined && call.request.params['requestState'] === this.question.state;
    this.add(call, !isNextRound);
    this.sender.onRetry();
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
      return await this.complete(request, params, await this.sender.send(params));
    } finally {
      this.own.progress.delete(progressToken);
    }
  }

  private add(call: HostCall, isRetry: boolean): void {
    call.runningTicket = this.permit.ticket.id;
    this.calls.set(call, isRetry);
    call.signal.addEventListener('abort', () => this.calls.delete(call));
  }

  private async complete(request: Message, params: string, first: Reply): Promise<Reply> {
    let reply = first;
    let result = resultOf(reply);
    for (; result['resultType'] === 'input_required'; result = resultOf(reply)) {
      const round = { inputResponses: await this.askHost(result), requestState: textAt(reply.text, 'requestState') };
      reply = await sendInput(this.own, TOOL_CALL, withFields(params, round));
    }
    if (result['resultType'] === 'task')
      return pollTask(this.own, paramsLike(request, { taskId: result['taskId'] }), (task) => this.askHost(task));
    const { taskId } = fieldsOf(result['task']);
    return taskId === undefined || statedVersion(request) !== undefined
      ? reply
      : awaitTask(this.own, JSON.stringify({ taskId }));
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
}
