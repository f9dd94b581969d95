import { isIPv6 } from 'node:net';
import { BROKER_PAYLOAD_BYTES, type Genesis, wireLimits } from '@concordat/protocol';
import { type Identity } from './identities';
import { permissionsOf } from './permissions';
import { decisionAccount, inDomain, securityAccount, servicesOf, STREAMS_INFO } from './stream-accounts';

/** What a configuration is made of. */
export interface BrokerConfigOptions {
  readonly genesis: Genesis;
  readonly identities: readonly Identity[];
  /** Public nkey of who may look into the broker itself. */
  readonly system: string;
  /** Name of the server that it is for, one of `servers`. */
  readonly server: string;
  /** Host names of all servers of the cluster. */
  readonly servers: readonly string[];
  /** Folder of JetStream, as the server sees it. */
  readonly store: string;
  /** JetStream domain of the servers. */
  readonly jetstreamDomain?: string | undefined;
}

const MEBIBYTE = 1024 * 1024;
/** Connections of one server. */
const CONNECTIONS_MAX = 4_096;
/** Subscriptions of one connection: a member has one for each verb, by name and without, and some more. */
const SUBSCRIPTIONS_MAX = 512;
/** Bytes that wait for a reader that is too slow, before it is cut off. */
const PENDING_BYTES_MAX = 64 * MEBIBYTE;
/** What JetStream may keep: the decisions and the log's copies, each with room for ten times what is usual. */
const STORE_BYTES_MAX = 8 * 1024 * MEBIBYTE;

const list = (subjects: readonly string[], indent: string): string =>
  `[\n${subjects.map((subject) => `${indent}  ${JSON.stringify(subject)}`).join('\n')}\n${indent}]`;

function userText(swarm: string, identity: Identity, domain: string | undefined): string {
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

/** What is sent into accounts with streams, `[account, subject]`. Each answers whether there are streams: one is asked. */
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

/** The server translates a domain's subjects only in accounts that have JetStream, so the swarm's account imports them under both names. */
const importsText = (swarm: string, domain: string | undefined): string =>
  servicesIn(swarm)
    .flatMap(([account, subject]) => {
      const service = `service: { account: ${account}, subject: ${JSON.stringify(subject)} }`;
      const alias = inDomain(subject, domain);
      return alias === undefined ? [service] : [service, `${service}, to: ${JSON.stringify(alias)}`];
    })
    .map((entry) => `      { ${entry} }`)
    .join('\n');

const clusterText = ({ genesis, servers }: BrokerConfigOptions): string => `
cluster {
  name: ${JSON.stringify(genesis.swarm)}
  listen: "0.0.0.0:6222"
  # Clients know all servers by their settings.
  no_advertise: true
  tls {
    cert_file: "tls.pem"
    key_file: "tls-key.pem"
    ca_file: "ca.pem"
    # Only certificates of the broker's own servers are good for clients, too: nobody else becomes one of them.
    verify: true
    timeout: 5
  }
  routes: [
${servers.map((name) => `    "nats-route://${isIPv6(name) ? `[${name}]` : name}:6222"`).join('\n')}
  ]
}
`;

/**
 * Configuration of one nats-server, 2.9 or newer: who may say and hear what. Files in it lie beside it: the server is started in its folder. Holds no secret.
 */
export function brokerConfig(options: BrokerConfigOptions): string {
  const { genesis, identities, system, server, servers, store, jetstreamDomain } = options;
  const { swarm, table } = genesis;
  return `# Made by concordat for the swarm ${swarm}. Changes are lost when it is made again.
server_name: ${JSON.stringify(server)}
listen: "0.0.0.0:4222"
http: "0.0.0.0:8222"

max_payload: ${Math.max(BROKER_PAYLOAD_BYTES, wireLimits(table).messageBytesMax)}
max_connections: ${CONNECTIONS_MAX}
max_subscriptions: ${SUBSCRIPTIONS_MAX}
max_pending: ${PENDING_BYTES_MAX}
write_deadline: "5s"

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
  # Streams see nothing but what is meant for them, whoever sets them up.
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
