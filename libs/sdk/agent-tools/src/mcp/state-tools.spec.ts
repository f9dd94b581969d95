import { type Decision, type SwarmClient, UnreachableError } from '@concordat/client';
import { BOUNDS } from '@concordat/shared-state';
import { LoneMember } from '@concordat/tooling/testing';
import { until } from '@concordat/until';
import { type Answer } from './answer';
import { stateTools } from './state-tools';
import { errorResultOf } from './tool';

type Server = (name: string, given: object) => Promise<Answer>;

/**
 * Creates a function that calls a new instance of the MCP tools. Instances share no memory, so a second instance
 * simulates a restart.
 */
function serverOf(swarm: SwarmClient, timeoutMs = 60_000): Server {
  const tools = stateTools();
  return (name, given) => {
    const tool = tools.find((each) => each.name === name)!;
    return tool
      .run(tool.input.parse(given), { timeoutMs, signal: new AbortController().signal }, swarm)
      .catch(errorResultOf);
  };
}

/** Advances the fake clock until `work` has settled. */
async function settled<T>(work: Promise<T>): Promise<T> {
  let isSettled = false;
  void Promise.allSettled([work]).then(() => (isSettled = true));
  await until('the result of the call', async () => {
    await jest.advanceTimersByTimeAsync(50);
    return isSettled;
  });
  return work;
}

afterEach(() => jest.useRealTimers());

describe('MCP tools for the replicated keys, locks and decisions', () => {
  let member: LoneMember;
  let agent: SwarmClient;
  let call: Server;
  const put = { key: 'plan', value: 'a', idempotency_key: 'k' };
  const claim = { name: 'issue', idempotency_key: 'k' };
  const decide = { value: { a: 1, b: 2 }, idempotency_key: 'k' };
  const decision = { proposalId: 'p:1', sequence: 7 } as Decision;
  const markers = async () => (await agent.state.list(`~${agent.state.id}/mcp/`)).entries;

  beforeEach(() => {
    member = new LoneMember();
    agent = member.client();
    call = serverOf(agent);
  });

  it('a retried put does not overwrite a value that another agent wrote after the first attempt', async () => {
    const first = await call('state_put', put);
    await member.client().state.put('plan', 'b');
    expect(await serverOf(agent)('state_put', put)).toEqual({ ...first, repeated: true });
    expect(await call('state_get', { key: 'plan' })).toMatchObject({ value: 'b' });
  });

  it('a lock request that is rejected for reusing an idempotency key leaves no new lease behind', async () => {
    await call('claim', claim);
    const leases = member.state.leases.size;
    expect(JSON.stringify(await call('claim', { ...claim, name: 'other' }))).toContain('KEY_REUSED');
    expect(member.state.leases.size).toBe(leases);
  });

  it('a put fails if the same agent used its idempotency key for a different call', async () => {
    await call('state_put', put);
    expect(await call('state_put', { ...put, value: 'b' })).toMatchObject({ error: 'KEY_REUSED' });
    expect(await serverOf(member.client())('state_put', { ...put, value: 'b' })).toMatchObject({ repeated: false });
  });

  it('a conditional put succeeds only at the given revision, and its retry does not conflict', async () => {
    const revision = await agent.state.put('plan', 'old');
    expect(await call('state_put', { ...put, if_revision: 0 })).toMatchObject({ error: 'CONFLICT' });
    const first = await call('state_put', { ...put, if_revision: revision });
    expect(await call('state_put', { ...put, if_revision: revision })).toEqual({ ...first, repeated: true });
    expect((await agent.state.get('plan')).entry).toMatchObject({
      value: 'a',
      version: 2,
      revision: first['revision'],
    });
  });

  it('an idempotency key gets a new lease after the machine was suspended for an hour', async () => {
    await call('state_put', put);
    const resumedMs = Date.now() + 3_600_000;
    const clock = jest.spyOn(Date, 'now').mockReturnValue(resumedMs);
    await call('state_put', { ...put, idempotency_key: 'later' }).finally(() => clock.mockRestore());
    expect(new Set((await markers()).map(({ lease }) => lease)).size).toBe(2);
  });

  it('stored idempotency keys share leases instead of using one each, and are deleted when those leases expire', async () => {
    const puts = Array.from({ length: BOUNDS.attached + 4 }, (_, at) => ({ ...put, idempotency_key: `k${at}` }));
    const answers = await Promise.all(puts.map((each) => call('state_put', each)));
    expect(answers.filter((answer) => answer['repeated'] !== false)).toEqual([]);
    const leases = new Set((await markers()).map(({ lease }) => lease!));
    expect(leases.size).toBe(2);
    for (const lease of leases) member.order({ op: 'expire', leases: [[lease, 0]] });
    expect(await markers()).toEqual([]);
    expect(await call('state_put', put)).toMatchObject({ repeated: false });
  });

  it('a request for a held lock succeeds only if it comes from the holder with the original idempotency key', async () => {
    const [first, second] = await Promise.all([call('claim', claim), serverOf(agent)('claim', claim)]);
    const { holders } = await agent.state.holders('issue');
    expect([first, second]).toEqual(Array(2).fill({ name: 'issue', fence: holders[0]?.fence }));
    expect(await call('claim', { ...claim, idempotency_key: 'other' })).toMatchObject({ error: 'HELD' });
    const stranger = serverOf(member.client());
    expect(await stranger('claim', claim)).toMatchObject({ error: 'HELD', holder: agent.state.id });
    expect(await stranger('release', claim)).toEqual({ released: false });
  });

  it('only one of two agents gets a lock that both claim concurrently', async () => {
    const answers = await Promise.all([call('claim', claim), serverOf(member.client())('claim', claim)]);
    expect(answers.map((answer) => answer['error']).sort()).toEqual(['HELD', undefined]);
  });

  it('a lock request that is retried after the lock was released does not acquire the lock again', async () => {
    await call('claim', claim);
    await call('release', claim);
    expect(await serverOf(agent)('claim', claim)).toMatchObject({ error: 'CLAIM_ENDED' });
    expect((await agent.state.holders('issue')).held).toBe(0);
  });

  it('a retried release does not free a lock that the agent has since acquired again', async () => {
    await call('claim', claim);
    expect(await call('release', claim)).toEqual({ released: true });
    await call('claim', { ...claim, idempotency_key: 'next' });
    expect(await call('release', claim)).toEqual({ released: false });
    expect((await agent.state.holders('issue')).held).toBe(1);
  });

  it('the "decide" tool proposes a value only once for calls with the same idempotency key', async () => {
    const proposed = jest.spyOn(agent, 'decide').mockResolvedValue(decision);
    const answers = await Promise.all([call('decide', decide), call('decide', decide)]);
    answers.push(await serverOf(agent)('decide', { ...decide, value: { b: 2, a: 1 } }));
    expect(answers).toEqual([false, true, true].map((repeated) => ({ proposal_id: 'p:1', sequence: 7, repeated })));
    expect(proposed).toHaveBeenCalledTimes(1);
  });

  it('a retried proposal fails with UNKNOWN_OUTCOME, and is not sent again, if a crashed MCP server may have sent it', async () => {
    jest.useFakeTimers();
    const proposed = jest.spyOn(agent, 'decide').mockResolvedValue(decision);
    proposed.mockImplementationOnce(() => new Promise(() => undefined));
    void call('decide', decide);
    await settled(until('the proposal', () => proposed.mock.calls.length > 0));
    expect(await settled(serverOf(agent, 300)('decide', decide))).toMatchObject({ error: 'UNKNOWN_OUTCOME' });
    expect(proposed).toHaveBeenCalledTimes(1);
  });

  it('a retry of a failed call of the "decide" tool returns the original error', async () => {
    jest.spyOn(agent, 'decide').mockRejectedValue(new UnreachableError('no answer'));
    for (const server of [call, serverOf(agent)])
      expect(await server('decide', decide)).toMatchObject({ error: 'UNKNOWN_OUTCOME', message: 'no answer' });
  });

  it('a call during an outage tells the model to retry, and the retry succeeds afterwards', async () => {
    jest.useFakeTimers();
    const server = serverOf(agent, 300);
    member.isDown = true;
    for (const answer of await settled(Promise.all([server('state_put', put), server('state_get', { key: 'plan' })])))
      expect(answer['next']).toContain('Repeat the call unchanged');
    member.isDown = false;
    expect(await settled(server('state_put', put))).toMatchObject({ repeated: false });
  });

  it('an invalid argument causes an error that names the field', async () => {
    expect(await call('decide', { ...decide, value: { n: 2 ** 60 } })).toMatchObject({
      error: 'INVALID_FIELD',
      message: 'value.n: is not a number that JSON can represent exactly: pass it as a string',
    });
    expect(await call('state_put', { ...put, key: 'k'.repeat(513) })).toMatchObject({ error: 'INVALID_FIELD' });
  });
});
