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

interface Message {
  readonly role: string;
  readonly content: unknown;
}

type Part =
  | { readonly type: 'tool-call'; readonly toolCallId: string; readonly toolName: string; readonly input: unknown }
  | { readonly type: 'tool-approval-request'; readonly approvalId: string; readonly toolCallId: string }
  | { readonly type: 'tool-approval-response'; readonly approvalId: string };

interface CallOptions {
  readonly toolCallId?: string;
  readonly messages?: readonly Message[];
  readonly abortSignal?: AbortSignal;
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

const partsOf = <Type extends Part['type']>(
  messages: readonly Message[],
  type: Type,
): Extract<Part, { type: Type }>[] =>
  messages
    .flatMap(({ content }) => (Array.isArray(content) ? (content as Part[]) : []))
    .filter((part): part is Extract<Part, { type: Type }> => part.type === type);

/** Runs a streaming tool to its end. Its body would otherwise run after the ticket has finished. */
async function finalOutput(output: unknown): Promise<unknown> {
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
 * const tools = { pay: requireApproval(pay, { kind: 'pay', key: ({ invoice }) => `invoice-${invoice}` }) };
 * ```
 */
export function requireApproval<Tool extends object>(
  tool: Tool,
  options: ToolApprovalOptions<InputOf<Tool>> & { readonly kind: string },
): Tool {
  if (typeof (tool as Partial<SdkTool> | undefined)?.execute !== 'function')
    throw new TypeError('the first argument must be an AI SDK tool that has an execute function');
  const original = tool as SdkTool;
  const gate = new ToolGate(tool, '', options);
  // Only the model gets the note about a stored result, so that the tool's output keeps its type. The SDK passes the
  // same input object to `execute` and `toModelOutput`.
  const notes = new WeakMap<object, string>();

  async function needsApproval(input: unknown, { toolCallId: id, messages = [] }: CallOptions): Promise<boolean> {
    // The SDK asks again when the run resumes, and denies the call unless the answer is still true.
    if (partsOf(messages, 'tool-approval-request').some(({ toolCallId }) => toolCallId === id)) return true;
    return (await gate.waitingTicket({ id, input })) !== undefined;
  }

  const changes: SdkTool = {
    ...(gate.pauses && { needsApproval }),
    async execute(input, call = {}) {
      const effect = (approved: unknown): Promise<unknown> => finalOutput(original.execute(approved, call));
      const outcome = await gate.run({ id: call.toolCallId, input }, effect, call.abortSignal);
      if (outcome.repeated) notes.set(Object(input) as object, storedNote(outcome));
      return outcome.result;
    },
    async toModelOutput(result) {
      const { input, output: value = null } = result;
      const output = (await original.toModelOutput?.(result)) ?? {
        type: typeof value === 'string' ? 'text' : 'json',
        value,
      };
      const note = notes.get(input);
      return note === undefined ? output : withNote(output, note);
    },
  };
  return { ...tool, ...changes, [GATE]: gate };
}

/**
 * Waits until the approvers have decided every open approval request of a protected tool. Resolves with the message to
 * append before you run the model again, or with undefined if there is no such request.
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
  options: WaitForVotesOptions = {},
): Promise<ApprovalMessage | undefined> {
  const answered = new Set(partsOf(messages, 'tool-approval-response').map(({ approvalId }) => approvalId));
  const calls = partsOf(messages, 'tool-call');
  const waits = partsOf(messages, 'tool-approval-request').flatMap(({ approvalId, toolCallId: id }) => {
    const call = answered.has(approvalId) ? undefined : calls.findLast(({ toolCallId }) => toolCallId === id);
    const gate = call && gateOf(tools[call.toolName]);
    return gate?.pauses ? [{ approvalId, gate, call: { id, input: call?.input } }] : [];
  });
  const content = (await waitForAll(waits, options)).map(({ approvalId, reason }) => ({
    type: 'tool-approval-response' as const,
    approvalId,
    approved: reason === undefined,
    ...(reason !== undefined && { reason }),
  }));
  return content.length === 0 ? undefined : { role: 'tool', content };
}
