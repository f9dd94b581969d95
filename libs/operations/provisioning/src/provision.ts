import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GUARD_ROLES } from '@concordat/guards';
import { guardCredentials } from '@concordat/local-swarm';
import { operatorThresholdOf, type Genesis } from '@concordat/protocol';
import { genesisText, keyFileOf, makeKey, OPERATOR_KEY, usageError } from '@concordat/tooling';
import { hasApiTokens, TOKEN_FILE, writeApiTokens } from './api-tokens';
import type { Subject } from './authority';
import { checkAuthorityReplacement } from './authority-check';
import { brokerConfig, existingConfig, restartWarning } from './broker-config';
import { writeContexts } from './contexts';
import { Files } from './files';
import { foldersIn, type Founding, foundSwarm, ignoreIdentities } from './found-swarm';
import { identitiesOf } from './identities';
import { ServiceNames } from './kubernetes/service-names';
import { nkeyIn } from './nkeys';

/** The options of `concordat setup provision`. */
export interface ProvisionOptions extends Founding {
  readonly out: string;
  /** Host names of the broker's servers. */
  readonly natsServer: readonly string[];
  /** The JetStream storage directory, as a path on each broker server. */
  readonly natsStore: string;
  /** JetStream domain of the servers. */
  readonly jetstreamDomain?: string;
  /** Additional host names for all TLS certificates. */
  readonly host: readonly string[];
  /** The Helm chart's Service for all members, as NAME.NAMESPACE. Each process then has the address of its own Service. */
  readonly kubernetes?: string;
  /** The broker's URLs for the contexts, if they are not those of `natsServer`. */
  readonly nats?: string;
  /** True if the broker's certificate is from an authority that clients already trust. */
  readonly natsPublicCa?: boolean;
  /** True if the operator and the clients get API tokens even for the Helm chart, which generates its own. */
  readonly tokens?: boolean;
  /** Members that will join later. */
  readonly join: readonly string[];
  /** Allows replacing the certificate authority if its key is missing or different. */
  readonly newAuthority?: boolean;
  /** True if members and guards will serve their APIs without TLS. */
  readonly plainHttp?: boolean;
  /** Client names. Each client gets a NATS inbox that no other client can subscribe to. */
  readonly client: readonly string[];
}

/** The result of provisioning. */
export interface Provisioned {
  readonly genesis: Genesis;
  readonly identities: readonly string[];
  /** The paths of new or changed files. Empty if everything already existed. */
  readonly written: readonly string[];
  readonly isAuthorityReplaced: boolean;
  /** The file with the operator's API token, if there is one. */
  readonly tokenFile: string | undefined;
  readonly warning: string | undefined;
}

/** The directory of the certificate authority. It is only needed to issue more TLS certificates. */
const AUTHORITY = 'authority';
const LOCAL_HOSTS = ['localhost', '127.0.0.1'];

/** Creates the missing identities of a swarm. Never replaces a key. Rejects with a CliError on failure. */
export async function provision(options: ProvisionOptions): Promise<Provisioned> {
  const { out, natsServer: servers, natsStore: store, host, jetstreamDomain } = options;
  const files = new Files();
  const names = ServiceNames.of(out, options.kubernetes);
  const genesis = foundSwarm(files, out, options);
  const { swarm, table } = genesis;
  const { members, clients } = membersAndClients(options, genesis);
  const hosts = [...LOCAL_HOSTS, ...host];
  const subjects: readonly Subject[] = [
    ...identitiesOf(members, clients)
      .filter(({ role }) => role !== 'operator' && role !== 'client')
      .map(({ name }) => ({ name, hosts: [...hosts, ...names.ofProcess(name)], use: 'server' as const })),
    ...servers.map((name) => ({ name, hosts: [...hosts, ...names.ofService(name)], use: 'peer' as const })),
  ];
  // Issue the certificates first, so that a refusal leaves no incomplete identity behind.
  const isAuthorityReplaced = await certifyAll(files, options, swarm, { subjects, readers: ['operator', ...clients] });
  const identities = identitiesOf(members, clients).map((identity) => {
    files.keep(join(out, identity.name, 'genesis.json'), genesisText(genesis));
    return { ...identity, nkey: nkeyIn(files, join(out, identity.name, 'nats.nk')) };
  });
  for (const name of members) {
    if (existsSync(keyFileOf(out, name))) continue;
    makeKey(keyFileOf(out, name), table.signatureScheme);
    files.note(keyFileOf(out, name));
  }
  for (const role of GUARD_ROLES) {
    const isListed = table.guards?.some((guard) => guard.role === role) === true;
    if (!isListed && operatorThresholdOf(table) === 1) appointGuard(files, out, genesis, role);
    else if (!existsSync(keyFileOf(out, role)))
      throw usageError(
        `${keyFileOf(out, role)} is missing: restore the file, or create a key with \`concordat setup key\` and have the operators run \`concordat guard appoint\`.`,
      );
  }
  const system = nkeyIn(files, join(out, 'operator', 'nats-system.nk'));
  const isInKubernetes = names.isOfChart && options.nats === undefined;
  const broker = { genesis, identities, system, servers, store, jetstreamDomain, isInKubernetes };
  let warning: string | undefined;
  for (const server of servers) {
    const file = join(out, server, 'nats-server.conf');
    const config = brokerConfig({ ...broker, server, replaces: file });
    warning ??= restartWarning(existingConfig(file), config);
    files.keep(file, config);
  }
  const tokens = options.tokens === true || !names.isOfChart || hasApiTokens(out);
  if (tokens) writeApiTokens(files, out, identities);
  names.save(files, out);
  writeContexts(files, out, genesis, { ...options, members, clients, names, tokens });
  ignoreIdentities(out);
  return {
    genesis,
    identities: [...identities.map(({ name }) => name), ...servers],
    written: files.written,
    isAuthorityReplaced,
    warning,
    tokenFile: tokens ? join(out, 'operator', TOKEN_FILE) : undefined,
  };
}

/**
 * Returns the members and clients from the options and from earlier runs. Throws a CliError if a name is reserved, or
 * is used for both a member and a client.
 */
function membersAndClients(
  { out, natsServer, join: joining, client }: ProvisionOptions,
  { table }: Genesis,
): { readonly members: readonly string[]; readonly clients: readonly string[] } {
  const reserved = new Set([...identitiesOf([], []).map(({ name }) => name), ...natsServer, AUTHORITY]);
  const earlier = foldersIn(out).filter((name) => !reserved.has(name));
  const hasKey = (name: string): boolean => existsSync(keyFileOf(out, name));
  const founders = table.members.map(({ nodeId }) => nodeId);
  const members = new Set([...founders, ...earlier.filter(hasKey), ...joining]);
  const known = earlier.filter((name) => !hasKey(name) && existsSync(join(out, name, 'nats.nk')));
  const clients = new Set([...client, ...known.filter((name) => !members.has(name))]);
  const twice = [...members, ...clients].find((name) => reserved.has(name) || (members.has(name) && clients.has(name)));
  if (twice !== undefined)
    throw usageError(`the name ${twice} is reserved or already used in this swarm: choose another one.`);
  return { members: [...members], clients: [...clients] };
}

const textOf = (path: string): string | undefined => (existsSync(path) ? readFileSync(path, 'utf8') : undefined);

function appointGuard(files: Files, out: string, genesis: Genesis, role: (typeof GUARD_ROLES)[number]): void {
  const folder = join(out, role);
  const credentials = [join(folder, 'key.json'), join(folder, 'appointment.json')];
  const before = credentials.map(textOf);
  guardCredentials({ folder, role, genesis, operatorKeyFile: join(out, 'operator', OPERATOR_KEY), nowMs: Date.now() });
  for (const [index, path] of credentials.entries()) if (textOf(path) !== before[index]) files.note(path);
}

/**
 * Issues a TLS certificate for each server, and copies the authority's certificate to every identity. The authority's
 * key is only needed if something is missing, so it may be stored elsewhere. Returns true if it replaced an authority.
 */
async function certifyAll(
  files: Files,
  { out, newAuthority = false }: ProvisionOptions,
  swarm: string,
  { subjects, readers }: { readonly subjects: readonly Subject[]; readonly readers: readonly string[] },
): Promise<boolean> {
  // Import lazily: the X.509 library takes half a second to load, and nothing else needs it.
  const { Authority, isCertified } = await import('./authority');
  const holders = [...subjects.map(({ name }) => name), ...readers];
  const known = textOf(join(out, 'operator', 'ca.pem'));
  const isComplete =
    known !== undefined &&
    holders.every((name) => textOf(join(out, name, 'ca.pem')) === known) &&
    subjects.every((subject) => isCertified(join(out, subject.name), subject, known));
  if (isComplete && !newAuthority) return false;
  const caFiles = [...holders, AUTHORITY].map((name) => join(out, name, 'ca.pem'));
  const isReplaced = checkAuthorityReplacement(join(out, AUTHORITY, 'ca-key.pem'), caFiles, newAuthority);
  const authority = await Authority.open(files, join(out, AUTHORITY), swarm);
  for (const subject of subjects) await authority.certify(join(out, subject.name), subject);
  for (const name of holders) files.keep(join(out, name, 'ca.pem'), authority.pem);
  return isReplaced;
}
