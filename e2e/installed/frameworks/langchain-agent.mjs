// The variant `graph` runs all calls of a turn in one ToolNode. The variant `agent` uses createAgent, from CommonJS.
import { createRequire } from 'node:module';
import { deserialize, serialize } from 'node:v8';

const load = process.argv.includes('agent') ? createRequire(import.meta.url) : (name) => import(name);
const { requireApproval, waitForVotes } = await load('@concordat/client/langchain');
const { BaseChatModel } = await load('@langchain/core/language_models/chat_models');
const { AIMessage, ToolMessage } = await load('@langchain/core/messages');
const { tool } = await load('@langchain/core/tools');
const { Command, MemorySaver, MessagesAnnotation, START, StateGraph } = await load('@langchain/langgraph');
const { ToolNode, toolsCondition } = await load('@langchain/langgraph/prebuilt');

class ScriptedModel extends BaseChatModel {
  constructor(nextCalls, toolName) {
    super({});
    this.nextCalls = nextCalls;
    this.toolName = toolName;
  }

  _llmType() {
    return 'scripted';
  }

  bindTools() {
    return this;
  }

  async _generate(messages) {
    const results = messages.filter(({ type }) => type === 'tool').map(({ content }) => content);
    const calls = this.nextCalls(results).map(({ id, input }) => ({ id, name: this.toolName, args: input }));
    return { generations: [{ text: '', message: new AIMessage({ content: '', tool_calls: calls }) }] };
  }
}

const createGraph = ({ model, tools, checkpointer }) =>
  new StateGraph(MessagesAnnotation)
    .addNode('model', async ({ messages }) => ({ messages: [await model.invoke(messages)] }))
    // With the whole history, ToolNode skips a call whose id an earlier turn has used.
    .addNode('tools', ({ messages }, config) => new ToolNode(tools).invoke({ messages: messages.slice(-1) }, config))
    .addEdge(START, 'model')
    .addConditionalEdges('model', toolsCondition)
    .addEdge('tools', 'model')
    .compile({ checkpointer });

export async function step({
  action,
  variant,
  cannotPause,
  waitMs,
  schema,
  options,
  saved,
  save,
  pay,
  nextCalls,
  conversation = 'Pay.',
  context,
  name = 'pay',
}) {
  async function* payInSteps(input, { toolCall, context }) {
    yield 'paying';
    const content = await pay(input, { context });
    const messages = [new ToolMessage({ content, tool_call_id: toolCall.id })];
    return [input.invoice === 300 ? new Command({ update: { messages } }) : content, { receipt: input.invoice }];
  }
  const original =
    variant === 'agent'
      ? tool(pay, { name, schema })
      : tool(payInSteps, { name, schema, responseFormat: 'content_and_artifact' });
  const tools = [requireApproval(original, options)];
  const saver = Object.assign(new MemorySaver(), saved && deserialize(Buffer.from(saved, 'base64')));
  const create = variant === 'agent' ? load('langchain').createAgent : createGraph;
  const graph = create({
    model: new ScriptedModel(nextCalls, name),
    tools,
    checkpointer: cannotPause ? undefined : saver,
  });
  const config = { configurable: { thread_id: context?.user ?? conversation }, context };

  if (action === 'start') await graph.invoke({ messages: [{ role: 'user', content: conversation }] }, config);
  if (action === 'approve') await graph.invoke(new Command({ resume: true }), config);
  if (action === 'resume') {
    let result = await graph.getState(config);
    while (await waitForVotes(result, tools, { waitMs })) result = await graph.invoke(null, config);
  }
  save(serialize({ storage: saver.storage, writes: saver.writes }).toString('base64'));
}
