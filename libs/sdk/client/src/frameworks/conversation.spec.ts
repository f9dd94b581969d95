import { conversationOf, isRandomId } from './conversation';
import { conversationIn } from './langchain-calls';
import { RunCall, type RunContext } from './openai-agents-calls';

const RANDOM_ID = 'call_9fKq2LmX7tRb41Zc';

class User {
  queries = Math.random();
  constructor(readonly id: string) {}
}

describe('the conversation of a tool call', () => {
  it.each([
    ['call_9fKq2LmX7tRb41Zc', true],
    ['toolu_01XbTqLwMzRkVnHsYdPfGcJa', true],
    ['chatcmpl-tool-5f1c9a7e3b2d48e6a0c4', true],
    ['3f2b8c1e-7a4d-4e96-b05c-9d8e7f6a5b4c', true],
    ['00000000-0000-0000-0000-000000000001', false],
    ['call_0', false],
    ['call_00000000000000000001', false],
    ['call_1767000000000000', false],
    ['functions.closeCustomerAccount:0', false],
    ['functions.deleteAWSS3BucketByID:0', false],
    ['createEC2VPCEndpoint_12', false],
    [undefined, false],
  ])('treats the call id %s as random: %s', (id, expected) => expect(isRandomId(id)).toBe(expected));

  it.each([
    ['users', { user: 'a' }, { user: 'b' }],
    ['instances of a user class', { user: new User('a') }, { user: new User('b') }],
    ['workspaces of one user', { user: 'a', workspace: 1 }, { user: 'a', workspace: 2 }],
    ['credentials if no field names the user', { tenant: 't', token: 'a' }, { tenant: 't', token: 'b' }],
    ['headers', new Headers({ authorization: 'a' }), new Headers({ authorization: 'b' })],
    ['plain strings', 'a', 'b'],
  ])('separates contexts with different %s', (_, first, second) =>
    expect(conversationOf('call_0', { context: first })).not.toBe(conversationOf('call_0', { context: second })),
  );

  it('separates customers and logins to which a cache has given the same random id', () => {
    const contexts = ['a', 'b'].flatMap((id) => [{ customerId: id }, { session: { user: new User(id) } }]);
    expect(new Set(contexts.map((context) => conversationOf(RANDOM_ID, { context }))).size).toBe(4);
  });

  it('stays the same when a LangGraph thread resumes without its context', () => {
    const inThread = (thread: string, context?: object) =>
      conversationIn(RANDOM_ID, { context, configurable: { thread_id: thread, __pregel_checkpointer: {} } });
    expect(inThread('a', { userId: 'ann' })).toBe(inThread('a'));
    expect(inThread('a')).not.toBe(inThread('b'));
  });

  it('stays the same when a run of OpenAI Agents resumes with another context', () => {
    const approvals = {};
    const saved: RunContext = {
      toJSON: () => ({ approvals }),
      _mergeApprovals: (added) => void Object.assign(approvals, added),
    };
    const callWith = (context: object) => new RunCall({ ...saved, context }, RANDOM_ID, 'pay', {});
    const { conversation } = callWith({ userId: 'ann' }).begin(undefined);
    expect(callWith({ userId: 'ann', chatId: 1 }).origin(true).conversation).toBe(conversation);
  });

  it("ignores request ids, a named user's credentials, the state of instances, cycles and the order of fields", () => {
    const context: Record<string, unknown> = { user: new User('a'), region: 1n, accessToken: 'old', request_id: 1 };
    context['self'] = context;
    const renewed = { region: 1n, user: new User('a'), accessToken: 'new', request_id: 2 };
    expect(conversationOf('call_0', { context })).toBe(conversationOf('call_0', { context: renewed }));
  });
});
