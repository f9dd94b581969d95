import { join } from 'node:path';
import { until } from '@concordat/until';
import { ROOT } from '../../installed/empty-folder';
import { guideAt } from '../guide';
import type { Job } from '../terminal';
import { Deployment } from './deployment';
import { startIngressController, TRAEFIK_VALUES } from './ingress-controller';

export const guide = guideAt('k8s/concordat/README.md');

const OPTIONS =
  /concordat setup provision ([^]+?)\nconcordat/.exec(guide('Generating keys outside the cluster'))?.[1] ?? '';
const FORWARDED_PORTS = 7;
const GUARDS = ['orchestrator', 'security-monitor', 'validator', 'memory-logger'];
/** Pods request little CPU, because they all share one small machine. */
const SMALL = { resources: { requests: { cpu: '100m' } } };

/** The Helm release `prod`. As on an operator's machine, commands reach it only through forwarded ports. */
export class Helm extends Deployment {
  override readonly inAgent = 'kubectl -n swarms exec -i payer-0 --';
  readonly swarm = 'main';
  readonly anonymousStatus = 401;
  private forwards: Job | undefined;

  async install(root: string): Promise<void> {
    this.useRelease(root);
    this.terminal.write('test-host.json', {
      image: { registry: 'concordat' },
      members: SMALL,
      guards: Object.fromEntries(GUARDS.map((name) => [name, SMALL])),
      nats: { ...SMALL, image: this.terminal.env['NATS_IMAGE'] },
    });
    await this.follow(guide('Install with tokens').replace('-f prod.yaml', '$& -f test-host.json'));
    // The guide describes the command of this checkout.
    this.terminal.installCommand(ROOT);
    await this.connect();
  }

  async upgrade(): Promise<void> {
    this.useRelease(ROOT);
    await this.follow(guide('Renew TLS certificates'));
    await this.follow(guide('Upgrade'));
    await this.reconnect();
    await this.follow(guide('Switch the protocol'));
  }

  /** A forwarded port ends with its pod, so the load uses the members' Service. */
  async loadContext(): Promise<string> {
    await this.operator(
      'context add load --replace --from identities/client --token-file test-token.txt --server https://prod-concordat.swarms:8002',
    );
    return 'load';
  }

  brokerAccess(): Promise<string> {
    return Promise.resolve('tls://127.0.0.1:4222 identities/client/nats.nk identities/client/ca.pem');
  }

  async admitAgent(): Promise<void> {
    this.terminal.write('payer.yaml', guide('Admit an agent', 'yaml'));
    await this.follow(guide('Admit an agent'));
  }

  async replaceAgentKey(): Promise<void> {
    await this.follow(guide("Replace an agent's key"));
  }

  async inviteApprover(): Promise<string> {
    const { terminal } = this;
    terminal.write('approvers.yaml', guide('Invite an approver', 'yaml'));
    terminal.write('traefik-values.json', TRAEFIK_VALUES);
    await startIngressController(terminal);
    const output = await this.follow(
      guide('Invite an approver').replace('-f approvers.yaml', '$& -f traefik-values.json'),
    );
    await until('the Ingress', async () => (await this.statusAtIngress('/approve')) === '200');
    return output;
  }

  async replaceMemberKey(): Promise<void> {
    await this.follow(guide('Replace a member'));
    await this.kubectl('wait --for=condition=Ready pod/prod-concordat-0 --timeout=3m');
    await this.reconnect();
  }

  async restore(): Promise<void> {
    await this.follow(guide('Start from a snapshot'));
    await this.connect();
    await this.follow(guide("Update an agent's addresses"));
  }

  async remove(): Promise<void> {
    await this.terminal.run('kubectl delete namespace swarms --ignore-not-found');
  }

  override async reconnect(): Promise<void> {
    await this.forwards?.stop();
    this.forwards = this.terminal.start(`${guide('Forward the ports')}\nwait`);
    await this.forwards.prints(new RegExp(`(Forwarding from 127[^]*){${FORWARDED_PORTS}}`));
  }

  kubectl(line: string): Promise<string> {
    return this.terminal.run(`kubectl -n swarms ${line}`);
  }

  statusAtIngress(path: string): Promise<string> {
    const options = '-sk --path-as-is -o /dev/null -w %{http_code} --resolve approve.example.com:443:127.0.0.1';
    return this.terminal.run(`curl ${options} 'https://approve.example.com${path}'`);
  }

  /** Runs a block of the guide, and returns the output of its last commands. */
  async follow(block: string): Promise<string> {
    const [before = '', after] = block.replace('OPTIONS', OPTIONS).split('# Forward the ports again.');
    const output = await this.terminal.run(before);
    if (after === undefined) return output;
    await this.reconnect();
    return this.terminal.run(after);
  }

  private async connect(): Promise<void> {
    await this.terminal.run(guide('Keys'), guide('Connect from your machine'));
    await this.reconnect();
  }

  private useRelease(root: string): void {
    this.terminal.link('k8s', join(root, 'k8s'));
  }
}
