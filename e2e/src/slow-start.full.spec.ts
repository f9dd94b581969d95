import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { until } from '@concordat/until';
import { CLI } from './testing/command-line';
import { UpProcess } from './testing/local-up';
import { childrenOf, lives, send } from './testing/process-tree';

const TEST_MS = 300_000;
/** A throttled member runs for 1 % of the time, which is too little to start within a minute. */
const RUNS_MS = 20;
const RESTS_MS = 2_000;

describe('`concordat up` on a slow machine', () => {
  let temporary: string;
  let up: UpProcess;
  let members: number[];

  const start = async (): Promise<void> => {
    const env = { ...process.env, CONCORDAT_START_TIMEOUT_MS: '90000' };
    up = await UpProcess.start(join(temporary, 'swarm'), ['--no-guards'], {
      command: process.execPath,
      args: [CLI],
      env,
    });
  };

  /** Lets the members run in short slices until `up` has reported `count` events. */
  async function throttleUntil(count: number): Promise<void> {
    while (up.events.length < count) {
      for (const pid of members) send(pid, 'SIGCONT');
      await pause(RUNS_MS);
      for (const pid of members) send(pid, 'SIGSTOP');
      await pause(RESTS_MS);
    }
  }

  // Each test begins with four members that were suspended before they could respond.
  beforeEach(async () => {
    temporary = mkdtempSync(join(tmpdir(), 'concordat-slow-'));
    await start();
    await until('four members are suspended', () => {
      members = childrenOf(up.pid, 'consensus-node');
      for (const pid of members) send(pid, 'SIGSTOP');
      return members.length === 4;
    });
  });
  afterEach(async () => {
    for (const pid of members.filter(lives)) send(pid, 'SIGCONT');
    await up.stop();
    rmSync(temporary, { recursive: true, force: true });
  });

  it(
    'waits for members that still work after 45 s, and says so',
    async () => {
      await throttleUntil(2);
      const waiting = { event: 'waiting', waiting_for: expect.stringContaining('node-') as string };
      expect(up.events).toMatchObject([waiting, waiting]);
      for (const pid of members) send(pid, 'SIGCONT');
      expect(await up.ready()).toMatchObject({ missing: [], repaired: [] });
    },
    TEST_MS,
  );

  it(
    'times out if two members are frozen and the others idle, and starts from the same data afterwards',
    async () => {
      for (const pid of members.slice(2)) send(pid, 'SIGCONT');
      await expect(up.ready()).rejects.toThrow('it did not start');
      const { code, message } = up.events.at(-1)?.['error'] as { code: string; message: string };
      expect(code).toBe('NO_QUORUM');
      for (const pid of members.slice(0, 2)) expect(message).toContain(`(pid ${pid}) does not respond`);
      expect(message).toContain('is not participating: it cannot exchange messages with a quorum');
      expect(message).toContain('are unchanged: keep this directory');
      expect(message).not.toMatch(/delete/i);
      expect(members.filter(lives)).toEqual([]);
      await start();
      expect(await up.ready()).toMatchObject({ created: false, repaired: [] });
    },
    TEST_MS,
  );

  it(
    'stops all members at Ctrl-C while it waits, without an error',
    async () => {
      await throttleUntil(1);
      await up.stop('SIGINT');
      await expect(up.ready()).rejects.toThrow('it did not start');
      expect(up.events).toMatchObject([{ event: 'waiting' }]);
      expect(members.filter(lives)).toEqual([]);
    },
    TEST_MS,
  );
});
