import { until } from '@concordat/until';
import { RecordedSwarm } from './testing/recorded-swarm';
import { ARCHIVES, hasMigrated, needsMigration, progressAt, RECORDINGS } from './testing/recordings';
import type { MemberProcess } from './testing/swarm';

const killAll = (members: readonly MemberProcess[]): Promise<unknown> =>
  Promise.all(members.map((member) => member.end('SIGKILL')));

/** Waits until a member has executed an upgrade. Its epoch then ends within a fraction of a second. */
const untilAnyUpgrade = (members: readonly MemberProcess[]): Promise<unknown> =>
  until('a member has executed an upgrade', () =>
    Promise.any(
      members.map(async ({ url, name }) => {
        const progress = await progressAt(url);
        if (progress.next_epoch === null && !hasMigrated(progress)) throw new Error(`${name} has executed no upgrade`);
        return true;
      }),
    ),
  );

it.each([...RECORDINGS, ...ARCHIVES].filter(needsMigration))(
  'the $kind swarm of release $release with $engine has all its data if its members are killed during the migration',
  async (recording) => {
    await using recorded = await RecordedSwarm.open(recording);
    const { members } = recorded.swarm;

    const minority = members.slice(0, 2);
    for (const member of minority) member.start();
    for (const member of minority) {
      const response = await until(`${member.name} responds`, () => member.post('/api/v1/propose', { value: 'early' }));
      expect(response).toMatchObject({
        status: 503,
        body: { error: { message: expect.stringContaining('migrat') as unknown } },
      });
    }
    await killAll(minority);

    for (const member of members) member.start();
    await untilAnyUpgrade(members);
    await killAll(members);

    for (const member of members) member.start();
    await recorded.expectStoredAtEachMember();
    await recorded.expectUsable();
  },
);
