import { join } from 'node:path';
import { connect } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { measureFolder } from '@concordat/storage';
import { until } from '@concordat/until';
import { Changes } from './testing/changes';
import { metric } from './testing/metrics';
import { type MemberProcess, Swarm } from './testing/swarm';

const oldestAt = (member: MemberProcess): Promise<number> => metric(member, 'consensus_oldest_sequence');

describe.each(['pbft', 'hotstuff'] as const)('retention with the engine %s', (engine) => {
  let swarm: Swarm;
  afterEach(() => swarm.stop());

  it('keeps each directory within its size limit across a crash, while a lagging member and a new client catch up', async () => {
    swarm = await Swarm.start({ engine, timeouts: 'production', environment: { RETAIN_MEBIBYTES: '16' } });
    const first = swarm.member(0);
    const oldest = String((await first.decide('oldest'))['proposal_id']);
    await new Changes(swarm).ask(first, { kind: 'reputation', node_id: 'node-1', behavior_score: 0.5, reason: 'test' });
    const writeUntilPruned = (sequence: number): Promise<unknown> =>
      until(
        `the deletion of decision ${sequence}`,
        async () => {
          await Promise.all(Array.from({ length: 4 }, () => first.decide('x'.repeat(50_000))));
          return (await oldestAt(first)) > sequence;
        },
        200_000,
      );
    await writeUntilPruned(1);
    const crashed = swarm.member(3);
    await crashed.end('SIGKILL');
    await writeUntilPruned((await metric(first, 'consensus_executed_sequence')) + 8);
    crashed.start();
    await swarm.healthy();
    await until('a decision at the restarted member', () => crashed.decide('after'));

    for (const { name } of swarm.members)
      await until(
        `${name} within its limit`,
        async () => (await measureFolder(join(swarm.folder, name, 'data'))).totalBytes <= 16 << 20,
      );
    expect(crashed.log()).not.toContain('has lost');
    const { status, body } = await first.get(`/api/v1/consensus/${oldest}`);
    expect([status, JSON.stringify(body)]).toEqual([404, expect.stringContaining('has pruned')]);
    // This client knows only the genesis, so it needs the proof of the epoch whose decisions are deleted.
    const client = await connect({ servers: first.url, genesis: genesisToJson(swarm.genesis) });
    expect(await client.decide('verified').finally(() => client.close())).toMatchObject({ value: 'verified' });
    expect(await metric(first, 'consensus_epoch')).toBe(1);
  }, 500_000);

  it('deletes the decisions of an idle swarm at the age limit, also at a restarted member', async () => {
    swarm = await Swarm.start({ engine, checkpointInterval: 8, environment: { RETAIN_AGE_MS: '60000' } });
    for (let count = 0; count < 43; count++) await swarm.member(0).decide(count);
    await swarm.member(3).end('SIGKILL');
    swarm.member(3).start();
    const last = await metric(swarm.member(0), 'consensus_executed_sequence');
    expect(await oldestAt(swarm.member(0))).toBe(1);
    // The decisions of up to two checkpoint intervals may remain.
    for (const member of swarm.members)
      await until(`pruning at ${member.name}`, async () => (await oldestAt(member)) > last - 24, 150_000);
  }, 300_000);
});
