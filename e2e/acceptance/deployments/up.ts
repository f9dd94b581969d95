import { until } from '@concordat/until';
import { ROOT } from '../../installed/empty-folder';
import { guideAt } from '../guide';
import { moveAgentOnHost, startAgentOnHost } from './agent-container';
import { Deployment } from './deployment';

const guide = guideAt('docs/operating/local.md');

/** The swarm of `concordat up`. */
export class Up extends Deployment {
  override readonly witnesses = '--witness http://127.0.0.1:8003 --witness http://127.0.0.1:8004';
  readonly swarm = 'local';
  readonly anonymousStatus = 200;

  async install(root: string): Promise<void> {
    this.terminal.installCommand(root);
    await this.start('concordat up');
  }

  async upgrade(): Promise<void> {
    this.terminal.installCommand(ROOT);
    await this.operator('down');
    await this.start('concordat up');
    await this.terminal.run(guide('Upgrade'));
  }

  loadContext(): Promise<string> {
    return Promise.resolve('.concordat/local');
  }

  brokerAccess(): Promise<string> {
    return Promise.resolve('nats://127.0.0.1:4222');
  }

  async admitAgent(): Promise<void> {
    await this.terminal.run(guideAt('docs/operating/clients.md')('Admit an agent'));
    await startAgentOnHost(this.terminal, 'payer');
  }

  async replaceAgentKey(): Promise<void> {
    await this.change('client replace-key payer');
    await moveAgentOnHost(this.terminal, 'payer');
  }

  inviteApprover(): Promise<string> {
    return this.operator('client invite alice');
  }

  async replaceMemberKey(): Promise<void> {
    const key = `.concordat/local/${this.member}/next-key.json`;
    await this.operator(`setup key ${key}`);
    await this.change(`member rotate --node-id ${this.member} --key ${key}`);
  }

  async restore(): Promise<void> {
    const [stop = '', start = ''] = guideAt('docs/operating/backup.md')('Restore a local swarm').split('\n');
    await this.terminal.run(stop);
    await this.start(start);
    await this.operator('client refresh payer');
  }

  async remove(): Promise<void> {
    await this.terminal.run('docker rm --force payer', 'concordat down');
  }

  private async start(line: string): Promise<void> {
    await this.terminal.start(line).prints(/http:/);
    await until('the memory logger', () => this.terminal.run('curl -sf http://127.0.0.1:8103/readyz'));
  }
}
