import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'nats';
import { findNatsServer } from './find-nats-server';
import { NatsServerError, startNatsServer } from './nats-server';
import { startBroker } from '../testing/broker';

const isAlive = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-spec-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('startNatsServer', () => {
  it('starts on a free port with the given options, and exits on stop', async () => {
    const lines: string[] = [];
    const server = await startBroker({
      maxPayloadBytes: 4_096,
      storeDir: join(folder, 'store'),
      onLog: (line) => lines.push(line),
    });
    const client = await connect({ servers: server.url });
    expect(client.info).toMatchObject({ max_payload: 4_096, jetstream: true, port: server.port });
    await client.close();
    expect(isAlive(server.pid)).toBe(true);
    await Promise.all([server.stop(), server.stop()]);
    expect(isAlive(server.pid)).toBe(false);
    await server.exited;
    expect(lines.some((line) => line.includes('Server is ready'))).toBe(true);
  });

  it('fails with port_in_use if the port is taken', async () => {
    const first = await startBroker();
    try {
      const failure = await startBroker({ port: first.port }).catch((error: unknown) => error);
      expect(failure).toBeInstanceOf(NatsServerError);
      expect(failure).toMatchObject({ code: 'port_in_use' });
      expect((failure as Error).message).toContain(`port ${first.port} is in use`);
    } finally {
      await first.stop();
    }
  });

  it.each([
    {
      name: 'an invalid configuration',
      options: { config: 'no_such_option: 1' },
      code: 'exited',
      says: 'no_such_option',
    },
    { name: 'an invalid path', options: { binary: `${__filename}/nats-server` }, code: 'exited', says: 'ENOTDIR' },
    { name: 'a missing binary', options: { binary: '/nowhere/nats-server' }, code: 'exited', says: 'ENOENT' },
  ])('reports the cause of a failed start: $name', async ({ options, code, says }) => {
    const failure = (await startBroker(options).catch((error: unknown) => error)) as NatsServerError;
    expect(failure).toMatchObject({ name: 'NatsServerError', code });
    expect(failure.message).toContain(says);
  });

  it('times out if the process never becomes ready', async () => {
    const binary = join(folder, 'mute');
    writeFileSync(binary, '#!/bin/sh\necho starting >&2\nexec sleep 60\n');
    chmodSync(binary, 0o755);
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask'] });
    // Let the timeout pass only after the process has logged its line.
    const onLog = (): void => void setImmediate(() => jest.advanceTimersByTime(200));
    const starting = startNatsServer({ binary, startTimeoutMs: 200, onLog }).finally(() => jest.useRealTimers());
    await expect(starting).rejects.toMatchObject({
      code: 'timeout',
      message: expect.stringContaining('starting') as string,
    });
  });
});

describe('findNatsServer', () => {
  const binary = (...parts: string[]): string => {
    const path = join(folder, ...parts);
    writeFileSync(path, '');
    chmodSync(path, 0o755);
    return path;
  };

  it('uses NATS_SERVER_BIN, and does not fall back to PATH if that file is missing', () => {
    const chosen = binary('mine');
    expect(findNatsServer({ NATS_SERVER_BIN: chosen, PATH: '/usr/sbin' })).toBe(chosen);
    expect(findNatsServer({ NATS_SERVER_BIN: join(folder, 'misspelt'), PATH: '/usr/sbin' })).toBeUndefined();
  });

  it('searches PATH, and skips missing directories and non-executable files', () => {
    const found = binary('nats-server');
    expect(findNatsServer({ PATH: `/nowhere:${folder}`, NATS_SERVER_BIN: '' })).toBe(found);
    chmodSync(found, 0o644);
    expect(findNatsServer({ PATH: folder })).not.toBe(found);
  });
});
