import { createPrivateKey, X509Certificate } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { BlockList, isIP } from 'node:net';
import { blsKeyOf, nativeHash, signatureSuite, type StoredKey } from '@concordat/crypto';
import { GUARD_ROLES } from '@concordat/guards';
import {
  epoch,
  type Genesis,
  needsBlsKeys,
  nodeId,
  provenKey,
  sequence,
  swarmId,
  toBase64Url,
} from '@concordat/protocol';
import { genesisText, OPERATOR_KEY, usageError } from '@concordat/tooling';
import type { Subject } from '../authority';
import { jsonText } from '../files';
import { withLock } from '../presence';
import { configureParty } from './configure-party';
import { addressOf, LOOPBACK, PartyFolder, type PartySettings, partySettings, SETTINGS_FILE } from './party-folder';
import { host as hostSchema, ownedBy, parsed, type Party, partyDigest, SCHEME, signParty } from './public-file';

/** The options of `concordat party init`. */
export interface NewParty extends Omit<PartySettings, 'clients'>, Pick<Party, 'host' | 'route_port'> {
  /** The genesis of the swarm to join. A founder has none. */
  readonly genesis?: Genesis | undefined;
}

const authorityKeyFile = (folder: PartyFolder): string => folder.path('authority', 'ca-key.pem');

function subjectsOf(folder: PartyFolder, host: string): (readonly [directory: string, subject: Subject])[] {
  const names = { name: 'localhost', hosts: [host, LOOPBACK, folder.localHost] };
  return ['broker', ...folder.services].map((service) => [
    folder.path(service),
    { ...names, use: service === 'broker' ? 'peer' : 'server' },
  ]);
}

/** Issues the TLS certificates that are missing or expire soon, and returns the authority's certificate. */
async function certify(folder: PartyFolder, host: string): Promise<string> {
  // Import lazily: the X.509 library takes half a second to load.
  const { Authority } = await import('../authority');
  const authority = await Authority.open(folder.files, folder.path('authority'), folder.name);
  for (const [directory, subject] of subjectsOf(folder, host)) await authority.certify(directory, subject);
  folder.files.keep(folder.path('ca.pem'), authority.pem);
  return authority.pem;
}

function publish(folder: PartyFolder, party: Party): void {
  folder.files.write(
    folder.publicFile,
    jsonText(signParty(party, readFileSync(authorityKeyFile(folder), 'utf8'))),
    0o644,
  );
}

function keyIn(folder: PartyFolder, ...names: readonly string[]): StoredKey {
  const file = folder.path(...names);
  const key = folder.files.key(file, SCHEME);
  if (key.scheme === SCHEME) return key;
  throw usageError(`${file} contains a key for ${key.scheme}, but a party needs ${SCHEME}: move the file away.`);
}

function joinProof(genesis: Genesis, name: string, { publicKey, privateKey }: StoredKey): Party['join'] {
  const id = swarmId(nativeHash, genesis);
  const bls = needsBlsKeys(genesis.table) ? { bls: blsKeyOf(privateKey) } : {};
  const statement = { epoch: epoch(0), stableSequence: sequence(0), nodeId: nodeId(name), publicKey, ...bls };
  const proven = provenKey(id, statement, (bytes) => signatureSuite(SCHEME).sign(privateKey, bytes));
  return { swarm_id: id, proof: proven.proof_of_possession };
}

/** Returns true unless the host is an unspecified, multicast or broadcast address, or a malformed one such as `0`. */
function isReachable(host: string): boolean {
  const url = `https://${addressOf(host, 1)}`;
  if (isIP(host) === 0) return URL.canParse(url) && new URL(url).hostname === host;
  const unusable = new BlockList();
  unusable.addSubnet('0.0.0.0', 8);
  unusable.addSubnet('224.0.0.0', 4);
  unusable.addAddress('255.255.255.255');
  unusable.addAddress('::', 'ipv6');
  unusable.addSubnet('ff00::', 8, 'ipv6');
  return !unusable.check(host, isIP(host) === 6 ? 'ipv6' : 'ipv4');
}

function checkAddress(folder: PartyFolder, { host, route_port }: Pick<Party, 'host' | 'route_port'>): void {
  parsed(hostSchema, host, `--host ${host}`);
  if (!isReachable(host))
    throw usageError(
      `other machines cannot connect to ${host}: pass this machine's name or address with --host. The address on which the services listen is a separate option, --listen.`,
    );
  const ports = [route_port, folder.settings.nats_port, ...folder.services.map((each) => folder.httpPortOf(each))];
  const twice = ports.find((port, index) => ports.indexOf(port) !== index);
  if (twice !== undefined) throw usageError(`two services would listen on port ${twice}: choose different ports.`);
}

/** Creates a party's keys, certificates and public file. Never replaces a key. Rejects with a CliError on failure. */
export async function initParty(dir: string, options: NewParty): Promise<PartyFolder> {
  const { host, route_port, genesis, ...settings } = options;
  const folder = new PartyFolder(dir, parsed(partySettings, { ...settings, clients: {} }, 'the command line'));
  checkAddress(folder, options);
  await withLock(folder.files, dir, () => createParty(folder, { host, route_port, genesis }));
  return folder;
}

async function createParty(
  folder: PartyFolder,
  { host, route_port, genesis }: Pick<NewParty, 'host' | 'route_port' | 'genesis'>,
): Promise<void> {
  const { settings } = folder;
  if (existsSync(folder.path(SETTINGS_FILE)))
    throw usageError(`${folder.path(SETTINGS_FILE)} already exists: choose another --dir for a new party.`);
  if (genesis !== undefined && genesis.table.signatureScheme !== SCHEME)
    throw usageError(`the swarm signs with ${genesis.table.signatureScheme}, but a party needs ${SCHEME}.`);
  folder.keepOutOfGit();
  const owner = { name: folder.name, ca: await certify(folder, host) };
  const member = keyIn(folder, 'member', 'key.json');
  const bls = blsKeyOf(member.privateKey);
  const roles = GUARD_ROLES.filter((role) => settings.guards.includes(role));
  publish(folder, {
    ...{ ...owner, host, route_port, http_port: settings.http_port },
    member: ownedBy(owner, 'member', member),
    bls_key: toBase64Url(bls.publicKey),
    bls_possession: toBase64Url(bls.possession),
    operator: ownedBy(owner, 'operator', keyIn(folder, OPERATOR_KEY)),
    guards: Object.fromEntries(roles.map((role) => [role, ownedBy(owner, role, keyIn(folder, role, 'key.json'))])),
    ...(genesis === undefined ? {} : { join: joinProof(genesis, folder.name, member) }),
  });
  if (genesis !== undefined) {
    folder.files.keep(folder.path('genesis.json'), genesisText(genesis));
    configureParty(folder);
  }
  // The settings are written last, so that an interrupted run can be repeated.
  folder.save(settings);
}

/**
 * Renews the TLS certificates that expire soon, applies a new address, and rewrites the party's configuration. Returns
 * true if the public file has changed. Rejects with a CliError if it needs the authority's key and does not find it.
 */
export async function renewParty(
  folder: PartyFolder,
  moved: { readonly host?: string; readonly routePort?: number },
): Promise<boolean> {
  const before = folder.own();
  const party = { ...before, host: moved.host ?? before.host, route_port: moved.routePort ?? before.route_port };
  // A file of release 0.3.0 gets the port only if it can be signed, so that the authority can stay offline.
  if (before.http_port !== undefined || hasAuthorityKey(folder, before)) party.http_port = folder.settings.http_port;
  checkAddress(folder, party);
  const { isCertified } = await import('../authority');
  const isDue = subjectsOf(folder, party.host).some(([path, subject]) => !isCertified(path, subject, before.ca));
  if (isDue || partyDigest(party) !== partyDigest(before)) {
    if (!hasAuthorityKey(folder, before))
      throw usageError(
        `${authorityKeyFile(folder)} is missing or is not the key of ${folder.name}'s certificate authority: restore it. The other parties trust no other authority.`,
      );
    party.ca = await certify(folder, party.host);
  }
  const isChanged = partyDigest(party) !== partyDigest(before);
  if (isChanged) publish(folder, party);
  if (existsSync(folder.path('genesis.json'))) configureParty(folder);
  return isChanged;
}

function hasAuthorityKey(folder: PartyFolder, { ca }: Party): boolean {
  try {
    return new X509Certificate(ca).checkPrivateKey(createPrivateKey(readFileSync(authorityKeyFile(folder))));
  } catch {
    return false;
  }
}
