import { requireApproval, waitForVotes } from '@concordat/client/openai-agents';
import { Agent, Runner, RunState, tool, toolNamespace, Usage } from '@openai/agents-core';
import { assistantMessage, functionCall } from '@openai/agents-core/testing';

export async function step({
  action,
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
  // The runs that have a key also cover namespaces. There, an unprotected tool has the same name.
  const namespace = options.key && 'bank';
  const model = {
    async getResponse({ input }) {
      const results = [input].flat().filter(({ type }) => type === 'function_call_result');
      const calls = nextCalls(results.map(({ output }) => output.text));
      const output = calls.map(({ id, input }) => functionCall(name, input, { callId: id, namespace }));
      return { usage: new Usage(), output: output.length > 0 ? output : [assistantMessage('Finished.')] };
    },
  };
  const original = tool({ name, description: 'Pays an invoice.', parameters: schema, execute: pay });
  const tools = [requireApproval(original, { ...options, pause: !cannotPause })];
  const all = namespace ? [original, ...toolNamespace({ name: namespace, description: 'The bank.', tools })] : tools;
  const agent = new Agent({ name: 'payer', model, tools: all });
  const run = async (input) => (await new Runner({ tracingDisabled: true }).run(agent, input, { context })).state;

  let state = action === 'start' ? await run(conversation) : await RunState.fromString(agent, saved);
  if (action === 'approve') {
    for (const item of state.getInterruptions()) state.approve(item, { alwaysApprove: true });
    state = await run(state);
  }
  if (action === 'resume') while (await waitForVotes(state, { waitMs })) state = await run(state);
  save(state.toString());
}
