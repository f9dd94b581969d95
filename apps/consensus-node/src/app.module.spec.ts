import 'reflect-metadata';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createKeyFile } from '@concordat/crypto';
import {
  findNatsServer,
  NatsBus,
  type NatsServer,
  NatsServiceStrategy,
  ServerWatch,
  startNatsServer,
} from '@concordat/nats';
import { createEpochTable, digest, genesisToJson, nodeId } from '@concordat/protocol';
import { OpenRequests } from '@concordat/service';
import { startApp } from '@concordat/service/testing';
import { DataFolder } from '@concordat/storage';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { AppModule } from './app.module';
import { DecisionStream } from './live/decision-stream';
import { LiveServer } from './live/live-server';
import { configure } from './start/configure';
import { SwarmKeys } from './swarm-key/swarm-keys';
import { ConsensusMember } from './wiring/consensus-member';
import { Recovery } from './wiring/recovery';

const steps: string[] = [];

/** Records the end of each call of a method. */
function record(owner: object, method: string, name: string): void {
  const methods = owner as Record<string, (...parameters: unknown[]) => unknown>;
  const original = methods[method]!;
  jest.spyOn(methods, method).mockImplementation(function (this: unknown, ...parameters) {
    const result = original.apply(this, parameters);
    const done = (): void => void steps.push(name);
    if (result instanceof Promise) return result.finally(done);
    done();
    return result;
  });
}

/** Checks that the recorded steps are these phases in order. The order within a phase is unspecified. */
function expectPhases(...phases: readonly (string | readonly string[])[]): void {
  const expected = phases.map((phase) => [phase].flat().sort());
  expect(expected.map(({ length }) => steps.splice(0, length).sort())).toEqual(expected);
  expect(steps).toEqual([]);
}

const OPENING = [
  'open folder',
  'recover',
  'start member',
  ['serve WebSockets', 'start stream'],
  'serve NATS',
  'listen',
];
const CLOSING = ['close HTTP', 'leave NATS', 'stop member', 'close bus', 'close folder'];

describe("a member's lifecycle", () => {
  let nats: NatsServer;
  let home: string;
  beforeAll(async () => {
    nats = await startNatsServer({ binary: findNatsServer(process.env)! });
  });
  afterAll(() => nats.stop());

  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), 'concordat-lifecycle-'));
    const { publicKey } = createKeyFile(join(home, 'key.json'), 'ed25519');
    const table = createEpochTable({ members: [{ nodeId: nodeId('n1'), publicKey }] });
    const genesis = genesisToJson({ swarm: 'test', random: digest('a'.repeat(64)), table });
    writeFileSync(join(home, 'genesis.json'), JSON.stringify(genesis));
    steps.length = 0;
    record(DataFolder, 'open', 'open folder');
    record(Recovery, 'read', 'recover');
    record(ConsensusMember.prototype, 'start', 'start member');
    record(LiveServer.prototype, 'listen', 'serve WebSockets');
    record(DecisionStream.prototype, 'start', 'start stream');
    record(NatsServiceStrategy.prototype, 'listen', 'serve NATS');
    record(FastifyAdapter.prototype, 'listen', 'listen');
    record(ConsensusMember.prototype, 'beginDrain', 'begin drain');
    record(OpenRequests.prototype, 'end', 'finish requests');
    record(LiveServer.prototype, 'stop', 'close WebSockets');
    record(DecisionStream.prototype, 'stop', 'stop stream');
    record(ServerWatch.prototype, 'stop', 'stop checks');
    record(FastifyAdapter.prototype, 'close', 'close HTTP');
    record(NatsServiceStrategy.prototype, 'close', 'leave NATS');
    record(ConsensusMember.prototype, 'stop', 'stop member');
    record(NatsBus.prototype, 'close', 'close bus');
    record(DataFolder.prototype, 'close', 'close folder');
  });
  afterEach(() => {
    jest.restoreAllMocks();
    rmSync(home, { recursive: true, force: true });
  });

  function start(more: Readonly<Record<string, string>> = {}): ReturnType<typeof startApp> {
    const config = configure({
      NODE_ID: 'n1',
      DATA_DIR: join(home, 'data'),
      GENESIS_FILE: join(home, 'genesis.json'),
      KEY_FILE: join(home, 'key.json'),
      NATS_URL: nats.url,
      HTTP_HOST: '127.0.0.1',
      HTTP_PORT: '0',
      LOG_LEVEL: 'silent',
      DECISION_STREAM_BYTES: '16777216',
      ...more,
    });
    return startApp(AppModule, config, (message) => steps.push(`fatal: ${message}`));
  }

  /** Calls `use` with the port of a server that closes every connection. */
  async function withServer(use: (port: number, server: Server) => Promise<void>): Promise<void> {
    const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    await use((server.address() as AddressInfo).port, server).finally(() => server.close());
  }

  it('recovers its state before it serves requests, and at shutdown drains pending requests before any component stops', async () => {
    const running = await start();
    await running.stop();
    const stopping = ['close WebSockets', 'stop checks', 'stop stream'];
    expectPhases(...OPENING, 'begin drain', 'close WebSockets', 'finish requests', stopping, ...CLOSING);
  });

  it('closes all components, without draining requests or starting periodic checks, if its port is in use', () =>
    withServer(async (port) => {
      await expect(start({ HTTP_PORT: String(port) })).rejects.toMatchObject({ code: 'EADDRINUSE' });
      expectPhases(...OPENING, ['close WebSockets', 'stop stream'], ...CLOSING);
    }));

  it('closes the broker connection and the data directory if recovery fails', async () => {
    jest.spyOn(Recovery, 'read').mockRejectedValue(new Error('the vote log is damaged'));
    await expect(start()).rejects.toThrow('the vote log is damaged');
    expectPhases('open folder', 'close bus', 'close folder');
  });

  it('closes the broker connection and the data directory if the replica cannot be created', async () => {
    jest.spyOn(SwarmKeys.prototype, 'begin').mockImplementation(() => {
      throw new Error('the first epoch cannot begin');
    });
    await expect(start()).rejects.toThrow('the first epoch cannot begin');
    expectPhases('open folder', 'recover', 'close bus', 'close folder');
  });

  it('opens the data directory before connecting to the message broker, and closes the directory if the connection fails', () =>
    withServer(async (port, broker) => {
      broker.once('connection', () => steps.push('connect'));
      const settings = { NATS_URL: `nats://127.0.0.1:${port}`, NATS_WAIT_MS: '0' };
      await expect(start(settings)).rejects.toThrow('no connection to NATS');
      expectPhases('open folder', 'connect', 'close folder');
    }));
});
