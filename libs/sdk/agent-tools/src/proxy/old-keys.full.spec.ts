import { createHmac } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { actionDigest, type Ticket } from '@concordat/client';
import { LATEST_MAX } from '@concordat/client/internal';
import { sha256 } from '@concordat/tooling';
import { parseRules } from '../hook/rules';
import { DONE, ProxyScene, type TestProxy } from '../testing/proxy-scene';
import { type ServerDescription } from './call-identity';

// Each test writes what an earlier release stored under protocol 3, and then calls a proxy after the migration.

const SECRET = 'random';
const OLD_NONCE = '0123456789abcdef';

let scene: ProxyScene;

beforeEach(async () => {
  scene = new ProxyScene(3);
  writeFileSync(join(scene.folder, 'secret'), SECRET);
  const own = [scene.client.tickets.id ?? ''];
  const parties = { requesters: own, executors: own, approvers: [{ id: scene.approver.id ?? '' }] };
  await scene.member.operator.tickets.setPolicy({ name: 'set', kinds: ['mcp.set'], rule: 1, ...parties });
});
afterEach(() => scene.close());

const shortHash = (...parts: unknown[]): string => sha256(JSON.stringify(parts)).slice(0, 32);

interface OldCall {
  readonly to?: string;
  /** Only version 0.3.0 put the cost into a key. */
  readonly cost?: number;
  /** Returns the last part of the key. By default, the key is that of a caller's first action. */
  readonly nonce?: (actionName: string) => string;
}

async function granted({ to = 'on', cost = 0, nonce = (actionName) => actionName }: OldCall = {}): Promise<Ticket> {
  const { tickets } = scene.client;
  const fingerprint = createHmac('sha256', SECRET).update('lamp').digest('hex').slice(0, 32);
  const args = { server: { name: 'lamp', fingerprint }, tool: 'set', input: { to } };
  const action = { kind: 'mcp.set', arguments: args, costMax: cost };
  const actionName = shortHash(actionDigest({ kind: 'mcp.set', arguments: { ...args, server: null } }));
  const key = `mcp/${shortHash(tickets.id, actionDigest(action), cost)}/${nonce(actionName)}`;
  return scene.approver.vote(await tickets.request({ ...action, key }), true);
}

/** Runs a call in a store that no proxy of the test has. */
async function ran(call: OldCall = {}, outcome: 'done' | 'unsure' = 'done'): Promise<Ticket> {
  const { tickets } = scene.client;
  const ticket = await granted(call);
  const args: unknown = JSON.parse((await tickets.argumentsOf(ticket)) ?? '');
  await tickets.start(ticket.id, { kind: 'mcp.set', arguments: args, store: 'lost' });
  return tickets.finish(ticket.id, { outcome });
}

function writeRecord({ key }: Ticket): void {
  const [, name = '', nonce = ''] = key.split('/');
  mkdirSync(join(scene.folder, 'calls', name), { recursive: true });
  writeFileSync(join(scene.folder, 'calls', name, nonce), '-');
}

async function requestOtherTickets(): Promise<void> {
  for (let index = 0; index < LATEST_MAX; index++)
    await scene.client.tickets.request({ kind: 'mcp.set', key: `other-${index}`, arguments: index });
}

function start(server: Partial<ServerDescription> = {}, cost?: number): Promise<TestProxy> {
  const rules = parseRules({ rules: [{ tool: 'set', ticket: { kind: 'mcp.set', cost } }] }, 'a test');
  return scene.proxy(
    { waitMs: 0, rules, server: { shown: { name: 'lamp' }, identity: 'lamp', ...server } },
    { rule: 1 },
  );
}

describe.each<[string, OldCall]>([
  ['first action', {}],
  ['deliberate repeat', { nonce: (actionName) => `${actionName}${'a'.repeat(24)}` }],
])("after a migration, the retry of a caller's %s", (_, call) => {
  it('uses its approval', async () => {
    await granted(call);
    scene.member.migrate();
    expect((await (await start()).call()).result).toEqual(DONE);
    expect(await scene.states()).toEqual(['done']);
  });

  it('does not use its approval with other credentials', async () => {
    writeRecord(await granted(call));
    scene.member.migrate();
    expect((await (await start({ credentials: 'other' })).call()).status).toBe('waiting');
  });

  it('is reported as done once, and then is a new action', async () => {
    const { id } = await ran(call);
    await requestOtherTickets();
    scene.member.migrate();
    const proxy = await start();
    expect(await proxy.call()).toMatchObject({ status: 'settled', ticket: id });
    expect([(await proxy.call()).status, proxy.calls]).toEqual(['waiting', []]);
  });

  it('is blocked by an unsure run, also with another token', async () => {
    const { id } = await ran(call, 'unsure');
    scene.member.migrate();
    expect(await (await start({ identity: 'renewed' })).call()).toMatchObject({ status: 'unsure', ticket: id });
  });

  it('is blocked by a lost result, also with large arguments and another token', async () => {
    const to = 'x'.repeat(30_000);
    const { id } = await ran({ ...call, to });
    scene.member.migrate();
    expect(await (await start({ identity: 'renewed' })).call(to)).toMatchObject({ status: 'blocked', ticket: id });
  });
});

describe('after a migration, a call of version 0.3.0', () => {
  const call = { cost: 10, nonce: () => OLD_NONCE };

  it('is recognised by its note alone', async () => {
    const { id, key, requester, digest } = await ran(call);
    writeFileSync(join(scene.folder, `${shortHash(requester, digest, 10)}.last`), `${key}/${id}`);
    await requestOtherTickets();
    scene.member.migrate();
    const proxy = await start({}, 10);
    jest.spyOn(scene.client.tickets, 'equal').mockResolvedValue({ tickets: [], more: false, indexed: true });
    expect(await proxy.call()).toMatchObject({ status: 'settled', ticket: id });
  });

  it('continues with its record, secret and ticket', async () => {
    writeRecord(await granted(call));
    scene.member.migrate();
    const proxy = await start({ credentials: 'token' }, 10);
    await proxy.lose();
    expect(proxy.calls).toHaveLength(1);
    expect((await (await start({}, 20)).call()).status).toBe('stored');
  });
});
