import { type SwarmClient, type Ticket } from '@concordat/client';
import { seededSigner, SoftwarePasskey } from '@concordat/shared-state/testing';
import { LoneMember } from '@concordat/tooling/testing';
import { type Answer } from './answer';
import { servedTools } from './served-tools';

const LIVE = 'https://live.test/';

let member: LoneMember;

async function call(swarm: SwarmClient, name: string, input: object): Promise<Answer> {
  const tool = servedTools({ use: (work) => work(swarm) }, 60_000, () => LIVE).find((each) => each.name === name)!;
  return (await tool.call(input, new AbortController().signal)).structuredContent;
}

/** The operator's key file and one passkey for each name must all approve. */
async function setPolicy(names: readonly string[]): Promise<void> {
  member = new LoneMember();
  const { tickets } = member.operator;
  const approvers = [{ id: tickets.id! }];
  for (const name of names) {
    const passkey = new SoftwarePasskey('n0', `https://${name}.test`, seededSigner(name));
    approvers.push({ id: (await member.party.clients.admit(passkey.admission(name))).id });
  }
  await tickets.setPolicy({
    name: 'pay',
    kinds: ['pay'],
    rule: 'unanimous',
    requesters: 'anybody',
    executors: [],
    approvers,
  });
}

const ask = async (key: string): Promise<Ticket> =>
  (await call(member.client(), 'ticket_ask', { kind: 'pay', idempotency_key: key, arguments: {} }))['ticket'] as Ticket;

const linkOf = ({ id }: Ticket): string => `https://alice.test/approve#ticket=${id}`;

it('the MCP tools link to the pages of the awaited approvers', async () => {
  await setPolicy(['alice']);
  const ticket = await ask('k');
  const link = linkOf(ticket);
  expect(ticket).toMatchObject({ link, links: [{ link, passkeys: ['n0/alice'] }, { link: LIVE }] });
  const vote = { ticket: ticket.id, digest: ticket.digest, cost_max: 0, approve: true };
  expect(await call(member.operator, 'ticket_vote', vote)).toHaveProperty('ticket.link', link);
  const waited = await call(member.operator, 'ticket_wait', { ticket: ticket.id, wait_ms: 0 });
  expect(waited).toHaveProperty('ticket.link', link);
  expect(waited).not.toHaveProperty('ticket.links');
});

it('the MCP list looks up the links of similar tickets once', async () => {
  await setPolicy(['alice']);
  const asked = [await ask('a'), await ask('b')];
  const reads = jest.spyOn(member.operator.tickets, 'policy');
  const { tickets } = await call(member.operator, 'ticket_list', {});
  expect(tickets).toMatchObject(asked.reverse().map((each) => ({ link: linkOf(each) })));
  expect(reads).toHaveBeenCalledTimes(1);
});

it('the MCP tools link to the live page if the links do not fit', async () => {
  await setPolicy(['a', 'b', 'c', 'd', 'e'].map((letter) => letter.repeat(30)));
  const ticket = await ask('k');
  expect(ticket).toHaveProperty('link', LIVE);
  expect(ticket).not.toHaveProperty('links');
});

it('the MCP tools give no link if the lookup of passkeys fails', async () => {
  await setPolicy(['alice']);
  const { id } = await ask('k');
  jest.spyOn(member.operator.clients, 'getMany').mockRejectedValue(new Error('no quorum'));
  const waited = await call(member.operator, 'ticket_wait', { ticket: id, wait_ms: 0 });
  const listed = await call(member.operator, 'ticket_list', {});
  expect([waited, listed]).toMatchObject([{ ticket: { id } }, { tickets: [{ id }] }]);
  expect(JSON.stringify([waited, listed])).not.toContain('"link"');
});

it('the MCP tools tell the model to stop waiting for a revoked approver', async () => {
  await setPolicy(['alice']);
  const { id, waiting_for: awaited } = await ask('k');
  await member.party.clients.revoke(awaited[1]!);
  const answers = [
    await call(member.client(), 'ticket_wait', { ticket: id, wait_ms: 0 }),
    await call(member.client(), 'ticket_ask', { kind: 'pay', idempotency_key: 'other', arguments: {} }),
  ];
  for (const answer of answers) expect(answer['next']).toContain('too few of its approvers can still vote');
});
