import { X509Certificate } from 'node:crypto';
import { cpSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DAY_MS, type Genesis } from '@concordat/protocol';
import { readContextFile } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { fileOf, newParty } from '../testing/parties';
import { grantAccess, revokeAccess } from './clients';
import { foundParty } from './found-party';
import { renewParty } from './init-party';
import { PartyFolder } from './party-folder';
import { partyServices } from './party-services';
import { distrustParty, trustParties } from './peers';
import { type Party, type PublicFile, readPublicFile, signParty } from './public-file';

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
const found = (last = fileOf(delta)): Genesis => foundParty(alpha, [...honest, last], { swarm: 'prod' });
const skipDays = (days: number): void => {
  const later = Date.now() + days * DAY_MS;
  jest.spyOn(Date, 'now').mockReturnValue(later);
};

function received(file: PublicFile): PublicFile {
  writeFileSync(join(root.path, 'received.json'), JSON.stringify(file));
  return readPublicFile(join(root.path, 'received.json'));
}
const signedByDelta = (change: Partial<Party>): PublicFile =>
  received(signParty({ ...delta.own(), ...change }, read(delta, 'authority/ca-key.pem')));

describe('creating a cluster from the signed identity files of its parties (organisations)', () => {
  it('produces the same genesis configuration for any order of the files', () => {
    const { table } = found();
    foundParty(delta, [...honest, fileOf(delta)].reverse(), { swarm: 'prod' });
    expect(read(delta, 'genesis.json')).toBe(read(alpha, 'genesis.json'));
    expect(table).toMatchObject({ f: 1, operatorThreshold: 3, operatorNames: ['alpha', 'beta', 'delta', 'gamma'] });
    expect(table.guards?.map(({ nodeId }) => nodeId)).toContain('delta-orchestrator');
  });

  it("produces a different genesis configuration even if only one party's network address changes", () => {
    expect(found(signedByDelta({ route_port: 1 })).random).not.toBe(found().random);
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
  ])('rejects a file with %s', (_, change, message) => {
    expect(() => found(signedByDelta(change()))).toThrow(message);
    expect(existsSync(alpha.path('genesis.json'))).toBe(false);
  });

  it('rejects a file that was modified after signing', () => {
    expect(() => received({ ...fileOf(delta), party: { ...delta.own(), route_port: 1 } })).toThrow('was changed');
  });

  it.each(['beta', 'beta-validator'])(
    'rejects a party whose name is already used by another party or one of its services (name: %s)',
    async (name) => {
      const other = fileOf(await newParty(join(root.path, 'other'), name));
      expect(() => found(other)).toThrow(`both use the name ${name}`);
    },
  );

  it("fails if the local party's identity file was replaced by another with the same party name", async () => {
    honest[0] = fileOf(await newParty(join(root.path, 'other'), 'alpha'));
    expect(found).toThrow('none of the files equals');
  });

  it('rejects an expired CA certificate', () => {
    skipDays(3_651);
    expect(found).toThrow('has expired');
  });

  it("can be redone before this party's member has first started, but not afterwards", async () => {
    found();
    found(fileOf(await newParty(root.path, 'omega')));
    expect(alpha.peers().map(({ name }) => name)).toEqual(['beta', 'gamma', 'omega']);
    writeFileSync(alpha.path('member/key.json.voting-state'), '');
    expect(found).toThrow('has already run');
    await expect(newParty(root.path, 'alpha')).rejects.toThrow('already exists');
  });

  it('accepts 64 parties, and no more', async () => {
    while (honest.length < 63) honest.push(fileOf(await newParty(root.path, `party-${honest.length}`)));
    expect(found().table.operatorThreshold).toBe(33);
    honest.push(fileOf(await newParty(root.path, 'omega')));
    expect(found).toThrow(/operators.*64/);
  }, 120_000);
});

describe('an organisation that runs one member of a shared cluster', () => {
  beforeEach(() => void found());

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

  it('issues at most 256 access tokens, with unique names', () => {
    const tokens = Array.from({ length: 255 }, (_, index) => ({ name: index === 0 ? 'admin' : `token-${index}` }));
    writeFileSync(alpha.path('tokens.json'), JSON.stringify(tokens));
    expect(() => grantAccess(alpha, 'token-1', alpha.path('taken'))).toThrow('already has access');
    grantAccess(alpha, 'first', alpha.path('first'));
    expect(() => grantAccess(alpha, 'second', alpha.path('second'))).toThrow('maximum of 256');
    revokeAccess(alpha, 'first');
    expect(() => grantAccess(alpha, 'first', alpha.path('first'))).toThrow('already exists');
    grantAccess(alpha, 'second', alpha.path('second'));
  });

  it("can override its member's generated settings in the file local.env", () => {
    writeFileSync(alpha.path('member/local.env'), 'JOIN=true\n');
    expect(partyServices(alpha, ['member'])[0]?.settings()).toMatchObject({ NODE_ID: 'alpha', JOIN: 'true' });
  });
});
