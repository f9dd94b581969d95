import { ROOT } from '../../installed/empty-folder';
import { USER_ENVIRONMENT } from '../../src/testing/user-environment';
import { guideAt } from '../guide';
import { asUser, USER } from './agent-container';
import { Deployment } from './deployment';

export const guide = guideAt('docs/operating/docker.md');

const SERVERS = [8002, 8003, 8004, 8005].map((port) => `http://127.0.0.1:${port}`).join();
/** Nothing listens at this address in a container, so each request that uses the proxy fails. */
const PROXY = 'http://127.0.0.1:3128';

/** The swarm of docker-compose.yml, in a directory that does not belong to root. */
export class Compose extends Deployment {
  override readonly files = 'operator-files';
  readonly swarm = 'local';
  readonly anonymousStatus = 401;

  async install(root: string): Promise<void> {
    await this.prepare(root);
    // The test host has built the images.
    await this.terminal.run(guide('Running with Docker').replace(' --build', ''));
  }

  /** Copies the files of the release in a checkout, and starts nothing. */
  async prepare(root: string): Promise<void> {
    // A company's base image may set this variable.
    const proxied = { environment: { NODE_USE_ENV_PROXY: '1' } };
    this.terminal.write('docker-compose.override.yml', {
      // Neither Debian nor npm has Grafana.
      services: { 'node-0': proxied, orchestrator: proxied, operator: proxied, grafana: { profiles: ['omitted'] } },
    });
    await this.copyFiles(root);
    // An interrupted run may have left volumes.
    await this.terminal.run('docker compose down --volumes');
  }

  async upgrade(): Promise<void> {
    await this.copyFiles(ROOT);
    const stops = this.terminal.start("docker events --filter event=die --format '{{.Actor.Attributes.name}}'");
    await this.terminal.run(guide('Upgrade'), guide('Switch the protocol'));
    await stops.stop();
    // A second restart of the services would stop them all together.
    expect(stops.out.match(/(nats|node)-\d/g)?.join(' ')).toBe('nats-0 nats-1 nats-2 node-0 node-1 node-2 node-3');
  }

  async loadContext(): Promise<string> {
    await this.terminal.run(
      'docker compose cp provision:/identities/client/. load',
      `concordat context add load --replace --from ./load --server ${SERVERS}`,
    );
    return 'load';
  }

  async brokerAccess(): Promise<string> {
    await this.terminal.run('docker compose cp provision:/identities/client/. nest');
    return 'tls://127.0.0.1:4222 nest/nats.nk nest/ca.pem';
  }

  async admitAgent(): Promise<void> {
    await this.terminal.run(guide('Require tokens'), asUser(guide('Admit an agent')));
  }

  async replaceAgentKey(): Promise<void> {
    await this.terminal.run(guide("Replace an agent's key"));
  }

  inviteApprover(): Promise<string> {
    return this.terminal.run(guide('Invite an approver'));
  }

  async replaceMemberKey(): Promise<void> {
    await this.terminal.run(guide('Replace a member'));
  }

  async restore(): Promise<void> {
    await this.terminal.run(guide('Restore a backup'));
  }

  async remove(): Promise<void> {
    await this.terminal.run('docker rm --force payer', 'docker compose down --volumes --timeout 0');
  }

  override operator(line: string): Promise<string> {
    return this.terminal.run(`docker compose run --rm operator ${line}`);
  }

  /** Makes Docker pass a proxy without exceptions to each new container. */
  private configureProxy(): void {
    const { terminal } = this;
    terminal.link('.docker/cli-plugins', `${USER_ENVIRONMENT['DOCKER_CONFIG'] ?? ''}/cli-plugins`);
    terminal.write('.docker/config.json', { proxies: { default: { httpProxy: PROXY, httpsProxy: PROXY } } });
    terminal.env['DOCKER_CONFIG'] = terminal.file('.docker');
  }

  private async copyFiles(root: string): Promise<void> {
    this.terminal.installCommand(root);
    // Releases up to 0.5.0 do not start behind a proxy.
    if (root === ROOT) this.configureProxy();
    await this.terminal.run(`cp -r '${root}'/{docker-compose.yml,observability} .`, `chown -R ${USER} observability`);
  }
}
