import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BusRequestError, connectBus } from '@concordat/nats';
import { EXIT } from '@concordat/tooling';
import { startTestBroker, temporaryFolder } from '@concordat/tooling/testing';
import { until } from '@concordat/until';
import { startBroker, useBroker, type BrokerEnd } from './broker';

const reaperOf = (watched: Set<number>) => ({
  watch: (pid: number) => void watched.add(pid),
  forget: (pid: number) => void watched.delete(pid),
  close: () => undefined,
});

describe('the NATS broker of a local cluster', () => {
  const folder = temporaryFolder();
  afterAll(folder.remove);

  it('restarts on the same port after kill -9, and registers the new process for cleanup', async () => {
    const watched = new Set<number>();
    const ends: BrokerEnd[] = [];
    const onEnd = (end: BrokerEnd): void => void ends.push(end);
    const broker = await startBroker({ env: process.env, anyPort: true, reaper: reaperOf(watched), onEnd });
    const [pid = 0] = watched;
    process.kill(pid, 'SIGKILL');
    const next = await until('a new nats-server', () => [...watched].find((other) => other !== pid));
    expect(ends).toEqual([{ restartInMs: 1_000 }]);
    const bus = await connectBus({ url: broker.url, name: 'test', waitOnFirstConnectMs: 5_000 });
    await expect(bus.request('void', new Uint8Array(0), { timeoutMs: 1_000 })).rejects.toThrow(BusRequestError);
    await bus.close();
    await broker.stop();
    expect(watched.has(next)).toBe(false);
    expect(ends).toHaveLength(1);
  });

  it('moves a damaged JetStream store aside, starts with a new one, and reports the repair', async () => {
    const storeDir = join(folder.path, 'nats');
    mkdirSync(storeDir);
    writeFileSync(join(storeDir, 'jetstream'), 'a file in the place of a folder');
    const options = { env: process.env, anyPort: true, storeDir, reaper: reaperOf(new Set()), onEnd: () => undefined };
    const broker = await startBroker(options);
    await broker.stop();
    expect(broker.repaired).toEqual([expect.stringContaining(`the old store is in ${storeDir}.damaged`)]);
    expect(readFileSync(join(`${storeDir}.damaged`, 'jetstream'), 'utf8')).toContain('a file');
    const next = await startBroker(options);
    await next.stop();
    expect(next.repaired).toEqual([]);
  });

  it('does not overwrite an earlier backup of a damaged store', async () => {
    const storeDir = join(folder.path, 'often');
    const options = { env: process.env, anyPort: true, storeDir, reaper: reaperOf(new Set()), onEnd: () => undefined };
    for (const life of ['first', 'second']) {
      rmSync(storeDir, { recursive: true, force: true });
      mkdirSync(storeDir);
      writeFileSync(join(storeDir, 'jetstream'), life);
      await (await startBroker(options)).stop();
    }
    const kept = ['.damaged', '.damaged-2'].map((end) => readFileSync(join(`${storeDir}${end}`, 'jetstream'), 'utf8'));
    expect(kept).toEqual(['first', 'second']);
  });

  it('keeps the store in place if nats-server also fails with an empty store', async () => {
    const storeDir = join(folder.path, 'good');
    mkdirSync(storeDir);
    writeFileSync(join(storeDir, 'decisions'), 'good');
    const binary = join(folder.path, 'full-disk');
    writeFileSync(
      binary,
      `#!/bin/sh\nmkdir -p '${storeDir}' && echo new > '${storeDir}/begun'\necho 'no space left on device' >&2\nexit 1\n`,
      { mode: 0o755 },
    );
    const env = { ...process.env, NATS_SERVER_BIN: binary };
    const options = { env, anyPort: true, storeDir, reaper: reaperOf(new Set()), onEnd: () => undefined };
    for (let tries = 0; tries < 2; tries++) {
      await expect(startBroker(options)).rejects.toMatchObject({ code: 'NATS_SERVER_FAILED' });
      expect(readFileSync(join(storeDir, 'decisions'), 'utf8')).toBe('good');
    }
    expect(readdirSync(folder.path).filter((name) => name.startsWith('good'))).toEqual(['good']);
  });

  it('fails with NO_NATS_SERVER if the binary is missing', async () => {
    const env = { NATS_SERVER_BIN: '/does/not/exist' };
    const starting = startBroker({ env, anyPort: true, reaper: reaperOf(new Set()), onEnd: () => undefined });
    await expect(starting).rejects.toMatchObject({ code: 'NO_NATS_SERVER', exitCode: EXIT.no });
  });

  it('fails if the requested port is in use', async () => {
    const server = await startTestBroker();
    const options = { env: process.env, anyPort: false, reaper: reaperOf(new Set()), onEnd: () => undefined };
    await expect(startBroker({ ...options, port: server.port })).rejects.toThrow('choose another with --nats-port');
    await server.stop();
  });

  it('uses a running server, and leaves it running', async () => {
    const server = await startTestBroker();
    const broker = await useBroker(server.url);
    await broker.stop();
    await (await connectBus({ url: server.url, name: 'test' })).close();
    await server.stop();
    await expect(useBroker(server.url)).rejects.toMatchObject({ code: 'NATS_UNREACHABLE', exitCode: EXIT.unreachable });
  });
});
