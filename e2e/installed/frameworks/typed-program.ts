/** A program that uses every adapter with its framework's types. When it runs, it prints three errors for bad input. */
export const TYPED_PROGRAM = `
import type { SwarmClient } from '@concordat/client';
import * as forAi from '@concordat/client/ai-sdk';
import * as forLangChain from '@concordat/client/langchain';
import * as forAgents from '@concordat/client/openai-agents';
import { tool as langChainTool } from '@langchain/core/tools';
import { Agent, run, tool as agentsTool } from '@openai/agents-core';
import { type ModelMessage, tool as aiTool } from 'ai';
import { z } from 'zod';

async function use(swarm: SwarmClient, messages: ModelMessage[]) {
  const schema = z.object({ cents: z.number() });

  const first = forLangChain.requireApproval(langChainTool(({ cents }) => cents, { name: 'pay', schema }), { swarm, cost: ({ cents }) => cents });
  (await first.invoke({ cents: 1 })).toFixed();
  // @ts-expect-error: the tool keeps its input type
  await first.invoke({ cents: '1' });
  // @ts-expect-error: the input has no such field
  forLangChain.requireApproval(first, { cost: ({ euros }) => euros });

  const second = forAi.requireApproval(aiTool({ inputSchema: schema, execute: ({ cents }) => cents }), { swarm, kind: 'pay', cost: ({ cents }) => cents });
  // @ts-expect-error: the tool keeps its input type
  second.execute?.({ cents: '1' }, { toolCallId: '', messages });
  // @ts-expect-error: the input has no such field
  forAi.requireApproval(second, { kind: 'pay', cost: ({ euros }) => euros });
  forAi.requireApproval(second, { kind: 'pay', conversation: (context: { chat: string }) => context.chat, storedResult: (cents: number) => cents > 0 });
  messages.push((await forAi.waitForVotes(messages, { second }))!);

  const third = forAgents.requireApproval(agentsTool({ name: 'pay', description: '', parameters: schema, execute: ({ cents }) => cents }), { swarm, cost: ({ cents }) => cents });
  // @ts-expect-error: the input has no such field
  forAgents.requireApproval(third, { cost: ({ euros }) => euros });
  await forAgents.waitForVotes((await run(new Agent({ name: 'payer', tools: [third] }), 'Pay.')).state);
}

for (const { requireApproval } of [forLangChain, forAi, forAgents]) {
  try {
    (requireApproval as Function)(use);
  } catch (error) {
    console.log(String(error));
  }
}
`;
