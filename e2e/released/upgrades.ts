import { join } from 'node:path';
import { until } from '@concordat/until';
import { concordat } from '../src/testing/command-line';
import type { MemberProcess, Swarm } from '../src/testing/swarm';

/**
 * The suites stop the leader, so the members must replace it well within a request's timeout. An unplanned view change
 * fails no test. The drain keeps its generous timeout, so that a stopping member drops no request.
 */
export const UPGRADE_TIMEOUTS = {
  PHASE_TIMEOUT_MS: '2000',
  VIEW_CHANGE_TIMEOUT_MS: '4000',
  VIEW_CHANGE_TIMEOUT_MAX_MS: '8000',
};

const epochOf = async (member: MemberProcess): Promise<number> =>
  Number((await member.get('/api/v1/cluster/status')).body['epoch']);

/** Runs `concordat upgrade` for one member, and waits until the change is effective at all members. */
export async function recordUpgrade(swarm: Swarm, upgraded: MemberProcess): Promise<void> {
  const result = await concordat('upgrade', '--server', upgraded.url, '--genesis', join(swarm.folder, 'genesis.json'));
  expect(result).toMatchObject({ exitCode: 0, body: { status: 'effective' } });
  const epoch = Number(result.body['effective_epoch']);
  for (const member of swarm.members)
    await until(`${member.name} is in epoch ${epoch}`, async () => (await epochOf(member)) >= epoch);
}
