import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type NatsServer, startNatsServer } from '@concordat/nats';
import { until } from '@concordat/until';
import { connect, type NatsConnection } from 'nats';
import { createUser } from 'nkeys.js';
import { CLI } from './testing/command-line';
import { LocalUp } from './testing/local-up';
import { natsServerBinary, ROOT } from './testing/swarm';
import { REQUEST_TIMEOUT_MS } from './testing/timeouts';

const PAGE = readFileSync(join(ROOT, 'docs/nats.md'), 'utf8');

/** Converts a user's row in the subject table of docs/nats.md to NATS server configuration. */
function permissionsOf(user: string): string {
  const cells = new RegExp(`^\\| ${user} +\\|(.*)\\|(.*)\\|$`, 'm').exec(PAGE) ?? [];
  const [publish, subscribe] = cells.slice(1).map((cell) => cell.replaceAll('`', '"'));
  return `permissions: { publish: [${publish}], subscribe: [${subscribe}] }`;
}

/** The `nats` commands in docs/nats.md, parsed into subcommand, subject and payload. */
const LINES = PAGE.split('\n').flatMap((line) => {
  const [, verb = '', subject = '', payload = ''] =
    /^nats (req|sub|stream view) '?([^ ']+)'?(?: '(.*)')?/.exec(line) ?? [];
  return verb === '' ? [] : [{ verb, subject, payload }];
});
const SERVICES = [
  'memory-logger',
  'node-0',
  'node-1',
  'node-2',
  'node-3',
  'orchestrator',
  'security-monitor',
  'validator',
];

describe('the commands in docs/nats.md, on a broker with the documented permissions', () => {
  const folder = mkdtempSync(join(tmpdir(), 'concordat-own-broker-'));
  const refused: string[] = [];
  let server: NatsServer;
  let up: LocalUp;
  let connection: NatsConnection;
  let admin: NatsConnection;

  beforeAll(async () => {
    const [swarm, nkeyFile] = [createUser(), join(folder, 'swarm.nk')];
    writeFileSync(nkeyFile, swarm.getSeed());
    server = await startNatsServer({
      binary: natsServerBinary(),
      storeDir: join(folder, 'store'),
      config: `authorization { users: [
        { nkey: ${swarm.getPublicKey()}, ${permissionsOf('the swarm')} }
        { user: client, password: client, ${permissionsOf('a client')} }
        { user: admin, password: admin }
      ] }`,
      onLog: (line) => {
        if (line.includes('Violation')) refused.push(line);
      },
    });
    const how = { command: process.execPath, args: [CLI], env: { ...process.env, NATS_NKEY_FILE: nkeyFile } };
    up = await LocalUp.launch(how, join(folder, 'swarm'), ['--nats', server.url]);
    connection = await connect({ servers: server.url, user: 'client', pass: 'client' });
    admin = await connect({ servers: server.url, user: 'admin', pass: 'admin' });
  });
  afterAll(async () => {
    await Promise.all([connection.close(), admin.close()]);
    await up.stop();
    await server.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it.each(LINES.filter(({ verb, subject }) => verb === 'req' && !subject.startsWith('$')))(
    'get a response to the request $subject $payload',
    async ({ subject, payload }) => {
      const reply = await connection.request(subject, payload, { timeout: REQUEST_TIMEOUT_MS });
      expect(reply.headers?.get('Nats-Service-Error') ?? '').toBe('');
      expect(typeof reply.json()).toBe('object');
    },
  );

  it.each(LINES.filter(({ verb }) => verb === 'sub'))('receive an event on $subject', async ({ subject }) => {
    const subscription = connection.subscribe(subject, { max: 1 });
    await connection.flush();
    await connection.request('bft.local.api.propose', JSON.stringify({ value: subject }));
    for await (const message of subscription)
      expect(message.json()).toMatchObject({ sequence: expect.any(Number) as number });
  });

  it('name an existing, non-empty JetStream stream in the example that views decisions', async () => {
    const [line] = LINES.filter(({ verb }) => verb === 'stream view');
    const manager = await admin.jetstreamManager();
    const held = await until('decisions are kept', async () => {
      const { state } = await manager.streams.info(line?.subject ?? '');
      return state.messages > 0 ? state.messages : undefined;
    });
    expect(held).toBeGreaterThan(0);
  });

  it.each(LINES.filter(({ subject }) => subject.startsWith('$')))(
    'discover all members and monitoring services with $subject',
    async ({ subject }) => {
      // Guards may still be starting when the swarm is up.
      const nodes = await until('everybody answers', async () => {
        const found = new Set<string>();
        const answers = await admin.requestMany(subject, '', { maxWait: 5_000, maxMessages: SERVICES.length });
        for await (const answer of answers)
          found.add(answer.json<{ readonly metadata: { readonly node: string } }>().metadata.node);
        return found.size === SERVICES.length ? found : undefined;
      });
      expect([...nodes].sort()).toEqual(SERVICES);
    },
  );

  it('cause no permission violation', () => expect(refused).toEqual([]));
});
