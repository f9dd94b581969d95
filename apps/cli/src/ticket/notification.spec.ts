import { type Ticket } from '@concordat/client';
import { type Approver } from '@concordat/shared-state';
import { seededSigner, SoftwarePasskey } from '@concordat/shared-state/testing';
import { LoneMember } from '@concordat/tooling/testing';
import { FollowedApprover } from './followed-approver';
import { draftOf, hasFacts, type Notice, type Notification, type Recipient } from './notification';

const LIVE = 'https://live.test/';

let member: LoneMember;
let warnings: string[];

beforeEach(() => {
  member = new LoneMember();
  warnings = [];
});

async function enrol(name: string, host: string, terms: { expires_at?: number } = {}): Promise<string> {
  const passkey = new SoftwarePasskey('n0', `https://${host}`, seededSigner(name + host));
  return (await member.party.clients.admit({ ...passkey.admission(name), ...terms })).id;
}

const setApprovers = (approvers: readonly Approver[]): Promise<unknown> =>
  member.operator.tickets.setPolicy({
    name: 'pay',
    kinds: ['pay'],
    requesters: 'anybody',
    executors: [member.operator.tickets.id!],
    rule: 1,
    approvers,
  });

async function request(...approvers: readonly Approver[]): Promise<Ticket> {
  await setApprovers(approvers);
  return member.operator.tickets.request({ kind: 'pay', key: 'invoice', arguments: {} });
}

async function noticeOf(tickets: Ticket[], waiting: Ticket[], recipient?: Recipient): Promise<Notice | undefined> {
  const output = { warning: (text: string): void => void warnings.push(text) };
  const format = jest.fn<never, [Notice]>();
  const parts = { swarm: member.operator, linkOf: () => LIVE, recipient, timeoutMs: 60_000, output, format };
  const draft = await draftOf({ ...parts, pause: () => Promise.resolve() }, tickets, new AbortController().signal);
  draft(new Set(waiting.map(({ id }) => id)));
  return format.mock.lastCall?.[0];
}

const notify = async (ticket: Ticket, recipient?: Recipient): Promise<Notification> =>
  (await noticeOf([ticket], [ticket], recipient))![0];

const hosts = async (ticket: Ticket, recipient?: Recipient): Promise<string[]> =>
  (await notify(ticket, recipient)).links.map(({ link }) => new URL(link).host);

it('links to each origin once, and to the live page for approvers without a passkey', async () => {
  const { id: dave } = await member.admit('dave');
  const alice = await enrol('alice', 'a.test');
  const bob = await enrol('bob', 'b.test:8443');
  const carol = await enrol('carol', 'a.test');
  const ticket = await request(...[dave, alice, bob, carol].map((id) => ({ id })));
  expect((await notify(ticket)).links).toEqual([
    {
      link: `https://a.test/approve#ticket=${ticket.id}`,
      approvers: [alice, carol],
      passkeys: ['n0/alice', 'n0/carol'],
    },
    { link: `https://b.test:8443/approve#ticket=${ticket.id}`, approvers: [bob], passkeys: ['n0/bob'] },
    { link: LIVE, approvers: [dave], passkeys: [] },
  ]);
});

it('ignores revoked and expired passkeys', async () => {
  const id = await enrol('alice', 'a.test');
  const ticket = await request({ id, keys: [id, await enrol('tablet', 'b.test', { expires_at: 1000 })] });
  expect(await hosts(ticket)).toEqual(['a.test']);
  await member.party.clients.revoke(id);
  expect(await hosts(ticket)).toEqual([]);
});

it('notifies an approver only of the tickets that wait for her, with her own link', async () => {
  const { id: alice } = await member.admit('alice');
  const phone = await enrol('phone', 'a.test');
  const bob = await enrol('bob', 'b.test');
  const ticket = await request({ id: bob }, { id: alice, keys: [phone] });
  for (const id of [alice, phone]) {
    const recipient = new FollowedApprover(member.operator, id);
    await recipient.reload({});
    expect(await hosts(ticket, recipient)).toEqual(['a.test']);
    expect(recipient.awaitsVote({ ...ticket, waiting_for: [bob] })).toBe(false);
  }
});

it("follows an approver's name to her replacement key", async () => {
  const { id } = await member.admit('laptop');
  const lost = await enrol('alice', 'a.test');
  const ticket = await request({ id, keys: [lost] });
  await member.party.clients.revoke(lost);
  await setApprovers([{ id, keys: [await enrol('alice', 'b.test')] }]);
  const recipient = new FollowedApprover(member.operator, lost, 'n0/alice');
  expect([await recipient.reload({}), await recipient.reload({})]).toEqual([true, false]);
  expect(await hosts(ticket, recipient)).toEqual(['b.test']);
});

it('gives no link and warns if the lookups fail', async () => {
  const ticket = await request({ id: await enrol('alice', 'a.test') });
  jest.spyOn(member.operator.tickets, 'policy').mockRejectedValue(new Error('no quorum'));
  jest.spyOn(member.operator.clients, 'getMany').mockRejectedValue(new Error('no quorum'));
  expect(await hosts(ticket)).toEqual([]);
  expect(warnings).toEqual([expect.stringContaining('cannot look up passkeys')]);
});

it('repeats a failed lookup of links', async () => {
  const ticket = await request({ id: await enrol('alice', 'a.test') });
  jest.spyOn(member.operator.clients, 'getMany').mockRejectedValueOnce(new Error('no quorum'));
  expect(await hosts(ticket)).toEqual(['a.test']);
  expect(warnings).toEqual([]);
});

it('gives no link if no readable policy governs the ticket', async () => {
  const ticket = await request({ id: await enrol('alice', 'a.test') });
  expect(await hosts({ ...ticket, kind: 'hidden', policy: 'hidden' })).toEqual([]);
});

it('describes the ten tickets that expire first, and omits those that no longer wait', async () => {
  const ticket = await request({ id: await enrol('alice', 'a.test') });
  const tickets = Array.from({ length: 12 }, (_, at) => ({ ...ticket, id: at + 1, expires_at: 100 - at }));
  const notice = await noticeOf(tickets, tickets.slice(1));
  expect(notice?.map((each) => each.ticket.id)).toEqual([12, 11, 10, 9, 8, 7, 6, 5, 4, 3, 2]);
  expect(notice?.filter(hasFacts)).toHaveLength(10);
  expect(await noticeOf(tickets, tickets.slice(0, 1))).toBeUndefined();
});
