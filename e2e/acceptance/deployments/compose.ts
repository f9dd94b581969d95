import { ROOT } from '../../installed/empty-folder';
import { guideAt } from '../guide';
import { asUser, USER } from './agent-container';
import { Deployment } from './deployment';

export const guide = guideAt('docs/operating/docker.md');

const SERVERS = [8002, 8003, 8004, 8005].map((port) => `http://127.0.0.1:${port}`).join();

/** The swarm of docker-compose.yml, in a directory that does not belong to root. */
export class Compose extends Deployment {
  override readonly files = 'operator-files';
  readonly swarm = 'local';
  readonly anonymousStatus = 401;

  async install(root: string): Promise<void> {
    // Neither Debian nor npm has Grafana.
    this.terminal.write('docker-compose.override.yml', { services: { grafana: { profiles: ['omitted'] } } });
    await this.copyFiles(root);
    // The test host has built the images. An interrupted run may have left volumes.
    await this.terminal.run('docker compose down --volumes', guide('Running with Docker').replace(' --build', ''));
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

  private async copyFiles(root: string): Promise<void> {
    this.terminal.installCommand(root);
    await this.terminal.run(`cp -r '${root}'/{docker-compose.yml,observability} .`, `chown -R ${USER} observability`);
  }
}
