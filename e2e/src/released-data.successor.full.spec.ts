import { join } from 'node:path';
import { until } from '@concordat/until';
import { concordat } from './testing/command-line';
import { LocalUp } from './testing/local-up';
import { RecordedSwarm } from './testing/recorded-swarm';
import { needsMigration, RECORDINGS } from './testing/recordings';

/** The first release has no shared state. */
const WITH_STATE = RECORDINGS.filter((each) => needsMigration(each) && each.release !== RECORDINGS[0]?.release);

it.each([...WITH_STATE.slice(0, 1), ...WITH_STATE.slice(-1)])(
  'the swarm of release $release with $engine moves to a successor if it has no quorum for its migration',
  async (recording) => {
    await using recorded = await RecordedSwarm.open(recording);
    const { swarm, acknowledged } = recorded;
    const survivor = swarm.member(0);
    const snapshot = join(swarm.folder, 'last.snapshot');
    const genesis = ['--genesis', join(swarm.folder, 'genesis.json')];
    const access = ['--server', survivor.url, ...genesis];
    survivor.start();
    await until('the survivor names the missing members', () => survivor.log().includes('it waits for a quorum'));

    expect(await concordat('operator', 'snapshot', 'save', snapshot, ...access)).toMatchObject({ exitCode: 0 });
    const epochs = join(swarm.folder, 'epochs.json');
    expect(await concordat('audit', 'epochs', '--out', epochs, ...access)).toMatchObject({ exitCode: 0 });
    await survivor.end('SIGTERM');
    expect(await concordat('verify', snapshot, ...genesis)).toMatchObject({ exitCode: 0 });

    const next = await LocalUp.start('--from-snapshot', snapshot, '--no-guards', '--swarm', 'successor');
    try {
      // A successor inherits no leases, and so none of their keys.
      const lasting = acknowledged.entries.filter((entry) => !('lease' in entry) || entry.lease === null);
      expect(lasting).not.toEqual([]);
      for (const { key, value } of lasting)
        expect(await concordat('state', 'get', key, '--swarm', next.folder)).toMatchObject({
          body: { entry: { value } },
        });
    } finally {
      await next.stop();
    }
  },
);
