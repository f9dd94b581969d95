import { appendFileSync, cpSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { concordatIn } from './testing/command-line';
import { metric } from './testing/metrics';
import { SmallDisk } from './testing/small-disk';
import { Swarm } from './testing/swarm';

const KEYS = 64;
const VALUE = 'x'.repeat(60_000);

describe.each(['pbft', 'hotstuff'] as const)('the page files of a %s member', (engine) => {
  let swarm: Swarm;
  let disk: SmallDisk;
  const files = (): string[] =>
    readdirSync(disk.path).flatMap((name) => (name.startsWith('pages-') ? join(disk.path, name) : []));
  const pageBytes = (): number => files().reduce((sum, file) => sum + statSync(file).size, 0);
  const call = async (operation: string, body: object): Promise<void> =>
    expect(await swarm.member(0).post(`/api/v1/state/${operation}`, body)).toMatchObject({ status: 200 });

  beforeAll(async () => {
    swarm = await Swarm.start({ engine });
    disk = await SmallDisk.create(64);
    await swarm.member(3).end('SIGTERM');
    cpSync(join(swarm.folder, 'node-3', 'data'), disk.path, { recursive: true });
    swarm.member(3).start(disk.environment);
    await swarm.healthy();
    for (let key = 0; key < KEYS; key++) await call('put', { key: `notes/${key}`, value: VALUE });
    await swarm.decideEverywhere('written');
  });
  afterAll(async () => {
    await swarm.stop();
    disk.remove();
  });

  it.each(['prune', 'start'])('lose an aborted copy that has filled the disk, at the next %s', async (remedy) => {
    const member = swarm.member(3);
    await member.end('SIGKILL');
    const before = pageBytes();
    const copy = join(disk.path, `pages-${remedy === 'prune' ? 1000 : 2000}.log`);
    for (const file of files()) appendFileSync(copy, readFileSync(file));
    disk.fill();
    if (remedy === 'prune') {
      await concordatIn(disk.environment, 'member', 'prune', '--data', disk.path, '--keep', '1000');
      expect(pageBytes()).toBeLessThanOrEqual(before);
    }
    member.start();
    await swarm.decideEverywhere(remedy);
    expect(pageBytes()).toBeLessThan(1.5 * before);
    disk.release();
  });

  it('shrink after the last request of a swarm has deleted all keys', async () => {
    await call('delete-prefix', { prefix: 'notes/' });
    const historyBytes = await metric(swarm.member(0), 'state_history_bytes');
    await until('page files that hold little more than the history', () => pageBytes() < 1.3 * historyBytes);
  });
});
