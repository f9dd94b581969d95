// The adapters import the client only from '../index', which stays outside their bundles. A program therefore has one
// copy of the client's classes and connections.
import {
  actionDigest,
  type ProtectedFunction,
  requireApproval,
  type RequireApprovalOptions,
  StateError,
  type TicketedResult,
} from '../index';

/** The options of an adapter's `requireApproval`. Functions such as `key` and `cost` receive the tool's input. */
export interface ToolApprovalOptions<Input> extends Omit<RequireApprovalOptions<[Input]>, 'key' | 'again'> {
  /**
   * The idempotency key, such as `invoice-17`. The tool runs at most once per key, so always pass it for payments.
   * Default: a digest of the tool call's id and input, so that each call of the model needs its own approval.
   */
  readonly key?: string | ((input: Input) => string) | undefined;
  /** If false, the tool waits for the votes in the call instead of pausing the run. Default: true. */
  readonly pause?: boolean | undefined;
}

/** The options of an adapter's `waitForVotes`. */
export interface WaitForVotesOptions {
  /** After this time, the call rejects with `STILL_WAITING`. 0 only checks. Default: the tool's `waitMs`, or no limit. */
  readonly waitMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** One call of a tool. Its `id` stays the same when the framework resumes or replays the call. */
export interface ToolCall {
  readonly id: string | undefined;
  readonly input: unknown;
}

/** The property of a protected tool that holds its gate. It survives copying, and is the same in ESM and CommonJS. */
export const GATE = Symbol.for('concordat.toolGate');

export const gateOf = (tool: object | undefined): ToolGate | undefined =>
  (tool as { readonly [GATE]?: ToolGate } | undefined)?.[GATE];

/** Returns the text that tells the model that a result is a stored one. */
export const storedNote = ({ ticket, warning }: TicketedResult<unknown>): string =>
  `This action has already run (ticket ${ticket.id}) and was not repeated${warning ? ` (${warning})` : ''}. Its stored result:`;

export const asText = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value ?? null));

const isRefusal = (thrown: unknown): thrown is StateError =>
  thrown instanceof StateError && thrown.code !== 'STILL_WAITING' && thrown.code !== 'UNKNOWN_OUTCOME';

/** Connects the calls of one tool to their tickets. Only `run` runs the tool, and only with a granted ticket. */
export class ToolGate {
  readonly pauses: boolean;
  private readonly options: RequireApprovalOptions<[unknown]> & { readonly kind: string };

  constructor(tool: object, name: string, options: ToolApprovalOptions<never> = {}) {
    if (gateOf(tool) !== undefined) throw new TypeError('the tool already requires approval: wrap it only once');
    const { pause = true, kind = name, ...rest } = options as ToolApprovalOptions<unknown>;
    this.pauses = pause;
    this.options = { ...rest, kind };
    // Report invalid options now, and not at the model's first call.
    requireApproval<[unknown], undefined>(() => undefined, this.options);
  }

  /** Requests the call's ticket, and returns its id if the run should pause. A refusal is left for `run` to report. */
  async waitingTicket(call: ToolCall, signal?: AbortSignal): Promise<number | undefined> {
    try {
      if (this.pauses) await this.protect(call, () => undefined, { waitMs: 0, signal }).request(call.input);
    } catch (thrown) {
      if (thrown instanceof StateError && thrown.code === 'STILL_WAITING') return thrown.ticket?.id;
      if (!isRefusal(thrown)) throw thrown;
    }
    return undefined;
  }

  /** Waits for the votes. Resolves with the reason if the call may not run. */
  async wait(call: ToolCall, options: WaitForVotesOptions): Promise<string | undefined> {
    try {
      await this.protect(call, () => undefined, options).request(call.input);
      return undefined;
    } catch (thrown) {
      if (!isRefusal(thrown)) throw thrown;
      return thrown.message;
    }
  }

  /** Waits for any missing votes, and runs the effect at most once with a copy of the approved input. */
  async run<Result>(
    call: ToolCall,
    effect: (input: unknown) => Result | Promise<Result>,
    signal?: AbortSignal,
  ): Promise<TicketedResult<Result>> {
    const outcome = await this.protect(call, effect, { signal }).run(call.input);
    // Not every result can carry a note: a program or an output schema may require the tool's own type.
    if (outcome.repeated)
      process.stderr.write(
        `concordat: ${this.options.kind} has already run (ticket ${outcome.ticket.id}), so this call returns the stored result\n`,
      );
    return outcome;
  }

  /** The key includes the action's digest, because some model providers use the same call id in every response. */
  private callKey({ id, input }: ToolCall): string {
    const { kind, resource } = this.options;
    const named = typeof resource === 'function' ? resource(input) : resource;
    const digest = actionDigest({ kind, resource: named, arguments: input ?? null });
    return `tool/${actionDigest({ kind, arguments: [id ?? '', digest] })}`;
  }

  private protect<Result>(
    call: ToolCall,
    effect: (input: unknown) => Result | Promise<Result>,
    { waitMs = this.options.waitMs, signal }: WaitForVotesOptions,
  ): ProtectedFunction<[unknown], Result> {
    const key = this.options.key ?? this.callKey(call);
    return requireApproval(effect, { ...this.options, key, waitMs, signal: anyOf(signal, this.options.signal) });
  }
}

const anyOf = (first?: AbortSignal, second?: AbortSignal): AbortSignal | undefined =>
  first && second ? AbortSignal.any([first, second]) : (first ?? second);

/** Waits for the votes on all calls, and adds to each the reason why it may not run. A failure ends every wait. */
export async function waitForAll<Paused extends { readonly gate: ToolGate; readonly call: ToolCall }>(
  paused: readonly Paused[],
  options: WaitForVotesOptions,
): Promise<(Paused & { readonly reason: string | undefined })[]> {
  const waits = paused.map((each) => ({ each, stop: new AbortController() }));
  try {
    return await Promise.all(
      waits.map(async ({ each, stop }) => ({
        ...each,
        reason: await each.gate.wait(each.call, { ...options, signal: anyOf(stop.signal, options.signal) }),
      })),
    );
  } finally {
    for (const { stop } of waits) stop.abort();
  }
}
