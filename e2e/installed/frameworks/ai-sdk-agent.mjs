// The variant `ai` uses generateText of version 6. The variant `ai7` uses streamText of version 7, and a streaming tool.
import { requireApproval, waitForVotes } from '@concordat/client/ai-sdk';

function respond(prompt, nextCalls) {
  const results = prompt.filter(({ role }) => role === 'tool').flatMap(({ content }) => content);
  const content = nextCalls(results.map(({ output }) => output.value ?? output.reason)).map(({ id, input }) => ({
    type: 'tool-call',
    toolCallId: id,
    toolName: 'pay',
    input: JSON.stringify(input),
  }));
  const usage = { inputTokens: { total: 1 }, outputTokens: { total: 1 } };
  return { content, finishReason: { unified: content.length > 0 ? 'tool-calls' : 'stop' }, usage, warnings: [] };
}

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
}) {
  const { generateText, stepCountIs, streamText, tool } = await import(variant);
  const { convertArrayToReadableStream, MockLanguageModelV3 } = await import(`${variant}/test`);
  const model = new MockLanguageModelV3({
    doGenerate: async ({ prompt }) => respond(prompt, nextCalls),
    async doStream({ prompt }) {
      const { content, ...end } = respond(prompt, nextCalls);
      return { stream: convertArrayToReadableStream([...content, { type: 'finish', ...end }]) };
    },
  });
  async function* payInSteps(input, call) {
    yield 'paying';
    yield pay(input, call);
  }
  const original = tool({ inputSchema: schema, execute: variant === 'ai' ? pay : payInSteps });
  const tools = { pay: requireApproval(original, { ...options, pause: !cannotPause }) };
  const messages = JSON.parse(saved ?? '[]');
  async function send(message) {
    messages.push(message);
    const settings = {
      model,
      tools,
      messages,
      stopWhen: stepCountIs(10),
      experimental_context: context,
      toolsContext: { pay: context },
    };
    const added =
      variant === 'ai' ? (await generateText(settings)).response.messages : await streamText(settings).responseMessages;
    messages.push(...added);
  }

  if (action === 'start') await send({ role: 'user', content: conversation });
  if (action === 'approve') {
    const { approvalId } = messages.at(-1).content.at(-1);
    await send({ role: 'tool', content: [{ type: 'tool-approval-response', approvalId, approved: true }] });
  }
  if (action === 'resume')
    for (let votes; (votes = await waitForVotes(messages, tools, { waitMs, context }));) await send(votes);
  save(JSON.stringify(messages));
}
