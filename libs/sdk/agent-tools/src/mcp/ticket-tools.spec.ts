import { LoneMember } from '@concordat/tooling/testing';
import { withNames } from './client-names';
import { ticketTools } from './ticket-tools';
import { errorResultOf } from './tool';

it('the MCP voting tool lets an approver reject, but not approve, a ticket whose arguments the approver cannot see', async () => {
  const member = new LoneMember();
  const { tickets: agent } = member.client();
  const swarm = member.client();
  const { tickets: approver } = swarm;
  const parties = { requesters: [agent.id!], approvers: [{ id: approver.id! }], executors: [] };
  await member.operator.tickets.setPolicy({ name: 'pay', kinds: ['pay'], rule: 1, ...parties });
  const { id, digest } = await agent.request({ kind: 'pay', key: 'k', arguments: 9000, salt: 's'.repeat(16) });
  const tool = ticketTools().find(({ name }) => name === 'ticket_vote')!;
  const patience = { timeoutMs: 60_000, signal: new AbortController().signal };
  const vote = (approve: boolean) =>
    tool.run({ ticket: id, digest, cost_max: 0, approve }, patience, swarm).catch(errorResultOf);
  expect(await vote(true)).toMatchObject({ error: 'ARGUMENTS_UNSEEN' });
  expect(await vote(false)).toMatchObject({ ticket: { state: 'refused' } });
});

it('the MCP ticket tools require a cost, and lead to a new ticket after the approver was replaced', async () => {
  const member = new LoneMember();
  const agent = member.client();
  const limits = { timeoutMs: 60_000, signal: new AbortController().signal };
  const call = (wanted: string, input: Record<string, unknown>) =>
    ticketTools()
      .find(({ name }) => name === wanted)!
      .run(input, limits, agent);
  const action = { kind: 'pay', idempotency_key: 'k', arguments: {} };
  const ask = () => call('ticket_ask', { ...action, cost_max: 0 });
  const setNewApprover = () =>
    member.operator.tickets.setPolicy({
      ...{ name: 'pay', kinds: ['pay'], rule: 1, budget: 'daily', requesters: 'anybody', executors: [] },
      approvers: [{ id: member.client().tickets.id! }],
    });
  await member.operator.tickets.setBudget('daily', 5);
  await setNewApprover();
  await expect(call('ticket_ask', action)).rejects.toMatchObject({ reason: 'cost_required' });
  expect(await ask()).toHaveProperty('ticket.warnings', [expect.stringContaining('The declared cost is 0')]);
  const { approvers } = await setNewApprover();
  const ticket = (await agent.tickets.find('pay', 'k'))?.id;
  expect((await call('ticket_wait', { ticket, wait_ms: 0, offset: 0 }))['next']).toContain('ticket_ask');
  expect(await ask()).toHaveProperty('ticket.waiting_for', [approvers[0]?.id]);
});

it("the MCP list of tickets serves an approver's second key, and names the approver by a current key", async () => {
  const member = new LoneMember();
  const { tickets, clients } = member.operator;
  const swarm = member.client();
  const { id } = await member.admit('alice');
  await clients.revoke(id);
  const approvers = [{ id, keys: [swarm.tickets.id!, (await member.admit('alice')).id] }];
  await tickets.setPolicy({ name: 'pay', kinds: ['pay'], rule: 1, requesters: 'anybody', executors: [], approvers });
  await tickets.request({ kind: 'pay', key: 'k', arguments: {} });
  const { signal } = new AbortController();
  const list = ticketTools().find(({ name }) => name === 'ticket_list')!;
  const answer = await list.run({ state: 'asked', mine: true }, { timeoutMs: 60_000, signal }, swarm);
  expect(await withNames(answer, swarm, signal)).toMatchObject({
    you_vote_as: [id],
    tickets: [{ waiting_for: [id] }],
    names: { [id]: 'n0/alice' },
  });
});

it('the MCP tool for requests gives the state of a hidden or shrunk ticket, and never advises to wait for it', async () => {
  const member = new LoneMember();
  const { tickets: first } = member.client();
  const terms = { name: 'pay', kinds: ['pay'], rule: 0, requesters: 'anybody', executors: [first.id!] } as const;
  await member.operator.tickets.setPolicy(terms);
  const action = { kind: 'pay', arguments: {} };
  const { id } = await first.request({ ...action, key: 'k' });
  const other = await member.restricted('other');
  const tool = ticketTools().find(({ name }) => name === 'ticket_ask')!;
  const limits = { timeoutMs: 60_000, signal: new AbortController().signal };
  const ask = (swarm = other) => tool.run({ ...action, idempotency_key: 'k' }, limits, swarm);
  const answer = (state: string, why: string, next: string) => ({
    ticket: { id, kind: 'pay', state, partial: expect.stringContaining(why) as string },
    next: expect.stringContaining(next) as string,
  });
  expect(await ask()).toEqual(answer('granted', 'another client', 'an operator can revoke'));
  await first.start(id, { ...action, store: 'disk' });
  expect(await ask()).toEqual(answer('started', 'another client', 'repeat this call'));
  await first.finish(id, { outcome: 'done' });
  member.shrink();
  expect(await ask(member.client())).toEqual(answer('done', 'old', 'Do not do it again'));
});
