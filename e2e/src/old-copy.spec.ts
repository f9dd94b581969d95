import { cpSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { EngineName } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Swarm } from './testing/swarm';
import { settledSequence } from './testing/swarm-checks';

describe.each<EngineName>(['pbft', 'hotstuff'])(
  'a member whose data directory was restored from an old copy, with %s',
  (engine) => {
    let swarm: Swarm;
    beforeEach(async () => {
      swarm = await Swarm.start({ timeouts: 'production', engine, checkpointInterval: 4 });
    });
    afterEach(() => swarm.stop());

    it('does not start if only its vote log or its pages are older, and recovers from other older files', async () => {
      const member = swarm.member(1);
      const at = (...names: string[]): string => join(swarm.folder, member.name, ...names);
      const writeAndCopy = async (copy: string): Promise<void> => {
        await member.serving();
        for (let n = 0; n < 8; n++)
          await until(
            'a key is written',
            async () => (await member.post('/api/v1/state/put', { key: `${copy}${n}`, value: copy })).status === 200,
          );
        await member.end('SIGKILL');
        cpSync(at('data'), at(copy), { recursive: true });
      };
      const startWithOlder = (pattern: RegExp): void => {
        rmSync(at('data'), { recursive: true });
        for (const copy of ['older', 'newer'])
          for (const name of readdirSync(at(copy)))
            if (pattern.test(name) === (copy === 'older'))
              cpSync(at(copy, name), at('data', name), { recursive: true });
        member.start();
      };
      await writeAndCopy('older');
      member.start();
      // Every decision now requires this member's vote.
      await swarm.member(2).end('SIGTERM');
      await writeAndCopy('newer');
      for (const [pattern, reason] of [
        [/^votes-/, /has lost its end: \d+ bytes/],
        [/^(votes-|ends)/, /has lost its end: the stored decision/],
        [/^pages-/, /page.* new key/],
      ] as const) {
        startWithOlder(pattern);
        await until('it refuses to start', () => !member.isRunning);
        expect(member.log().trim().split('\n').at(-1)).toMatch(reason);
      }
      startWithOlder(/^(decisions-|index|state)/);
      swarm.member(2).start();
      await member.serving();
      expect(await swarm.decideEverywhere('back')).toMatchObject({ byzantine_detected: [] });
    });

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
