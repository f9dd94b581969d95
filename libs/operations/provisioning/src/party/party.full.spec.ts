import { X509Certificate } from 'node:crypto';
import { cpSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { DAY_MS, type Genesis, swarmId } from '@concordat/protocol';
import { readContextFile, writeContextFile } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { fileOf, newParty } from '../testing/parties';
import { foundParty } from './found-party';
import { renewParty } from './init-party';
import { PartyFolder } from './party-folder';
import { partyServices } from './party-services';
import { distrustParty, trustParties } from './peers';
import { type Party, type PublicFile, readPublicFile, signParty } from './public-file';
import { announceServices } from './running-party';

const VOTES = 'member/data/votes-1.log';
const VOTING_STATE = 'member/key.json.voting-state';

let root: ReturnType<typeof temporaryFolder>;
let alpha: PartyFolder;
let delta: PartyFolder;
let honest: PublicFile[];

const template = temporaryFolder();
beforeAll(() => Promise.all(['alpha', 'beta', 'gamma', 'delta'].map((name) => newParty(template.path, name))));
afterAll(template.remove);
beforeEach(() => {
  root = temporaryFolder();
  cpSync(template.path, root.path, { recursive: true });
  const open = (name: string): PartyFolder => PartyFolder.open(join(root.path, name));
  alpha = open('alpha');
  delta = open('delta');
  honest = ['alpha', 'beta', 'gamma'].map(open).map(fileOf);
});
afterEach(() => {
  jest.restoreAllMocks();
  root.remove();
});

const read = (folder: PartyFolder, path: string): string => readFileSync(folder.path(path), 'utf8');
const found = (last = fileOf(delta)): Promise<Genesis> => foundParty(alpha, [...honest, last], { swarm: 'prod' });
const skipDays = (days: number): void => {
  const later = Date.now() + days * DAY_MS;
  jest.spyOn(Date, 'now').mockReturnValue(later);
};

/** Writes the files of a member that has voted, and returns the swarm id, which is also the content of its votes. */
function vote(): string {
  const id = swarmId(nativeHash, alpha.genesis());
  alpha.files.write(alpha.path(VOTING_STATE), JSON.stringify({ swarm_id: id }));
  alpha.files.write(alpha.path(VOTES), id);
  return id;
}

function received(file: PublicFile): PublicFile {
  writeFileSync(join(root.path, 'received.json'), JSON.stringify(file));
  return readPublicFile(join(root.path, 'received.json'));
}
const signedByDelta = (change: Partial<Party>): PublicFile =>
  received(signParty({ ...delta.own(), ...change }, read(delta, 'authority/ca-key.pem')));

describe('creating a cluster from the signed identity files of its parties (organisations)', () => {
  it('produces the same genesis configuration for any order of the files', async () => {
    const { table } = await found();
    await foundParty(delta, [...honest, fileOf(delta)].reverse(), { swarm: 'prod' });
    expect(read(delta, 'genesis.json')).toBe(read(alpha, 'genesis.json'));
    expect(table).toMatchObject({ f: 1, operatorThreshold: 3, operatorNames: ['alpha', 'beta', 'delta', 'gamma'] });
    expect(table.guards?.map(({ nodeId }) => nodeId)).toContain('delta-orchestrator');
  });

  it("produces a different genesis configuration even if only one party's network address changes", async () => {
    expect((await found(signedByDelta({ route_port: 1 }))).random).not.toBe((await found()).random);
  });

  it.each<[string, () => Partial<Party>, string]>([
    ['configuration injected into its host name', () => ({ host: 'a"]\n}\ninclude "x' }), 'must be a host name'],
    ['a path as its name', () => ({ name: '../alpha' }), 'must be 1 to 40 characters'],
    ['two CA certificates', () => ({ ca: delta.own().ca + alpha.own().ca }), 'exactly one self-signed'],
    ["another party's CA certificate", () => ({ ca: alpha.own().ca }), 'exactly one self-signed'],
    [
      "another party's operator key",
      () => ({ operator: alpha.own().operator }),
      'does not prove that the operator key',
    ],
    ['an unproven BLS key', () => ({ bls_possession: alpha.own().bls_possession }), 'BLS key is invalid'],
    ["another party's address", () => ({ host: alpha.own().host }), 'alpha and delta both use the address'],
    ['too many bytes', () => ({ ca: ' '.repeat(16_384) }), 'the limit is 16384'],
  ])('rejects a file with %s', async (_, change, message) => {
    await expect(async () => found(signedByDelta(change()))).rejects.toThrow(message);
    expect(existsSync(alpha.path('genesis.json'))).toBe(false);
  });

  it('rejects a file that was modified after signing', () => {
    expect(() => received({ ...fileOf(delta), party: { ...delta.own(), route_port: 1 } })).toThrow('was changed');
  });

  it.each(['beta', 'beta-validator'])(
    'rejects a party whose name is already used by another party or one of its services (name: %s)',
    async (name) => {
      const other = fileOf(await newParty(join(root.path, 'other'), name));
      await expect(found(other)).rejects.toThrow(`both use the name ${name}`);
    },
  );

  it("fails if the local party's identity file was replaced by another with the same party name", async () => {
    honest[0] = fileOf(await newParty(join(root.path, 'other'), 'alpha'));
    await expect(found()).rejects.toThrow('none of the files equals');
  });

  it('rejects an expired CA certificate', async () => {
    skipDays(3_651);
    await expect(found()).rejects.toThrow('has expired');
  });

  it("can be redone with other files until this party's member has decided a request", async () => {
    await found();
    vote();
    await found(fileOf(await newParty(root.path, 'omega')));
    expect(alpha.peers().map(({ name }) => name)).toEqual(['beta', 'gamma', 'omega']);
    expect([VOTES, VOTING_STATE].filter((name) => existsSync(alpha.path(name)))).toEqual([]);
    vote();
    alpha.files.write(alpha.path('member/data/decisions-1.log'), 'decision'.repeat(100));
    await expect(found()).rejects.toThrow('--abandon');
    await foundParty(alpha, honest, { swarm: 'prod', abandon: true });
    await expect(newParty(root.path, 'alpha')).rejects.toThrow('already exists');
  });

  it("restores the member's votes when an earlier genesis is built again", async () => {
    await found();
    const votes = vote();
    await foundParty(alpha, honest, { swarm: 'other' });
    vote();
    await found();
    expect([VOTES, VOTING_STATE].map((name) => existsSync(alpha.path(name)))).toEqual([true, true]);
    expect(read(alpha, VOTES)).toBe(votes);
  });

  it('refuses an earlier genesis if the votes that were set aside have been deleted', async () => {
    await found();
    vote();
    await foundParty(alpha, honest, { swarm: 'other' });
    rmSync(alpha.path('abandoned'), { recursive: true });
    await expect(found()).rejects.toThrow('its votes are missing');
    expect(alpha.genesis().swarm).toBe('other');
  });

  it('does not start with a copy of an earlier genesis until the votes are restored', async () => {
    await found();
    const votes = vote();
    const earlier = read(alpha, 'genesis.json');
    await foundParty(alpha, honest, { swarm: 'other' });
    writeFileSync(alpha.path('genesis.json'), earlier);
    expect(() => partyServices(alpha, ['member'])).toThrow('run `concordat party found`');
    await found();
    expect(read(alpha, VOTES)).toBe(votes);
    expect(partyServices(alpha, ['member'])).toHaveLength(1);
  });

  it('leaves no genesis while the votes are only partly moved, and completes the move when it is repeated', async () => {
    await found();
    const id = vote();
    alpha.files.write(alpha.path('abandoned', id, 'member/data'), 'a file in the way');
    await expect(foundParty(alpha, honest, { swarm: 'other' })).rejects.toThrow('cannot be moved');
    expect(existsSync(alpha.path('genesis.json'))).toBe(false);
    rmSync(alpha.path('abandoned', id, 'member/data'));
    await foundParty(alpha, honest, { swarm: 'other' });
    expect(read(alpha, `abandoned/${id}/${VOTES}`)).toBe(id);
  });

  it('completes the configuration when it is repeated after an interruption, although the member has started', async () => {
    await foundParty(alpha, honest, { swarm: 'prod' });
    await foundParty(delta, [...honest, fileOf(delta)], { swarm: 'prod' });
    cpSync(delta.path('genesis.json'), alpha.path('genesis.json'));
    vote();
    await found();
    expect(read(alpha, 'broker/parties-ca.pem')).toContain(delta.own().ca);
  });

  it('keeps its genesis when it is repeated with a release that has a newer default protocol', async () => {
    const genesis = await foundParty(alpha, honest, { swarm: 'prod', protocolVersion: 3 });
    vote();
    expect(await foundParty(alpha, honest, { swarm: 'prod' })).toEqual(genesis);
    expect(await foundParty(alpha, honest, { swarm: 'prod', protocolVersion: 4 })).not.toEqual(genesis);
  });

  it('refuses another genesis while a service runs', async () => {
    await found();
    const end = await announceServices(alpha.dir, ['member']);
    await expect(foundParty(alpha, honest, { swarm: 'other' }).finally(end)).rejects.toThrow('stop them');
    expect((await foundParty(alpha, honest, { swarm: 'other' })).swarm).toBe('other');
  });

  it('does not trust a removed founder again when it is repeated with the same files', async () => {
    await found();
    vote();
    distrustParty(alpha, 'delta');
    await found();
    expect(alpha.peers().map(({ name }) => name)).toEqual(['beta', 'gamma']);
  });

  it('accepts 64 parties, and no more', async () => {
    while (honest.length < 63) honest.push(fileOf(await newParty(root.path, `party-${honest.length}`)));
    expect((await found()).table.operatorThreshold).toBe(33);
    honest.push(fileOf(await newParty(root.path, 'omega')));
    await expect(found()).rejects.toThrow(/operators.*64/);
  }, 120_000);
});

describe('an organisation that runs one member of a shared cluster', () => {
  beforeEach(() => found());

  it("trusts the other organisations' CAs for connections between NATS servers, but not for client connections", () => {
    const { ca, natsCa } = readContextFile(alpha.path('context.json'));
    const ofMember = alpha.path('member', partyServices(alpha, ['member'])[0]!.settings()['NATS_TLS_CA_FILE']!);
    for (const file of [ca!, natsCa!, ofMember]) expect(readFileSync(file, 'utf8')).toBe(alpha.own().ca);
    expect(read(alpha, 'broker/parties-ca.pem')).toContain(delta.own().ca);
  });

  it("accepts a different CA for another organisation only after removing that organisation's old CA from its trust list", async () => {
    const other = fileOf(await newParty(join(root.path, 'other'), 'delta'));
    expect(() => trustParties(alpha, [other])).toThrow('another certificate authority');
    distrustParty(alpha, 'delta');
    expect(read(alpha, 'broker/parties-ca.pem')).not.toContain(delta.own().ca);
    trustParties(alpha, [other]);
    expect(read(alpha, 'broker/parties-ca.pem')).toContain(other.party.ca);
  });

  it('cannot renew its expiring TLS certificates while the files of its own CA are missing', async () => {
    const before = read(alpha, 'broker/tls.pem');
    renameSync(alpha.path('authority'), alpha.path('offline'));
    expect(await renewParty(alpha, {})).toBe(false);
    skipDays(700);
    await expect(renewParty(alpha, {})).rejects.toThrow('restore it');
    renameSync(alpha.path('offline'), alpha.path('authority'));
    expect(await renewParty(alpha, {})).toBe(false);
    const renewed = new X509Certificate(read(alpha, 'broker/tls.pem'));
    expect(renewed.toString()).not.toBe(before);
    expect(renewed.verify(new X509Certificate(honest[0]!.party.ca).publicKey)).toBe(true);
  });

  it("accepts a peer's new address and renewed CA certificate", async () => {
    const before = delta.own().ca;
    skipDays(3_600);
    expect(await renewParty(delta, { host: '::1' })).toBe(true);
    trustParties(alpha, [fileOf(delta)]);
    expect(read(alpha, 'broker/nats-server.conf')).toContain('"nats-route://[::1]:6222"');
    expect(read(alpha, 'broker/parties-ca.pem')).not.toContain(before);
  });

  it("restarts a service if a trusted authority's key changes, but not if certificates are renewed", async () => {
    const fixedParts = (): string[] =>
      partyServices(alpha, []).flatMap(({ watched, reload }) =>
        watched.map((file) => {
          const text = readFileSync(file, 'utf8');
          return reload?.fixedPart(text, file) ?? text;
        }),
      );
    const before = fixedParts();
    skipDays(3_600);
    expect([await renewParty(alpha, {}), await renewParty(delta, {})]).toEqual([true, true]);
    trustParties(alpha, [fileOf(delta)]);
    expect(fixedParts()).toEqual(before);
    distrustParty(alpha, 'delta');
    trustParties(alpha, [fileOf(await newParty(join(root.path, 'other'), 'delta'))]);
    expect(fixedParts()).not.toEqual(before);
  });

  it("lists each trusted party's member in its context, with only that party's CA", () => {
    const members = (): unknown[] =>
      readContextFile(alpha.path('context.json')).members!.map(({ nodeId, ca }) => [nodeId, readFileSync(ca!, 'utf8')]);
    expect(members()).toContainEqual(['delta', delta.own().ca]);
    distrustParty(alpha, 'delta');
    expect(members()).toEqual(honest.map(({ party }) => [party.name, party.ca]));
  });

  it("leaves a party that claims its own member's local address out of its context", () => {
    trustParties(alpha, [signedByDelta({ host: '127.0.0.1', http_port: alpha.settings.http_port })]);
    expect(read(alpha, 'context.json')).not.toContain('delta');
  });

  it('adds the HTTPS port to a public file of release 0.3.0 when it renews with its CA', async () => {
    const { http_port: port, ...party } = delta.own();
    writeFileSync(delta.publicFile, JSON.stringify(signParty(party, read(delta, 'authority/ca-key.pem'))));
    trustParties(alpha, [fileOf(delta)]);
    expect(read(alpha, 'context.json')).not.toContain('delta');
    renameSync(delta.path('authority'), delta.path('offline'));
    expect(await renewParty(delta, {})).toBe(false);
    renameSync(delta.path('offline'), delta.path('authority'));
    expect(await renewParty(delta, {})).toBe(true);
    trustParties(alpha, [fileOf(delta)]);
    expect(read(alpha, 'context.json')).toContain(`https://delta.example:${String(port)}`);
  });

  it('signs with its admitted key, unless its context already had another signing identity', async () => {
    const file = alpha.path('context.json');
    await renewParty(alpha, {});
    const { key, ...context } = readContextFile(file);
    expect([key, context.accessKey]).toEqual([expect.stringContaining('admin/key.json'), undefined]);
    writeContextFile(file, context);
    await renewParty(alpha, {});
    expect(readContextFile(file)).toEqual({ ...context, accessKey: key });
  });

  it("revokes its context's previous key when that key is replaced", async () => {
    rmSync(alpha.path('admin/key.json'));
    await renewParty(alpha, {});
    const [first, ...later] = alpha.clients.changes();
    expect(later.map(({ request, id }) => [request.op, id === first?.id])).toEqual([
      ['revoke_client', true],
      ['admit_client', false],
    ]);
  });

  it.each([
    '0.0.0.0',
    '::',
    '0:0:0:0:0:0:0:0',
    '::ffff:0.0.0.0',
    '0',
    '0x0',
    '10.1',
    '300.1.1.1',
    '224.0.0.1',
    '255.255.255.255',
  ])('refuses the host %s, to which no other machine can connect', (host) =>
    expect(renewParty(alpha, { host })).rejects.toThrow('cannot connect'),
  );

  it("can override its member's generated settings in the file local.env", () => {
    writeFileSync(alpha.path('member/local.env'), 'JOIN=true\n');
    expect(partyServices(alpha, ['member'])[0]?.settings()).toMatchObject({ NODE_ID: 'alpha', JOIN: 'true' });
  });
});
