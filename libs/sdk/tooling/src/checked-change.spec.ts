import { sendChecked } from './checked-change';
import { type CliError } from './errors';
import { HttpApi } from './http-api';
import { FakeServer, type Routes } from './testing';

const CHECK = 'POST /api/v1/changes/check';
const LEAVE = 'POST /api/v1/cluster/leave';
const checks = (losesQuorum: boolean) => () => ({
  body: { loses_quorum: losesQuorum, warning: losesQuorum ? 'no quorum' : null, after: null },
});
const refusal = (status: number, code: string) => ({ status, body: { error: { code, message: code } } });
const accepted = () => ({ body: { status: 'pending', proposal_id: 'n0:0:1', node_id: 'n3' } });

const MEMBERS = {
  passes: { [CHECK]: checks(false), [LEAVE]: accepted },
  refuses: {
    [CHECK]: checks(true),
    [LEAVE]: ({ url }) => (url.includes('force=true') ? accepted() : refusal(409, 'WOULD_LOSE_QUORUM')),
  },
  faulty: { [CHECK]: checks(true), [LEAVE]: () => refusal(409, 'WOULD_LOSE_QUORUM') },
  unchecked: { [LEAVE]: accepted },
} satisfies Record<string, Routes>;

let servers: FakeServer[];
afterEach(() => Promise.all(servers.map((server) => server.close())));

/** Sends a change, first to the first member. Resolves with its status or error code, and the members that have got it. */
async function send(kinds: readonly (keyof typeof MEMBERS)[], force: boolean) {
  servers = await Promise.all(kinds.map((kind) => FakeServer.listen(MEMBERS[kind])));
  const members = servers.map(({ url }) => new HttpApi(url));
  const outcome = await sendChecked(
    { change: { kind: 'leave', node_id: 'n3' }, force, first: members[0]!, members },
    (api) => api.call('remove_member', { node_id: 'n3', ...(force && { force }) }),
  ).then(
    ({ status }) => status,
    (thrown: unknown) => (thrown as CliError).code,
  );
  return [
    outcome,
    servers.flatMap(({ requests }, index) => (requests.some(({ url }) => url.includes('leave')) ? index : [])),
  ];
}

it.each<[readonly (keyof typeof MEMBERS)[], boolean, string, number[]]>([
  [['passes', 'passes', 'passes'], false, 'pending', [0]],
  [['refuses', 'refuses', 'refuses'], false, 'WOULD_LOSE_QUORUM', []],
  [['refuses', 'refuses', 'refuses'], true, 'pending', [0]],
  [['faulty', 'passes', 'passes'], false, 'pending', [0, 1]],
  [['faulty', 'refuses', 'refuses'], true, 'pending', [0, 1]],
  [['unchecked', 'refuses', 'unchecked'], false, 'WOULD_LOSE_QUORUM', []],
  [['unchecked', 'refuses', 'unchecked'], true, 'pending', [0]],
  [['unchecked', 'unchecked', 'unchecked'], false, 'pending', [0]],
])('a change for the members %j, with force %s, ends with %s', async (kinds, force, outcome, receivers) => {
  expect(await send(kinds, force)).toEqual([outcome, receivers]);
});
