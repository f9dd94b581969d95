import { LoneMember } from '@concordat/tooling/testing';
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
