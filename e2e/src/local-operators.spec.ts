import { existsSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { GUARD_ROLES } from '@concordat/guards';
import { concordat } from './testing/command-line';
import { LocalUp } from './testing/local-up';
import { exitCodesWith, newKeyOption, PENDING, untilGuardIsHealthy } from './testing/operator-commands';

const STEP_MS = 240_000;

describe('a local swarm in which two of three operators must approve admin changes', () => {
  let up: LocalUp;
  beforeAll(async () => {
    up = await LocalUp.start('--operators', '3', '--operator-threshold', '2');
  }, STEP_MS);
  afterAll(() => up.stop());

  const file = (name: string): string => join(up.folder, name);
  const run = (...args: string[]) => concordat(...args, '--swarm', up.folder);
  const guardsAreHealthy = () => Promise.all(GUARD_ROLES.map((role) => untilGuardIsHealthy(up.urlOf(role))));

  it(
    'has a key file for each operator, and healthy monitoring services',
    async () => {
      const keys = readdirSync(up.folder).filter((name) => name.startsWith('operator'));
      expect(keys.sort()).toEqual(['operator-2.json', 'operator-3.json', 'operator.json']);
      await guardsAreHealthy();
    },
    STEP_MS,
  );

  it("rejects an update of a member's reputation score from a local caller without two operator approvals", async () => {
    const response = await fetch(`${up.urlOf('node-0')}/api/v1/reputation/update`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ node_id: 'node-1', behavior_score: 0, reason: 'alone' }),
    });
    expect([response.ok, await response.text()]).toEqual([false, expect.stringContaining('2 operators must approve')]);
  });

  it(
    'adds a member only if the key files of two operators are present, not counting a key that was rotated out',
    async () => {
      const rotate = ['operator', 'rotate', 'operator-1', await newKeyOption(file('new.json')), '--swarm', up.folder];
      expect(await exitCodesWith([file('operator-2.json'), file('operator-3.json')], ...rotate)).toEqual([PENDING, 0]);
      renameSync(file('operator-3.json'), file('offline.json'));
      expect(JSON.stringify(await run('add-node', '--detach'))).toContain('the keys of 1 of the current operators');
      expect(existsSync(file('node-4'))).toBe(false);
      renameSync(file('new.json'), file('operator-new.json'));
      expect(await run('add-node', '--detach')).toMatchObject({ exitCode: 0, body: { node_id: 'node-4' } });
    },
    STEP_MS,
  );

  it(
    'restarts, and replaces the damaged keys of a monitoring service and of a member',
    async () => {
      up = await up.restart(() => {
        for (const owner of ['guards/security-monitor', 'node-1']) writeFileSync(file(`${owner}/key.json`), '{');
      });
      expect(await run('replace-node', '--node-id', 'node-1')).toMatchObject({
        exitCode: 0,
        body: { node_id: 'node-1' },
      });
      await guardsAreHealthy();
      expect((await run('change', 'list')).body).toMatchObject({ changes: [] });
    },
    STEP_MS,
  );

  it(
    "detects an attack and takes a countermeasure after the security monitor's key was replaced",
    async () => {
      expect(await run('attack', 'malformed', '--duration', '120', '--until-answered')).toMatchObject({
        exitCode: 0,
        body: { detected: { by: 'security-monitor' }, answered: { by: 'orchestrator' } },
      });
    },
    STEP_MS,
  );
});
