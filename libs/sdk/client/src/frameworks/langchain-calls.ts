import { conversationOf, digestOf } from './conversation';
import { checkMembers } from './framework-members';
import { fieldsOf } from './internals';
import type { Pause, ToolCall } from './tool-call';

/** A tool call that waits for votes. The value of the adapter's interrupt is `{ concordat: WaitingCall[] }`. */
export interface WaitingCall extends ToolCall {
  readonly tool: string;
  readonly ticket: number;
}

interface Checkpointer {
  getTuple?(
    config: object,
  ): Promise<{ readonly pendingWrites?: [task: string, channel: string, value: unknown][] } | undefined>;
}

export interface CallConfig {
  readonly signal?: AbortSignal;
  readonly toolCall?: { readonly id?: string };
  readonly context?: unknown;
  readonly state?: unknown;
  readonly metadata?: { readonly langgraph_node?: string };
  readonly configurable?: {
    readonly thread_id?: unknown;
    /** Identifies one execution of a node, and stays the same when the node is replayed. */
    readonly checkpoint_ns?: string;
    /** The current checkpoint of the graph and of its parents, by their namespaces. */
    readonly checkpoint_map?: Readonly<Record<string, string>>;
    readonly __pregel_checkpointer?: Checkpointer;
    readonly __pregel_resuming?: boolean;
    readonly __pregel_task_id?: string;
    /** One object for each attempt to run a node. */
    readonly __pregel_scratchpad?: { readonly currentTaskInput?: unknown };
  };
}

/** Checks the config of a call if its public fields show that the call runs in a graph. */
export function checkNode({ configurable = {}, metadata }: CallConfig = {}): void {
  if (configurable.checkpoint_ns || metadata?.langgraph_node !== undefined)
    checkMembers('LangGraph', configurable, ['__pregel_scratchpad', '__pregel_checkpointer', '__pregel_task_id']);
}

export const waitingCallsIn = (interrupts: readonly unknown[]): WaitingCall[] =>
  interrupts.flatMap((each) => (fieldsOf(fieldsOf(each)['value'])['concordat'] ?? []) as WaitingCall[]);

/** In a graph, the model's message identifies the turn. Unlike the node's execution, it survives a fork and `updateState`. */
export function conversationIn(
  id: string | undefined,
  { configurable = {}, context, state }: CallConfig,
): string | undefined {
  const { thread_id: thread, checkpoint_ns: execution, __pregel_scratchpad: node } = configurable;
  const input = state ?? node?.currentTaskInput;
  const messages = (Array.isArray(input) ? input : [fieldsOf(input)['messages'] ?? []].flat()).map(fieldsOf);
  const message = messages.findLast((each) =>
    [each['tool_calls'] ?? []].flat().some((call) => fieldsOf(call)['id'] === id),
  );
  const own = Object.entries(configurable).filter(([name]) => !/^(__|checkpoint_)/.test(name));
  const fields = { ...Object.fromEntries(own), ...(context !== undefined && { context }), ...fieldsOf(context) };
  return conversationOf(id, {
    // A program may resume a saved thread with another context, or without one.
    context: configurable.__pregel_checkpointer && thread !== undefined ? { thread_id: thread } : fields,
    turn: execution ? digestOf(thread === undefined ? execution : [thread, message?.['id'] ?? execution]) : undefined,
    history: () => messages.map((each) => [each['content'], each['tool_calls']]),
  });
}

/** Reads the interrupt with which the current node paused. LangGraph does not pass it to the resumed node. */
export async function pauseOf(tool: string, { configurable = {} }: CallConfig): Promise<Pause | undefined> {
  if (configurable.__pregel_resuming !== true) return undefined;
  const graph = (configurable.checkpoint_ns ?? '').split('|').slice(0, -1).join('|');
  const saved = await configurable.__pregel_checkpointer?.getTuple?.({
    configurable: { ...configurable, checkpoint_ns: graph, checkpoint_id: configurable.checkpoint_map?.[graph] },
  });
  const calls = waitingCallsIn(
    (saved?.pendingWrites ?? [])
      .filter(([task, channel]) => task === configurable.__pregel_task_id && channel === '__interrupt__')
      .flatMap(([, , value]) => value),
  );
  if (calls.length === 0) return undefined;
  return {
    tool: calls.find((call) => call.tool === tool)?.pause?.tool,
    ended: calls[0]?.pause?.ended,
    ownsUnmarked: calls.every(({ pause }) => pause?.ownsUnmarked ?? true),
  };
}
