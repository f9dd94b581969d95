import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type AppDetails, type PolicyTerms } from '@concordat/client';
import { EXIT } from '@concordat/tooling';
import { LoneMember, partyId, temporaryFolder } from '@concordat/tooling/testing';
import { toCliError, withWrite } from '../../state/connection';
import { run } from '../../testing/captured';

jest.mock('../../state/connection', () => ({
  ...jest.requireActual<object>('../../state/connection'),
  withWrite: jest.fn(),
}));

const DAY_MS = 86_400_000;
const ALICE = partyId('a');
const AGENT = partyId('e');
const SET = `ticket policy set pay --requester ${AGENT} --executor ${AGENT} --approver ${ALICE}`;
const TERMS: PolicyTerms = {
  name: 'pay',
  kinds: ['pay'],
  requesters: [AGENT],
  executors: [AGENT],
  approvers: [{ id: ALICE }],
  rule: 'majority',
};
const folder = temporaryFolder();
afterAll(folder.remove);
let member: LoneMember;

const cli = (line: string): ReturnType<typeof run> => run(line.split(' '), { HOME: folder.path });
const version = (): number | undefined => member.state.tickets.policies.get('pay')?.version;

beforeEach(async () => {
  member = new LoneMember();
  jest.mocked(withWrite).mockImplementation((_options, _session, write) =>
    write(member.operator).catch((thrown: unknown) => {
      throw toCliError(thrown);
    }),
  );
  await member.operator.tickets.setBudget('daily', 1000);
});

describe('a policy that an omitted setting would weaken', () => {
  it.each<[string, string, Partial<PolicyTerms>]>([
    ['budget', '--budget', { budget: 'daily' }],
    ['exclusive', '--exclusive', { exclusive: true }],
    ['halt_after', '--halt-after', { halt_after: 3 }],
    ['cost_from', '--cost-from', { cost_from: '/cents' }],
    ['life_ms', '--life', { life_ms: 60_000 }],
    ['receipt_ms', 'receipt_ms', { receipt_ms: 5000 }],
    ['keep_ms', '--keep', { keep_ms: 90 * DAY_MS }],
    ['remember_ms', '--remember', { remember_ms: 800 * DAY_MS }],
    ['weight of', 'weight of', { approvers: [{ id: ALICE, weight: 2 }] }],
    ['keys of', 'keys of', { approvers: [{ id: ALICE, keys: [partyId('b')] }] }],
  ])('keeps its %s, unless the caller replaces it', async (term, flag, stricter) => {
    const { tickets } = member.operator;
    await tickets.setPolicy({ ...TERMS, ...stricter });
    await expect(tickets.setPolicy(TERMS)).rejects.toThrow(new RegExp(`settings: ${term}.*replace: true`));
    const { exitCode, err } = await cli(SET);
    expect([exitCode, version()]).toEqual([EXIT.no, 1]);
    expect(err).toMatch(new RegExp(`settings: ${flag}.*policy update pay.*--replace`));
    expect([(await cli(`${SET} --replace`)).exitCode, version()]).toEqual([EXIT.done, 2]);
  });

  it('keeps its rule and its kinds, for which only the command has defaults', async () => {
    await member.operator.tickets.setPolicy({ ...TERMS, kinds: ['pay', 'refund'], rule: 'unanimous' });
    expect((await cli(SET)).err).toContain('settings: --kind, --rule.');
  });

  it('is changed if the caller states the setting, or if its default is stricter', async () => {
    const { tickets } = member.operator;
    await tickets.setPolicy({ ...TERMS, budget: 'daily', life_ms: DAY_MS, shrink_early: true });
    expect(await tickets.setPolicy({ ...TERMS, budget: null })).toMatchObject({ version: 2, budget: null });
  });
});

it("names the line of a policy file's unknown field", async () => {
  const file = join(folder.path, 'policy.json');
  writeFileSync(
    file,
    `\ufeff${JSON.stringify({ approvers: [{ id: ALICE, wieght: 2 }] }, undefined, 2).replaceAll('\n', '\r\n')}`,
  );
  expect((await cli(`ticket policy set ${file}`)).err).toContain(`${file}, line 5: approvers[0].wieght: is not known`);
});

it('an application keeps a small quota and lonePause that the caller omits', async () => {
  const { apps } = member.operator;
  jest.spyOn(apps, 'get').mockResolvedValue({ quota_bytes: 1000, lone_pause: true } as AppDetails);
  await expect(apps.deploy('echo', '', { callers: 'anybody' })).rejects.toThrow(
    'terms: quotaBytes: 1000, lonePause: true',
  );
});
