import { isDeepStrictEqual } from 'node:util';
import {
  type ProtectedFunction,
  requireApproval,
  type RequireApprovalOptions,
  StateError,
  type TicketedResult,
} from '../index';
import { CallLookup, type ProtectedTool, type ToolAction } from './call-lookup';
import { type NamedConversation, namedConversation } from './conversation';
import { internals } from './internals';
import type { ToolCall } from './tool-call';
import { type ToolIdentity, toolIdentity } from './tool-identity';

/** The options of an adapter's `requireApproval`. Functions such as `key` and `cost` receive the tool's input. */
export interface ToolApprovalOptions<Input, Output = unknown> extends Omit<
  RequireApprovalOptions<[Input], Output>,
  'kind' | 'key' | 'repeat' | 'again'
> {
  /**
   * The kind of ticket, which selects the policy. Each tool needs its own kind. Default: the tool's name. Its tickets are
   * then bound to the file that protects it, and after a change of that file only a paused run keeps its ticket.
   */
  readonly kind?: string | undefined;
  /**
   * The idempotency key, such as `invoice-17`. The tool runs at most once per key, so always pass it for payments.
   * By default, each call of the model is its own action, and needs its own approval.
   */
  readonly key?: string | ((input: Input) => string) | undefined;
  /**
   * A call without a tool call id needs `key` or `repeat`. If true, each such call is a new action, unless it resumes.
   * If false, those with equal inputs are one action. True excludes `key`.
   */
  readonly repeat?: boolean | undefined;
  /**
   * Names a call's conversation, in place of the adapter's rules. Calls are then one action if they have the same
   * conversation, id and input. A function receives the tool's context, or in LangChain its config. It excludes `key`.
   */
  readonly conversation?: string | ((context: never) => string) | undefined;
  /** If false, the tool waits for the votes in the call instead of pausing the run. Default: true. */
  readonly pause?: boolean | undefined;
}

/** The options of an adapter's `waitForVotes`. */
export interface WaitForVotesOptions {
  /** After this time, the call rejects with `STILL_WAITING`. 0 only checks. Default: the tool's `waitMs`, or no limit. */
  readonly waitMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The property of a protected tool that holds its gate. It survives copying, and is the same in ESM and CommonJS. */
export const GATE = Symbol.for('concordat.toolGate');

export const gateOf = (tool: object | undefined): ToolGate | undefined =>
  (tool as { readonly [GATE]?: ToolGate } | undefined)?.[GATE];

/** Returns the text that tells the model that a result is a stored one. */
export const storedNote = ({ ticket }: TicketedResult<unknown>): string =>
  `This action has already run (ticket ${ticket.id}) and was not repeated. Its stored result:`;

export const asText = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value ?? null));

const hasCode = (thrown: unknown, code: StateError['code']): boolean =>
  thrown instanceof StateError && thrown.code === code;

const isRefusal = (thrown: unknown): thrown is StateError =>
  thrown instanceof StateError && thrown.code !== 'STILL_WAITING' && thrown.code !== 'UNKNOWN_OUTCOME';

type Waiting = WaitForVotesOptions & Pick<RequireApprovalOptions<[]>, 'onWaiting'>;

/** Connects the calls of one tool to their tickets. Only `run` runs the tool, and only with a granted ticket. */
export class ToolGate implements ProtectedTool {
  readonly pauses: boolean;
  readonly options: ProtectedTool['options'];
  readonly identity: ToolIdentity | undefined;
  readonly conversation: NamedConversation;

  /** `entry` is the adapter's function that the program called. */
  constructor(
    tool: object,
    name: string,
    options: ToolApprovalOptions<never, never> = {},
    entry?: (...args: never[]) => unknown,
  ) {
    internals.checkOptions('requireApproval for a tool', options);
    if (gateOf(tool) !== undefined) throw new TypeError('the tool already requires approval: wrap it only once');
    const { pause = true, kind = name, conversation, ...rest } = options as ToolApprovalOptions<unknown>;
    if (conversation !== undefined && rest.key !== undefined)
      throw new TypeError('conversation: a `key` names one action in all conversations; put the conversation into it');
    this.conversation = namedConversation(conversation);
    this.pauses = pause;
    this.options = { ...rest, kind };
    // Report invalid options now, and not at the model's first call.
    requireApproval<[unknown], undefined>(() => undefined, this.options);
    this.identity = options.kind === undefined && entry ? toolIdentity(tool, entry, options.purpose) : undefined;
  }

  /** Throws a TypeError if neither a tool call id nor the options say whether equal calls are one action. */
  checkIdentified(toolCallId: string | undefined): void {
    const { kind, key, repeat } = this.options;
    if (!toolCallId && key === undefined && repeat === undefined)
      throw new TypeError(
        `a call of ${kind} without a tool call id needs the option \`key\` or \`repeat\`: set \`key\` to name the action, ` +
          '`repeat: true` to run each call, or `repeat: false` to run only the first of all calls with equal inputs',
      );
  }

  /** Requests the call's ticket, and returns its id if the run should pause. A refusal is left for `run` to report. */
  async waitingTicket(call: ToolCall, signal?: AbortSignal): Promise<number | undefined> {
    try {
      if (this.pauses) await this.withAction(call, signal, (action) => this.requestOnly(action, signal));
    } catch (thrown) {
      if (thrown instanceof StateError && thrown.code === 'STILL_WAITING') return thrown.ticket?.id;
      if (!isRefusal(thrown)) throw thrown;
    }
    return undefined;
  }

  /** Waits for the votes. Resolves with the reason if the call may not run. */
  async wait(call: ToolCall, options: WaitForVotesOptions): Promise<string | undefined> {
    const stop = new AbortController();
    const signal = anyOf(stop.signal, options.signal);
    // The reason for a rejection may be another conversation's. `run` then reports the call's own.
    const own = { isCertain: true };
    try {
      await this.withLookup(call, signal, async (lookup) => {
        const { actions, isCertain } = await lookup.candidates();
        own.isCertain = isCertain;
        if (actions.length > 0) await Promise.race(actions.map((each) => this.request(each, { ...options, signal })));
      });
      return undefined;
    } catch (thrown) {
      if (!isRefusal(thrown)) throw thrown;
      const { code, message, ticket } = thrown;
      if (code === 'STILL_RUNNING') throw new StateError('STILL_WAITING', message, { ...(ticket && { ticket }) });
      return own.isCertain ? message : undefined;
    } finally {
      stop.abort();
    }
  }

  /**
   * Waits for any missing votes, and runs the effect at most once with a copy of the approved input. An effect that does
   * not return the tool's own output needs its own `storedResult`.
   */
  async run<Result>(
    call: ToolCall,
    effect: (input: unknown) => Result | Promise<Result>,
    signal?: AbortSignal,
    storedResult = this.options.storedResult,
  ): Promise<TicketedResult<Result>> {
    const outcome = await this.withAction(call, signal, (action) =>
      this.protect(action, effect, { signal }).with({ storedResult }).run(action.input),
    );
    internals.requireResult(outcome);
    // Not every result can carry a note: a program or an output schema may require the tool's own type.
    if (outcome.repeated)
      process.stderr.write(
        `concordat: ${this.options.kind} has already run (ticket ${outcome.ticket.id}), so this call returns the stored result\n`,
      );
    return outcome;
  }

  private withLookup<T>(
    call: ToolCall,
    signal: AbortSignal | undefined,
    use: (lookup: CallLookup) => Promise<T>,
  ): Promise<T> {
    const { timeoutMs } = this.options;
    this.checkIdentified(call.id);
    return internals.withApprovalSwarm(this.options, ({ tickets }) =>
      use(new CallLookup(tickets, this, call, { timeoutMs, signal: anyOf(signal, this.options.signal) })),
    );
  }

  private withAction<T>(
    call: ToolCall,
    signal: AbortSignal | undefined,
    use: (action: ToolAction) => Promise<T>,
  ): Promise<T> {
    return this.withLookup(call, signal, async (lookup) => {
      const action = await lookup.action();
      return use(action).catch(async (thrown: unknown) => {
        // A concurrent replay has requested the ticket first, with its own generated values.
        const now = call.generated && hasCode(thrown, 'KEY_REUSED') ? await lookup.action() : action;
        if (isDeepStrictEqual(now.input, action.input)) throw thrown;
        return use(now);
      });
    });
  }

  /** Does not wait for votes, but for an equal action that is running, because the run must not pause without a ticket. */
  private async requestOnly(action: ToolAction, signal: AbortSignal | undefined): Promise<void> {
    if (action.keyedBy === 'call') return;
    try {
      await this.request(action, { waitMs: 0, signal });
    } catch (thrown) {
      if (!hasCode(thrown, 'STILL_RUNNING')) throw thrown;
      await this.request(action, { signal, onWaiting: () => this.request(action, { waitMs: 0, signal }) });
    }
  }

  private async request(action: ToolAction, waiting: Waiting): Promise<void> {
    await this.protect(action, () => undefined, waiting).request(action.input);
  }

  private protect<Result>(
    { key, keyedBy, caller, tolerance }: ToolAction,
    effect: (input: unknown) => Result | Promise<Result>,
    { waitMs = this.options.waitMs, onWaiting = this.options.onWaiting, signal }: Waiting,
  ): ProtectedFunction<[unknown], Result> {
    return requireApproval(effect, {
      ...this.options,
      ...{ key, repeat: keyedBy === 'call', waitMs, onWaiting, signal: anyOf(signal, this.options.signal) },
      [Symbol.for('concordat.identity')]: { keyedBy, caller, tolerance },
    });
  }
}

const anyOf = (first?: AbortSignal, second?: AbortSignal): AbortSignal | undefined =>
  first && second ? AbortSignal.any([first, second]) : (first ?? second);

/** Waits for the votes on all calls, and adds to each the reason why it may not run. A failure ends every wait. */
export async function waitForAll<Paused extends { readonly gate: ToolGate; readonly call: ToolCall }>(
  paused: readonly Paused[],
  options: WaitForVotesOptions,
): Promise<(Paused & { readonly reason: string | undefined })[]> {
  const { waitMs, signal } = options;
  const waits = paused.map((each) => ({ each, stop: new AbortController() }));
  try {
    return await Promise.all(
      waits.map(async ({ each, stop }) => ({
        ...each,
        reason: await each.gate.wait(each.call, { waitMs, signal: anyOf(stop.signal, signal) }),
      })),
    );
  } finally {
    for (const { stop } of waits) stop.abort();
  }
}
