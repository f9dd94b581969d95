import { join, relative } from 'node:path';
import { until } from '@concordat/until';
import { ROOT } from '../../installed/empty-folder';
import { guideAt } from '../guide';
import type { Job } from '../terminal';
import { expectEmptyCluster, removeNamespace } from './cluster-cleanup';
import { Deployment } from './deployment';
import { startIngressController, TRAEFIK_VALUES } from './ingress-controller';

const GUIDE = 'k8s/concordat/README.md';
const chartGuide = guideAt(GUIDE);

const OPTIONS =
  /concordat setup provision ([^]+?)\nconcordat/.exec(chartGuide('Generating keys outside the cluster'))?.[1] ?? '';
const FORWARDED_PORTS = 7;
const GUARDS = ['orchestrator', 'security-monitor', 'validator', 'memory-logger'];
/** Pods request little CPU, because they all share one small machine. */
const SMALL = { resources: { requests: { cpu: '100m' } } };

/** The Helm release `prod`. As on an operator's machine, commands reach it only through forwarded ports. */
export class Helm extends Deployment {
  override readonly inAgent: string;
  readonly swarm = 'main';
  readonly anonymousStatus = 401;
  private forwards: Job | undefined;

  /** Each suite has its own namespace, which takes the place of the guide's namespace `swarms`. */
  constructor(readonly namespace: string) {
    super();
    this.inAgent = `kubectl -n ${namespace} exec -i payer-0 --`;
  }

  async install(root: string): Promise<void> {
    this.useRelease(root);
    const install = guideAt(join(relative(ROOT, root), GUIDE))('Install with tokens');
    await this.follow(this.inNamespace(install).replace('-f prod.yaml', '$& -f test-host.json'));
    // The guide describes the command of this checkout.
    this.terminal.installCommand(ROOT);
    await this.connect();
  }

  async upgrade(): Promise<void> {
    this.useRelease(ROOT);
    await this.follow(this.guide('Renew TLS certificates'));
    await this.follow(this.guide('Upgrade'));
    await this.reconnect();
    await this.follow(this.guide('Switch the protocol'));
  }

  /** A forwarded port ends with its pod, so the load uses the members' Service. */
  async loadContext(): Promise<string> {
    await this.operator(
      `context add load --replace --from identities/client --token-file token.txt --server https://prod-concordat.${this.namespace}:8002`,
    );
    return 'load';
  }

  brokerAccess(): Promise<string> {
    return Promise.resolve('tls://127.0.0.1:4222 identities/client/nats.nk identities/client/ca.pem');
  }

  async admitAgent(): Promise<void> {
    this.terminal.write('payer.yaml', this.guide('Admit an agent', 'yaml'));
    await this.follow(this.guide('Admit an agent'));
  }

  async replaceAgentKey(): Promise<void> {
    await this.follow(this.guide("Replace an agent's key"));
  }

  async inviteApprover(): Promise<string> {
    const { terminal } = this;
    terminal.write('approvers.yaml', this.guide('Invite an approver', 'yaml'));
    terminal.write('traefik-values.json', TRAEFIK_VALUES);
    await startIngressController(terminal, this.namespace);
    const output = await this.follow(
      this.guide('Invite an approver').replace('-f approvers.yaml', '$& -f traefik-values.json'),
    );
    await until('the Ingress', async () => (await this.statusAtIngress('/approve')) === '200');
    return output;
  }

  async replaceMemberKey(): Promise<void> {
    await this.follow(this.guide('Replace a member'));
    await this.kubectl('wait --for=condition=Ready pod/prod-concordat-0 --timeout=3m');
    await this.reconnect();
  }

  async restore(): Promise<void> {
    await this.follow(this.guide('Start from a snapshot'));
    await this.connect();
    await this.follow(this.guide("Update an agent's addresses"));
  }

  async remove(): Promise<void> {
    // A command of a test that has timed out may still be running, and could create objects again.
    await this.terminal.close();
    await removeNamespace(this.terminal, this.namespace);
    await expectEmptyCluster(this.terminal);
  }

  override async reconnect(): Promise<void> {
    await this.forwards?.stop();
    this.forwards = this.terminal.start(`${this.guide('Forward the ports')}\nwait`);
    await this.forwards.prints(new RegExp(`(Forwarding from 127[^]*){${FORWARDED_PORTS}}`));
  }

  kubectl(line: string): Promise<string> {
    return this.terminal.run(`kubectl -n ${this.namespace} ${line}`);
  }

  statusAtIngress(path: string): Promise<string> {
    const options = '-sk --path-as-is -o /dev/null -w %{http_code} --resolve approve.example.com:443:127.0.0.1';
    return this.terminal.run(`curl ${options} 'https://approve.example.com${path}'`);
  }

  /** Returns the first code block in a section of the chart's guide, for this namespace. */
  guide(heading: string, language?: string): string {
    return this.inNamespace(chartGuide(heading, language).replace('OPTIONS', OPTIONS));
  }

  /** Runs a block of the guide, and returns the output of its last commands. */
  async follow(block: string): Promise<string> {
    const [before = '', after] = block.split('# Forward the ports again.');
    const output = await this.terminal.run(before);
    if (after === undefined) return output;
    await this.reconnect();
    return this.terminal.run(after);
  }

  /** Links the chart of a checkout, and writes the values that it needs on the test host. */
  useRelease(root: string): void {
    this.terminal.link('k8s', join(root, 'k8s'));
    this.terminal.write('test-host.json', {
      image: { registry: 'concordat' },
      members: SMALL,
      guards: Object.fromEntries(GUARDS.map((name) => [name, SMALL])),
      nats: { ...SMALL, image: this.terminal.env['NATS_IMAGE'] },
    });
  }

  private async connect(): Promise<void> {
    await this.terminal.run(this.guide('Keys'), this.guide('Connect from your machine'));
    await this.reconnect();
  }

  private inNamespace(block: string): string {
    return block.replace(/\bswarms\b/g, this.namespace);
  }
}
