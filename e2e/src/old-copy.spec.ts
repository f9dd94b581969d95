import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { EngineName } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Swarm } from './testing/swarm';
import { settledSequence } from './testing/swarm-checks';

describe.each<EngineName>(['pbft', 'hotstuff'])(
  'a member whose data directory was restored from an old copy, with %s',
  (engine) => {
    let swarm: Swarm;
    beforeAll(async () => {
      swarm = await Swarm.start({ timeouts: 'production', engine, checkpointInterval: 4 });
    });
    afterAll(() => swarm.stop());

    it('exits with an explanation and does not equivocate, while the other members keep deciding', async () => {
      const witness = swarm.member(0);
      const other = swarm.member(2);
      const member = swarm.member(3);
      const data = join(swarm.folder, member.name, 'data');
      const copy = `${data}.copy`;
      const decide = async (count: number): Promise<void> => {
        for (let n = 0; n < count; n++) await witness.decide(n);
      };
      await decide(3);
      await settledSequence(swarm);
      await member.end('SIGTERM');
      cpSync(data, copy, { recursive: true });
      member.start();
      await member.healthy();
      // Stop the other member, so that every decision requires the restarted member's vote.
      await other.end('SIGTERM');
      await decide(12);
      other.start();
      await other.healthy();
      await member.end('SIGTERM');
      rmSync(data, { recursive: true });
      cpSync(copy, data, { recursive: true });
      member.start();
      await until('it stops', () => member.unexpectedExits.length > 0);
      expect(member.unexpectedExits).toEqual(['exit code 1']);
      expect(member.log()).toMatch(
        /this member's key has voted for (the state after )?sequence \d+, but its data directory has no record/,
      );
      member.start();
      await until('it refuses to start', () => member.unexpectedExits.length > 1);
      expect(member.log()).toContain(`node-3 must no longer vote from ${data}: this member's key has voted for `);
      expect(await witness.decide('they go on')).toMatchObject({ byzantine_detected: [] });
    });
  },
);
