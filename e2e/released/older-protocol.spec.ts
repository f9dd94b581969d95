import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GUARD_ROLES } from '@concordat/guards';
import { until } from '@concordat/until';
import { concordat } from '../src/testing/command-line';
import { LocalUp } from '../src/testing/local-up';
import { untilGuardIsHealthy } from '../src/testing/operator-commands';
import { clientOf, RELEASES } from './builds';

interface Chain {
  readonly changes: readonly { readonly table: { readonly guards?: readonly unknown[] } }[];
}

describe.each(RELEASES.filter(({ protocol }) => protocol === 2))(
  'a local cluster started with the older protocol version 2',
  (release) => {
    let up: LocalUp;
    let released: ReturnType<typeof clientOf>;
    beforeAll(async () => {
      released = clientOf(release);
      up = await LocalUp.start('--protocol-version', '2', '--nodes', '1', '--operators', '2');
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
        expect(await concordat(...command, '--swarm', up.folder)).toMatchObject({ exitCode: 0 });
      await until('the member table lists the guards', async () => {
        const { changes } = (await (await fetch(`${up.urlOf('node-0')}/api/v1/cluster/epochs`)).json()) as Chain;
        return changes.at(-1)?.table.guards?.length === GUARD_ROLES.length;
      });
      for (const role of GUARD_ROLES) await untilGuardIsHealthy(up.urlOf(role));
    });
  },
);
