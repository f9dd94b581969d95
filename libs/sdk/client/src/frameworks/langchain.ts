import { AsyncLocalStorage } from 'node:async_hooks';
import { isGeneratorObject } from 'node:util/types';
import { ToolMessage } from '@langchain/core/messages';
import { StateError } from '../index';
import { digestOf } from './conversation';
import { findGenerated, parseWith } from './generated-values';
import { fieldsOf, internals } from './internals';
import {
  type CallConfig,
  checkNode,
  conversationIn,
  pauseOf,
  type WaitingCall,
  waitingCallsIn,
} from './langchain-calls';
import { fromStored, type StoredOutput, toStored } from './langchain-results';
import { loadLangGraph } from './langgraph-module';
import { SiblingCalls } from './sibling-calls';
import type { ToolCall } from './tool-call';
import { GATE, gateOf, type ToolApprovalOptions, ToolGate, waitForAll, type WaitForVotesOptions } from './tool-gate';

export type { ToolApprovalOptions, WaitForVotesOptions, WaitingCall };

type InputOf<Tool> = Tool extends { schema: { '~standard': { types?: { output: infer Input } | undefined } } }
  ? Input
  : Tool extends { func: (input: infer Input) => unknown }
    ? Input
    : unknown;

/** LangChain calls `_call` with these arguments after it has validated the input. */
type CallArguments = [input: unknown, events?: { handleToolEvent(event: unknown): Promise<void> }, config?: CallConfig];

interface StructuredTool {
  readonly name: string;
  readonly schema?: unknown;
  call(input: unknown, ...rest: unknown[]): unknown;
  readonly responseFormat?: string;
  _call(...args: CallArguments): unknown;
}

interface PausedGraph {
  readonly __interrupt__?: readonly { readonly value?: unknown }[];
  readonly tasks?: readonly ({ readonly interrupts?: PausedGraph['__interrupt__'] } | null)[];
}

const siblingsByNode = new WeakMap<object, SiblingCalls<WaitingCall>>();
/** Set during an effect. A protected tool that the effect calls must not pause, because the effect cannot resume. */
const inEffect = new AsyncLocalStorage<true>();
/** The input of the current call before LangChain parsed it. */
const sentInput = new AsyncLocalStorage<unknown>();

const hasArtifact = (tool: StructuredTool): boolean => tool.responseFormat === 'content_and_artifact';

/** Runs the original tool to its end. The body of a generator would otherwise run after the ticket has finished. */
async function outputOf(tool: StructuredTool, ...[input, events, config]: CallArguments): Promise<unknown> {
  const output = await tool._call(input, events, config);
  if (!isGeneratorObject(output)) return internals.completed(output);
  for (;;) {
    const step = await (output as unknown as AsyncGenerator<unknown, unknown>).next();
    if (step.done === true) return step.value;
    await events?.handleToolEvent(step.value);
  }
}

function reply(tool: StructuredTool, toolCallId: string | undefined, output: StoredOutput): unknown {
  const { content, artifact, status = 'success', command } = output;
  const fields = { content, artifact, status, name: tool.name, tool_call_id: toolCallId };
  const value = toolCallId && command === undefined ? new ToolMessage(fields) : content;
  return hasArtifact(tool) ? [value, artifact] : value;
}

/** Runs the tool under its ticket, and returns the value for LangChain. */
async function runCall(
  tool: StructuredTool,
  gate: ToolGate,
  call: ToolCall,
  [, events, config]: CallArguments,
  onEnded?: (message: string) => void,
): Promise<unknown> {
  const toolCallId = config?.toolCall?.id;
  let output: unknown;
  function storedForm(value: unknown): StoredOutput {
    const [content, artifact] = hasArtifact(tool) && Array.isArray(value) ? (value as unknown[]) : [value];
    return toStored(internals.itemsOr(content), artifact, call.id);
  }
  async function effect(input: unknown): Promise<StoredOutput> {
    output = await inEffect.run(true, () => outputOf(tool, input, events, config));
    return storedForm(output);
  }
  const { storedResult } = gate.options;
  const select = storedResult && (async () => storedForm(await storedResult(internals.itemsOr(output))));
  try {
    const outcome = await gate.run(call, effect, config?.signal, select);
    if (!outcome.repeated) return output;
    // Without a tool call id, the result goes to a program, which expects the tool's own result type.
    const stored = outcome.result;
    return reply(tool, toolCallId, toolCallId || stored.command ? await fromStored(outcome, call.id) : stored);
  } catch (thrown) {
    // Some agents end the run if a tool throws. That is right for the tool's own exception, but not for a rejection.
    if (!(thrown instanceof StateError) || !toolCallId || (thrown.code === 'UNSURE' && thrown.cause !== undefined))
      throw thrown;
    if (['REJECTED', 'NO_EFFECT', 'KEY_REUSED'].includes(thrown.code)) onEnded?.(thrown.message);
    return reply(tool, toolCallId, { content: thrown.message, status: 'error' });
  }
}

async function describeCall(
  tool: StructuredTool,
  gate: ToolGate,
  id: string | undefined,
  [input, , config = {}]: CallArguments,
): Promise<ToolCall> {
  return {
    id,
    input,
    conversation: gate.conversation(config) ?? conversationIn(id, config),
    generated: await findGenerated(sentInput.getStore(), input, (sent) => parseWith(tool.schema, sent)),
    pause: await pauseOf(tool.name, config),
  };
}

/** Resolves with the call's output, or with undefined after it has added the call to the node's interrupt. */
async function runOrJoin(
  tool: StructuredTool,
  gate: ToolGate,
  call: ToolCall,
  args: CallArguments,
  { waiting, ended }: SiblingCalls<WaitingCall>,
): Promise<{ readonly output: unknown } | undefined> {
  const name = digestOf([tool.name, call.id, sentInput.getStore() ?? call.input]);
  const onEnded = (message: string): void => void (ended[name] = message);
  const error = call.pause?.ended?.[name];
  if (error !== undefined) {
    onEnded(error);
    return { output: reply(tool, call.id, { content: error, status: 'error' }) };
  }
  // The node itself may retry a call.
  Reflect.deleteProperty(ended, name);
  const ticket = await gate.waitingTicket(call, args[2]?.signal);
  if (ticket === undefined) return { output: await runCall(tool, gate, call, args, onEnded) };
  const pause = { tool: call.pause?.tool ?? gate.identity?.digest, ownsUnmarked: call.pause?.ownsUnmarked ?? false };
  waiting.push({ ...call, pause: { ...pause, ended }, tool: tool.name, ticket });
  return undefined;
}

async function runOrPause(tool: StructuredTool, gate: ToolGate, args: CallArguments): Promise<unknown> {
  const [input, , { configurable = {}, toolCall } = {}] = args;
  checkNode(args[2]);
  gate.checkIdentified(toolCall?.id);
  const node = configurable.__pregel_scratchpad;
  const siblings = (node && siblingsByNode.get(node)) ?? new SiblingCalls<WaitingCall>();
  if (node) siblingsByNode.set(node, siblings);
  // A replayed node makes its calls again, so the number of equal calls before it identifies a deliberate repeat.
  const repeats =
    gate.options.repeat === true ? siblings.count(digestOf([tool.name, sentInput.getStore() ?? input])) : 0;
  const id =
    toolCall?.id || (repeats === 0 ? configurable.checkpoint_ns : `${configurable.checkpoint_ns ?? ''}#${repeats}`);
  const described = describeCall(tool, gate, id, args);
  if (!configurable.__pregel_checkpointer || !node || inEffect.getStore())
    return runCall(tool, gate, await described, args);

  const finished = await siblings.track(described.then((call) => runOrJoin(tool, gate, call, args, siblings)));
  if (finished !== undefined) return finished.output;
  const { interrupt } = await loadLangGraph();
  await siblings.idle();
  // `interrupt` returns each resume value that the node has received, and then throws. No such value is a vote.
  for (;;) interrupt({ concordat: siblings.waiting });
}

/** Counts the definitions of a method along the prototype chain. */
const definitions = (owner: unknown, name: string): number =>
  owner ? Number(Object.hasOwn(owner, name)) + definitions(Object.getPrototypeOf(owner), name) : 0;

/**
 * Returns a copy of a LangChain tool that runs only after the swarm's approval, and at most once per call. In a graph
 * with a checkpointer, a call interrupts the graph until it has its votes. Elsewhere, the call itself waits.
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
export function requireApproval<Tool extends { readonly name: string; readonly schema: unknown }>(
  tool: Tool,
  options?: ToolApprovalOptions<InputOf<Tool>, never>,
  ...surplus: []
): Tool {
  internals.checkSurplus('requireApproval', surplus);
  // A tool that overrides `invoke` could act without calling `_call`, and so without approval.
  if (definitions(tool, '_call') === 0 || definitions(tool, 'invoke') !== 1)
    throw new TypeError(
      "the first argument must be the result of LangChain's tool(), or a StructuredTool that does not override invoke",
    );
  const gate = new ToolGate(tool, tool.name, options, requireApproval);
  const call = (...args: CallArguments): Promise<unknown> => runOrPause(tool as Tool & StructuredTool, gate, args);
  const copy = Object.create(Object.getPrototypeOf(tool) as object, Object.getOwnPropertyDescriptors(tool)) as Tool;
  function parseAndCall(this: unknown, input: unknown, ...rest: unknown[]): unknown {
    const { type, args } = fieldsOf(input);
    return sentInput.run(type === 'tool_call' ? args : input, () =>
      (tool as Tool & StructuredTool).call.call(this, input, ...rest),
    );
  }
  return Object.assign(copy, { [GATE]: gate, call: parseAndCall, _call: call }, 'func' in tool && { func: call });
}

/**
 * Waits until the approvers have decided every call for which a graph has paused. Resolves with false if there is no
 * such call. `paused` is the result of `graph.invoke` or, for example in a new process, of `graph.getState`.
 *
 * @example
 * ```ts
 * while (await waitForVotes(result, tools)) result = await graph.invoke(null, config);
 * ```
 */
export async function waitForVotes(
  paused: object,
  tools: readonly { readonly name: string }[],
  options: WaitForVotesOptions = {},
  ...surplus: []
): Promise<boolean> {
  internals.checkOptions('waitForVotes', options, surplus);
  const { __interrupt__: returned, tasks } = paused as PausedGraph;
  // A graph's own state can also have a field named `tasks`.
  const interrupts = returned ?? [tasks].flat().flatMap((task) => task?.interrupts ?? []);
  const waits = waitingCallsIn(interrupts).map((call) => {
    const gate = gateOf(tools.find(({ name }) => name === call.tool));
    if (gate !== undefined) return { gate, call: call.pause ? call : { ...call, conversation: null } };
    throw new TypeError(
      `tools: has no protected tool named ${call.tool}; pass the tools that requireApproval returned`,
    );
  });
  return (await waitForAll(waits, options)).length > 0;
}
