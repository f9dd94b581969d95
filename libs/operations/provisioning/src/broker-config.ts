import { readFileSync, statSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { BROKER_PAYLOAD_BYTES, type Genesis, wireLimits } from '@concordat/protocol';
import { type Identity } from './identities';
import { permissionsOf } from './permissions';
import { decisionAccount, inDomain, securityAccount, servicesOf, STREAMS_INFO } from './stream-accounts';

/** The inputs of a broker configuration. */
export interface BrokerConfigOptions {
  readonly genesis: Genesis;
  readonly identities: readonly Identity[];
  /** The public nkey of the system account's user, which may monitor the broker. */
  readonly system: string;
  /** The name of the server to configure. Must be one of `servers`. */
  readonly server: string;
  /** Host names of all servers of the cluster. */
  readonly servers: readonly string[];
  /** The JetStream storage directory, as a path on the server. */
  readonly store: string;
  /** JetStream domain of the servers. */
  readonly jetstreamDomain?: string | undefined;
  /** True if the server runs in a pod. */
  readonly isInKubernetes?: boolean;
  /** The path of the configuration that this one replaces, if there is such a file. */
  readonly replaces?: string | undefined;
}

const MEBIBYTE = 1024 * 1024;
/** The maximum number of connections per server. */
const CONNECTIONS_MAX = 4_096;
/**
 * The maximum number of subscriptions per connection. A member needs about 145. The ClientProxy of NestJS needs one for
 * each call in flight, and never receives the response to a call above the limit.
 */
const SUBSCRIPTIONS_MAX = 8_192;
/** The maximum number of bytes buffered for a slow consumer before the broker disconnects it. */
const PENDING_BYTES_MAX = 64 * MEBIBYTE;
/**
 * The storage limit of JetStream. It is ten times the usual combined size of the decision stream and the streams that
 * copy the audit log.
 */
const STORE_BYTES_MAX = 8 * 1024 * MEBIBYTE;

const list = (subjects: readonly string[], indent: string): string =>
  `[\n${subjects.map((subject) => `${indent}  ${JSON.stringify(subject)}`).join('\n')}\n${indent}]`;

/** Returns the text of a configuration that is about to be replaced. The path may also name a pipe. */
export const existingConfig = (file: string | undefined): string | undefined =>
  file !== undefined && statSync(file, { throwIfNoEntry: false })?.isFile() === true
    ? readFileSync(file, 'utf8')
    : undefined;

/** Returns the limit in an existing configuration, because a server refuses to reload a file that changes it. */
function subscriptionsMaxIn(file: string | undefined): number | undefined {
  const limit = /^max_subscriptions: (\d+)$/m.exec(existingConfig(file) ?? '')?.[1];
  return limit === undefined ? undefined : Number(limit);
}

/** Returns a server's limits on messages and connections. */
export const limitsText = (table: Genesis['table'], subscriptionsMax = SUBSCRIPTIONS_MAX): string =>
  `max_payload: ${Math.max(BROKER_PAYLOAD_BYTES, wireLimits(table).messageBytesMax)}
max_connections: ${CONNECTIONS_MAX}
max_subscriptions: ${subscriptionsMax}
max_pending: ${PENDING_BYTES_MAX}
write_deadline: "5s"`;

/**
 * Returns the line for the monitoring port, which has no authentication. Only Kubernetes needs it on another interface
 * than loopback: the kubelet probes it, and the chart's NetworkPolicy blocks all pods.
 */
export const monitoringText = (isInKubernetes = false): string =>
  `http: "${isInKubernetes ? '0.0.0.0' : '127.0.0.1'}:8222"`;

const monitoringIn = (config: string): string | undefined => /^http: .*/m.exec(config)?.[0];

/** Returns a warning if a server would refuse to reload the new configuration, which it reports only in its log. */
export const restartWarning = (before: string | undefined, after: string): string | undefined =>
  before === undefined || monitoringIn(before) === monitoringIn(after)
    ? undefined
    : 'the address of the monitoring port has changed: restart the NATS servers one at a time. A reload would apply nothing.';

/** Returns one user of a server, with the permissions of its role. */
export function userText(swarm: string, identity: Identity, domain: string | undefined): string {
  const { publish, subscribe } = permissionsOf(swarm, identity, domain);
  return `      # ${identity.name}: ${identity.role}
      {
        nkey: ${identity.nkey}
        permissions {
          publish { allow: ${list(publish, '          ')} }
          subscribe { allow: ${list(subscribe, '          ')} }
        }
      }`;
}

/**
 * Returns the `[account, subject]` pairs that the stream accounts export. Only the first account exports the JetStream
 * info subject, because any one of them can report that JetStream is available.
 */
const servicesIn = (swarm: string): readonly (readonly [account: string, subject: string])[] =>
  [decisionAccount(swarm), securityAccount(swarm)].flatMap((streams, index) =>
    [...(index === 0 ? [STREAMS_INFO] : []), ...servicesOf(streams)].map(
      (subject) => [streams.account, subject] as const,
    ),
  );

function streamAccountsText(swarm: string): string {
  const services = servicesIn(swarm);
  const accounts = [...new Set(services.map(([account]) => account))];
  const exportsOf = (account: string): string =>
    services
      .filter(([owner]) => owner === account)
      .map(([, subject]) => `      { service: ${JSON.stringify(subject)}, accounts: [SWARM] }`)
      .join('\n');
  return accounts
    .map((account) => `  ${account} {\n    jetstream: enabled\n    exports: [\n${exportsOf(account)}\n    ]\n  }`)
    .join('\n');
}

/**
 * Returns the JetStream subjects that the swarm's account imports. With a JetStream domain, each subject is imported
 * both with and without the domain prefix. The NATS server would translate the prefix itself only in an account that
 * has JetStream enabled.
 */
const importsText = (swarm: string, domain: string | undefined): string =>
  servicesIn(swarm)
    .flatMap(([account, subject]) => {
      const service = `service: { account: ${account}, subject: ${JSON.stringify(subject)} }`;
      const alias = inDomain(subject, domain);
      return alias === undefined ? [service] : [service, `${service}, to: ${JSON.stringify(alias)}`];
    })
    .map((entry) => `      { ${entry} }`)
    .join('\n');

/** Returns the address at which the other servers of a cluster reach a server. */
export const routeAddress = (host: string): string => `${isIPv6(host) ? `[${host}]` : host}:6222`;

const clusterText = ({ genesis, server, servers }: BrokerConfigOptions): string => `
cluster {
  name: ${JSON.stringify(genesis.swarm)}
  listen: "0.0.0.0:6222"
  # Otherwise the other servers also connect to this one's IP address, which its certificate lacks, and retry forever.
  advertise: "${routeAddress(server)}"
  # Do not advertise the servers to clients, which get all addresses from their own settings.
  no_advertise: true
  tls {
    cert_file: "tls.pem"
    key_file: "tls-key.pem"
    ca_file: "ca.pem"
    # Only the servers' certificates are also valid as TLS client certificates, so no other party can join the cluster.
    verify: true
    timeout: 5
  }
  routes: [
${servers.map((name) => `    "nats-route://${routeAddress(name)}"`).join('\n')}
  ]
}
`;

/**
 * Returns the configuration of one nats-server (2.9 or newer), including each identity's publish and subscribe
 * permissions. File paths in it are relative, so the server must start in the configuration's directory. The
 * configuration contains no secrets.
 */
export function brokerConfig(options: BrokerConfigOptions): string {
  const { genesis, identities, system, server, servers, store, jetstreamDomain } = options;
  const { swarm, table } = genesis;
  return `# Generated by concordat for the swarm ${swarm}. Manual changes are lost when this file is regenerated.
server_name: ${JSON.stringify(server)}
listen: "0.0.0.0:4222"
${monitoringText(options.isInKubernetes)}

${limitsText(table, subscriptionsMaxIn(options.replaces))}

tls {
  cert_file: "tls.pem"
  key_file: "tls-key.pem"
  timeout: 5
}

jetstream {
  store_dir: ${JSON.stringify(store)}${jetstreamDomain === undefined ? '' : `\n  domain: ${JSON.stringify(jetstreamDomain)}`}
  max_memory_store: ${64 * MEBIBYTE}
  max_file_store: ${STORE_BYTES_MAX}
}
${servers.length > 1 ? clusterText(options) : ''}
system_account: SYS
accounts {
  SYS {
    users: [ { nkey: ${system} } ]
  }
  # Streams have separate accounts, so a stream receives only its intended subjects, however it is configured.
${streamAccountsText(swarm)}
  SWARM {
    imports: [
${importsText(swarm, jetstreamDomain)}
    ]
    users: [
${identities.map((identity) => userText(swarm, identity, jetstreamDomain)).join('\n')}
    ]
  }
}
`;
}
