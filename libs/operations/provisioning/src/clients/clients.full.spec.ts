import { chownSync, existsSync, statSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { StateError, UnreachableError } from '@concordat/client';
import { type AdmittedClient } from '@concordat/shared-state';
import { makeKey, readContextFile, readMemberKey, type SwarmContext } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { grantCredentials, hasCredentials } from '../party/credentials';
import { foundParty } from '../party/found-party';
import { renewParty } from '../party/init-party';
import { admitAdmin } from '../party/admin-client';
import { membersAt } from '../party/party-context';
import { PartyFolder } from '../party/party-folder';
import { announceServices, confirmBroker, confirmMember, withParty } from '../party/running-party';
import { fileOf, newParty } from '../testing/parties';
import { idOf, requestAdmission, signRequest } from './admission';
import { freeClient, revokeClient, updateClient } from './change-client';
import { ClientDirectory } from './client-directory';
import { ClientStore } from './client-store';
import { poolWarning } from './client-warnings';
import { type Grant, grantClient } from './grant-client';
import { refreshClient } from './refresh-client';
import { clientToReplace, finishReplacement, prepareReplacement } from './replace-key';
import { type ClientResult, type Sponsor } from './sponsor';
import { memberKeyFiles } from './swarm-access';
import { withdrawCredentials } from './withdraw-credentials';

const clients = { admit: jest.fn(), revoke: jest.fn(), free: jest.fn(), get: jest.fn(), quotas: jest.fn() };
let root: ReturnType<typeof temporaryFolder>;
let folder: PartyFolder;
let view: AdmittedClient[];

beforeEach(async () => {
  root = temporaryFolder();
  folder = await newParty(root.path, 'alpha');
  await foundParty(folder, [fileOf(folder)], { swarm: 'prod' });
  view = [];
  for (const call of Object.values(clients)) call.mockReset().mockRejectedValue(new UnreachableError('no quorum'));
});
afterEach(() => root.remove());

const sponsor = (): Sponsor => ({
  ...{ party: 'alpha', genesis: folder.genesis(), folder, store: folder.clients },
  members: membersAt(folder, 'alpha.example'),
  memberDir: folder.path('member'),
  swarm: {
    call: (use) => use({ ...clients, memberKeys: [] }, { timeoutMs: 1 }),
    withClient: jest.fn(),
    ownView: () => Promise.resolve(view),
  },
});
const at = (...names: readonly string[]): string => join(root.path, ...names);
const contextOf = (name: string): SwarmContext => readContextFile(at(name, 'context.json'));
const grant = (name: string, more: Partial<Grant> = {}): Promise<ClientResult> =>
  grantClient(sponsor(), { name, out: at(name), withToken: !more.terms, withNkey: !more.terms, ...more });
/** Returns the queued requests, without the admission of the party's own key. */
const queued = (): unknown[] =>
  folder.clients
    .changes()
    .slice(1)
    .map(({ request }) => request);
const filesThatName = (name: string): string[] =>
  ['tokens.json', 'party.json', 'broker/nats-server.conf'].filter((file) =>
    readFileSync(folder.path(file), 'utf8').includes(name),
  );

function executed(name: string): AdmittedClient {
  const { admission } = folder.clients.record(name)!;
  return { quota: {}, expires_at: null, ...admission, id: idOf(admission), state: 'admitted', revision: 7 };
}

describe('a party that manages its clients', () => {
  it('applies a grant and a revocation locally without a quorum, and queues both in order', async () => {
    const { id, deferred } = await grant('payer');
    expect([deferred, filesThatName('payer').length]).toEqual(['no quorum', 3]);
    expect(await revokeClient(sponsor(), 'payer')).toEqual({ id, deferred });
    expect(filesThatName('payer')).toEqual([]);
    expect(queued()).toMatchObject([
      { op: 'admit_client', name: 'payer' },
      { op: 'revoke_client', id },
    ]);
    await expect(grant('again', { key: at('payer', 'key.json') })).rejects.toThrow('already admitted');
  });

  it('gives a client with limits neither a token nor an nkey', async () => {
    await grant('payer', { terms: { role: 'restricted' } });
    expect(readdirSync(at('payer'))).toEqual([
      '.gitignore',
      'ca.pem',
      'context.json',
      'genesis.json',
      'key.json',
      'member-alpha.pem',
    ]);
    expect([contextOf('payer').servers, filesThatName('payer')]).toEqual([[], []]);
  });

  it('refuses a token or an nkey for a client with limits', async () => {
    for (const limit of [
      { role: 'restricted' },
      { role: 'reader' },
      { quota: { keys: 1 } },
      { expires_at: 5 },
    ] as const)
      for (const extra of [{ withToken: true }, { withNkey: true }])
        await expect(grant('payer', { terms: { role: 'proposer', ...limit }, ...extra })).rejects.toThrow('bypass');
    expect([queued(), filesThatName('payer'), existsSync(at('payer'))]).toEqual([[], [], false]);
  });

  it('also refreshes the authorities in a directory of release 0.4.0, to which saved contexts refer', async () => {
    await grant('payer');
    folder.files.write(at('payer', 'members', 'alpha.pem'), 'outdated');
    await refreshClient(sponsor(), { name: 'payer', out: at('payer') });
    expect(contextOf('payer').members?.[0]?.ca).toMatch(/payer.member-alpha\.pem$/);
    expect(readFileSync(at('payer', 'members', 'alpha.pem'), 'utf8')).toBe(folder.own().ca);
  });

  it('leaves nothing behind if the swarm refuses an admission', async () => {
    clients.admit.mockRejectedValue(new StateError('STATE_FULL', 'the share is full'));
    await expect(grant('payer')).rejects.toThrow('the share is full');
    expect([queued(), filesThatName('payer'), existsSync(at('payer'))]).toEqual([[], [], false]);
    clients.admit.mockResolvedValue({});
    expect(await grant('payer')).not.toHaveProperty('deferred');
  });

  it('fails without a quorum if its member runs from a copy of the directory', async () => {
    const remote = { ...sponsor(), store: undefined, folder: undefined };
    await expect(grantClient(remote, { name: 'payer', out: at('payer') })).rejects.toThrow('did not confirm');
    await expect(revokeClient(remote, 'payer')).rejects.toThrow('no quorum');
  });

  it('takes the token and nkey from a client that gets a limit, and keeps its other terms', async () => {
    await grant('payer');
    clients.admit.mockResolvedValue({});
    clients.get.mockResolvedValue({ ...executed('payer'), quota: { keys: 1, bytes: 2 }, expires_at: 5 });
    await updateClient(sponsor(), 'payer', { quota: { keys: null, leases: 3 } });
    expect(filesThatName('payer')).toEqual([]);
    const terms = { role: 'proposer', quota: { bytes: 2, leases: 3 }, expires_at: 5, if_revision: 7 };
    expect(queued()).toEqual([expect.objectContaining(terms)]);
  });

  it('admits a key from a request only under the signed name', async () => {
    const request = at('request.json');
    const key = makeKey(at('key.json'), 'ed25519');
    writeFileSync(request, JSON.stringify(requestAdmission(folder.genesis(), 'alpha', 'payer', key)));
    await expect(grant('other', { request })).rejects.toThrow('is not signed for alpha/other');
    await grant('payer', { request });
    expect(existsSync(at('payer', 'key.json'))).toBe(false);
  });

  it("replaces the record of a departed party's client when it admits the same key", async () => {
    makeKey(at('key.json'), 'ed25519');
    clients.get.mockResolvedValue({ party: 'delta', revision: 9 });
    await grant('payer', { key: at('key.json') });
    expect(queued()).toMatchObject([{ party: 'alpha', if_revision: 9 }]);
  });

  it('revokes an inherited client without a quorum, although only its member knows that client', async () => {
    await expect(revokeClient(sponsor(), 'old')).rejects.toThrow('is not a client');
    view = [{ ...executed('admin'), name: 'old', id: 'inherited' }];
    await revokeClient(sponsor(), 'old');
    expect(queued()).toEqual([{ op: 'revoke_client', id: 'inherited' }]);
  });

  it('removes the token and nkey when it frees a client that the operators have revoked', async () => {
    const { id } = await grant('payer');
    clients.free.mockResolvedValue({});
    await freeClient(sponsor(), 'x'.repeat(43));
    expect(filesThatName('payer')).toHaveLength(3);
    await freeClient(sponsor(), id!);
    expect(filesThatName('payer')).toEqual([]);
  });

  it("refuses to refresh a client's directory under a mistyped name, and keeps the token in its context", async () => {
    await grant('payer');
    await expect(refreshClient(sponsor(), { name: 'payr', out: at('payer') })).rejects.toThrow('no record');
    expect(contextOf('payer')).toHaveProperty('tokenFile');
  });

  it('reports that nothing changed only if the directory and the swarm had both revoked the client', async () => {
    const { id } = await grant('payer');
    const revoked: AdmittedClient = { ...executed('payer'), state: 'revoked' };
    for (const call of [clients.admit, clients.revoke, clients.get]) call.mockResolvedValue(revoked);
    view = [revoked];
    expect(await revokeClient(sponsor(), 'payer')).toEqual({ id });
    expect(await revokeClient(sponsor(), 'payer')).toEqual({ id, changed: false });
    // The revocation was still waiting for a quorum.
    view = [executed('payer')];
    expect(await revokeClient(sponsor(), 'payer')).toEqual({ id });
  });

  it('revokes a token that its settings do not list', async () => {
    grantCredentials(folder, 'payer', undefined, new ClientDirectory(at('payer')));
    folder.save({ ...folder.settings, clients: {} });
    await revokeClient(sponsor(), 'payer');
    expect(filesThatName('payer')).toEqual([]);
  });

  it('gives a client that has only a token an access key, and keeps its signing identity', async () => {
    grantCredentials(folder, 'payer', undefined, new ClientDirectory(at('payer')));
    const { id } = await refreshClient(sponsor(), { name: 'payer', out: at('payer') });
    expect(contextOf('payer')).toHaveProperty('accessKey');
    expect(contextOf('payer')).not.toHaveProperty('key');
    expect(filesThatName(id!)).toEqual(['tokens.json']);
  });

  it('admits a client again with the same terms after it has founded another swarm', async () => {
    await grant('payer', { terms: { role: 'restricted' } });
    await grant('other');
    const before = contextOf('payer').swarmId;
    await foundParty(folder, [fileOf(folder)], { swarm: 'other' });
    await expect(refreshClient(sponsor(), { name: 'payer', out: at('other') })).rejects.toThrow('is not the key');
    await refreshClient(sponsor(), { name: 'payer', out: at('payer') });
    expect(queued()).toMatchObject([{ name: 'payer', role: 'restricted' }]);
    expect(contextOf('payer').swarmId).not.toBe(before);
  });

  it('keeps a revocation when it returns to the swarm in which the client was admitted', async () => {
    const { id } = await grant('payer');
    await foundParty(folder, [fileOf(folder)], { swarm: 'other' });
    await revokeClient(sponsor(), 'payer');
    await foundParty(folder, [fileOf(folder)], { swarm: 'prod' });
    expect(queued()).toContainEqual({ op: 'revoke_client', id });
  });

  it('issues at most 256 access tokens, with unique names', async () => {
    const tokens = Array.from({ length: 255 }, (_, index) => ({ name: index === 0 ? 'admin' : `token-${index}` }));
    writeFileSync(folder.path('tokens.json'), JSON.stringify(tokens));
    await expect(grant('token-1')).rejects.toThrow('already has access');
    await grant('first');
    await expect(grant('second')).rejects.toThrow('maximum of 256');
    await grant('tokenless', { terms: { role: 'proposer' } });
    await revokeClient(sponsor(), 'first');
    await expect(grant('first')).rejects.toThrow('already exists');
    await grant('second');
    expect(hasCredentials(folder, 'second')).toBe(true);
  });

  it("gives new files to the directory's owner, also if it runs as root", async () => {
    const owner = process.getuid!() || 65_534;
    const paths = (): string[] =>
      readdirSync(folder.dir, { recursive: true, encoding: 'utf8' }).map((name) => folder.path(name));
    rmSync(folder.path('admin'), { recursive: true });
    for (const path of [folder.dir, ...paths()]) chownSync(path, owner, process.getgid!());
    await withParty(folder.dir, async (locked) => {
      folder = locked;
      await renewParty(folder, { host: 'moved.example' });
      await foundParty(folder, [fileOf(folder)], { swarm: 'other' });
      await grant('payer');
      expect(paths().filter((path) => statSync(path).uid !== owner)).toEqual([]);
    });
  });

  it('warns only while the keys that nobody admitted exceed their share', async () => {
    const report = (keys: number): object => ({
      quotas: [{ holder: '~pool', used: { keys, bytes: 9 }, max: { keys: 5 } }],
    });
    clients.quotas.mockResolvedValueOnce(report(6)).mockResolvedValueOnce(report(5));
    expect(await poolWarning(sponsor())).toContain('(6 of 5 keys)');
    expect(await poolWarning(sponsor())).toBeUndefined();
  });

  it('reports a NATS server that is starting but never loads the change', async () => {
    const end = await announceServices(folder.dir, ['broker']);
    await expect(confirmBroker(folder, 0).finally(end)).rejects.toMatchObject({ code: 'NOT_APPLIED' });
    await confirmBroker(folder, 0);
  });

  it('reports that its member reads the tokens from another file', async () => {
    writeFileSync(folder.path('member/local.env'), 'API_TOKENS_FILE=other.json\n');
    await expect(confirmMember(folder)).rejects.toThrow('remove API_TOKENS_FILE');
    rmSync(folder.path('member/local.env'));
    await confirmMember(folder);
  });
});

describe('a party that follows the replicated state', () => {
  async function withdrawAfter(change: Partial<AdmittedClient>): Promise<string[]> {
    const names = await withdrawCredentials(folder.dir, () => Promise.resolve([{ ...executed('payer'), ...change }]));
    folder = PartyFolder.open(folder.dir);
    return names;
  }

  it('withdraws the credentials of a revoked or freed client, and releases its name', async () => {
    for (const state of ['revoked', 'freed'] as const) {
      await grant('payer', { out: at(state) });
      expect([await withdrawAfter({ state }), filesThatName('payer')]).toEqual([['payer'], []]);
    }
  });

  it('withdraws the credentials even if it cannot save the record', async () => {
    await grant('payer');
    const save = jest.spyOn(ClientStore.prototype, 'save').mockImplementation(() => {
      throw new Error('ENOSPC');
    });
    await expect(withdrawAfter({ state: 'revoked' }).finally(() => save.mockRestore())).rejects.toThrow('ENOSPC');
    expect(filesThatName('payer')).toEqual([]);
  });

  it('releases the name even if it is interrupted just after it has removed the credentials', async () => {
    await grant('payer');
    const save = jest.spyOn(PartyFolder.prototype, 'save').mockImplementation((settings) => {
      save.mockRestore();
      folder.save(settings);
      throw new Error('interrupted');
    });
    await expect(withdrawAfter({ state: 'revoked' })).rejects.toThrow('interrupted');
    await withdrawAfter({ state: 'revoked' });
    await expect(grant('payer', { out: at('new') })).resolves.toHaveProperty('id');
  });

  it('completes an interrupted withdrawal when it frees the client', async () => {
    const { id } = await grant('payer');
    folder.clients.save('payer', { ...folder.clients.record('payer')!, revoked: true });
    clients.free.mockResolvedValue({});
    await freeClient(sponsor(), id!);
    expect(filesThatName('payer')).toEqual([]);
  });

  it('withdraws the credentials of a client with an expiry, a role or a quota, which stays admitted', async () => {
    const { id } = await grant('payer');
    for (const limit of [{ expires_at: 5 }, { role: 'reader' }, { quota: { keys: 1 } }] as const) {
      grantCredentials(folder, 'payer', id, new ClientDirectory(at('payer')));
      expect([await withdrawAfter(limit), filesThatName('payer')]).toEqual([['payer'], []]);
    }
    expect(folder.clients.record('payer')).not.toHaveProperty('revoked');
  });

  it("keeps the credentials of an active client, also while its key has a departed party's limits", async () => {
    await grant('payer');
    for (const change of [{}, { party: 'delta', expires_at: 5 }]) await withdrawAfter(change);
    expect(filesThatName('payer')).toHaveLength(3);
  });

  it('waits for a running command, and keeps the credentials of the client to which that command gives the name', async () => {
    await grant('payer');
    const { withdrawing } = await withParty(folder.dir, async () => {
      const started = withdrawAfter({ state: 'revoked' });
      await revokeClient(sponsor(), 'payer');
      await grant('payer', { out: at('new') });
      return { withdrawing: started };
    });
    expect([await withdrawing, filesThatName('payer').length]).toEqual([[], 3]);
  });
});

describe('a provisioned directory, which has no records', () => {
  const refresh = (out: string) =>
    refreshClient({ ...sponsor(), folder: undefined, store: undefined }, { name: 'payer', out: at(out) });

  it("refreshes another swarm's directory only if it has the client's key", async () => {
    await grant('payer');
    await grant('other');
    clients.get.mockResolvedValue(executed('payer'));
    await foundParty(folder, [fileOf(folder)], { swarm: 'successor' });
    await expect(refresh('other')).rejects.toThrow('is not the key');
    await refresh('payer');
    expect(contextOf('payer').swarmId).not.toBe(contextOf('other').swarmId);
  });

  it('refreshes a client without a quorum, but not one that the swarm has revoked', async () => {
    await grant('payer');
    await refresh('payer');
    clients.get.mockResolvedValue({ ...executed('payer'), state: 'revoked' });
    await expect(refresh('payer')).rejects.toThrow('alpha/payer is revoked');
  });

  it("has a replaced member's keys, of which the commands try the newest first", () => {
    const later = ['next-key.json', 'key-10.json', 'key-2.json'].map((name) => folder.path('member', name));
    for (const file of [...later, folder.path('member', 'key-2.json.voting-state')]) writeFileSync(file, '');
    expect(memberKeyFiles(folder.path('member'))).toEqual([...later, folder.path('member', 'key.json')]);
  });
});

describe("a party that replaces a client's key", () => {
  const NEW = 'payer-new';
  let first: AdmittedClient;
  beforeEach(async () => {
    clients.admit.mockResolvedValue({});
    clients.revoke.mockResolvedValue({});
    await grant('payer');
    first = executed('payer');
    clients.get.mockResolvedValue(first);
  });

  const prepare = async (out = NEW, request?: string, name = 'payer') =>
    prepareReplacement(sponsor(), await clientToReplace(sponsor(), name), { out: at(out), request });
  /** Returns the record after another party's operator has applied the change. */
  function applied({ key }: { readonly key: string }, before = first): AdmittedClient {
    const client = { ...before, key, key_id: idOf({ key }), replaced_at: 9, revision: 9 };
    clients.get.mockResolvedValue(client);
    return client;
  }
  const withdraw = async (client: AdmittedClient): Promise<string[]> => {
    const names = await withdrawCredentials(folder.dir, () => Promise.resolve([client]));
    folder = PartyFolder.open(folder.dir);
    return names;
  };
  const refresh = (out: string): Promise<ClientResult> => refreshClient(sponsor(), { name: 'payer', out: at(out) });
  const tokenEntries = (): unknown => JSON.parse(readFileSync(folder.path('tokens.json'), 'utf8'));

  it('keeps the new key when the command is repeated, and writes into no other directory', async () => {
    const request = await prepare();
    expect(await prepare()).toEqual(request);
    expect(readMemberKey(at(NEW, 'key.json')).clientId).toBe(first.id);
    expect(filesThatName('payer')).toHaveLength(3);
    for (const out of ['payer', '.', 'payer/key.json'])
      await expect(prepare(out)).rejects.toThrow('choose another --out');
  });

  it('withdraws the token and nkey of the old key, and issues others for the new one', async () => {
    const client = applied(await prepare());
    expect(await withdraw(client)).toEqual(['payer']);
    expect(filesThatName('payer')).toEqual([]);
    await expect(refresh('payer')).rejects.toThrow('is not the key of');
    expect(await refresh(NEW)).toEqual({ id: first.id });
    expect(tokenEntries()).toContainEqual(expect.objectContaining({ name: 'payer', client: client.key_id }));
    expect(contextOf(NEW).nkey).toBe(at(NEW, 'nats.nk'));
    expect(await withdraw(client)).toEqual([]);
  });

  it.each([
    [false, false, []],
    [true, false, ['tokens.json']],
    [false, true, ['party.json', 'broker/nats-server.conf']],
  ])('issues only what the grant asked for (token: %s, nkey: %s)', async (withToken, withNkey, files) => {
    const issued = (out: string): unknown => [
      'tokenFile' in contextOf(out),
      'nkey' in contextOf(out),
      filesThatName('agent'),
    ];
    await grant('agent', { withToken, withNkey });
    expect(issued('agent')).toEqual([withToken, withNkey, files]);
    clients.get.mockResolvedValue(executed('agent'));
    const client = applied(await prepare('next', undefined, 'agent'), executed('agent'));
    await withdraw(client);
    expect(filesThatName('agent')).toEqual([]);
    await refreshClient(sponsor(), { name: 'agent', out: at('next') });
    expect(issued('next')).toEqual([withToken, withNkey, files]);
    await withdraw({ ...client, state: 'revoked' });
    expect(filesThatName('agent')).toEqual([]);
  });

  it('keeps the new credentials while its member still has the revoked key', async () => {
    await finishReplacement(sponsor(), applied(await prepare()), at(NEW));
    expect(await withdraw({ ...first, state: 'revoked' })).toEqual([]);
    expect(filesThatName('payer')).toHaveLength(3);
  });

  it('never accepts a withdrawn token again, also in the directory of a client that keeps its key', async () => {
    const stolen = readFileSync(at('payer', 'token'), 'utf8');
    await withdraw(applied(await prepare()));
    rmSync(at('payer', 'key.json'));
    await refresh('payer');
    expect(readFileSync(at('payer', 'token'), 'utf8')).not.toBe(stolen);
  });

  it('continues a revoked client, and drops the revocation that its member would order again', async () => {
    await revokeClient(sponsor(), 'payer');
    const request = await prepare();
    expect(queued()).toEqual([]);
    applied(request);
    await refresh(NEW);
    expect(filesThatName('payer')).toHaveLength(3);
    await revokeClient(sponsor(), 'payer');
    expect(queued()).toEqual([{ op: 'revoke_client', id: first.id }]);
  });

  it('updates the client under its new key, and then revokes it by its id without a quorum', async () => {
    const { key } = applied(await prepare());
    await updateClient(sponsor(), 'payer', { role: 'reader' });
    await refresh(NEW);
    expect(filesThatName('payer')).toEqual([]);
    for (const call of Object.values(clients)) call.mockRejectedValue(new UnreachableError('no quorum'));
    expect(await revokeClient(sponsor(), 'payer')).toMatchObject({ id: first.id });
    expect(queued()).toMatchObject([
      { op: 'admit_client', key, if_revision: 9 },
      { op: 'revoke_client', id: first.id },
    ]);
  });

  it("accepts only a request for this client's id, and admits no such key as a new client", async () => {
    const requestOf = (name: string, id?: string): string => {
      const key = makeKey(at(`${name}.key`), 'ed25519', id);
      writeFileSync(at(name), JSON.stringify(signRequest(folder.genesis(), 'alpha', 'other', key)));
      return at(name);
    };
    for (const wrong of [requestOf('plain'), requestOf('foreign', 'x'.repeat(43))])
      await expect(prepare(NEW, wrong)).rejects.toThrow(`--replaces ${first.id}`);
    const request = requestOf('right', first.id);
    expect(await prepare(NEW, request)).toMatchObject({ id: first.id });
    expect(existsSync(at(NEW, 'key.json'))).toBe(false);
    clients.get.mockResolvedValue(null);
    await expect(grant('other', { request })).rejects.toThrow('client replace-key');
  });

  it("does not revoke the party's own client when its directory has the old key or the new one", async () => {
    const admin = executed('admin');
    clients.get.mockResolvedValue(admin);
    await finishReplacement(sponsor(), applied(await prepare(NEW, undefined, 'admin'), admin), at(NEW));
    admitAdmin(folder);
    writeFileSync(folder.path('admin', 'key.json'), readFileSync(at(NEW, 'key.json')));
    admitAdmin(folder);
    expect(folder.clients.changes().filter(({ id }) => id !== first.id)).toEqual([]);
  });

  it('admits the new key under its own id to a swarm that the party founds anew', async () => {
    const { key_id: keyId } = applied(await prepare());
    await foundParty(folder, [fileOf(folder)], { swarm: 'other' });
    clients.get.mockResolvedValue(null);
    expect(await refresh(NEW)).toEqual({ id: keyId });
    expect(readMemberKey(at(NEW, 'key.json')).clientId).toBeUndefined();
  });
});
