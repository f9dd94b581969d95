import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@concordat/tooling/testing';
import { FakeWait } from '../testing/fake-wait';
import { startServer } from './server-start';

describe('a nats-server that does not become ready', () => {
  const folder = temporaryFolder();
  afterAll(folder.remove);
  const watched = new Set<number>();
  const reaper = {
    watch: (pid: number) => void watched.add(pid),
    forget: (pid: number) => void watched.delete(pid),
    close: () => undefined,
  };

  function start({ wait }: FakeWait): Promise<unknown> {
    const binary = join(folder.path, 'mute');
    writeFileSync(binary, '#!/bin/sh\nexec sleep 600\n', { mode: 0o755 });
    return startServer({ binary, storeDir: join(folder.path, 'nats') }, reaper, wait);
  }

  it('is ended when the start times out', async () => {
    const fake = new FakeWait({ CONCORDAT_START_TIMEOUT_MS: '120000' });
    await expect(start(fake)).rejects.toMatchObject({
      code: 'timeout',
      message: expect.stringMatching(/not finished within 120 s.*does not respond.*are unchanged/s) as string,
    });
    expect([fake.seconds, watched.size]).toEqual([120, 0]);
  });

  it('is known to the reaper while it starts, and is ended at Ctrl-C', async () => {
    const fake = new FakeWait();
    const starting = start(fake);
    expect(watched.size).toBe(1);
    fake.stop.abort(new Error('interrupted'));
    await expect(starting).rejects.toThrow('interrupted');
    expect(watched.size).toBe(0);
  });
});
