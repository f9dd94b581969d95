import { existsSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { GUARD_ROLES } from '@concordat/guards';
import { until } from '@concordat/until';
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

  it("refuses to update a member's reputation score without two operator approvals, even for a request from localhost", async () => {
    const response = await fetch(`${up.urlOf('node-0')}/api/v1/reputation/update`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ node_id: 'node-1', behavior_score: 0, reason: 'alone' }),
    });
    expect([response.ok, await response.text()]).toEqual([false, expect.stringContaining('2 operators must approve')]);
  });

  it(
    "lets `concordat member add-node` add a member only if the swarm's directory contains the current keys of two operators",
    async () => {
      const rotate = ['operator', 'rotate', 'operator-1', await newKeyOption(file('new.json')), '--swarm', up.folder];
      expect(await exitCodesWith([file('operator-2.json'), file('operator-3.json')], ...rotate)).toEqual([PENDING, 0]);
      renameSync(file('operator-3.json'), file('offline.json'));
      expect(JSON.stringify(await run('member', 'add-node', '--detach'))).toContain(
        'the keys of 1 of the current operators',
      );
      expect(existsSync(file('node-4'))).toBe(false);
      renameSync(file('new.json'), file('operator-new.json'));
      expect(await run('member', 'add-node', '--detach')).toMatchObject({ exitCode: 0, body: { node_id: 'node-4' } });
    },
    STEP_MS,
  );

  it(
    'can be restarted and repaired after the key files of a monitoring service and of a member are corrupted',
    async () => {
      up = await up.restart(() => {
        for (const owner of ['guards/security-monitor', 'node-1']) writeFileSync(file(`${owner}/key.json`), '{');
      });
      // Without node-1, the quorum needs all other members.
      await until('node-0 is ready', async () => (await fetch(`${up.urlOf('node-0')}/readyz`)).ok);
      expect(await run('member', 'replace-node', '--node-id', 'node-1')).toMatchObject({
        exitCode: 0,
        body: { node_id: 'node-1' },
      });
      await guardsAreHealthy();
      expect((await run('operator', 'change', 'list')).body).toMatchObject({ changes: [] });
    },
    STEP_MS,
  );

  it(
    'still detects and responds to a malformed-message attack after its intrusion-detection service got a new signing key',
    async () => {
      expect(await run('lab', 'attack', 'malformed', '--duration', '120', '--until-answered')).toMatchObject({
        exitCode: 0,
        body: { detected: { by: 'security-monitor' }, answered: { by: 'orchestrator' } },
      });
    },
    STEP_MS,
  );
});
