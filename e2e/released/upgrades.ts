import { join } from 'node:path';
import { until } from '@concordat/until';
import { concordat } from '../src/testing/command-line';
import { ready } from '../src/testing/readiness';
import type { MemberProcess, Swarm } from '../src/testing/swarm';

const epochOf = async (member: MemberProcess): Promise<number> =>
  Number((await member.get('/api/v1/cluster/status')).body['epoch']);

/** Runs `concordat member upgrade` for one member, and waits until the change is effective at all members. */
export async function recordUpgrade(swarm: Swarm, upgraded: MemberProcess): Promise<void> {
  const result = await concordat(
    'member',
    'upgrade',
    '--server',
    upgraded.url,
    '--genesis',
    join(swarm.folder, 'genesis.json'),
  );
  expect(result).toMatchObject({ exitCode: 0, body: { status: 'effective' } });
  const epoch = Number(result.body['effective_epoch']);
  for (const member of swarm.members)
    await until(`${member.name} is in epoch ${epoch}`, async () => (await epochOf(member)) >= epoch);
}

/** Replaces a member by this version as a rollout does, which waits only until the new member is ready. */
export async function replaceMember(member: MemberProcess): Promise<void> {
  await member.end('SIGTERM');
  member.install();
  member.start();
  await ready(member);
}
