import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ApprovalScene } from '../testing/approval-scene';
import { requireApproval, waitForVotes } from './ai-sdk';

const toolCallId = 'close:0';
const QUESTION = { role: 'user', content: 'Close my account.' };

const callBy = (user: string, messages: readonly object[] = [QUESTION]) => ({
  toolCallId,
  messages,
  context: { user },
});
type Call = ReturnType<typeof callBy>;

const pausedAs = (approvalId: string) => [
  // A chat UI stores the text as a part.
  { role: 'user', content: [{ type: 'text', text: QUESTION.content }] },
  {
    role: 'assistant',
    content: [
      { type: 'tool-call', toolCallId, toolName: 'close', input: {} },
      { type: 'tool-approval-request', toolCallId, approvalId },
    ],
  },
];

const TOOL = {
  needsApproval: (_input: object, _call: Call) => Promise.resolve(false),
  execute: (_input: object, { context }: Call) => Promise.resolve({ closed: context.user }),
  toModelOutput: ({ output }: { input: object; output: { closed: string } }) =>
    Promise.resolve({ type: 'text', value: output.closed }),
};

describe('the adapter for the AI SDK, with a model that reuses call ids', () => {
  let scene: ApprovalScene;
  let folder: string;
  const protect = (store = 'first'): typeof TOOL =>
    requireApproval(TOOL, { kind: 'pay', cost: 1, swarm: scene.payer, store: join(folder, store), waitMs: 0 });

  beforeEach(() => {
    scene = new ApprovalScene();
    folder = mkdtempSync(join(tmpdir(), 'concordat-gate-'));
    jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  });
  afterEach(async () => {
    jest.restoreAllMocks();
    await Promise.all([scene.agent.close(), scene.payer.close()]);
    rmSync(folder, { recursive: true });
  });

  it("runs only the approved user's call if `waitForVotes` does not receive the context", async () => {
    const close = protect();
    for (const user of ['ann', 'bob']) expect(await close.needsApproval({}, callBy(user))).toBe(true);
    await expect(waitForVotes(pausedAs('b'), { close })).rejects.toMatchObject({ code: 'STILL_WAITING' });
    const { tickets } = await scene.agent.tickets.list();
    expect(tickets).toHaveLength(2);
    await scene.approve(tickets[0]!);
    expect(await waitForVotes(pausedAs('b'), { close })).toMatchObject({ content: [{ approved: true }] });
    await expect(close.execute({}, callBy('ann', pausedAs('a')))).rejects.toMatchObject({ code: 'STILL_WAITING' });
    expect(await close.execute({}, callBy('bob', pausedAs('b')))).toEqual({ closed: 'bob' });
  });

  it('runs a generator that an asynchronous `execute` returns, and delivers its last value', async () => {
    scene.policy({ rule: 0 });
    async function* progress(): AsyncGenerator<string> {
      yield await Promise.resolve('closing');
      yield 'closed';
    }
    const options = { kind: 'pay', cost: 1, swarm: scene.payer, store: folder };
    const close = requireApproval({ execute: (_: object, _call: Call) => Promise.resolve(progress()) }, options);
    expect(await close.execute({}, callBy('ann'))).toBe('closed');
  });

  it('gives tools with the same key one result, whatever they have captured', async () => {
    scene.policy({ rule: 0 });
    const options = { kind: 'pay', key: 'close', cost: 1, swarm: scene.payer, store: folder };
    const closeFor = (tenant: string) =>
      requireApproval({ execute: (_: object, _call: Call) => Promise.resolve(tenant) }, options).execute(
        {},
        callBy(''),
      );
    expect([await closeFor('ann'), await closeFor('bob')]).toEqual(['ann', 'ann']);
  });

  it('identifies a call by the option `conversation`, and not by its messages or other context', async () => {
    scene.policy({ rule: 0 });
    const execute = jest.fn((_: object, { context }: { context: { shop?: string } }) => Promise.resolve(context.shop));
    const conversation = ({ shop }: { shop: string }): string => shop;
    const close = requireApproval(
      { execute },
      { kind: 'pay', cost: 1, swarm: scene.payer, store: folder, conversation },
    );
    for (const id of [toolCallId, 'call_9fKq2LmX7tRb41Zc'])
      for (const [nonce, shop] of ['ann', 'bob', 'ann'].entries()) {
        const messages = [{ role: 'user', content: `Attempt ${nonce}` }];
        const call = { toolCallId: id, messages, context: { shop, nonce } };
        expect(await close.execute({}, call)).toBe(shop);
      }
    await expect(close.execute({}, { context: {} })).rejects.toThrow('conversation: must be or return a string');
    expect(execute).toHaveBeenCalledTimes(4);
  });

  it('throws that an action is done if the store lacks its result', async () => {
    scene.policy({ rule: 0 });
    await protect().execute({}, callBy('ann'));
    await expect(protect('second').execute({}, callBy('ann'))).rejects.toMatchObject({ code: 'RESULT_UNAVAILABLE' });
  });
});
