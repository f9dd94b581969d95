import { type CallRecord } from './call-records';
import { type Host } from './host';
import { type Fields, type Message, PROGRESS, type Reply, textAt, withFields } from './json-rpc';

/** One request of the host for a protected tool, until it is answered or cancelled. */
export class HostCall {
  private readonly over = new AbortController();
  /** Aborts when the host no longer waits for this request. The request must not start the tool after that. */
  readonly signal = this.over.signal;
  /** The ticket under which the tool runs, once it does. */
  runningTicket: number | undefined;
  /** The host's reason, which may be empty, if the host has cancelled the request. */
  cancelReason: string | undefined;
  private readonly progressToken: string | undefined;
  private ownSteps = 0;

  constructor(
    readonly request: Message,
    private readonly host: Host,
    /** The value of `performance.now()` at which the request stops waiting for votes or for the server. */
    readonly endMs: number,
  ) {
    this.progressToken = textAt(request.text, 'params', '_meta', 'progressToken');
  }

  /** Sends the answer, unless the request has ended. `record` is given with a final answer. */
  answer(reply: Reply, record?: CallRecord): void {
    if (!this.signal.aborted) this.host.answer(this.request, reply, record);
    this.end();
  }

  cancel(reason: unknown): void {
    this.cancelReason = typeof reason === 'string' ? reason : '';
    this.end();
  }

  end(): void {
    this.over.abort();
  }

  reportWaiting(message: string): void {
    this.notify({ progress: this.ownSteps++, message });
  }

  /** Relays the tool's progress. The value must increase with each notification, so it follows the steps of the wait. */
  relayProgress(params: Fields): void {
    const shifted = (value: unknown): unknown => (typeof value === 'number' ? value + this.ownSteps : value);
    this.notify({ ...params, progress: shifted(params['progress']), total: shifted(params['total']) });
  }

  private notify(params: Fields): void {
    const { progressToken } = this;
    if (progressToken === undefined || this.signal.aborted) return;
    const text = withFields(JSON.stringify(params), { progressToken });
    this.host.write(`{"jsonrpc":"2.0","method":"${PROGRESS}","params":${text}}`);
  }
}
