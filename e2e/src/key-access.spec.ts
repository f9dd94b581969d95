import 'reflect-metadata';
import { createHash, KeyObject, webcrypto } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { ACCESS_RELOAD_MS } from '@concordat/api';
import { connect, type ConnectOptions, type MemberEndpoint, type SwarmClient } from '@concordat/client';
import { createStateClient } from '@concordat/client/internal';
import { createKeyFile, nativeHash, signatureSuite } from '@concordat/crypto';
import { clientId, genesisToJson, swarmId, toBase64Url } from '@concordat/protocol';
import { admissionBytes } from '@concordat/shared-state';
import { until } from '@concordat/until';
import { SubjectAlternativeNameExtension, X509CertificateGenerator } from '@peculiar/x509';
import { WebSocket } from 'ws';
import { Swarm } from './testing/swarm';

const P256 = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

let swarm: Swarm;
const members: MemberEndpoint[] = [];
const clients: SwarmClient[] = [];
const file = (...parts: string[]): string => join(swarm.folder, ...parts);

async function replace(path: string, json: unknown): Promise<void> {
  writeFileSync(`${path}.tmp`, JSON.stringify(json));
  renameSync(`${path}.tmp`, path);
  await pause(ACCESS_RELOAD_MS);
}

const setTokens = (...tokens: string[]): Promise<void> =>
  replace(
    file('tokens.json'),
    tokens.map((name) => ({ name, role: 'proposer', token_sha256: createHash('sha256').update(name).digest('hex') })),
  );

/** Restarts all members with tokens, and with TLS certificates that have no authority in common. */
async function secure(): Promise<void> {
  await setTokens('admin');
  await Promise.all(swarm.members.map((member) => member.end('SIGKILL')));
  members.length = 0;
  for (const member of swarm.members) {
    const { name, url } = member;
    const keys = await webcrypto.subtle.generateKey(P256, true, ['sign', 'verify']);
    const extensions = [new SubjectAlternativeNameExtension([{ type: 'ip', value: '127.0.0.1' }])];
    const terms = { name: `CN=${name}`, keys, signingAlgorithm: P256, extensions };
    const ca = (await X509CertificateGenerator.createSelfSigned(terms)).toString('pem');
    writeFileSync(file(name, 'tls.pem'), ca);
    writeFileSync(file(name, 'tls-key.pem'), KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }));
    mkdirSync(file(name, 'changes'));
    members.push({ nodeId: name, url: url.replace('http', 'https'), ca });
    member.start({
      API_TOKENS_FILE: file('tokens.json'),
      CLIENT_CHANGES_DIR: file(name, 'changes'),
      HTTP_TLS_CERT_FILE: file(name, 'tls.pem'),
      HTTP_TLS_KEY_FILE: file(name, 'tls-key.pem'),
      LOG_LEVEL: 'trace',
    });
  }
  await allServe();
}

async function clientOf(options: Partial<ConnectOptions>): Promise<SwarmClient> {
  const client = await connect({ genesis: genesisToJson(swarm.genesis), members, ...options });
  clients.push(client);
  return client;
}

async function allServe(): Promise<void> {
  for (const member of members) {
    const operator = await clientOf({ members: [member], keyFile: file('operator.json') });
    await until(`${member.nodeId} serves`, () => operator.state.put('ready', ''), 90_000);
  }
}

/** Creates a key, and the request with which node-1 admits it. */
function newAgent(name: string) {
  const keyFile = file(`${name}.json`);
  const { scheme, publicKey, privateKey } = createKeyFile(keyFile, swarm.genesis.table.signatureScheme);
  const bytes = admissionBytes(swarmId(nativeHash, swarm.genesis), 'node-1', name);
  const proof = toBase64Url(signatureSuite(scheme).sign(privateKey, bytes));
  const admission = { party: 'node-1', name, key: toBase64Url(publicKey), role: 'proposer', proof } as const;
  return { keyFile, id: clientId(nativeHash, publicKey), admission };
}

const party = (): Promise<SwarmClient> => clientOf({ keyFile: file('node-1', 'key.json') });

async function admitted(name: string): Promise<ReturnType<typeof newAgent>> {
  const agent = newAgent(name);
  await (await party()).clients.admit(agent.admission);
  return agent;
}

/** Reads a stream until it fails, and returns the error. */
async function endOf(stream: AsyncIterator<unknown>): Promise<unknown> {
  try {
    while ((await stream.next()).done !== true);
    return undefined;
  } catch (error) {
    return error;
  }
}

afterEach(() => Promise.all(clients.splice(0).map((client) => client.close())));

describe('a client that proves its key', () => {
  beforeAll(async () => {
    swarm = await Swarm.start({ timeouts: 'production' });
    await secure();
  });
  afterEach(() => {
    for (const member of swarm.members) expect(member.log()).not.toMatch(/ck1\.|request failed/);
  });
  afterAll(() => swarm.stop());

  it('works right after its admission at a member that was paused, also with another signing key', async () => {
    swarm.member(3).freeze();
    const { keyFile } = await admitted('quick').finally(() => swarm.member(3).thaw());
    const client = createStateClient(swarm.genesis, { members: members.toReversed(), accessKeyFile: keyFile });
    expect(await client?.state.put('quick', 'v')).toBeGreaterThan(0);
    await client?.close();
  });

  it('learns whether its key, its clock or its certificate authorities are the cause of a failure', async () => {
    const { keyFile } = await admitted('misconfigured');
    const put = async (options: Partial<ConnectOptions>) => (await clientOf(options)).state.put('k', 'v');
    await expect(put({})).rejects.toThrow(/no party has admitted the key/);
    const swapped = members.map((member, index) => ({ ...member, ca: members.at(index - 1)?.ca }));
    await expect(put({ keyFile, members: swapped })).rejects.toThrow(/not from the trusted certificate authority/);
    const clock = jest.spyOn(Date, 'now').mockReturnValue(Date.now() - 3_600_000);
    await expect(put({ keyFile }).finally(() => clock.mockRestore())).rejects.toThrow(/check the clocks/);
  });

  it('loses its streams at all members and its lock when it is revoked', async () => {
    const { keyFile, id } = await admitted('leaving');
    const agent = await clientOf({ keyFile });
    // A renewal must be refused before the lease expires, also on a machine that pauses for a few seconds.
    const lock = await agent.state.lock('revoked', { ttlMs: 9_000 });
    const ends = [endOf(agent.state.watch('none/')), endOf(agent.watch())];
    for (const member of members) {
      const events = (await clientOf({ keyFile, members: [member] })).events(['decided']);
      await events.next();
      ends.push(endOf(events));
    }
    const admin = await party();
    await admin.state.lock('busy');
    const waiting = agent.state.lock('busy').catch(String);
    await until('the agent waits', async () => JSON.stringify(await admin.state.holders('busy')).includes(id));
    expect(lock.signal.reason).toBeUndefined();
    await admin.clients.revoke(id);
    for (const end of ends) expect(await end).toMatchObject({ code: 'ACCESS_ENDED' });
    expect(await waiting).toMatch(/node-1\/leaving was revoked/);
    await expect(agent.state.get('k')).rejects.toMatchObject({ code: 'ACCESS_ENDED' });
    await expect(agent.decide(1)).rejects.toMatchObject({ code: 'ACCESS_ENDED' });
    const write = agent.state.put('k', 'v');
    await expect(write).rejects.toThrow(/ACCESS_ENDED.*was revoked/);
    await expect(write).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME', cause: { code: 'ACCESS_ENDED' } });
    await admin.state.lock('revoked');
    expect(String(lock.signal.reason)).toMatch(/was revoked/);
  });

  it('keeps its lock while its own member is down, which then never accepts the key that was revoked meanwhile', async () => {
    const { keyFile, id } = await admitted('holder');
    const agent = await clientOf({ keyFile, members: [...members.slice(1), ...members.slice(0, 1)] });
    const lock = await agent.state.lock('held', { ttlMs: 6_000 });
    await swarm.member(1).end('SIGKILL');
    const admin = await party();
    await expect(admin.state.lock('held', { signal: AbortSignal.timeout(8_000) })).rejects.toThrow(/timeout/);
    expect(lock.signal.aborted).toBe(false);

    await admin.clients.revoke(id);
    const returning = await clientOf({ keyFile, members: members.slice(1, 2) });
    swarm.member(1).start();
    const outcome = await until('node-1 decides about the key', async () => {
      const result = await returning.status().then(() => 'accepted', String);
      return /accepted|revoked/.exec(result)?.[0];
    });
    expect(outcome).toBe('revoked');
    await allServe();
  });

  it('is admitted or revoked at its own member without a quorum, and at the others afterwards', async () => {
    const old = await admitted('old');
    const next = newAgent('next');
    const statusAt = async (index: number, keyFile: string): Promise<string> =>
      (await clientOf({ keyFile, members: members.slice(index, index + 1) })).status().then(() => 'accepted', String);
    await until('node-1 knows the client', async () => (await statusAt(1, old.keyFile)) === 'accepted');
    for (const index of [2, 3]) await swarm.member(index).end('SIGKILL');
    await replace(file('node-1', 'changes', '1.json'), { request: { op: 'revoke_client', id: old.id } });
    await replace(file('node-1', 'changes', '2.json'), { request: { op: 'admit_client', ...next.admission } });
    expect(await statusAt(1, old.keyFile)).toMatch(/revoked/);
    expect(await statusAt(1, next.keyFile)).toBe('accepted');

    for (const index of [2, 3]) swarm.member(index).start();
    await until('the changes are ordered', () => readdirSync(file('node-1', 'changes')).length === 0, 90_000);
    await allServe();
    expect(await statusAt(3, old.keyFile)).toMatch(/revoked/);
    expect(await statusAt(3, next.keyFile)).toBe('accepted');
  });
});

describe('a token', () => {
  beforeAll(async () => {
    swarm = await Swarm.start();
  });
  afterAll(() => swarm.stop());

  it('is added and removed at a running guard, which closes its WebSocket and reports a broken file', async () => {
    await setTokens();
    const settings = { API_TOKENS_FILE: file('tokens.json'), PAGE_URLS: swarm.member(0).url };
    const guard = await swarm.startGuard('orchestrator', settings);
    const open = (): WebSocket =>
      new WebSocket(`${guard.url.replace('http', 'ws')}/ws/page`, { headers: { authorization: 'Bearer page' } });
    await setTokens('page');
    const socket = open();
    await once(socket, 'message');
    await replace(file('tokens.json'), 'broken');
    await until('the guard reports the file', () => guard.log().includes('tokens_file_invalid'));
    expect(socket.readyState).toBe(WebSocket.OPEN);
    await Promise.all([once(socket, 'close'), setTokens()]);
    await expect(once(open(), 'open')).rejects.toThrow(/401/);
    await guard.end('SIGTERM');
  });

  it("works across its member's restart, until it is removed", async () => {
    await secure();
    await setTokens('agent');
    const agent = await clientOf({ servers: members[1]?.url ?? '', token: 'agent' });
    const events = agent.events(['decided']);
    await events.next();
    const ends = [endOf(events), endOf(agent.state.watch('none/'))];
    await agent.state.put('k', 'before');
    await swarm.member(1).end('SIGKILL');
    swarm.member(1).start();
    await agent.state.put('k', 'after');
    expect(await agent.decide(1)).toMatchObject({ value: 1 });
    expect(await Promise.race([...ends, Promise.resolve('open')])).toBe('open');
    await setTokens();
    for (const end of ends) expect(String(await end)).toMatch(/the token is unknown/);
  });
});
