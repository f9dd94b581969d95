import { tryParseJson } from '@concordat/protocol';
import * as sdk from '@openai/agents-core/utils/internal';
import { StateError } from '../index';
import { checkMembers } from './framework-members';
import { internals } from './internals';
import { findGenerated } from './generated-values';
import { RunCall, type RunContext } from './openai-agents-calls';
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

type InputOf<Tool> = Tool extends { needsApproval: (context: never, input: infer Input) => unknown } ? Input : unknown;

interface CallDetails {
  readonly toolCall?: { readonly callId: string };
  readonly signal?: AbortSignal;
}

const ORIGINAL = Symbol.for('concordat.originalTool');

interface FunctionTool {
  readonly name: string;
  readonly outputSchema?: unknown;
  readonly errorFunction?: ((context: unknown, error: unknown, details?: CallDetails) => unknown) | null;
  readonly [ORIGINAL]?: FunctionTool;
  invoke(context: RunContext | undefined, input: string, details?: CallDetails): Promise<unknown>;
}

interface Interruption {
  readonly rawItem: object;
  readonly agent: { readonly tools: readonly object[] };
}

interface RunState<Item> {
  getInterruptions(): Item[];
  approve(item: Item): void;
  reject(item: Item, options: { message: string }): void;
}

interface FunctionCall {
  readonly callId: string;
  readonly name: string;
  readonly namespace?: string;
  readonly arguments: string;
}

/** The start of the text that the SDK returns in place of a tool's exception, unless the tool has an `errorFunction`. */
const DEFAULT_ERROR = 'An error occurred while running the tool. Please try again.';

/**
 * Returns the input as the tool's function will receive it, or undefined if it is invalid. A tool does not expose its
 * parser. The SDK has none for a tool that `tool()` did not create, whose input is then the JSON itself.
 */
function parseInput(tool: FunctionTool, text: string): unknown {
  const parsed = sdk.prepareFunctionToolInput?.(tool, text)?.result;
  if (parsed !== undefined) return parsed.success ? parsed.value : undefined;
  return tryParseJson(text);
}

/** Returns the call as its text describes it, and its record in the run. Returns undefined if the input is invalid. */
async function parseCall(
  tool: FunctionTool,
  gate: ToolGate,
  context: RunContext | undefined,
  id: string | undefined,
  text: string,
): Promise<{ readonly call: ToolCall; readonly inRun: RunCall } | undefined> {
  const input = parseInput(tool, text);
  if (input === undefined) return undefined;
  const sent = tryParseJson(text);
  const generated = await findGenerated(sent, input, () => parseInput(tool, text));
  return { call: { id, input, generated }, inRun: new RunCall(context, id, tool.name, sent, gate.conversation) };
}

/** Runs the original tool with the approved input. The tool would otherwise parse the text again. */
async function invokeWith(
  tool: FunctionTool,
  approved: unknown,
  ...[context, text, details = {}]: Parameters<FunctionTool['invoke']>
): Promise<unknown> {
  const prepared = sdk.prepareFunctionToolInput?.(tool, text);
  if (prepared)
    sdk.setFunctionToolPreparedInput?.(details, { ...prepared, result: { success: true, value: approved } });
  const output = await tool.invoke(context, text, details);
  // The tool threw, so its ticket must become `unsure`, and the model must not be told to try again.
  if (typeof output === 'string' && output.startsWith(DEFAULT_ERROR)) throw new Error(output);
  return output;
}

function withNote(result: unknown, text: string): unknown {
  const items = [result].flat() as ({ readonly type?: string } | null)[];
  const isContent =
    items.length > 0 &&
    items.every(
      (item) => item?.type !== undefined && ['text', 'image', 'file'].includes(item.type) && item.type in item,
    );
  return isContent ? [{ type: 'text', text }, ...items] : `${text} ${asText(result)}`;
}

async function runCall(
  tool: FunctionTool,
  gate: ToolGate,
  ...[context, text, details]: Parameters<FunctionTool['invoke']>
): Promise<unknown> {
  const effect = (approved: unknown): Promise<unknown> => invokeWith(tool, approved, context, text, details);
  try {
    const parsed = await parseCall(tool, gate, context, details?.toolCall?.callId, text);
    if (parsed === undefined)
      throw new StateError(
        'INVALID_FIELD',
        `the input does not match the schema of ${tool.name}: correct it and call again`,
      );
    const { call, inRun } = parsed;
    const isApproved = inRun.isApproved();
    // Only the SDK's runner passes `resumeState`. A program that calls `invoke` itself may be replaying an earlier call.
    const isNew = !isApproved && details !== undefined && 'resumeState' in details;
    const origin = isNew ? inRun.begin(gate.identity?.digest) : inRun.origin(isApproved && gate.pauses);
    const outcome = await gate.run({ ...call, ...origin }, effect, details?.signal);
    inRun.end();
    // A note would violate an output schema.
    const hasNote = outcome.repeated && !tool.outputSchema;
    return hasNote ? withNote(outcome.result, storedNote(outcome)) : outcome.result;
  } catch (thrown) {
    if (!(thrown instanceof StateError)) throw thrown;
    if (!tool.outputSchema) return thrown.message;
    // As in the SDK, only the tool's `errorFunction` can express an error in the tool's output schema.
    if (!tool.errorFunction) throw thrown;
    return tool.errorFunction(context, thrown, details);
  }
}

/**
 * Returns a copy of a function tool of the OpenAI Agents SDK that runs only after the swarm's approval, and at most
 * once per call. A call that needs votes ends the run with an interruption.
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
export function requireApproval<Tool extends { readonly type: 'function'; readonly name: string }>(
  tool: Tool,
  options?: ToolApprovalOptions<InputOf<Tool>, never>,
  ...surplus: []
): Tool {
  internals.checkSurplus('requireApproval', surplus);
  if (typeof (tool as Partial<FunctionTool> | undefined)?.invoke !== 'function')
    throw new TypeError("the first argument must be the result of the Agents SDK's tool()");
  checkMembers('OpenAI Agents', sdk, ['prepareFunctionToolInput', 'setFunctionToolPreparedInput']);
  const original = tool as Tool & FunctionTool;
  const gate = new ToolGate(tool, tool.name, options, requireApproval);
  const invoke: FunctionTool['invoke'] = (...args) => runCall(original, gate, ...args);

  async function needsApproval(context: RunContext | undefined, json: unknown, id?: string): Promise<boolean> {
    const parsed = await parseCall(original, gate, context, id, JSON.stringify(json));
    const call = parsed && { ...parsed.call, ...parsed.inRun.begin(gate.identity?.digest) };
    return call !== undefined && (await gate.waitingTicket(call)) !== undefined;
  }

  return { ...tool, invoke, ...(gate.pauses && { needsApproval }), [GATE]: gate, [ORIGINAL]: original };
}

/** `toolNamespace()` stores the namespace under a symbol that the SDK does not export. */
function isCalled(tool: FunctionTool, { name, namespace }: FunctionCall): boolean {
  const key = Object.getOwnPropertySymbols(tool).find(({ description }) => description === 'functionToolNamespace');
  const own = key && (Reflect.get(tool, key) as string);
  // The call of a deferred tool without a namespace has the tool's name as its namespace.
  const called = namespace && namespace !== name ? `${namespace}.${name}` : name;
  return called === (own ? `${own}.${tool.name}` : tool.name);
}

/**
 * Waits until the approvers have decided every call of a protected tool for which a run has paused, and records their
 * decisions in `state`. Resolves with false if there is no such call. In a new process, use `RunState.fromString`.
 *
 * @example
 * ```ts
 * while (await waitForVotes(result.state)) result = await run(agent, result.state);
 * ```
 */
export async function waitForVotes<Item extends Interruption>(
  state: RunState<Item>,
  options: WaitForVotesOptions = {},
  ...surplus: []
): Promise<boolean> {
  internals.checkOptions('waitForVotes', options, surplus);
  checkMembers('OpenAI Agents', state, ['_context']);
  const { _context: context } = state as { readonly _context?: RunContext };
  const paused = state.getInterruptions().flatMap((item) => {
    const call = item.rawItem as FunctionCall & { readonly type: string };
    const tool = (item.agent.tools as FunctionTool[]).find((each) => isCalled(each, call));
    const gate = gateOf(tool);
    return call.type === 'function_call' && gate?.pauses && tool?.[ORIGINAL]
      ? [{ item, gate, call, tool: tool[ORIGINAL] }]
      : [];
  });
  const waits = [];
  for (const { item, gate, call, tool } of paused) {
    const parsed = await parseCall(tool, gate, context, call.callId, call.arguments);
    // The SDK pauses for malformed JSON without asking the tool. Such a call needs no ticket, and fails when it resumes.
    if (parsed === undefined) state.approve(item);
    else waits.push({ item, gate, call: { ...parsed.call, ...parsed.inRun.origin(true) } });
  }
  for (const { item, reason } of await waitForAll(waits, options)) {
    if (reason === undefined) state.approve(item);
    else state.reject(item, { message: reason });
  }
  return paused.length > 0;
}
