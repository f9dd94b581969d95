import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GUARD_ROLES } from '@concordat/guards';
import { until } from '@concordat/until';
import { concordat } from '../src/testing/command-line';
import { LocalUp } from '../src/testing/local-up';
import { LyingProxy } from '../src/testing/lying-proxy';
import { untilGuardIsHealthy } from '../src/testing/operator-commands';
import { clientOf, RELEASES } from './builds';

interface Chain {
  readonly changes: readonly { readonly table: { readonly guards?: readonly unknown[] } }[];
}

const OPTIONS = ['--protocol-version', '2', '--nodes', '1', '--operators', '2'];

async function expectSuccess(...command: readonly string[]): Promise<void> {
  const { exitCode, body } = await concordat(...command);
  expect({ command, exitCode, error: body['error'] }).toEqual({ command, exitCode: 0 });
}

const untilGuardsAreListed = (up: LocalUp): Promise<boolean> =>
  until('the member table lists the guards', async () => {
    const { changes } = (await (await fetch(`${up.urlOf('node-0')}/api/v1/cluster/epochs`)).json()) as Chain;
    return changes.at(-1)?.table.guards?.length === GUARD_ROLES.length;
  });

describe.each(RELEASES.filter(({ protocol }) => protocol === 2))(
  'a local cluster started with the older protocol version 2',
  (release) => {
    let up: LocalUp;
    let released: ReturnType<typeof clientOf>;
    beforeAll(async () => {
      released = clientOf(release);
      up = await LocalUp.start(...OPTIONS);
    });
    afterAll(() => up.stop());

    it(`produces decisions and proofs that the client of release ${release.version} can verify`, async () => {
      const genesis: unknown = JSON.parse(readFileSync(join(up.folder, 'genesis.json'), 'utf8'));
      const client = await released.connect({ servers: up.urlOf('node-0'), genesis });
      try {
        expect((await client.decide('verified')).value).toBe('verified');
        const atLeast = await client.state.put('key', 'proven');
        expect(await client.state.get('key', { read: 'proven', atLeast })).toMatchObject({
          entry: { value: 'proven' },
        });
      } finally {
        await client.close();
      }
      expect(JSON.stringify(up.events)).toContain('each of the 2 operators can change the swarm alone');
    });

    it('keeps its monitoring services healthy after it is upgraded and set to require two operators for admin changes', async () => {
      for (const command of [['upgrade'], ['operator', 'threshold', '2']])
        await expectSuccess(...command, '--swarm', up.folder);
      await untilGuardsAreListed(up);
      for (const role of GUARD_ROLES) await untilGuardIsHealthy(up.urlOf(role));
    });
  },
);

describe('`concordat operator threshold` directly after an upgrade from protocol 2', () => {
  let up: LocalUp;
  let proxy: LyingProxy;
  beforeAll(async () => {
    up = await LocalUp.start(...OPTIONS);
    proxy = await LyingProxy.before(up.urlOf('node-0'));
  });
  afterAll(async () => {
    proxy.stop();
    process.kill(up.pid, 'SIGCONT');
    await up.stop();
  });

  it('succeeds if `up` records the guards between the preparation and the submission of its approval', async () => {
    process.kill(up.pid, 'SIGSTOP');
    await expectSuccess('upgrade', '--swarm', up.folder);
    let hasInterfered = false;
    proxy.lie = async (answer) => {
      // The result of `get_change` gives the command the revision that it signs.
      if (JSON.stringify(answer).includes('"applied":null')) {
        process.kill(up.pid, 'SIGCONT');
        hasInterfered = await untilGuardsAreListed(up);
      }
      return answer;
    };
    await expectSuccess('operator', 'threshold', '2', '--swarm', up.folder, '--server', proxy.url);
    expect(hasInterfered).toBe(true);
    expect((await concordat('operator', 'list', '--swarm', up.folder)).body).toMatchObject({ threshold: 2 });
  });
});
