import { patch, test } from './build.mjs';

const SECRETS = 'cli/commands/deployment/secrets';
const STORE = 'provisioning/kubernetes/store-secrets';

/** Mutants of the rules that limit what a deployment exposes. */
export const DEPLOYMENTS = [
  {
    name: 'anonymous-beyond-loopback',
    section: '13.1',
    rule: 'Beyond loopback, a process serves anonymous callers only with ALLOW_ANONYMOUS.',
    patches: [patch('service/access/access-policy', 'exposure === undefined || allowsAnonymous', 'true')],
    killers: [test('service/access/access-policy')],
  },
  {
    name: 'metrics-show-budget-amounts',
    section: '13.1',
    rule: 'Public metrics show no amount of a budget.',
    patches: [patch('telemetry/ticket-metrics', 'Math.round((100 * Number(amount)) / limit)', 'amount')],
    killers: [test('telemetry/ticket-metrics')],
  },
  {
    name: 'broker-monitoring-is-public',
    section: '16',
    rule: "Outside Kubernetes, the broker's monitoring port is only on loopback.",
    patches: [patch('provisioning/broker-config', "'0.0.0.0' : '127.0.0.1'", "'0.0.0.0' : '0.0.0.0'")],
    killers: [test('cli/commands/deployment/nats-config')],
  },
  {
    name: 'approver-port-serves-api',
    section: '13.7',
    rule: "The approvers' port serves no other route.",
    patches: [
      patch('service/access/access-policy', 'refuseApproverPort(accessPolicy.approverPort, request.socket);', ''),
    ],
    killers: [test('service/http-app', "serves only public routes on the approvers' port")],
  },
  {
    name: 'approver-port-serves-web-sockets',
    section: '13.7',
    rule: "The approvers' port accepts no WebSocket.",
    patches: [patch('service/access/web-socket-caller', 'refuseApproverPort(approverPort, socket);', '')],
    killers: [
      test('service/http-app', "refuses a WebSocket on the approvers' port, and on a socket that has lost its port"),
    ],
  },
  {
    name: 'secrets-without-operator',
    section: '16',
    rule: "A swarm's Secrets are complete only after its operator key is stored.",
    patches: [patch(STORE, '[...missing.filter(isOffline), ...needed]', 'missing')],
    killers: [test(SECRETS)],
  },
  {
    name: 'secrets-of-two-swarms',
    section: '16',
    rule: 'Only the offline keys may be missing from the Secrets of an earlier run.',
    patches: [patch(STORE, ' && needed.length === 0', '')],
    killers: [test(SECRETS)],
  },
  {
    name: 'member-keys-return-to-cluster',
    section: '16',
    rule: "Secrets without offline keys contain no member's signing key.",
    patches: [
      patch('provisioning/kubernetes/identity-secrets', 'MOUNTED_FILES.includes(file)', "!file.includes('key.json')"),
    ],
    killers: [test(SECRETS)],
  },
  {
    name: 'refresh-accepts-another-key',
    section: '16',
    rule: "A directory moves to a successor only if it has the key of the successor's client.",
    patches: [
      patch('provisioning/clients/refresh-client', '(record?.admission ?? found)?.key', 'record?.admission.key'),
    ],
    killers: [
      test('provisioning/clients/clients', "refreshes another swarm's directory only if it has the client's key"),
    ],
  },
];
