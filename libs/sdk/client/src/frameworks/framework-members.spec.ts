import { requireApproval } from './ai-sdk';
import { checkNode } from './langchain-calls';
import { RunCall } from './openai-agents-calls';
import { ToolGate } from './tool-gate';

let printed: jest.SpyInstance;
beforeEach(() => {
  printed = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  jest.spyOn(ToolGate.prototype, 'waitingTicket').mockResolvedValue(undefined);
});
afterEach(() => jest.restoreAllMocks());

const TOOL = { execute: () => 'paid', needsApproval: (_input: object, _call: object) => Promise.resolve(false) };
const IN_NODE = { checkpoint_ns: 'tools:1', __pregel_checkpointer: {}, __pregel_task_id: '1' };

describe('an adapter whose framework lacks a member', () => {
  it.each<[string, string, () => unknown]>([
    ['__pregel_scratchpad', '@langchain/langgraph', () => checkNode({ configurable: IN_NODE })],
    [
      '_mergeApprovals',
      '@openai/agents-core',
      () => new RunCall({ toJSON: () => ({ approvals: {} }) }, 'call_0', 'pay', {}).begin(undefined),
    ],
    [
      'experimental_context',
      'ai',
      () => requireApproval(TOOL, { kind: 'pay' }).needsApproval({}, { toolCallId: 'call_0', messages: [] }),
    ],
  ])('warns once of %s, and names the tested version of %s', async (member, name, call) => {
    for (const _ of [1, 2]) await call();
    expect(printed.mock.calls).toEqual([[expect.stringMatching(`lacks \`${member}\`.*tested version: ${name} \\d`)]]);
  });

  it('does not warn if a program calls the tool outside a graph or a run', () => {
    checkNode({ configurable: { thread_id: 'a' } });
    new RunCall(undefined, 'call_0', 'pay', {}).begin(undefined);
    expect(printed).not.toHaveBeenCalled();
  });
});
