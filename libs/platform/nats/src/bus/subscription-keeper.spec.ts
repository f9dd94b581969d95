import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { until } from '@concordat/until';
import { connectBus } from './connect-bus';
import { type NatsBus } from './nats-bus';
import { type NatsServer } from '../server/nats-server';
import { startBroker } from '../testing/broker';

const folder = mkdtempSync(join(tmpdir(), 'concordat-refusals-'));
const accountsFile = join(folder, 'accounts.conf');
const WAIT_MS = 60_000;
let server: NatsServer;
let bus: NatsBus;
let heard: Set<string>;

function writeAccounts({ limit = 100, deny = 'nothing' }): void {
  const user = `{ user: m, password: secret, permissions: { subscribe: { deny: "${deny}" } } }`;
  writeFileSync(accountsFile, `accounts { A { limits { max_subscriptions: ${limit} }, users: [${user}] } }`);
}

/**
 * The NATS server resolves an `include` path relative to its own temporary directory. That directory has the same
 * parent as this test's directory.
 */
const config = `include "${relative(join(tmpdir(), 'server'), accountsFile)}"`;

async function start(accounts: Parameters<typeof writeAccounts>[0]): Promise<void> {
  writeAccounts(accounts);
  server = await startBroker({ config });
  bus = await connectBus({ url: server.url.replace('//', '//m:secret@'), name: 'test', reconnectDelayMaxMs: 100 });
  heard = new Set();
}

function reload(accounts: Parameters<typeof writeAccounts>[0]): void {
  writeAccounts(accounts);
  process.kill(server.pid, 'SIGHUP');
}

function listen(subjects: readonly string[], options = {}): void {
  for (const subject of subjects) bus.subscribe(subject, () => heard.add(subject), options);
}

/** Returns the subjects whose subscriptions receive messages. */
async function working(subjects: readonly string[]): Promise<string[]> {
  heard.clear();
  for (const subject of subjects) bus.publish(subject, new Uint8Array(0));
  await bus.flush();
  return [...heard];
}

afterEach(async () => {
  await bus.close();
  await server.stop('SIGKILL');
});
afterAll(() => rmSync(folder, { recursive: true }));

describe("exceeding the NATS broker's limit on subscriptions", () => {
  const subjects = ['a', 'b', 'c', 'd', 'e'];

  it('makes the client report a problem until the limit is raised', async () => {
    await start({ limit: 3 });
    listen(subjects);
    await bus.flush();
    expect(bus.subscriptions.problem()).toMatch(/limit refuses 2 required subscriptions.*uses 5/);
    reload({ limit: 5 });
    await until('the recovery', () => bus.subscriptions.problem() === undefined);
    expect(await working(subjects)).toEqual(subjects);
  });

  it('is detected after a reconnect', async () => {
    await start({});
    listen(subjects);
    await server.stop('SIGKILL');
    writeAccounts({ limit: 4 });
    server = await startBroker({ config, port: server.port });
    await until('the refusal', () => bus.subscriptions.problem() !== undefined);
    expect(await working(subjects)).toEqual(['a', 'b', 'c', 'd']);
  });

  it('makes the client drop optional subscriptions in favour of required ones', async () => {
    await start({ limit: 3 });
    listen(['a', 'b'], { optional: true });
    listen(['c', 'd', 'e']);
    await bus.flush();
    await bus.flush();
    expect([bus.subscriptions.problem(), await working(subjects)]).toEqual([undefined, ['c', 'd', 'e']]);
  });
});

describe('a subscription that the NATS broker denies', () => {
  it('is reported as a problem until the permission is restored, even if the subscription belongs to a queue group', async () => {
    await start({});
    listen(['a', 'b'], { queue: 'q' });
    await bus.flush();
    reload({ deny: 'b' });
    await until('the refusal', () => bus.subscriptions.problem() !== undefined);
    expect(bus.subscriptions.problem()).toBe("the broker's permissions refuse the subscription to b");
    reload({});
    await until('the recovery', () => bus.subscriptions.problem() === undefined);
    expect(await working(['a', 'b'])).toEqual(['a', 'b']);
  });

  it('is reported for the reply inbox until the permission is granted', async () => {
    await start({ deny: '_INBOX.>' });
    bus.subscriptions.addInbox();
    await bus.flush();
    expect(bus.subscriptions.problem()).toContain('subscription to _INBOX.');
    reload({});
    await until('the recovery', () => bus.subscriptions.problem() === undefined);
    bus.connection.subscribe('ask', { callback: (_, message) => message.respond('yes') });
    const { bytes } = await bus.request('ask', new Uint8Array(0), { timeoutMs: WAIT_MS });
    expect(Buffer.from(bytes).toString()).toBe('yes');
  });

  it('is not reported if the subscription is optional', async () => {
    await start({ deny: 'a' });
    listen(['a'], { optional: true });
    listen(['b']);
    expect([await working(['a', 'b']), bus.subscriptions.problem()]).toEqual([['b'], undefined]);
  });
});
