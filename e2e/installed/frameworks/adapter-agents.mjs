// Usage: `node adapter-agents.mjs FRAMEWORK INPUTS`, in a copy of docs/examples/adapters with its dependencies
// installed. Runs an agent of that framework with a scripted model that pays invoices. Prints the payments and the tool
// results that the model received.
import { readFileSync } from 'node:fs';
import { connect, fileStore, withTicket } from '@concordat/client';
import { z } from 'zod';

/**
 * One agent per framework. Each agent runs a scripted model that calls the `pay` tool once for each input. The agent
 * returns the tool's results.
 */
const AGENTS = {
  async langchain(pay, inputs) {
    const { AIMessage } = await import('@langchain/core/messages');
    const { fakeModel } = await import('@langchain/core/testing');
    const { END, MessagesAnnotation, START, StateGraph } = await import('@langchain/langgraph');
    const { ToolNode, toolsCondition } = await import('@langchain/langgraph/prebuilt');
    const model = fakeModel();
    for (const args of inputs) model.respondWithTools([{ name: 'pay', args }]);
    const bound = model.respond(new AIMessage('Finished.')).bindTools([pay]);
    const graph = new StateGraph(MessagesAnnotation)
      .addNode('model', async ({ messages }) => ({ messages: [await bound.invoke(messages)] }))
      .addNode('tools', new ToolNode([pay]))
      .addEdge(START, 'model')
      .addConditionalEdges('model', toolsCondition, ['tools', END])
      .addEdge('tools', 'model');
    const { messages } = await graph.compile().invoke({ messages: [{ role: 'user', content: 'Pay.' }] });
    return messages.filter(({ type }) => type === 'tool').map(({ content }) => content);
  },

  async 'vercel-ai'(pay, inputs) {
    const { generateText, stepCountIs } = await import('ai');
    const { MockLanguageModelV3 } = await import('ai/test');
    const usage = { inputTokens: { total: 1 }, outputTokens: { total: 1 } };
    const turns = inputs.map((input, at) => ({
      content: [{ type: 'tool-call', toolCallId: `call-${at}`, toolName: 'pay', input: JSON.stringify(input) }],
      ...{ finishReason: { unified: 'tool-calls' }, usage, warnings: [] },
    }));
    const model = new MockLanguageModelV3({ doGenerate: async () => turns.shift() });
    const { steps } = await generateText({
      model,
      tools: { pay },
      prompt: 'Pay.',
      stopWhen: stepCountIs(inputs.length),
    });
    return steps.map(({ content }) => content.at(-1)).map(({ output, error }) => output ?? error.message);
  },

  async 'openai-agents'(pay, inputs) {
    const { Agent, Runner } = await import('@openai/agents-core');
    const { assistantMessage, functionCall, ScriptedModel } = await import('@openai/agents-core/testing');
    const turns = inputs.map((input, at) => [functionCall('pay', input, { callId: `call-${at}` })]);
    const model = new ScriptedModel([...turns, [assistantMessage('Finished.')]]);
    const { newItems } = await new Runner({ tracingDisabled: true }).run(
      new Agent({ name: 'payer', model, tools: [pay] }),
      'Pay.',
    );
    return newItems.filter(({ type }) => type === 'tool_call_output_item').map(({ output }) => output);
  },
};

const [kind, inputs] = process.argv.slice(2);
const reach = JSON.parse(readFileSync('swarm.json', 'utf8'));
const { ticketed } = await import(`./${kind}.mjs`);

const [agent, executor] = [await connect(reach), await connect({ ...reach, keyFile: 'agent.json' })];
const paid = [];
const store = await fileStore(`store-${kind}`);
const execute = withTicket(
  executor,
  { kind, store, cost: ({ amount }) => amount },
  (payment) => `payment ${paid.push(payment)}`,
);
const described = {
  name: 'pay',
  description: 'Pays an invoice.',
  schema: z.object({ invoice: z.number(), amount: z.number() }),
  ask: ({ invoice, amount }) => ({ kind, key: `invoice-${invoice}`, costMax: amount }),
};
const reported = await AGENTS[kind](ticketed(agent, described, execute), JSON.parse(inputs));
await Promise.all([agent.close(), executor.close()]);
console.log(JSON.stringify({ paid, told: reported }));
