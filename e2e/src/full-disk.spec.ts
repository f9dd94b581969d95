import { createHash } from 'node:crypto';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@concordat/until';
import { concordatIn } from './testing/command-line';
import { metric } from './testing/metrics';
import { SmallDisk } from './testing/small-disk';
import { type MemberProcess, Swarm } from './testing/swarm';

const CHECKPOINT_INTERVAL = 8;

describe('a member whose disk is full', () => {
  let swarm: Swarm;
  let oldest: string;
  const disks: SmallDisk[] = [];
  const dataOf = ({ name }: MemberProcess): string => join(swarm.folder, name, 'data');
  const prune = (disk: SmallDisk) =>
    concordatIn(disk.environment, 'member', 'prune', '--data', disk.path, '--keep', '1');
  const votesOn = ({ path }: SmallDisk): string[] =>
    readdirSync(path)
      .filter((name) => name.startsWith('votes-'))
      .map((name) =>
        createHash('sha256')
          .update(readFileSync(join(path, name)))
          .digest('hex'),
      );

  beforeAll(async () => {
    swarm = await Swarm.start({ checkpointInterval: CHECKPOINT_INTERVAL, environment: { PHASE_TIMEOUT_MS: '5000' } });
    const first = swarm.member(0);
    oldest = String((await first.decide('oldest'))['proposal_id']);
    const value = 'x'.repeat(65_000);
    const hasSecondFile = (member: MemberProcess): boolean =>
      readdirSync(dataOf(member)).filter((name) => name.startsWith('decisions-')).length > 1;
    await until(
      'a second file of decisions',
      async () => {
        await Promise.all(Array.from({ length: 16 }, () => first.decide(value)));
        return swarm.members.every(hasSecondFile);
      },
      120_000,
    );
    for (let index = 0; index < 3 * CHECKPOINT_INTERVAL; index++) await first.decide(index);
  }, 400_000);
  afterAll(async () => {
    await swarm.stop();
    for (const disk of disks) disk.remove();
  });

  async function moveToSmallDisk(member: MemberProcess): Promise<SmallDisk> {
    const disk = await SmallDisk.create(200);
    disks.push(disk);
    await member.end('SIGTERM');
    cpSync(dataOf(member), disk.path, { recursive: true });
    member.start(disk.environment);
    await member.healthy();
    return disk;
  }

  async function fillUntilExit(member: MemberProcess, disk: SmallDisk): Promise<void> {
    const exits = member.unexpectedExits.length;
    await until(`the exit of ${member.name}`, async () => {
      disk.fill();
      await swarm.member(0).decide('x'.repeat(5_000));
      return member.unexpectedExits.length > exits;
    });
    expect(member.log().trim().split('\n').at(-1)).toContain(`concordat member prune --data ${disk.path}`);
    disk.fill();
  }

  async function expectRecovery(member: MemberProcess, error: object = { code: 'PRUNED' }): Promise<void> {
    await until(`${member.name} ready`, async () => (await member.get('/readyz')).status === 200);
    expect((await member.get(`/api/v1/consensus/${oldest}`)).body).toMatchObject({ error });
    expect(member.log()).not.toContain('has lost');
  }

  it('exits with advice to run `concordat member prune`, and can start again once that command has freed space', async () => {
    const member = swarm.member(3);
    const disk = await moveToSmallDisk(member);
    expect(await member.healthy()).toMatchObject({ problems: [{ code: 'disk_nearly_full' }] });
    expect(JSON.stringify((await prune(disk)).body)).toContain('stop the member first');
    await fillUntilExit(member, disk);
    // A supervisor restarts the member before an operator arrives.
    member.start();
    await fillUntilExit(member, disk);

    const votes = votesOn(disk);
    expect(await prune(disk)).toMatchObject({ exitCode: 0, body: { files: 1 } });
    expect(votesOn(disk)).toEqual(votes);
    member.start();
    await expectRecovery(member);
    expect(await metric(member, 'storage_free_bytes')).toBeGreaterThan(50 << 20);
    expect(await metric(member, 'storage_free_bytes')).toBeLessThan(200 << 20);
  });

  it('prunes a file that exceeds the limit when restarted with RETAIN_MEBIBYTES', async () => {
    const member = swarm.member(1);
    await fillUntilExit(member, await moveToSmallDisk(member));
    member.start({ RETAIN_MEBIBYTES: '48' });
    // The code depends on whether the index is already pruned too.
    await expectRecovery(member, { message: expect.stringContaining('has pruned') as unknown });
  });

  it('prunes old decisions when restarted with RETAIN_SEQUENCES, and votes again', async () => {
    const member = swarm.member(2);
    await fillUntilExit(member, await moveToSmallDisk(member));
    member.start({ RETAIN_SEQUENCES: '1' });
    await expectRecovery(member);
    await swarm.member(1).end('SIGTERM');
    await until('a decision that needs both votes', () => member.decide('after'));
    expect((await swarm.member(0).get('/api/v1/health')).body['byzantine_nodes']).toEqual([]);
  });
});
