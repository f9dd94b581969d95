import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { LocalUp } from '../src/testing/local-up';
import { Shell } from '../src/testing/shell';
import { clientOf, RELEASES, rootOf } from './builds';

const PYTHON_REQUESTER = `
import json, sys
from concordat_client import Swarm
with Swarm(sys.argv[1]) as swarm:
    print(json.dumps(swarm.tickets.ask("pay", sys.argv[2], {"cents": 51}, cost_max=900)))
`;

let up: LocalUp;

beforeAll(async () => {
  up = await LocalUp.start('--nodes', '1', '--no-guards');
  const command = 'ticket policy set pay --requester anybody --approver me --cost-from /cents --up-to 50=0 --swarm';
  expect(await new Shell([...command.split(' '), up.folder], { HOME: up.folder }).finish()).toMatchObject({
    exitCode: 0,
  });
});
afterAll(() => up.stop());

// With a genesis, clients refuse a newer protocol (docs/operating/upgrading.md). Protocol 1 has no tickets.
describe.each(RELEASES.filter(({ protocol }) => protocol >= 2))(
  'the clients of release $version without a genesis',
  (release) => {
    it('request and retry a ticket whose cost comes from its arguments', async () => {
      const servers = up.urlOf('node-0');
      const swarm = await clientOf(release).connect({ servers });
      // Release 0.2.0 has only the earlier name of `request`.
      const tickets: { ask: typeof swarm.tickets.request } = swarm.tickets;
      const ticket = await tickets
        .ask({ kind: 'pay', key: release.name, arguments: { cents: 51 }, costMax: 1 })
        .finally(() => swarm.close());
      expect(ticket).toMatchObject({ state: 'asked', cost_max: 51 });
      const cwd = join(rootOf(release), 'clients/python');
      const retried = execFileSync('python3', ['-c', PYTHON_REQUESTER, servers, release.name], {
        cwd,
        encoding: 'utf8',
      });
      expect(JSON.parse(retried)).toEqual(ticket);
    });
  },
);
