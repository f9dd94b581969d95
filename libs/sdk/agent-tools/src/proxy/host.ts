import { randomUUID } from 'node:crypto';
import { type Writable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { dropOldest, isRecord } from '@concordat/protocol';
import { messageOf } from '@concordat/tooling';
import { type CallRecord, CONFIRM_MS } from './call-records';
import {
  errorReply,
  type Fields,
  INVALID_PARAMS,
  type Message,
  type Reply,
  responseTo,
  resultReply,
  statedVersion,
  textAt,
  withFields,
} from './json-rpc';
import { writeLine } from './lines';

const RESPONSES_REMEMBERED_MAX = 1024;
const TASKS_MAX = 256;

interface Delivery {
  readonly record: CallRecord;
  isCancelled: boolean;
}

interface FinishedTask {
  readonly task: Fields;
  readonly reply: Reply;
  readonly record: CallRecord | undefined;
}

/** Sends the proxy's own messages to the host, and decides when a result counts as delivered. */
export class Host {
  /** The latest results, by request id. The host may have cancelled a request before it read the response. */
  private readonly sent = new Map<string | undefined, Delivery>();
  private readonly unconfirmed = new Set<Delivery>();
  private readonly updates = new Set<Promise<void>>();
  private readonly tasks = new Map<unknown, FinishedTask>();

  constructor(
    private readonly output: Writable,
    private readonly log: (message: string) => void,
  ) {}

  write(line: string): void {
    void writeLine(this.output, line);
  }

  /** Answers a tool call in the form that its request expects. `record` is released when the answer is delivered. */
  answer(request: Message, reply: Reply, record?: CallRecord): void {
    if (statedVersion(request) !== undefined && reply.field === 'result') {
      const resultType = textAt(reply.text, 'resultType') ?? '"complete"';
      this.respond(request, { ...reply, text: withFields(reply.text, { resultType }) }, record);
    } else if (isRecord(request.params['task'])) this.answerAsTask(request, reply, record);
    else this.respond(request, reply, record);
  }

  /** Responds to a request about a task that `answer` created. Returns false for any other message. */
  serveTask(request: Message): boolean {
    const { method, params } = request;
    const found = this.tasks.get(params['taskId']);
    if (found === undefined) return false;
    if (method === 'tasks/result') this.respond(request, found.reply, found.record);
    else if (method === 'tasks/get') this.respond(request, resultReply(found.task));
    else if (method === 'tasks/cancel')
      this.respond(request, errorReply(INVALID_PARAMS, 'the task has already completed'));
    else return false;
    return true;
  }

  /** Treats the response to a cancelled request as lost. Returns false if no result was sent for this id. */
  cancel(id: string): boolean {
    const delivery = this.sent.get(id);
    if (delivery === undefined) return false;
    delivery.isCancelled = true;
    void this.update(delivery.record.keep());
    return this.sent.delete(id);
  }

  /** Notes that the host has reused an id, so that a later cancellation refers to the new request. */
  forget(id: string): void {
    this.sent.delete(id);
  }

  /** Counts all written results as delivered. Call it when the host has continued without cancelling them. */
  confirmAll(): void {
    for (const delivery of this.unconfirmed) this.confirm(delivery);
  }

  /** Resolves when the store has all that is known about deliveries. */
  async flush(): Promise<void> {
    await Promise.all(this.updates);
  }

  /** MCP 2025-11-25 requires a task as the response to a task-augmented call, also if the result is known. */
  private answerAsTask(request: Message, { field, text }: Reply, record: CallRecord | undefined): void {
    const taskId = randomUUID();
    const now = new Date().toISOString();
    const task = { taskId, status: 'completed', ttl: null, createdAt: now, lastUpdatedAt: now };
    const related = { 'io.modelcontextprotocol/related-task': JSON.stringify({ taskId }) };
    const _meta = field === 'result' ? withFields(textAt(text, '_meta') ?? '{}', related) : undefined;
    this.tasks.set(taskId, { task, reply: { field, text: withFields(text, { _meta }) }, record });
    dropOldest(this.tasks, TASKS_MAX);
    this.respond(request, resultReply({ task }));
  }

  private respond(request: Message, reply: Reply, record?: CallRecord): void {
    const line = responseTo(request, reply);
    if (record === undefined) {
      this.write(line);
      return;
    }
    const delivery = { record, isCancelled: false };
    this.sent.set(request.id, delivery);
    dropOldest(this.sent, RESPONSES_REMEMBERED_MAX);
    // The mark precedes the response, so that a repeat through another proxy waits for the release.
    const marked = this.update(record.markSent());
    void Promise.race([marked, pause(CONFIRM_MS, undefined, { ref: false })]).then(async () => {
      if (!(await writeLine(this.output, line))) return;
      this.unconfirmed.add(delivery);
      setTimeout(() => this.confirm(delivery), CONFIRM_MS).unref();
    });
  }

  private confirm(delivery: Delivery): void {
    if (this.unconfirmed.delete(delivery) && !delivery.isCancelled) void this.update(delivery.record.release());
  }

  private update(change: Promise<void>): Promise<void> {
    const update = change
      .catch((thrown: unknown) => this.log(`cannot record whether a result was delivered: ${messageOf(thrown)}`))
      .finally(() => this.updates.delete(update));
    this.updates.add(update);
    return update;
  }
}
