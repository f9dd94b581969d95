import { patch, test } from './build.mjs';

/** Mutants (deliberate bugs that tests must detect) of the code that connects to the broker. */
export const BROKER = [
  {
    name: 'broker-address-verified-as-localhost',
    section: '13.5',
    rule: "A broker's certificate is compared with the name or address that the user configured.",
    patches: [
      patch(
        'nats/connection/broker-socket',
        'checkServerIdentity: (_, certificate) => checkBrokerIdentity(hosts, certificate),',
        "checkServerIdentity: (_, certificate) => checkBrokerIdentity([...hosts, 'localhost'], certificate),",
      ),
    ],
    killers: [
      test(
        'nats/connection/client-connection',
        'verifies the certificate against the configured host: an address, with a certificate for localhost',
      ),
    ],
  },
  {
    name: 'broker-plaintext-after-greeting',
    section: '13.5',
    rule: 'Before the TLS handshake, a connection accepts only the INFO line from the broker.',
    patches: [patch('nats/connection/broker-socket', 'received: line }', 'received }')],
    killers: [
      test(
        'nats/connection/client-connection',
        "ignores plaintext injected between the server's greeting (INFO) and the TLS handshake",
      ),
    ],
  },
  {
    name: 'member-certificate-passes-as-broker',
    section: '13.5',
    rule: "A provisioned certificate of a member or guard is never accepted as the broker's.",
    patches: [patch('nats/connection/broker-identity', 'if (isOfMemberOrGuard(certificate))', 'if (false)')],
    killers: [
      test(
        'cli/commands/deployment/provision',
        'issues TLS certificates with which no other service on the same host can impersonate the NATS server',
      ),
    ],
  },
  {
    name: 'server-guesses-unbounded',
    section: '13.5',
    rule: 'A member switches servers without evidence only a bounded number of times.',
    patches: [patch('nats/connection/server-choice', ' && this.guesses < GUESSES_MAX', '')],
    killers: [test('nats/connection/server-choice')],
  },
];
