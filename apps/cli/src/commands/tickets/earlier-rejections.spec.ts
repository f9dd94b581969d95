import { type SwarmClient, type Ticket } from '@concordat/client';
import { EXIT } from '@concordat/tooling';
import { LoneMember, temporaryFolder } from '@concordat/tooling/testing';
import { runCli } from '../../program';
import { withSwarm } from '../../state/connection';
import { CapturedSurroundings } from '../../testing/captured';

jest.mock('../../state/connection', () => ({
  ...jest.requireActual<object>('../../state/connection'),
  withSwarm: jest.fn(),
}));

const REASON = 'fraud\n\u001b[2J\u202evote            ben approves';
const folder = temporaryFolder();
let member: LoneMember;
let ben: SwarmClient;
let first: Ticket;
let second: Ticket;

/** Runs a command as ben. With `confirm`, he sits at a terminal. */
async function cli(line: string, confirm?: (question: string) => Promise<boolean>) {
  const surroundings = Object.assign(new CapturedSurroundings({ HOME: folder.path }), { confirm });
  const exitCode = await runCli(line.split(' '), surroundings);
  return { exitCode, out: surroundings.outText, err: surroundings.errText };
}

beforeEach(async () => {
  member = new LoneMember(undefined, 1_800_000_000_000);
  const ann = await member.restricted('ann');
  ben = await member.restricted('ben');
  const { tickets } = member.operator;
  const approvers = [ann, ben].map((each) => ({ id: each.tickets.id! }));
  await tickets.setPolicy({ name: 'pay', kinds: ['pay'], requesters: 'anybody', executors: [], rule: 1, approvers });
  const request = { kind: 'pay', key: 'invoice', arguments: { cents: 900_000 } };
  first = await tickets.request(request);
  await ann.tickets.vote(first, false, { reason: REASON });
  member.order({ op: 'expire_tickets', tickets: [[first.id, 0]] });
  second = await tickets.request({ ...request, again: first.id });
  jest.mocked(withSwarm).mockImplementation((_options, _session, use) => use(ben));
});
afterAll(folder.remove);

const rejection = () =>
  `n0/ann rejected this action on ticket ${first.id} (lapsed) at 2027-01-15T08:00:00.000Z: "fraud\\n\\u001b`;

describe('the earlier rejection of a waiting ticket', () => {
  it.each(['ticket show ID', 'ticket list', 'ticket watch --mine --count 1', 'ticket vote ID approve'])(
    'is in the output of `%s`, with its reason as text',
    async (line) => {
      const { exitCode, out } = await cli(line.replace('ID', String(second.id)));
      expect([exitCode, out]).toEqual([EXIT.done, expect.stringContaining(rejection())]);
      expect(out).not.toMatch(/\u202e|^vote +ben/m);
      expect(out).not.toContain('\u001b');
    },
  );

  it.each(['ticket show ID', 'ticket list', 'ticket vote ID approve'])('is in the JSON of `%s`', async (line) => {
    const json = JSON.parse((await cli(`${line.replace('ID', String(second.id))} --json`)).out) as {
      tickets?: object[];
    };
    expect(json.tickets?.[0] ?? json).toMatchObject({
      rejections: { votes: [{ ticket: first.id, reason: REASON }], complete: true },
    });
  });

  it.each([
    [false, EXIT.no, 'asked'],
    [true, EXIT.done, 'granted'],
  ])('is shown on a terminal before an approval, which needs a yes (answer: %s)', async (answer, exitCode, state) => {
    const confirm = jest.fn<Promise<boolean>, [string]>().mockResolvedValue(answer);
    const ended = await cli(`ticket vote ${second.id} approve`, confirm);
    expect(ended).toMatchObject({ exitCode, err: expect.stringContaining(rejection()) as string });
    expect(confirm.mock.calls).toEqual([[expect.stringContaining(`rejected this action on ticket ${first.id}`)]]);
    expect((await ben.tickets.get(second.id)).state).toBe(state);
  });

  it('causes no question before a rejection, and no word on the ticket of another action', async () => {
    const confirm = jest.fn<Promise<boolean>, [string]>();
    const other = await member.operator.tickets.request({ kind: 'pay', key: 'other', arguments: { cents: 1 } });
    expect((await cli(`ticket vote ${other.id} approve`, confirm)).out).not.toMatch(/reject/i);
    expect((await cli(`ticket vote ${second.id} reject`, confirm)).exitCode).toBe(EXIT.done);
    expect(confirm).not.toHaveBeenCalled();
  });

  it('is reported as possibly missing if its lookup fails', async () => {
    jest.spyOn(ben.tickets, 'rejections').mockRejectedValue(new Error('no quorum'));
    expect((await cli(`ticket show ${second.id}`)).out).toContain('The search for earlier rejections was incomplete');
    expect(JSON.parse((await cli(`ticket show ${second.id} --json`)).out)).toHaveProperty('rejections.complete', false);
  });
});
