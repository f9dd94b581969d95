import { until } from '@concordat/until';
import { signersOf } from './testing/certificates';
import { expectAllThere, Load } from './testing/load';
import { metric } from './testing/metrics';
import { Swarm } from './testing/swarm';

const sequenceOf = (body: Record<string, unknown>): number => (body['certificate'] as { sequence: number }).sequence;

describe('a member that is far behind', () => {
  let swarm: Swarm;
  afterEach(() => swarm.stop());

  it('catches up by state transfer, votes again, and still votes after another restart', async () => {
    swarm = await Swarm.start({ environment: { SNAPSHOT_GAP: '40' } });
    const others = swarm.members.slice(0, 3);
    const away = swarm.member(3);
    const before = await away.decide('before');
    await away.end('SIGKILL');
    const load = new Load(others);
    // Let the other members advance by more than the checkpoint interval plus SNAPSHOT_GAP, the lag above which a
    // member fetches the whole state. The killed member then requests a state transfer, although it could still fetch
    // the decisions.
    await until('the others are far ahead', async () => {
      const decided = await others[0]?.decide('how far?');
      return decided !== undefined && sequenceOf(decided) > sequenceOf(before) + 300 ? true : undefined;
    });
    await load.stop();
    away.start();
    await away.healthy();
    const votes = (value: string): Promise<true> =>
      until('it votes again', async () => {
        const decided = await others[0]?.decide(value);
        return decided !== undefined && signersOf(decided).includes('node-3') ? true : undefined;
      });
    await votes('does it vote?');
    await swarm.decideEverywhere('catch up');
    // This member does not have the decisions that it skipped by state transfer. It has the earlier and later
    // decisions, and the other members have all of them. It fetches decisions until an offer of the state arrives, so
    // the start of the gap varies.
    expect(await metric(away, 'consensus_snapshots_installed_total')).toBeGreaterThan(0);
    const missed = [];
    for (const decision of load.acknowledged)
      if ((await away.get(`/api/v1/consensus/${decision.proposalId}`)).status === 404) missed.push(decision);
    expect(missed.length).toBeGreaterThan(0);
    expect((await away.get(`/api/v1/consensus/${String(before['proposal_id'])}`)).status).toBe(200);
    await expectAllThere(swarm.member(1), missed);
    await away.end('SIGKILL');
    away.start();
    await away.healthy();
    await votes('after a restart?');
    const own = await away.decide('of its own');
    expect(own['status']).toBe('decided');
  });
});
