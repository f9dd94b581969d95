import { isDeepStrictEqual } from 'node:util';
import type { TicketedResult } from '../index';
import { type ApprovalRequest, callIn, type Message, partsOf } from './ai-sdk-messages';
import { checkMembers } from './framework-members';
import { findGenerated, parseWith } from './generated-values';
import { fieldsOf, internals } from './internals';
import type { ToolCall } from './tool-call';
import {
  asText,
  GATE,
  gateOf,
  storedNote,
  type ToolApprovalOptions,
  ToolGate,
  waitForAll,
  type WaitForVotesOptions,
} from './tool-gate';

export type { ToolApprovalOptions, WaitForVotesOptions };

/** The message that answers the approval requests of a paused run. */
export interface ApprovalMessage {
  role: 'tool';
  content: { type: 'tool-approval-response'; approvalId: string; approved: boolean; reason?: string }[];
}

type InputOf<Tool> =
  NonNullable<Tool[keyof Tool & 'execute']> extends (input: infer Input, options: never) => unknown ? Input : unknown;

interface CallOptions {
  readonly toolCallId?: string;
  readonly messages?: readonly Message[];
  readonly abortSignal?: AbortSignal;
  readonly context?: unknown;
  /** The name of `context` in version 6. */
  readonly experimental_context?: unknown;
}

interface ModelOutput {
  readonly type: string;
  readonly value?: unknown;
}

interface SdkTool {
  execute(input: unknown, options: CallOptions): unknown;
  needsApproval?(input: unknown, options: CallOptions): Promise<boolean>;
  toModelOutput?(result: { readonly input: object; readonly output: unknown }): ModelOutput | Promise<ModelOutput>;
}

const callOf = (gate: ToolGate, input: unknown, options: CallOptions): ToolCall =>
  callIn(
    options.messages ?? [],
    options.toolCallId,
    input,
    options.context ?? options.experimental_context,
    gate.conversation,
  );

/** Runs a streaming tool to its end. Its body would otherwise run after the ticket has finished. */
async function finalOutput(returned: unknown): Promise<unknown> {
  const output: unknown = await returned;
  if (!(Symbol.asyncIterator in Object(output))) return output;
  let last: unknown;
  for await (const each of output as AsyncIterable<unknown>) last = each;
  return last;
}

function withNote({ type, value }: ModelOutput, text: string): ModelOutput {
  if (type === 'content') return { type, value: [{ type: 'text', text }, ...(value as unknown[])] };
  return { type: type.startsWith('error') ? 'error-text' : 'text', value: `${text} ${asText(value)}` };
}

/**
 * Returns a copy of an AI SDK tool that runs only after the swarm's approval, and at most once per call. A call that
 * needs votes ends the run with an approval request. `kind` is required, because these tools have no name.
 *
 * @example
 * ```ts
 * const protectedPay = requireApproval(pay, {
 *   kind: 'pay',
 *   key: ({ invoice }) => `invoice-${invoice}`,
 *   cost: ({ cents }) => cents,
 * });
 * ```
 */
export function requireApproval<Tool extends object>(
  tool: Tool,
  options: ToolApprovalOptions<InputOf<Tool>, never> & { readonly kind: string },
  ...surplus: []
): Tool {
  internals.checkSurplus('requireApproval', surplus);
  if (typeof (tool as Partial<SdkTool> | undefined)?.execute !== 'function')
    throw new TypeError('the first argument must be an AI SDK tool that has an execute function');
  const original = tool as SdkTool;
  const gate = new ToolGate(tool, '', options);
  // Only the model gets the note about a stored result, so that the tool's output keeps its type. The SDK passes the
  // same input object to `execute` and `toModelOutput`.
  const repeats = new WeakMap<object, TicketedResult<unknown>>();

  async function needsApproval(input: unknown, options: CallOptions): Promise<boolean> {
    const context = 'context' in options ? 'context' : 'experimental_context';
    checkMembers('the AI SDK', options, ['toolCallId', 'messages', context]);
    const call = callOf(gate, input, options);
    // The SDK asks again when the run resumes, and denies the call unless the answer is still true.
    return call.pause !== undefined || (await gate.waitingTicket(call)) !== undefined;
  }

  const changes: SdkTool = {
    ...(gate.pauses && { needsApproval }),
    async execute(input, call = {}) {
      const effect = (approved: unknown): Promise<unknown> => finalOutput(original.execute(approved, call));
      const { pause, ...described } = callOf(gate, input, call);
      // Without `pause`, an approval request is the tool's own, and the call has had no ticket before.
      const resumed = pause && { ...pause, mayHaveChanged: gate.pauses, ownsUnmarked: gate.pauses };
      const outcome = await gate.run({ ...described, pause: resumed }, effect, call.abortSignal);
      if (outcome.repeated) repeats.set(Object(input) as object, outcome);
      return outcome.result;
    },
    async toModelOutput(result) {
      const { input, output: value = null } = result;
      const repeat = repeats.get(input);
      const output = (await original.toModelOutput?.(result)) ?? {
        type: typeof value === 'string' ? 'text' : 'json',
        value,
      };
      return repeat === undefined ? output : withNote(output, storedNote(repeat));
    },
  };
  return { ...tool, ...changes, [GATE]: gate };
}

/**
 * On resuming, the SDK parses the model's input again, and rejects the call if a generated value has changed. Without
 * that input in the request, the SDK validates the approved input instead.
 */
async function keepGeneratedValues(request: ApprovalRequest, input: unknown, tool: unknown): Promise<void> {
  const parse = (value: unknown): Promise<unknown> => parseWith(fieldsOf(tool)['inputSchema'], value);
  if ((await findGenerated(request.inputSchemaInput, input, parse)) && isDeepStrictEqual(await parse(input), input))
    Reflect.deleteProperty(request, 'inputSchemaInput');
}

/**
 * Waits until the approvers have decided every open approval request of a protected tool. Resolves with the message to
 * append before you run the model again, or with undefined if there is no such request. If the tools receive a
 * context, pass it as `context`, so that the wait can tell users with identical calls apart.
 *
 * @example
 * ```ts
 * const votes = await waitForVotes(messages, tools);
 * if (votes) await generateText({ model, tools, messages: [...messages, votes] });
 * ```
 */
export async function waitForVotes(
  messages: readonly Message[],
  tools: Readonly<Record<string, object>>,
  given: WaitForVotesOptions & { readonly context?: unknown } = {},
  ...surplus: []
): Promise<ApprovalMessage | undefined> {
  internals.checkOptions('waitForVotes of the AI SDK', given, surplus);
  const { context, ...options } = given;
  const answered = new Set(partsOf(messages, 'tool-approval-response').map(({ approvalId }) => approvalId));
  const requests = messages.flatMap((message, at) =>
    partsOf([message], 'tool-approval-request')
      .filter(({ approvalId }) => !answered.has(approvalId))
      .map((request) => ({ request, history: messages.slice(0, at + 1) })),
  );
  const waits = requests.flatMap(({ request, history }) => {
    const part = partsOf(history, 'tool-call').findLast(({ toolCallId }) => toolCallId === request.toolCallId);
    const tool = part && tools[part.toolName];
    const gate = gateOf(tool);
    return gate?.pauses
      ? [{ request, tool, gate, call: callIn(history, request.toolCallId, part?.input, context, gate.conversation) }]
      : [];
  });
  for (const { request, call, tool } of waits) await keepGeneratedValues(request, call.input, tool);
  const content = (await waitForAll(waits, options)).map(({ request: { approvalId }, reason }) => ({
    type: 'tool-approval-response' as const,
    approvalId,
    approved: reason === undefined,
    ...(reason !== undefined && { reason }),
  }));
  return content.length === 0 ? undefined : { role: 'tool', content };
}
